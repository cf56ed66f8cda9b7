//! The values behind the text of an operation, a result or a step, so that no reader parses it.

use crate::Incarnation;
use serde::{Deserialize, Serialize};
use std::time::Duration;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum About {
    Get {
        key: String,
    },
    /// Only a versioned put has a version.
    Put {
        key: String,
        value: String,
        version: Option<u64>,
    },
    Append {
        key: String,
        value: String,
    },
    /// The result of a versioned get.
    Read {
        value: String,
        version: u64,
    },
    /// The result of a versioned put, which may not know whether it is done.
    Status {
        is_done: Option<bool>,
    },
    /// A controller is asked for this configuration, or a query returns it.
    Configuration {
        number: u64,
        owners: Vec<u64>,
    },
    Lock {
        client: usize,
        key: String,
        step: LockStep,
    },
    /// For each caller and receiver, whether a fault cuts their link from now on. A step that
    /// partitions the servers has `is_partition`, because it neither ends a fault nor is ended with
    /// one.
    Links {
        is_partition: bool,
        cuts: Vec<(usize, usize, bool)>,
    },
    /// A step of a scenario begins. The final settle has no number. `cast` contains the servers
    /// that play A, B and so on.
    Scene {
        number: Option<usize>,
        cast: Vec<usize>,
    },
    Journal {
        server: Incarnation,
        step: JournalStep,
    },
    /// A test has run out of time, and its last operations had these waits.
    LongestWaits(Vec<LongestWait>),
}

/// The line of the solution at which an operation has spent the most time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LongestWait {
    /// The event in which the operation has returned.
    pub returned: u64,
    pub place: String,
    /// If not, the client's own thread has waited.
    pub is_in_handler: bool,
    /// The total of `count` waits at this line, one after another.
    pub time: Duration,
    pub count: usize,
}

/// What happens in the tests of the replicated state machine, whose state is the list of the
/// applied commands. Each command is a number, and is submitted once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JournalStep {
    /// A thread calls `submit`.
    Submitted { command: u64 },
    /// Raft has saved its state on the thread of this submit.
    Saved { command: u64 },
    /// `answer` is the command whose answer the submit returns.
    Returned { command: u64, answer: Option<u64> },
    /// Positions begin with 1.
    Applied { command: u64, position: usize },
    /// The state machine is asked for a snapshot while it has this many commands.
    Snapshot { length: usize },
    /// The state machine is given a snapshot with this many commands.
    Restored { length: usize },
}

impl JournalStep {
    /// The topic of the logged events that have such a step.
    pub const TOPIC: &str = "journal";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LockStep {
    Asks,
    Holds,
    Releases,
}

impl About {
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        match self {
            About::Get { key }
            | About::Put { key, .. }
            | About::Append { key, .. }
            | About::Lock { key, .. } => Some(key),
            _ => None,
        }
    }
}
