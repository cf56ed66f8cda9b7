//! What the search for a race has found out about a failed run.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
pub enum RaceSearch {
    Found(Box<Race>),
    /// The run passes without this pause, which is its only one. Nothing shows that it is a race.
    #[serde(rename = "one-pause")]
    OnePause(Box<Race>),
    /// The failure needs this pause. But the build has no debug lines, so the two operations may
    /// be separate pieces of work, and their places may be in helpers.
    #[serde(rename = "without-lines")]
    WithoutLines(Box<Race>),
    /// The failure needs a spurious wake-up from this wait on a condvar.
    #[serde(rename = "spurious-wakeup")]
    SpuriousWakeup(Box<ThreadAction>),
    /// The search needs more work than it was given, or the failure needs pauses of which none
    /// is proven. A smaller run may still show a race.
    Unfinished,
}

impl RaceSearch {
    /// A test's process writes the result of its search to this file. Without evidence of a
    /// race, there is no file.
    pub const FILE: &str = "race.json";

    /// Whether the search has proven the cause of the failure.
    pub fn is_cause(&self) -> bool {
        matches!(self, RaceSearch::Found(_) | RaceSearch::SpuriousWakeup(_))
    }
}

/// A pause of one thread that a failure needs.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Race {
    /// The simulated run in which this happened.
    pub seed: u64,
    /// Whether the actions are those of a simpler run, which fails in the same way. The seed's own
    /// run has a pause between the same lines.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_of_simpler_run: bool,
    /// That pause of the seed's own run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_own_run: Option<Box<Race>>,
    /// What the thread did before its pause.
    pub before: ThreadAction,
    /// What other threads did during the pause, the most important first.
    pub meanwhile: Vec<ThreadAction>,
    /// What the thread did after its pause.
    pub after: ThreadAction,
}

impl Race {
    pub fn has_lines_of(&self, other: &Race) -> bool {
        self.before.place == other.before.place && self.after.place == other.after.place
    }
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
    /// The thread took a lock only to wait on a condvar.
    Wait,
    /// A read lock.
    Read,
    Load,
    Store,
    Notify,
    /// A wait on a condvar.
    Await,
    /// An event loop has changed its state.
    Change,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct VariableChange {
    pub variable: String,
    pub from: String,
    pub to: String,
}
