//! The rules that must always hold, whatever a scenario does.
//!
//! The course's tests check from time to time. These rules are checked from the beginning of a test
//! to its end, and the first violation ends the test. [`Commands`] records the commands that were
//! given to `start` and what each server applies, and [`ServerRegistry`](crate::ServerRegistry) the
//! term and role that each server reports. They are plain data: the cluster decides when to ask the
//! servers.

mod commands;
mod progress;

pub use commands::{Commands, Redelivery, Suspect};
pub use progress::Progress;

use crate::proved_wrong;
use course::CauseId;
use invariants::BrokenInvariant;
use labrt::{thread, world};
use std::panic;

/// Reports that a rule is broken, at this log index if the rule is about one. The test then fails,
/// even if the machine was too busy.
pub fn broken(
    invariant: CauseId,
    index: impl Into<Option<u64>>,
    what: impl Into<String>,
) -> BrokenInvariant {
    proved_wrong();
    BrokenInvariant { index: index.into(), ..BrokenInvariant::new(invariant, what) }
}

/// A server's report about itself.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Sighting {
    pub term: u64,
    pub leads: bool,
}

/// Unwinds the calling thread if the test has failed, so that it does not go on with its scenario.
pub fn stop_if_failed() {
    if world::failed() {
        leave();
    }
}

/// Unwinds the calling thread after its test has failed. The panic has no message, because the
/// failure has been reported.
pub fn leave() -> ! {
    // A simulated world that has failed unwinds its threads at this scheduling point. A thread that
    // began to unwind earlier would be interrupted in its destructors.
    thread::yield_now();
    panic::resume_unwind(Box::new(Stopped))
}

/// The panic payload of a thread that stops because its test has failed.
struct Stopped;
