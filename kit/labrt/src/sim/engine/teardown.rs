//! The end of a world: its verdict, and how its threads are unwound.
//!
//! Once a world ends, threads no longer switch to each other: the driver resumes one after the
//! other. A resumed thread unwinds from where it waits, with a panic that the hook does not see.
//! Its destructors run, and may wait for threads that have not unwound yet. In that case the driver
//! resumes it again after those threads.
//!
//! If the rules do not allow unwinding, the driver resumes no thread, so each stops for good.

use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::panicking;

use super::state::WorldFault;
use super::{Engine, LIVELOCK_POINTS, SPIN_LIMIT, SwitchTarget, TaskId, WakeReason};
use crate::output::is_unobserved;
use crate::sim::backend::switch;
use crate::sim::world_rules::LeftoverThreads;
use crate::thread_info::ThreadInfo;
use crate::wait::file_line;
use crate::world::{FailureKind, World};

/// The panic payload that unwinds a thread when its world ends.
pub(crate) struct WorldEndedPanic;

/// In a world that is ending, the number of scheduling points that a thread may pass before others
/// have a turn.
const POINTS_PER_TEARDOWN_TURN: u64 = 1000;

impl Engine {
    #[inline]
    pub(crate) fn is_ending(&self) -> bool {
        // Relaxed: the threads that use it run one at a time.
        self.is_ending.load(Ordering::Relaxed)
    }

    /// Begins the end of the world. From here on threads only unwind.
    pub(crate) fn end(&self) {
        self.is_ending.store(true, Ordering::Relaxed);
    }

    /// Records that the test has passed, although the world goes on.
    pub(in crate::sim) fn mark_passed(&self) {
        self.has_passed.store(true, Ordering::Relaxed);
        self.state().late_threads.stop();
    }

    pub(in crate::sim) fn can_others_run(&self) -> bool {
        !self.state().runnable.is_empty()
    }

    /// Is it too late for a failure to count?
    pub(crate) fn is_outcome_decided(&self) -> bool {
        self.is_ending() || self.has_passed.load(Ordering::Relaxed)
    }

    /// Records that the running thread is panicking or otherwise unwinding, so it no longer
    /// switches of its own accord. Returns whether it was already unwinding.
    pub(crate) fn mark_unwinding(&self) -> bool {
        let mut state = self.state();
        let me = state.running as usize;
        std::mem::replace(&mut state.tasks[me].is_unwinding, true)
    }

    /// Records that the running thread has caught a panic. It may still be unwinding from an
    /// earlier one. (A thread that catches the end of its world is treated as if it were still
    /// unwinding: see `stop_at_world_end`.)
    pub(crate) fn on_panic_caught(&self, still_unwinds: bool) {
        if !self.is_ending() {
            let mut state = self.state();
            let me = state.running as usize;
            state.tasks[me].is_unwinding = still_unwinds;
        }
    }

    /// Is the running thread unwinding?
    pub(crate) fn is_unwinding(&self) -> bool {
        // If the thread has caught its panic, its record may be out of date until the thread next
        // stops.
        if !self.is_ending() && !panicking() {
            return false;
        }
        let state = self.state();
        state.is_task_unwinding(state.running)
    }

    /// Gives control back to the driver, in a world that is ending.
    pub(super) fn yield_to_driver(&self) {
        {
            let mut state = self.state();
            let me = state.running;
            state.note_unwinding(me);
        }
        switch(SwitchTarget::Driver);
    }

    /// Called when the running thread reaches a scheduling point although its world has ended. If
    /// it is already unwinding, it goes on, but lets others go first now and then, because its
    /// destructors may be polling for them. This also lets the driver notice a thread that has
    /// caught the panic that should unwind it.
    #[cold]
    pub(super) fn stop_at_world_end(&self) {
        if !self.is_unwinding() {
            self.yield_to_driver();
            self.unwind();
        }
        if is_unobserved() {
            return;
        }
        let turns = {
            let mut state = self.state();
            state.points_without_progress += 1;
            state.points_without_progress
        };
        if turns % POINTS_PER_TEARDOWN_TURN == 0 {
            self.yield_to_driver();
        }
    }

    /// Resumes unwinding after a cleanup.
    pub(crate) fn unwind_if_ending(&self) {
        if self.is_ending() && !self.is_unwinding() {
            self.unwind();
        }
    }

    #[cold]
    pub(super) fn unwind_unless_unwinding(&self, timed: bool) -> WakeReason {
        if !self.is_unwinding() {
            self.unwind();
        }
        // A destructor is running. Time no longer passes, so a timed wait is over.
        if timed { WakeReason::TimedOut } else { WakeReason::Ending }
    }

    /// The threads that have yet to unwind, oldest first.
    pub(in crate::sim) fn threads_that_unwind(&self) -> Vec<TaskId> {
        if self.rules.leftovers == LeftoverThreads::Unwind { self.live_tasks() } else { Vec::new() }
    }

    /// Stops the running thread for good, because it can neither go on nor be unwound.
    pub(crate) fn suspend_forever(&self) -> ! {
        loop {
            self.yield_to_driver();
        }
    }

    pub(super) fn unwind(&self) -> ! {
        crate::observer::on_unwind();
        if self.rules.leftovers != LeftoverThreads::Unwind {
            self.suspend_forever();
        }
        self.mark_unwinding();
        resume_unwind(Box::new(WorldEndedPanic))
    }

    #[cold]
    pub(super) fn fail_with(&self, verdict: WorldFault) {
        let world = self.world();
        let (message, site) = match verdict {
            WorldFault::Deadlock => {
                let message = "no thread can run, and none waits for a timeout";
                return world.fail_without_thread(FailureKind::Deadlock, message.into());
            }
            WorldFault::TimeLimit => return world.fail_at_time_limit(),
            WorldFault::Livelock(site) => (
                format!("livelock: {LIVELOCK_POINTS} scheduling points without time passing"),
                site,
            ),
            WorldFault::Steps(steps, site) => {
                let advice = "if it needs more, raise the limit with `Simulation::steps`";
                (format!("livelock: the run has not ended after {steps} steps; {advice}"), site)
            }
            WorldFault::Spin(site) => {
                let who = ThreadInfo::current();
                (format!("livelock: {who} read the clock {SPIN_LIMIT} times without waiting"), site)
            }
        };
        world.fail_here(FailureKind::Livelock, message, Some(file_line(site)));
    }

    pub(crate) fn world(&self) -> Arc<World> {
        World::current().expect("a simulated thread belongs to a world")
    }
}
