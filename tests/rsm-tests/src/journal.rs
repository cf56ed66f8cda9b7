//! The state machine that the tests use.

use crate::witness::Witness;
use labgob::DecodeError;
use rsm::StateMachine;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use trace::JournalStep;

/// The numbers of all commands that were applied, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Journal {
    pub commands: Vec<u64>,
    #[serde(skip)]
    pub(crate) witness: Option<Arc<Witness>>,
}

/// The answer to a command, which says where it was applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppliedAt {
    pub command: u64,
    /// The position among all applied commands, from 1.
    pub position: usize,
}

impl Journal {
    fn note(&self, step: JournalStep) {
        if let Some(witness) = &self.witness {
            witness.note(step);
        }
    }
}

impl StateMachine for Journal {
    /// The number of the command.
    type Command = u64;
    type Answer = AppliedAt;

    fn apply(&mut self, command: u64) -> AppliedAt {
        self.commands.push(command);
        let position = self.commands.len();
        self.note(JournalStep::Applied { command, position });
        AppliedAt { command, position }
    }

    fn snapshot(&self) -> Vec<u8> {
        self.note(JournalStep::Snapshot { length: self.commands.len() });
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        let restored: Journal = labgob::decode(snapshot)?;
        self.commands = restored.commands;
        self.note(JournalStep::Restored { length: self.commands.len() });
        Ok(())
    }
}
