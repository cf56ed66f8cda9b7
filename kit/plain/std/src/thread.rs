//! Threads, as in `std::thread`.
//!
//! In a graded test, a thread has a stack of 256 KiB, unless [`Builder::stack_size`] asks for more.

use std::fmt;
use std::io;
use std::num::NonZero;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::time::Duration;

use labrt::sim::wakes_spuriously;
use labrt::world;

mod builder;
mod scope;
#[cfg(unix)]
mod unix;

pub use builder::Builder;
pub use labrt::thread::{AccessError, LocalKey, Result, panicking, sleep, yield_now};
pub use scope::{Scope, ScopedJoinHandle, scope};

/// Starts a thread.
///
/// # Panics
/// If the OS refuses to start another thread, or if there are too many.
#[track_caller]
pub fn spawn<F, T>(f: F) -> JoinHandle<T>
where
    F: FnOnce() -> T + Send + 'static,
    T: Send + 'static,
{
    JoinHandle::new(labrt::thread::spawn(f))
}

/// A handle to wait for a thread to end. Dropping the handle detaches the thread.
pub struct JoinHandle<T> {
    thread: Thread,
    real: labrt::thread::JoinHandle<T>,
}

// SAFETY: a handle exists only if `T` is `Send`, because every way to start a thread requires that.
#[expect(unsafe_code, reason = "std's handle has no bound either")]
unsafe impl<T> Send for JoinHandle<T> {}
// SAFETY: a shared handle gives no access to the thread's result.
#[expect(unsafe_code, reason = "std's handle has no bound either")]
unsafe impl<T> Sync for JoinHandle<T> {}

impl<T> JoinHandle<T> {
    fn new(real: labrt::thread::JoinHandle<T>) -> JoinHandle<T> {
        JoinHandle { thread: Thread(real.thread().clone()), real }
    }

    /// Waits for the thread to end.
    ///
    /// # Errors
    /// The payload of the panic, if the thread panicked.
    #[track_caller]
    pub fn join(self) -> Result<T> {
        self.real.join()
    }

    /// Has the thread ended?
    #[must_use]
    #[track_caller]
    pub fn is_finished(&self) -> bool {
        self.real.is_finished()
    }

    /// A handle to the thread, for instance to unpark it.
    #[must_use]
    pub fn thread(&self) -> &Thread {
        &self.thread
    }
}

impl<T> fmt::Debug for JoinHandle<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JoinHandle").finish_non_exhaustive()
    }
}

/// A handle to a thread.
#[derive(Clone)]
pub struct Thread(labrt::thread::Thread);

// std's type has these implementations, too.
impl UnwindSafe for Thread {}
impl RefUnwindSafe for Thread {}

impl Thread {
    /// The thread's name, if it was given one.
    #[must_use]
    pub fn name(&self) -> Option<&str> {
        self.0.given_name()
    }

    /// Identifies the thread.
    #[must_use]
    pub fn id(&self) -> ThreadId {
        ThreadId(self.0.id())
    }

    /// Lets the thread's current [`park`] return, or else its next one.
    #[track_caller]
    pub fn unpark(&self) {
        self.0.unpark();
    }
}

impl fmt::Debug for Thread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut thread = f.debug_struct("Thread");
        thread.field("id", &self.id()).field("name", &self.name()).finish_non_exhaustive()
    }
}

/// Identifies a thread within the process or, under simulation, within its run.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct ThreadId(labrt::thread::ThreadId);

impl fmt::Debug for ThreadId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The calling thread.
#[must_use]
pub fn current() -> Thread {
    Thread(labrt::thread::current())
}

/// Waits until [`unpark`](Thread::unpark) is called on this thread, unless that has already
/// happened. It may also return without that, so it needs a loop.
#[track_caller]
pub fn park() {
    if wakes_spuriously() { yield_now() } else { labrt::thread::park() }
}

/// Like [`park`], but waits for at most `limit`.
#[track_caller]
pub fn park_timeout(limit: Duration) {
    if wakes_spuriously() { yield_now() } else { labrt::thread::park_timeout(limit) }
}

/// Like [`sleep`], but takes milliseconds.
#[deprecated = "replaced by `std::thread::sleep`"]
#[track_caller]
pub fn sleep_ms(ms: u32) {
    sleep(Duration::from_millis(ms.into()));
}

/// Like [`park_timeout`], but takes milliseconds.
#[deprecated = "replaced by `std::thread::park_timeout`"]
#[track_caller]
pub fn park_timeout_ms(ms: u32) {
    park_timeout(Duration::from_millis(ms.into()));
}

/// The number of cores of a simulated machine, whatever machine the simulation runs on.
const SIMULATED_CORES: NonZero<usize> = NonZero::new(4).expect("4 is not zero");

/// The number of threads that can run at the same time; four under simulation.
///
/// # Errors
/// If the OS does not provide the number.
pub fn available_parallelism() -> io::Result<NonZero<usize>> {
    if world::simulated() {
        return Ok(SIMULATED_CORES);
    }
    let cores = std::thread::available_parallelism()?;
    // A record may be replayed on another machine.
    let _query = labrt::record::Query::Cores.begin();
    let recorded = labrt::record::value(|| cores.get() as u64);
    Ok(NonZero::new(recorded as usize).unwrap_or(cores))
}
