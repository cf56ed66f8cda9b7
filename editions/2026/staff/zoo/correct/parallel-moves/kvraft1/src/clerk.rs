//! The client of the service.

use std::thread;
use std::time::Duration;

use kvsrv1::{KvClerk, PutError};
use labrpc::{ClientEnd, Rpc};
use rsm::Servers;

use crate::message::{Get, Put};

const PAUSE: Duration = Duration::from_millis(40);

/// A client of the service. It makes one request at a time, and retries until it has an answer.
pub struct Clerk {
    servers: Servers,
}

impl Clerk {
    /// Takes an end to each server.
    pub fn new(servers: Vec<ClientEnd>) -> Clerk {
        Clerk { servers: Servers::new(servers) }
    }

    /// Repeats the request until a leader answers. Also returns whether an attempt is in doubt.
    fn insist<T>(&mut self, request: &impl Rpc<Reply = Option<T>>) -> (T, bool) {
        let mut doubt = false;
        loop {
            match self.servers.ask_noting_doubt(request, |reply| reply, &mut doubt) {
                Some(answer) => return (answer, doubt),
                None => thread::sleep(PAUSE),
            }
        }
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> Option<(String, u64)> {
        self.insist(&Get(key.to_owned())).0
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError> {
        let put = kvsrv1::Put { key: key.to_owned(), value: value.to_owned(), version };
        let (result, doubt) = self.insist(&Put(put));
        result.map_err(|error| error.given_doubt(doubt))
    }
}
