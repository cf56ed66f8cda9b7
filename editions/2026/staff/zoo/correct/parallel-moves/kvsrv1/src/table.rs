//! The versioned map, which Labs 4 and 5 use too.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Put, PutError};

/// The value and version of each key.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Table(BTreeMap<String, (String, u64)>);

impl Table {
    /// Returns the key's value and version.
    pub fn get(&self, key: &str) -> Option<(String, u64)> {
        self.0.get(key).cloned()
    }

    /// Writes the key if it has the put's version.
    pub fn put(&mut self, put: Put) -> Result<(), PutError> {
        match self.0.get(&put.key) {
            None if put.version != 0 => Err(PutError::NoKey),
            Some((_, version)) if *version != put.version => Err(PutError::Version),
            _ => {
                self.0.insert(put.key, (put.value, put.version + 1));
                Ok(())
            }
        }
    }
}
