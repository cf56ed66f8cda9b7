//! The state machine of the node: registers with read, write and compare-and-set, replicated by a
//! student's Raft.

use super::wire::{Payload, code};
use labgob::DecodeError;
use rsm::StateMachine;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The registers. Keys and values are stored as JSON. Equal values have equal JSON, because the
/// same code writes all of them.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Registers {
    values: BTreeMap<String, String>,
}

impl StateMachine for Registers {
    /// A client's request as JSON.
    type Command = String;
    /// The reply as JSON.
    type Answer = String;

    fn apply(&mut self, request: String) -> String {
        let request = serde_json::from_str(&request).expect("nodes submit only requests");
        let no_such_key =
            || Payload::Error { code: code::KEY_DOES_NOT_EXIST, text: "no such key".to_owned() };
        let reply = match request {
            Payload::Read { key } => {
                self.values.get(&key.to_string()).map_or_else(no_such_key, |value| {
                    let value = serde_json::from_str(value).expect("values are stored as JSON");
                    Payload::ReadOk { value }
                })
            }
            Payload::Write { key, value } => {
                self.values.insert(key.to_string(), value.to_string());
                Payload::WriteOk
            }
            Payload::Cas { key, from, to, create_if_not_exists } => {
                let from = from.to_string();
                match self.values.get(&key.to_string()) {
                    None if !create_if_not_exists => no_such_key(),
                    Some(value) if *value != from => {
                        let text = format!("the key has the value {value}");
                        Payload::Error { code: code::PRECONDITION_FAILED, text }
                    }
                    _ => {
                        self.values.insert(key.to_string(), to.to_string());
                        Payload::CasOk
                    }
                }
            }
            other => panic!("{other:?} is not a request to a register"),
        };
        serde_json::to_string(&reply).expect("a reply can be written")
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        *self = labgob::decode(snapshot)?;
        Ok(())
    }
}
