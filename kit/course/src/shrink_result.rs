//! The result of shrinking a failure: `shrunk.json`, next to the smaller run that was found.

use serde::{Deserialize, Serialize};
use std::fs;
use std::io;
use std::path::Path;

/// A failure, and a smaller run that fails in the same way.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ShrinkResult {
    /// The reason why the smaller run fails, in one line. The original run fails in the same way.
    pub what: String,
    /// The size of the given run.
    pub from: RunSize,
    /// The size of the smaller run.
    pub to: RunSize,
    /// Describes the choices in which the smaller run differs from the plain schedule, if there are
    /// few.
    pub schedule: Vec<String>,
    pub runs: u32,
    /// The seed of the nearest run that passes, if one was found.
    pub passing_seed: Option<u64>,
    /// The place where the smaller run and the passing run diverge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parting: Option<Divergence>,
}

/// The size of a run: its length, its interruptions and its faults.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct RunSize {
    pub seed: u64,
    pub virtual_seconds: f64,
    /// How often a thread was interrupted although it could have continued.
    pub preemptions: usize,
    pub late: usize,
    /// How many other choices differ from the plain schedule.
    pub other_choices: usize,
    /// Whether the network was made reliable.
    pub reliable_network: bool,
    /// Whether slow services and disks were turned off.
    pub none_slow: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Divergence {
    /// The time of the event in `events.jsonl`, in seconds.
    pub parts_at: f64,
    /// The number of the event in `events.jsonl`.
    pub event: u64,
    /// The number of the first event in `passing.jsonl` that differs.
    pub passing_event: u64,
}

impl ShrinkResult {
    pub fn write(&self, path: &Path) -> io::Result<()> {
        fs::write(path, serde_json::to_vec_pretty(self).map_err(io::Error::other)?)
    }

    pub fn read(path: &Path) -> io::Result<ShrinkResult> {
        serde_json::from_slice(&fs::read(path)?).map_err(io::Error::other)
    }
}
