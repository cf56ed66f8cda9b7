//! Condition variables: a thread releases a lock, waits until another thread notifies it, and takes
//! the lock again.

use std::fmt;
use std::sync::{LockResult, PoisonError};
use std::time::Duration;

use labrt::time::Instant;

use super::mutex::MutexGuard;
use super::poisoned_if;

/// Lets threads wait until another one notifies them, like `std::sync::Condvar`. A wait may also
/// end without a notification, so it needs a loop.
pub struct Condvar(labrt::sync::Condvar);

/// Whether a timed wait ended because it timed out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WaitTimeoutResult(bool);

impl WaitTimeoutResult {
    /// Did the wait time out?
    #[must_use]
    pub fn timed_out(&self) -> bool {
        self.0
    }
}

type TimedGuard<'a, T> = (MutexGuard<'a, T>, WaitTimeoutResult);

impl Condvar {
    /// Creates a condvar without waiting threads.
    #[must_use]
    pub const fn new() -> Condvar {
        Condvar(labrt::sync::Condvar::like_std())
    }

    /// Releases the lock, waits to be notified, and takes the lock again.
    ///
    /// # Errors
    /// If a thread has panicked while holding the lock. The error contains the guard.
    #[track_caller]
    pub fn wait<'a, T>(&self, mut guard: MutexGuard<'a, T>) -> LockResult<MutexGuard<'a, T>> {
        self.0.wait(&mut guard.inner);
        poisoned_if(guard.poison.is_set(), guard)
    }

    /// Waits while `condition` is true.
    ///
    /// # Errors
    /// If a thread has panicked while holding the lock. The error contains the guard, and is
    /// returned immediately, even if `condition` is true.
    #[track_caller]
    pub fn wait_while<'a, T, F: FnMut(&mut T) -> bool>(
        &self,
        mut guard: MutexGuard<'a, T>,
        mut condition: F,
    ) -> LockResult<MutexGuard<'a, T>> {
        while condition(&mut *guard) {
            guard = self.wait(guard)?;
        }
        Ok(guard)
    }

    /// Like [`wait`](Condvar::wait), but waits for at most `limit`.
    ///
    /// # Errors
    /// If a thread has panicked while holding the lock. The error contains the guard and the
    /// result.
    #[track_caller]
    pub fn wait_timeout<'a, T>(
        &self,
        mut guard: MutexGuard<'a, T>,
        limit: Duration,
    ) -> LockResult<TimedGuard<'a, T>> {
        let timed_out = self.0.wait_for(&mut guard.inner, limit).timed_out();
        poisoned_if(guard.poison.is_set(), (guard, WaitTimeoutResult(timed_out)))
    }

    /// Like [`wait_while`](Condvar::wait_while), but waits for at most `limit`; the wait has timed
    /// out if the condition is still true then.
    ///
    /// # Errors
    /// If a thread has panicked while holding the lock. The error contains the guard and the
    /// result, and is returned immediately.
    #[track_caller]
    pub fn wait_timeout_while<'a, T, F: FnMut(&mut T) -> bool>(
        &self,
        mut guard: MutexGuard<'a, T>,
        limit: Duration,
        mut condition: F,
    ) -> LockResult<TimedGuard<'a, T>> {
        let start = Instant::now();
        while condition(&mut *guard) {
            let Some(left) = limit.checked_sub(start.elapsed()) else {
                return Ok((guard, WaitTimeoutResult(true)));
            };
            guard = self.wait_timeout(guard, left)?.0;
        }
        Ok((guard, WaitTimeoutResult(false)))
    }

    /// Like [`wait_timeout`](Condvar::wait_timeout), in milliseconds; returns false on timeout.
    ///
    /// # Errors
    /// If a thread has panicked while holding the lock. The error contains the guard and the
    /// result.
    #[track_caller]
    #[deprecated(note = "replaced by `wait_timeout`")]
    pub fn wait_timeout_ms<'a, T>(
        &self,
        guard: MutexGuard<'a, T>,
        milliseconds: u32,
    ) -> LockResult<(MutexGuard<'a, T>, bool)> {
        let in_time = |(guard, result): TimedGuard<'a, T>| (guard, !result.timed_out());
        match self.wait_timeout(guard, Duration::from_millis(milliseconds.into())) {
            Ok(waited) => Ok(in_time(waited)),
            Err(poisoned) => Err(PoisonError::new(in_time(poisoned.into_inner()))),
        }
    }

    /// Wakes one waiting thread, if there is one.
    #[track_caller]
    pub fn notify_one(&self) {
        self.0.notify_one();
    }

    /// Wakes all waiting threads.
    #[track_caller]
    pub fn notify_all(&self) {
        self.0.notify_all();
    }
}

impl Default for Condvar {
    fn default() -> Condvar {
        Condvar::new()
    }
}

impl fmt::Debug for Condvar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
