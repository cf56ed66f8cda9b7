//! A function that runs once, in the first thread that asks for it.

use std::fmt;
use std::panic::{RefUnwindSafe, UnwindSafe};

use labrt::sync::{Condvar, Mutex};

/// Runs a function once, like `std::sync::Once`. Other threads that call it in the meantime wait
/// until it is done.
#[derive(Default)]
pub struct Once {
    inner: labrt::sync::Once,
    /// Held while a thread starts to wait for a function that perhaps no thread is running yet.
    waits: Mutex<()>,
    ran: Condvar,
}

// A `Once` records whether its function has panicked.
impl UnwindSafe for Once {}
impl RefUnwindSafe for Once {}

/// Tells the closure of [`Once::call_once_force`] whether an earlier closure panicked.
#[derive(Debug)]
pub struct OnceState(labrt::sync::OnceState);

impl OnceState {
    /// Has an earlier closure panicked?
    #[must_use]
    pub fn is_poisoned(&self) -> bool {
        self.0.poisoned()
    }
}

/// Dropped after the function has run or panicked, when other threads can see the result.
struct NotifyOnDrop<'a>(&'a Once);

impl Drop for NotifyOnDrop<'_> {
    fn drop(&mut self) {
        drop(self.0.waits.lock());
        self.0.ran.notify_all();
    }
}

impl Once {
    /// Creates a `Once` whose function has not run.
    #[must_use]
    pub const fn new() -> Once {
        Once { inner: labrt::sync::Once::new(), waits: Mutex::new(()), ran: Condvar::new() }
    }

    /// Runs `f`, unless a thread has already done so. Waits if a thread is running it now.
    ///
    /// # Panics
    /// If the function has panicked, in this call or an earlier one.
    #[track_caller]
    pub fn call_once<F: FnOnce()>(&self, f: F) {
        let mut ran = None;
        self.inner.call_once(|| {
            ran = Some(NotifyOnDrop(self));
            f();
        });
    }

    /// Like [`call_once`](Once::call_once), but runs `f` even after a panic, and passes it the
    /// state.
    ///
    /// # Panics
    /// If `f` panics.
    #[track_caller]
    pub fn call_once_force<F: FnOnce(&OnceState)>(&self, f: F) {
        let mut ran = None;
        self.inner.call_once_force(|state| {
            ran = Some(NotifyOnDrop(self));
            f(&OnceState(state));
        });
    }

    /// Has the function run?
    #[must_use]
    #[track_caller]
    pub fn is_completed(&self) -> bool {
        self.inner.state().done()
    }

    /// Waits until the function has run.
    ///
    /// # Panics
    /// If the function has panicked.
    #[track_caller]
    pub fn wait(&self) {
        self.wait_until(|state| {
            assert!(!state.poisoned(), "Once instance has previously been poisoned");
            state.done()
        });
    }

    /// Like [`wait`](Once::wait), but after a panic it waits until another function has run.
    #[track_caller]
    pub fn wait_force(&self) {
        self.wait_until(|state| state.done());
    }

    #[track_caller]
    fn wait_until(&self, is_over: impl Fn(labrt::sync::OnceState) -> bool) {
        let mut waits = self.waits.lock();
        while !is_over(self.inner.state()) {
            self.ran.wait(&mut waits);
        }
    }
}

impl fmt::Debug for Once {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Once").finish_non_exhaustive()
    }
}
