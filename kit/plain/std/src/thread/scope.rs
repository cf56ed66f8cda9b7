//! Threads that may borrow from their spawner, which waits for them to end.

use std::fmt;
use std::panic::RefUnwindSafe;

use super::{Result, Thread};

/// A scope to spawn threads in; see [`scope`].
#[derive(Debug)]
#[repr(transparent)]
pub struct Scope<'scope, 'env: 'scope>(pub(super) labrt::thread::Scope<'scope, 'env>);

// std's type has this implementation, too.
impl RefUnwindSafe for Scope<'_, '_> {}

/// Calls `f` with a scope to spawn threads in, and waits for all of them.
///
/// # Panics
/// If a thread that was not joined has panicked.
#[track_caller]
pub fn scope<'env, F, T>(f: F) -> T
where
    F: for<'scope> FnOnce(&'scope Scope<'scope, 'env>) -> T,
{
    labrt::thread::scope(|real| f(Scope::of(real)))
}

impl<'scope, 'env> Scope<'scope, 'env> {
    #[expect(unsafe_code, reason = "the reference must live as long as the real scope")]
    fn of(real: &'scope labrt::thread::Scope<'scope, 'env>) -> &'scope Scope<'scope, 'env> {
        // SAFETY: a `Scope` contains only the real scope, and has the same layout
        // (`repr(transparent)`).
        unsafe { &*std::ptr::from_ref(real).cast() }
    }

    /// Starts a thread that may borrow anything that outlives the scope.
    ///
    /// # Panics
    /// If the OS refuses to start another thread, or if there are too many.
    #[track_caller]
    pub fn spawn<F, T>(&'scope self, f: F) -> ScopedJoinHandle<'scope, T>
    where
        F: FnOnce() -> T + Send + 'scope,
        T: Send + 'scope,
    {
        ScopedJoinHandle::new(self.0.spawn(f))
    }
}

/// A handle to wait for a scoped thread to end. The scope waits for the thread in any case.
pub struct ScopedJoinHandle<'scope, T> {
    thread: Thread,
    real: labrt::thread::ScopedJoinHandle<'scope, T>,
}

impl<'scope, T> ScopedJoinHandle<'scope, T> {
    pub(super) fn new(
        real: labrt::thread::ScopedJoinHandle<'scope, T>,
    ) -> ScopedJoinHandle<'scope, T> {
        ScopedJoinHandle { thread: Thread(real.thread().clone()), real }
    }

    /// Waits for the thread to end.
    ///
    /// # Errors
    /// The payload of the panic, if the thread panicked. In that case, the scope does not panic.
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

impl<T> fmt::Debug for ScopedJoinHandle<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ScopedJoinHandle").finish_non_exhaustive()
    }
}
