//! Checks a test on the OS once a second, to report early what would otherwise run into the time
//! limit: threads that wait for each other forever, or a thread that computes forever.
//!
//! (A simulated world does not need this: time costs nothing there, and the engine sees every
//! thread stop.)

use std::sync::Arc;
use std::time::Duration;

use super::{FailureKind, World};
use crate::sim::guard::foreign_threads::may_have_unknown_threads;
use crate::thread_info::{ThreadInfo, ThreadNumber};
use crate::wait::describe_lasting_cycle;

mod endless_loops;

/// The time between two checks.
pub(super) const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// A state that has not changed for this many checks is considered permanent. Time is measured in
/// checks, not by the clock, because the process may have been stopped.
const CHECKS_UNTIL_DEADLOCK: u32 = 5;

#[derive(Default)]
pub(super) struct HangDetector {
    /// The waits of all threads at the last check, if none of them could end by itself.
    waits: Option<Vec<(ThreadNumber, u64)>>,
    /// The number of checks for which they have been the same.
    unchanged_checks: u32,
    endless_loops: endless_loops::EndlessLoopDetector,
}

impl HangDetector {
    /// Ends the test if it cannot end by itself.
    pub(super) fn check(&mut self, world: &Arc<World>) {
        let threads = world.threads();
        let message =
            if describe_lasting_cycle(world, CHECK_INTERVAL * CHECKS_UNTIL_DEADLOCK).is_some() {
                "they have waited for 5 s"
            } else if self.check_standstill(&threads) {
                "no thread can run, and none waits for a timeout"
            } else {
                self.endless_loops.check(world, &threads);
                return;
            };
        world.fail_without_thread(FailureKind::Deadlock, message.into());
    }

    /// Ends the test if it hangs, without waiting. No thread may run meanwhile.
    pub(super) fn check_at_rest(&mut self, world: &Arc<World>) {
        (0..=CHECKS_UNTIL_DEADLOCK).for_each(|_| self.check(world));
    }

    /// Notes which threads are in an endless loop when the time limit has passed.
    pub(super) fn check_at_time_limit(&mut self, world: &Arc<World>) {
        self.endless_loops.lower_limit();
        self.endless_loops.check(world, &world.threads());
    }

    /// Has every thread been waiting for another one for a while? Threads that only observe never
    /// wake others, but unknown threads might. A thread that was woken but has not run yet looks as
    /// if it were waiting; but it has had five seconds, during which this thread has run five
    /// times.
    fn check_standstill(&mut self, threads: &[Arc<ThreadInfo>]) -> bool {
        let count = |info: &Arc<ThreadInfo>| Some((info.number, info.endless_wait()?));
        let waits: Option<Vec<_>> =
            threads.iter().filter(|it| !it.is_observer).map(count).collect();
        let waits = waits.filter(|waits| !waits.is_empty() && !may_have_unknown_threads());
        let same = waits.is_some() && waits == self.waits;
        self.unchanged_checks = if same { self.unchanged_checks + 1 } else { 0 };
        self.waits = waits;
        self.unchanged_checks >= CHECKS_UNTIL_DEADLOCK
    }
}
