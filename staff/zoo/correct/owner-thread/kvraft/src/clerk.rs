//! The client of the service.

use std::thread;
use std::time::Duration;

use labrpc::ClientEnd;
use rsm::Servers;

use crate::request::{Action, Request};

/// The pause after no server has answered, which leaves time for an election.
const RETRY_PAUSE: Duration = Duration::from_millis(20);

/// A client of the service. It makes one request at a time, and retries until it has an answer.
pub struct Clerk {
    servers: Servers,
    id: u64,
    sequence: u64,
}

impl Clerk {
    /// Takes an end to each server, in any order.
    pub fn new(servers: Vec<ClientEnd>) -> Clerk {
        Clerk { servers: Servers::new(servers), id: rand::random(), sequence: 0 }
    }

    /// Returns the value of the key, which is empty if the key was never written.
    pub fn get(&mut self, key: &str) -> String {
        self.perform(key, Action::Get)
    }

    /// Sets the value of the key.
    pub fn put(&mut self, key: &str, value: &str) {
        self.perform(key, Action::Put(value.into()));
    }

    /// Appends to the value of the key.
    pub fn append(&mut self, key: &str, value: &str) {
        self.perform(key, Action::Append(value.into()));
    }

    fn perform(&mut self, key: &str, action: Action) -> String {
        self.sequence += 1;
        let request = Request { clerk: self.id, sequence: self.sequence, key: key.into(), action };
        loop {
            if let Some(value) = self.servers.ask(&request, |reply| reply) {
                return value;
            }
            thread::sleep(RETRY_PAUSE);
        }
    }
}
