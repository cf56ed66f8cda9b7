//! The lines at which a solution's threads have locked, sent or waited on their way to a failure.
//!
//! The runner names a few [`Lead`]s, and a replay of the run answers with a [`ThreadPath`] for each
//! one that it meets. A path says only what has run, and never that it was wrong.

use crate::EventKind;
use serde::{Deserialize, Serialize};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::mem::discriminant;
use std::path::Path;
use std::{fs, io};

/// The paths of a kept run are in this file of its folder.
pub const FILE: &str = "paths.json";

/// A moment that a failure is about. All times are in seconds.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Lead {
    pub anchor: Anchor,
    pub at: f64,
    /// The replay follows threads only between these two times, because stacks are slow to read.
    pub period: (f64, f64),
    /// It follows the threads of this server, and those of no server. A [thread](Anchor::Thread)
    /// without a server may call any.
    pub server: Option<String>,
    /// When the wrong transition has ended, if the lead stands for one.
    pub transition: Option<f64>,
    /// Whether it matters if a thread of the path stays in a wait until the end of the run.
    pub is_stall: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Anchor {
    /// The path leads to this event. If the event begins a piece of work, as an arrival does, the
    /// path is that work.
    Event(EventMark),
    /// The path leads to the last action of the thread with this name.
    Thread(String),
}

/// Identifies an event in a replay, which lacks its texts and may have a slightly different time.
/// With the whole event, every test program would have to compile a parser for events.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct EventMark {
    kind: u64,
    subject: String,
    pub delivers_reply: bool,
}

impl EventMark {
    #[must_use]
    pub fn of(event: &EventKind) -> EventMark {
        let delivers_reply = matches!(event, EventKind::Delivered { .. });
        EventMark { kind: kind_of(event), subject: subject_of(event), delivers_reply }
    }

    #[must_use]
    pub fn fits(&self, event: &EventKind) -> bool {
        self.kind == kind_of(event) && self.subject == subject_of(event)
    }
}

fn kind_of(event: &EventKind) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(discriminant(event))
}

fn subject_of(event: &EventKind) -> String {
    match (event, event.call()) {
        (EventKind::Called { client, .. } | EventKind::Returned { client, .. }, _) => {
            client.to_string()
        }
        (_, Some(call)) => call.number.to_string(),
        _ => format!("{event:?}"),
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ThreadPath {
    pub lead: Lead,
    /// The last step comes first. The steps of a thread that has handed work over to another
    /// follow the step that has received it.
    pub steps: Vec<PathStep>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PathStep {
    /// Steps of the same thread have the same number.
    pub thread: u64,
    pub did: Did,
    pub at: f64,
    /// The solution's lines as `file:line`, the innermost first.
    pub stack: Vec<String>,
    /// If the thread has used the same lock or channel in an earlier step: that step's stack, and
    /// the stacks of the other threads that have used it in between.
    pub gap: Option<(Vec<String>, Vec<Vec<String>>)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Did {
    Lock,
    Send,
    Receive,
    Wait,
    /// The thread's last wait of the run, which has not ended.
    WaitForever,
    Notify,
    Spawn,
    Call,
    Save,
    /// It used a `HashMap` or a `HashSet`. A state machine seldom does anything else that shows.
    Lookup,
}

/// Returns no paths if the folder has none that this version can read.
#[must_use]
pub fn read(folder: &Path) -> Vec<ThreadPath> {
    let bytes = fs::read(folder.join(FILE)).unwrap_or_default();
    serde_json::from_slice(&bytes).unwrap_or_default()
}

/// Writes the [`FILE`] of this folder. Before a replay, its paths have only their leads.
///
/// # Errors
/// If the file cannot be written.
pub fn write(folder: &Path, paths: &[ThreadPath]) -> io::Result<()> {
    fs::write(folder.join(FILE), serde_json::to_vec(paths)?)
}
