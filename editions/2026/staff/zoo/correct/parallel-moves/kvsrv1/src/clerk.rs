//! The client of the server.

use std::thread;
use std::time::Duration;

use labrpc::{ClientEnd, Rpc};

use crate::{Get, KvClerk, Put, PutError};

const FIRST_TIMEOUT: Duration = Duration::from_millis(100);
const LONGEST_TIMEOUT: Duration = Duration::from_secs(3);
const PAUSE: Duration = Duration::from_millis(10);

/// A client of the server. It makes one request at a time.
#[derive(Clone)]
pub struct Clerk {
    server: ClientEnd,
}

impl Clerk {
    /// Takes an end to the server.
    pub fn new(server: ClientEnd) -> Clerk {
        Clerk { server }
    }

    /// Repeats the request until it is answered. Also returns whether an attempt is in doubt.
    fn insist<R: Rpc>(&self, request: &R) -> (R::Reply, bool) {
        let mut timeout = FIRST_TIMEOUT;
        let mut doubt = false;
        loop {
            if let Some(reply) = self.server.call_within(request, timeout) {
                return (reply, doubt);
            }
            doubt = true;
            timeout = LONGEST_TIMEOUT.min(timeout * 2);
            thread::sleep(PAUSE);
        }
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> Option<(String, u64)> {
        self.insist(&Get { key: key.to_owned() }).0
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError> {
        let put = Put { key: key.to_owned(), value: value.to_owned(), version };
        let (result, doubt) = self.insist(&put);
        result.map_err(|error| error.given_doubt(doubt))
    }
}
