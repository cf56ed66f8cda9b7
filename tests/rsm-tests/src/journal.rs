//! The state machine that the tests use.

use labgob::DecodeError;
use rsm::StateMachine;
use serde::{Deserialize, Serialize};

/// The numbers of all commands that were applied, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Journal {
    pub commands: Vec<u64>,
}

/// The answer to a command, which says where it was applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppliedAt {
    pub command: u64,
    /// The position among all applied commands, from 1.
    pub position: usize,
}

impl StateMachine for Journal {
    /// The number of the command.
    type Command = u64;
    type Answer = AppliedAt;

    fn apply(&mut self, command: u64) -> AppliedAt {
        self.commands.push(command);
        AppliedAt { command, position: self.commands.len() }
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        *self = labgob::decode(snapshot)?;
        Ok(())
    }
}
