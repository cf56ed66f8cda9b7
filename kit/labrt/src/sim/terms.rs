//! The terms on which a world runs: those of a graded test, or those of any program.

use std::time::Duration;

use crate::limits::STACK;

/// What a world allows its threads, and how it ends them.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Terms {
    /// The maximum number of scheduling points of a [`Simulation`](crate::Simulation). `None` in a
    /// graded test, which has limits that only a wrong solution of the labs reaches.
    pub(crate) steps: Option<u64>,
    /// The minimum size of a thread's stack, in bytes.
    pub(crate) stack: usize,
    /// How long a thread may run between two scheduling points, if not the watchdog's default.
    pub(crate) watchdog: Option<Duration>,
    pub(crate) leftovers: Leftovers,
}

/// What becomes of the threads that are alive when a world ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Leftovers {
    /// They are unwound from wherever they wait.
    Unwind,
    /// They never run again, and keep all that they have.
    Stay,
    /// They end with the process, which exists only for this world.
    Exit,
}

impl Terms {
    pub(crate) const GRADED: Terms =
        Terms { steps: None, stack: STACK, watchdog: None, leftovers: Leftovers::Unwind };

    /// Does the world run any program, whose threads work for no server?
    #[inline]
    pub(crate) fn is_for_any_program(&self) -> bool {
        self.steps.is_some()
    }
}
