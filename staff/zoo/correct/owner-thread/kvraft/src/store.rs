//! The state machine: the values, and which writes are already done.

use std::collections::HashMap;

use labgob::DecodeError;
use rsm::StateMachine;
use serde::{Deserialize, Serialize};

use crate::request::{Action, Request};

/// The maps are only used for lookups, so their order never affects an answer.
#[derive(Default, Serialize, Deserialize)]
pub struct Store {
    values: HashMap<String, String>,
    /// The sequence number of each clerk's latest write.
    last_writes: HashMap<u64, u64>,
}

impl StateMachine for Store {
    type Command = Request;
    type Answer = String;

    fn apply(&mut self, request: Request) -> String {
        let Request { clerk, sequence, key, action } = request;
        let is_done = self.last_writes.get(&clerk).is_some_and(|&last| sequence <= last);
        match action {
            Action::Get => return self.values.get(&key).cloned().unwrap_or_default(),
            _ if is_done => return String::new(),
            Action::Put(value) => *self.values.entry(key).or_default() = value,
            Action::Append(value) => self.values.entry(key).or_default().push_str(&value),
        }
        self.last_writes.insert(clerk, sequence);
        String::new()
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        *self = labgob::decode(snapshot)?;
        Ok(())
    }
}
