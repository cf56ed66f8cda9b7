//! The rules by which a world runs: those of a graded test, or those of any program.

use std::time::Duration;

use crate::limits::STACK_BYTES;

/// What a world allows its threads, and how it ends them.
#[derive(Debug, Clone, Copy)]
pub(crate) struct WorldRules {
    /// The maximum number of scheduling points of a [`Simulation`](crate::Simulation). `None` in a
    /// graded test, which has limits that only a wrong solution of the labs reaches.
    pub(crate) max_steps: Option<u64>,
    /// The minimum size of a thread's stack, in bytes.
    pub(crate) stack_bytes: usize,
    /// How long a thread may run between two scheduling points, if not the watchdog's default.
    pub(crate) watchdog: Option<Duration>,
    pub(crate) leftovers: LeftoverThreads,
}

/// What becomes of the threads that are alive when a world ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LeftoverThreads {
    /// They are unwound from wherever they wait.
    Unwind,
    /// They never run again, and keep all that they have.
    Stay,
    /// They end with the process, which exists only for this world.
    Exit,
}

impl WorldRules {
    pub(crate) const GRADED: WorldRules = WorldRules {
        max_steps: None,
        stack_bytes: STACK_BYTES,
        watchdog: None,
        leftovers: LeftoverThreads::Unwind,
    };

    /// Does the world run any program, whose threads work for no server?
    #[inline]
    pub(crate) fn is_for_any_program(&self) -> bool {
        self.max_steps.is_some()
    }
}
