//! One client of either service.

use crate::request::{Outcome, Request};
use crate::service::{Execute, Service};
use labrpc::ClientEnd;
use std::collections::BTreeMap;

/// A student's clerk. Each call waits until a majority answers.
pub struct Clerk {
    execute: Execute,
    has_versions: bool,
    /// The version of each key after this clerk's last [`Clerk::put`].
    versions: BTreeMap<String, u64>,
}

impl Clerk {
    pub(crate) fn new(service: &dyn Service, servers: Vec<ClientEnd>) -> Clerk {
        let execute = service.clerk(servers);
        Clerk { execute, has_versions: service.has_versions(), versions: BTreeMap::new() }
    }

    pub fn execute(&mut self, request: &Request) -> Outcome {
        (self.execute)(request)
    }

    /// Returns the value of the key, which is empty if the key does not exist.
    pub fn get(&mut self, key: &str) -> String {
        self.execute(&Request::get(key)).value().unwrap_or_default().to_owned()
    }

    /// Writes the key at least once, whatever version it has. That takes one request, unless
    /// another clerk has written a key with a version since.
    pub fn put(&mut self, key: &str, value: &str) {
        let put = |version| Request::Put { key: key.to_owned(), value: value.to_owned(), version };
        if !self.has_versions {
            self.execute(&put(None));
            return;
        }
        let mut version = self.versions.get(key).copied().unwrap_or(0);
        while self.execute(&put(Some(version))) != Outcome::Done {
            version = self.execute(&Request::get(key)).version();
        }
        self.versions.insert(key.to_owned(), version + 1);
    }
}
