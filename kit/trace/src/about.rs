//! The values behind the text of an operation, a result or a step, so that no reader parses it.

use serde::{Deserialize, Serialize};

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
