//! The keys, with their values and versions. A store knows neither threads nor clients, so Labs 4
//! and 5 use it too.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::message::{Get, GetAnswer, Put, PutAnswer, PutError};

/// The value and the version of each key that was written. The table is sorted, so equal stores are
/// encoded alike.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Store {
    entries: BTreeMap<String, (String, u64)>,
}

impl Store {
    /// Returns the value and the version of a key.
    #[must_use]
    pub fn get(&self, get: &Get) -> GetAnswer {
        // TASK 2A: return the key's value and version, or `None` if it was never written
        self.entries.get(&get.key).cloned()
    }

    /// Writes a key if it has the put's version.
    ///
    /// # Errors
    /// If it has another version, or does not exist.
    pub fn put(&mut self, put: Put) -> PutAnswer {
        // TASK 2A: write the value and add 1 to the version, if the put's version is the key's; a
        //   key that does not exist has version 0
        match self.entries.get(&put.key) {
            None if put.version > 0 => return Err(PutError::NoKey),
            Some((_, present)) if *present != put.version => return Err(PutError::Version),
            _ => {}
        }
        self.entries.insert(put.key, (put.value, put.version + 1));
        Ok(())
    }
}
