//! A deadlock as values: the source lines at which the threads of a cycle hold and wait.

use std::backtrace::Backtrace;
use std::sync::Arc;

use crate::frames::{Frame, users_frames};
use crate::sim::guard::bypass;

/// Threads that each wait for the next one. The first thread has closed the cycle.
#[doc(hidden)]
#[derive(Debug, Clone)]
pub struct WaitCycle {
    pub(super) threads: Vec<CycleThread>,
    /// The stack of the first thread. Resolving it is slow, and would delay the failure.
    pub(super) stack: Arc<Backtrace>,
}

/// One thread of a [`WaitCycle`]. Places have the form `file:line`.
#[doc(hidden)]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CycleThread {
    /// Where this thread took the lock for which the previous thread waits.
    pub took_at: Option<String>,
    /// Where this thread waits.
    pub waits_at: String,
    /// The lock that it wants, such as `Mutex<State>`. `None` if it waits for a thread to end.
    pub wanted_lock: Option<String>,
    /// The place and the name of the call in which it waits. Only the first thread has one, and
    /// only if it waits in another function than the one that took its lock.
    pub call: Option<(String, String)>,
}

impl WaitCycle {
    /// Returns the threads, and looks up the call in which the first one waits.
    #[must_use]
    pub fn threads(&self) -> Vec<CycleThread> {
        let mut threads = self.threads.clone();
        if let Some(first) = threads.first_mut() {
            let frames = users_frames(&bypass(|| self.stack.to_string()));
            first.call = waiting_call(&frames, first.took_at.as_deref());
        }
        threads
    }
}

impl PartialEq for WaitCycle {
    fn eq(&self, other: &WaitCycle) -> bool {
        self.threads == other.threads
    }
}

impl Eq for WaitCycle {}

fn waiting_call(frames: &[Frame], took_at: Option<&str>) -> Option<(String, String)> {
    let [waiting, caller, ..] = frames else { return None };
    // A backtrace has no ranges of lines, so the holder is the nearest frame from `took_at` on.
    let distance = |frame: &Frame| lines_between(took_at?, &frame.place);
    let nearest = frames.iter().filter_map(distance).min();
    // At a distance of 0, both locks were taken by one helper.
    let is_holder = distance(waiting).is_some_and(|lines| lines > 0 && Some(lines) == nearest);
    let function = waiting.function.clone().filter(|_| !is_holder && !waiting.is_closure)?;
    Some((caller.place.clone(), function))
}

/// Returns `None` unless `to` is in the same file as `from`, and not above it.
fn lines_between(from: &str, to: &str) -> Option<u32> {
    let (file, first) = from.rsplit_once(':')?;
    let last = to.strip_prefix(file)?.strip_prefix(':')?;
    last.parse::<u32>().ok()?.checked_sub(first.parse().ok()?)
}
