//! The state machine: values by key, and the last request of each clerk (duplicate detection,
//! section 8). It knows neither threads nor Raft. Each server has one, and since all apply the same
//! commands in the same order, all are equal.

use std::collections::BTreeMap;

use labgob::DecodeError;
use rsm::{ClientId, RequestId, Sequence, StateMachine};
use serde::{Deserialize, Serialize};

use crate::message::{Action, Command, Get, PutAppend};

/// The state of the service. Its tables are sorted, so that equal stores make equal snapshots.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Store {
    values: BTreeMap<String, String>,
    // FROM 3A: what else must be remembered, so that `apply` executes each write once; a retried
    //   Get still needs the value, because its first reply was lost (8)
    /// The last write of each clerk that was applied (section 8). One number each is enough: a
    /// clerk makes its next request only when this one is answered. Part of the snapshot, or a
    /// restarted server would apply a repeated write again. Whether a write is a duplicate is
    /// decided when it is applied, not when it arrives, because only then do all servers agree on
    /// the writes before it. A repeated Get just reads again.
    last_applied: BTreeMap<ClientId, Sequence>,
}

impl StateMachine for Store {
    type Command = Command;
    /// For a Get: the value, if the key was ever written. For a write: nothing.
    type Answer = Option<String>;

    /// Applies the command. A retried write changes nothing, and a retried Get reads again.
    fn apply(&mut self, command: Command) -> Option<String> {
        // TASK 3A: return the key's value for a Get, and change it for a Put or an Append; the
        //   result must depend on the command and the store alone, to be the same on all servers
        match command {
            Command::Get(Get { key, .. }) => self.values.get(&key).cloned(),
            Command::PutAppend(write) => {
                if !self.was_applied(write.request) {
                    self.last_applied.insert(write.request.client, write.request.sequence);
                    self.write(write);
                }
                None
            }
        }
    }

    fn snapshot(&self) -> Vec<u8> {
        // TASK 3B: encode the whole store as one value (7)
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        // TASK 3B: decode what `snapshot` encoded
        *self = labgob::decode(snapshot)?;
        Ok(())
    }
}

// FROM 3A
impl Store {
    /// Whether this write, or a later one of the same clerk, was applied: then it is a duplicate.
    fn was_applied(&self, request: RequestId) -> bool {
        self.last_applied.get(&request.client).is_some_and(|last| *last >= request.sequence)
    }

    fn write(&mut self, PutAppend { action, key, value, .. }: PutAppend) {
        match (action, self.values.get_mut(&key)) {
            (Action::Append, Some(present)) => present.push_str(&value),
            (Action::Put, Some(present)) => *present = value,
            (_, None) => drop(self.values.insert(key, value)),
        }
    }
}

#[cfg(test)]
mod tests;
