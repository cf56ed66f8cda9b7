//! Pauses in gaps. A *gap* lies between two operations of a thread that other threads can see, if
//! the thread waits for nothing in between. A program has a race if it assumes that nothing happens
//! in one of its gaps.
//!
//! A gap begins at an unlock, an atomic operation, a send, a notification, the thread's start, or
//! the end of a receive, a park or a join, even one that did not wait. The gap ends at the next
//! lock, atomic operation, send, notification, save or wait on a condvar.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::schedule::SplitMix;
use super::trace::Op;
use crate::runtime::current_sim;
use crate::scope_guard::ScopeGuard;
use crate::time::Duration;
use crate::wait::Site;

/// A gap pauses the first few times that a thread of a server reaches it, and then ever less often.
/// Otherwise, the gaps in every heartbeat would stop the server before it reaches the rare ones.
const CERTAIN_PAUSES: usize = 3;

/// The longest pause of a gap is that of the test, halved fewer times than this.
const HALVINGS: usize = 4;

/// From now on, the threads of all servers may pause in one of `spacing` gaps, each time for up to
/// `longest`. No pause lasts beyond `duration`. This has no effect on the OS, or if lateness is
/// turned off.
#[doc(hidden)]
pub fn pause_in_gaps(spacing: usize, longest: Duration, duration: Duration) {
    if let Some(sim) = current_sim() {
        sim.pause_in_gaps(spacing, longest, duration);
    }
}

/// Whether the test has paused or stalled a thread for long, at any time in this run.
pub fn has_stalled_thread() -> bool {
    current_sim().is_some_and(|sim| sim.has_stalled_thread())
}

/// Runs a call of the test into a server. It may pause in its gaps like a thread of that server.
#[doc(hidden)]
pub fn call_into_server<T>(call: impl FnOnce() -> T) -> T {
    let Some(sim) = current_sim() else { return call() };
    sim.set_in_server_call(true);
    let _end = ScopeGuard(|| sim.set_in_server_call(false));
    call()
}

/// A gap, identified by the lines at its ends.
#[derive(Clone, Copy)]
pub(super) struct Gap {
    /// `None` at the start of a thread.
    pub(super) start: Option<Site>,
    end: Site,
}

/// Follows one thread from gap to gap.
#[derive(Default)]
pub(super) struct GapTracker {
    last: LastOperation,
}

#[derive(Clone, Copy, Default)]
enum LastOperation {
    #[default]
    Started,
    /// An operation at which a gap begins.
    Shared(Site),
    /// The thread has taken a lock, or has slept.
    Other,
}

impl GapTracker {
    pub(super) fn outside_gap() -> GapTracker {
        GapTracker { last: LastOperation::Other }
    }

    /// Moves on to the operation that the thread is about to do. Returns the gap that it ends.
    pub(super) fn advance(&mut self, op: Op, site: Site) -> Option<Gap> {
        let gap = self.gap_until(site);
        self.last = match (op, self.last) {
            (Op::Clock | Op::Spawn | Op::TryLock | Op::Unpark, last) => last,
            (Op::Unlock | Op::Atomic | Op::Load | Op::Notify | Op::Send, _) => {
                LastOperation::Shared(site)
            }
            (Op::Receive | Op::Select | Op::Park | Op::Join, _) => LastOperation::Shared(site),
            _ => LastOperation::Other,
        };
        let takes_lock = matches!(op, Op::Lock | Op::Read | Op::Write);
        let is_shared = matches!(op, Op::Atomic | Op::Load | Op::Send | Op::Notify | Op::Wait);
        gap.filter(|_| takes_lock || is_shared)
    }

    pub(super) fn gap_until(&self, end: Site) -> Option<Gap> {
        let start = match self.last {
            LastOperation::Started => None,
            LastOperation::Shared(site) => Some(site),
            LastOperation::Other => return None,
        };
        Some(Gap { start, end })
    }
}

/// Decides in which gaps threads pause.
///
/// If all gaps paused, no server would get anything done. So on each server, many gaps never
/// pause. That is decided when a thread first reaches the gap, and not by the numbers of its lines,
/// so that a new log line does not change the run.
pub(super) struct GapPauses {
    /// One of this many gaps pauses.
    spacing: usize,
    longest: u64,
    /// No thread pauses beyond this time.
    pub(super) until: u64,
    /// The known gaps of each server. `None` stands for a gap that never pauses.
    gaps: BTreeMap<(Ends, Option<Arc<str>>), Option<PausingGap>>,
}

/// The sites of a gap, each with the parts that are quick to compare first.
type Ends = [Option<(u32, u32, &'static str)>; 2];

struct PausingGap {
    longest: u64,
    visits: usize,
}

impl GapPauses {
    pub(super) fn new(spacing: usize, longest: u64, until: u64) -> GapPauses {
        GapPauses { spacing, longest, until, gaps: BTreeMap::new() }
    }

    /// How long a thread of this server pauses in this gap, if at all.
    pub(super) fn draw_pause(
        &mut self,
        gap: Gap,
        server: Option<Arc<str>>,
        now: u64,
        rng: &mut SplitMix,
    ) -> Option<u64> {
        let left = self.until.checked_sub(now).filter(|left| *left > 0)?;
        let parts = |site: Site| (site.line(), site.column(), site.file());
        let ends = [gap.start.map(parts), Some(parts(gap.end))];
        let known = self.gaps.entry((ends, server)).or_insert_with(|| {
            let longest = self.longest >> rng.below(HALVINGS);
            (rng.below(self.spacing) == 0).then_some(PausingGap { longest, visits: 0 })
        });
        let pausing = known.as_mut()?;
        pausing.visits += 1;
        let is_paused = rng.below(pausing.visits) < CERTAIN_PAUSES;
        is_paused.then(|| draw_length(pausing.longest, rng).min(left))
    }
}

/// Returns a whole number of microseconds, in nanoseconds.
pub(super) fn draw_length(longest: u64, rng: &mut SplitMix) -> u64 {
    let micros = usize::try_from(longest / 1000).unwrap_or(usize::MAX);
    (1 + rng.below(micros) as u64) * 1000
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::panic::Location;

    /// Whether the last of these operations ends a gap.
    fn ends_gap(operations: &[Op]) -> bool {
        let mut tracker = GapTracker::outside_gap();
        let mut gap = None;
        for op in operations {
            gap = tracker.advance(*op, Location::caller());
        }
        gap.is_some()
    }

    #[test]
    fn a_gap_lies_between_two_operations_without_a_wait() {
        use Op::*;
        for end in [Lock, Read, Write, Send, Notify, Atomic, Load, Wait] {
            for start in [Unlock, Send, Notify, Atomic, Load, Receive, Select, Park, Join] {
                assert!(ends_gap(&[start, end]), "{start:?} {end:?}");
                assert!(ends_gap(&[start, Clock, Spawn, end]), "{start:?} {end:?}");
                assert!(!ends_gap(&[start, Sleep, end]), "{start:?} {end:?}");
            }
            assert!(!ends_gap(&[Lock, end]), "{end:?}");
        }
    }
}
