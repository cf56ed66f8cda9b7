//! What the search for a race has found out about a failed run.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
pub enum RaceSearch {
    Found(Box<Race>),
    /// The search needs more work than it was given, or the failure needs pauses of which none
    /// is proven. A smaller run may still show a race.
    Unfinished,
}

impl RaceSearch {
    /// A test's process writes the result of its search to this file. Without evidence of a
    /// race, there is no file.
    pub const FILE: &str = "race.json";
}

/// A pause of one thread that a failure needs.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Race {
    /// The simulated run in which this happened.
    pub seed: u64,
    /// What the thread did before its pause.
    pub before: ThreadAction,
    /// What other threads did during the pause, the most important first.
    pub meanwhile: Vec<ThreadAction>,
    /// What the thread did after its pause.
    pub after: ThreadAction,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ThreadAction {
    pub thread: String,
    pub kind: ActionKind,
    pub seconds: f64,
    /// The `file:line` in the solution.
    pub place: String,
    pub function: String,
    /// What the thread changed under the lock, as far as a view shows it.
    pub changes: Vec<VariableChange>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ActionKind {
    Lock,
    Unlock,
    Spawn,
    Send,
    Save,
    /// A wait for anything but a lock.
    Wait,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct VariableChange {
    pub variable: String,
    pub from: String,
    pub to: String,
}
