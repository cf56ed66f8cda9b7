//! The client's side: a clerk repeats each request until the server answers.

use std::thread;
use std::time::Duration;

use labrpc::ClientEnd;

use crate::message::{Get, GetAnswer, Put, PutAnswer, PutError};

// FROM 2A
/// The pause after a call without a reply, so that a network in trouble is not flooded.
const PAUSE: Duration = Duration::from_millis(10);

/// A client of a service with versioned writes. The clerks of Labs 2, 4 and 5 all implement this.
/// Each call returns only when a server has answered, no matter how long that takes.
pub trait KvClerk {
    /// Returns the key's value and version, or `None` if it was never written.
    fn get(&mut self, key: &str) -> GetAnswer;

    /// Writes the key if it has this version, which is 0 if it does not exist yet.
    ///
    /// # Errors
    /// If nothing was written, or if that is unknown.
    fn put(&mut self, key: &str, value: &str, version: u64) -> PutAnswer;
}

/// Reads and writes the keys of one server, one request at a time.
#[derive(Debug)]
pub struct Clerk {
    server: ClientEnd,
}

impl Clerk {
    /// Creates a clerk that uses this server.
    #[must_use]
    pub fn new(server: ClientEnd) -> Clerk {
        Clerk { server }
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> GetAnswer {
        // TASK 2A: send a `Get` until a reply comes, with a short pause after each failed call
        let get = Get { key: key.to_owned() };
        loop {
            if let Some(answer) = self.server.call(&get) {
                return answer;
            }
            thread::sleep(PAUSE);
        }
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutAnswer {
        // TASK 2A: send a `Put` until a reply comes; a call without a reply may have been done, so
        //   pass the answer through `PutError::for_caller`
        let put = Put { key: key.to_owned(), value: value.to_owned(), version };
        let mut is_in_doubt = false;
        loop {
            if let Some(answer) = self.server.call(&put) {
                return answer.map_err(|error| error.for_caller(is_in_doubt));
            }
            is_in_doubt = true;
            thread::sleep(PAUSE);
        }
    }
}

impl PutError {
    /// Turns a server's refusal into what the clerk's caller may be told. `is_in_doubt` says
    /// whether an earlier attempt of the same put may have been done.
    #[must_use]
    pub fn for_caller(self, is_in_doubt: bool) -> PutError {
        // TASK 2A: an attempt in doubt may itself be the reason why the version has changed
        if self == PutError::Version && is_in_doubt { PutError::Maybe } else { self }
    }
}
