//! A key/value server with versioned writes, and a lock.

#![forbid(unsafe_code)]

mod clerk;
mod lock;
mod message;
mod server;
mod table;

use serde::{Deserialize, Serialize};

pub use crate::clerk::Clerk;
pub use crate::lock::Lock;
pub use crate::message::{Get, Put};
pub use crate::server::KvServer;
pub use crate::table::Table;

/// Why a put has not taken effect, or may not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PutError {
    /// The key does not exist, but the put's version is not 0. Nothing was written.
    NoKey,
    /// The key has another version. Nothing was written.
    Version,
    /// The put was done once, or not at all. Only a clerk says this, never a server.
    Maybe,
}

/// A client of a service with versioned writes. The clerks of Labs 2, 4 and 5 all implement this.
/// Each call returns only when a server has answered, no matter how long that takes.
pub trait KvClerk {
    /// Returns the key's value and version, or `None` if it was never written.
    fn get(&mut self, key: &str) -> Option<(String, u64)>;

    /// Writes the key if it has this version, which is 0 if it does not exist yet.
    ///
    /// # Errors
    /// If nothing was written, or if that is unknown.
    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError>;
}

impl PutError {
    /// What a clerk may say about this refusal, given whether an earlier attempt is in doubt.
    pub fn given_doubt(self, doubt: bool) -> PutError {
        if doubt && self == PutError::Version { PutError::Maybe } else { self }
    }
}
