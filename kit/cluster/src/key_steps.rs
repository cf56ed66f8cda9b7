//! The steps of a hunt in which clients read and write keys.

use crate::{Client, element};
use hunt::scenario::{KeyOperation, Number, Times};
use std::collections::BTreeSet;

/// Turns steps into the work of clients. Every write has its own value, so the history shows which
/// write each read has seen.
#[doc(hidden)]
#[derive(Default)]
pub struct KeySteps {
    used_keys: BTreeSet<u32>,
    operation_count: usize,
}

impl KeySteps {
    /// Returns the work of one step, for the client with this number.
    pub fn work(
        &mut self,
        number: usize,
        operation: KeyOperation,
        Number(key): Number,
        Times(times): Times,
    ) -> impl FnOnce(&mut Client) + Send + use<> {
        self.used_keys.insert(key);
        let (key, first) = (key.to_string(), self.operation_count);
        self.operation_count += times as usize;
        move |client| {
            for value in (first..first + times as usize).map(|it| element(number, it)) {
                match operation {
                    KeyOperation::Get => drop(client.get(&key)),
                    KeyOperation::Put => client.put(&key, &value),
                    KeyOperation::Append => client.append(&key, &value),
                }
            }
        }
    }

    /// Returns work that reads every key that has been used, and at least one.
    pub fn read_all(&self) -> impl FnOnce(&mut Client) + Send + use<> {
        let keys = &self.used_keys | &BTreeSet::from([0]);
        move |client| keys.iter().for_each(|key| drop(client.get(&key.to_string())))
    }
}
