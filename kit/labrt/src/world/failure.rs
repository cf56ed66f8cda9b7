//! A failure of a world: its kind, where it happened, and its report.

use std::fmt;
use std::time::Duration;

use super::World;
use crate::thread_info::ThreadInfo;
use crate::wait::{ThreadTable, WaitCycle};

/// What kind of thing went wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailureKind {
    /// A thread panicked.
    Panic,
    /// A required property does not hold; see [`fail`](super::fail).
    Violation,
    /// Threads wait for each other in a cycle, or all threads are waiting.
    Deadlock,
    /// A simulated thread loops while no virtual time passes.
    Livelock,
    /// The test exceeded its time limit.
    TimeLimit,
    /// A thread has computed for seconds without a labrt operation.
    Stuck,
    /// A simulated thread bypassed the simulation: it used a real clock, lock or sleep.
    Misuse,
}

/// The first thing that went wrong in a world.
#[derive(Debug, Clone)]
pub struct Failure {
    /// The kind of failure.
    pub kind: FailureKind,
    /// What went wrong.
    pub message: String,
    /// The thread in which the failure was detected.
    pub thread: String,
    /// The server that the thread works for.
    pub server: Option<String>,
    /// The source line (`file:line`), if known.
    pub place: Option<String>,
    /// Time since the test began.
    pub elapsed: Duration,
    /// What each thread is waiting for; threads that do the same thing share a line, and the thread
    /// that others are waiting for comes first. For a violation, only the threads that may be the
    /// reason why something did not happen in time. Empty if the message says everything, as for a
    /// panic.
    pub threads: ThreadTable,
    /// The backtrace of a panic, if `RUST_BACKTRACE` asks for it or the panic is in a library.
    /// `None` if the test has run out of threads or memory.
    pub backtrace: Option<String>,
    /// The number that was given to [`fail_check`](super::fail_check), if that failed the world.
    pub check: Option<usize>,
    /// The line of the table of threads that names a lock which its holder keeps during a call or a
    /// send, while others wait for it.
    pub lock_held_in_call: Option<String>,
    /// Whether the failure is the panic of a thread that was refused another thread.
    pub is_thread_refused: bool,
    /// The threads of a deadlock, if they wait for each other's locks or ends.
    pub cycle: Option<WaitCycle>,
}

impl Failure {
    /// A failure in this thread, if it is known. The caller adds everything else that is known.
    pub(crate) fn new(
        kind: FailureKind,
        message: String,
        thread: Option<&ThreadInfo>,
        elapsed: Duration,
    ) -> Failure {
        Failure {
            kind,
            message,
            thread: thread.map_or_else(|| "(unknown)".into(), ThreadInfo::name_in_failure),
            server: thread.and_then(|info| info.server.as_deref()).map(Into::into),
            place: None,
            elapsed,
            threads: ThreadTable::default(),
            backtrace: None,
            check: None,
            lock_held_in_call: None,
            is_thread_refused: false,
            cycle: None,
        }
    }
}

impl World {
    /// The index of the row in the failure's table that shows a long wait of this thread.
    pub(crate) fn row_with_long_wait_of(&self, thread: u64) -> Option<usize> {
        let outcome = self.outcome.lock();
        let rows = &outcome.failure.as_ref()?.threads.rows;
        rows.iter().position(|row| row.long_wait.is_some_and(|(id, _)| id == thread))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let server = self.server.as_ref().map(|server| format!("{server}/")).unwrap_or_default();
        let thread = format!("{server}{}", self.thread);
        match self.kind {
            FailureKind::Panic => writeln!(f, "thread {thread} panicked: {}", self.message)?,
            _ => writeln!(f, "{}", self.message)?,
        }
        if let Some(place) = &self.place {
            writeln!(f, "  where    {place}")?;
        }
        writeln!(f, "  thread   {thread}")?;
        writeln!(f, "  after    {:.3} s", self.elapsed.as_secs_f64())?;
        if !self.threads.is_empty() {
            write!(f, "  threads at that time:\n{}", self.threads)?;
        }
        if let Some(backtrace) = &self.backtrace {
            write!(f, "{backtrace}")?;
        }
        Ok(())
    }
}

impl std::error::Error for Failure {}
