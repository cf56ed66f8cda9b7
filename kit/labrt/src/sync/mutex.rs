//! A lock that only one thread can hold at a time.

use std::any::type_name;
use std::fmt;
use std::panic::Location;
use std::time::Duration;

use parking_lot::lock_api;

use super::raw_mutex::RawMutex;
use crate::time::Instant;

/// Data that only one thread can access at a time.
///
/// Locking it twice in one thread, or in a cycle with other locks and threads, ends the test with a
/// report of the cycle. Outside a world, the first panics and the second aborts.
pub struct Mutex<T: ?Sized>(lock_api::Mutex<RawMutex, T>);

/// Gives access to the data of a [`Mutex`] until it is dropped.
pub type MutexGuard<'a, T> = lock_api::MutexGuard<'a, RawMutex, T>;

/// Gives access to a part of the data of a [`Mutex`]: see [`MutexGuard::map`].
pub type MappedMutexGuard<'a, T> = lock_api::MappedMutexGuard<'a, RawMutex, T>;

impl<T> Mutex<T> {
    /// Creates an unlocked mutex.
    pub const fn new(data: T) -> Mutex<T> {
        Mutex(lock_api::Mutex::from_raw(RawMutex::new(type_name::<T>), data))
    }

    /// Consumes the mutex and returns its data.
    pub fn into_inner(self) -> T {
        self.0.into_inner()
    }
}

impl<T: ?Sized> Mutex<T> {
    /// Waits for the lock and takes it. Dropping the guard releases it.
    #[inline]
    #[track_caller]
    pub fn lock(&self) -> MutexGuard<'_, T> {
        // SAFETY: the lock is not released here, and it is held whenever there is a guard for it.
        unsafe {
            self.0.raw().take(Location::caller());
            self.0.make_guard_unchecked()
        }
    }

    /// Takes the lock if it is free, without waiting.
    #[inline]
    #[track_caller]
    pub fn try_lock(&self) -> Option<MutexGuard<'_, T>> {
        self.0.try_lock()
    }

    /// Like [`lock`](Mutex::lock), but waits for at most `limit`; returns `None` on timeout.
    #[track_caller]
    pub fn try_lock_for(&self, limit: Duration) -> Option<MutexGuard<'_, T>> {
        self.0.try_lock_for(limit)
    }

    /// Like [`lock`](Mutex::lock), but waits only until `deadline`; returns `None` on timeout.
    #[track_caller]
    pub fn try_lock_until(&self, deadline: Instant) -> Option<MutexGuard<'_, T>> {
        self.0.try_lock_until(deadline)
    }

    /// Does a thread hold the lock? The answer may already be outdated when this returns.
    #[must_use]
    #[track_caller]
    pub fn is_locked(&self) -> bool {
        self.0.is_locked()
    }

    /// Whether the calling thread may use the mutex, because it does not belong to another world.
    /// (Printing a mutex must not panic.)
    #[doc(hidden)]
    pub fn is_here(&self) -> bool {
        // SAFETY: this neither takes nor releases the lock.
        unsafe { self.0.raw() }.binding.is_here()
    }

    /// The data. No locking is needed, because `&mut self` guarantees exclusive access.
    pub fn get_mut(&mut self) -> &mut T {
        self.0.get_mut()
    }
}

impl<T: Default> Default for Mutex<T> {
    fn default() -> Mutex<T> {
        Mutex::new(T::default())
    }
}

impl<T> From<T> for Mutex<T> {
    fn from(data: T) -> Mutex<T> {
        Mutex::new(data)
    }
}

/// Under simulation, this takes the lock like any thread would, if it is free.
impl<T: ?Sized + fmt::Debug> fmt::Debug for Mutex<T> {
    #[track_caller]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.is_here() {
            true => self.0.fmt(f),
            false => f.debug_struct("Mutex").finish_non_exhaustive(),
        }
    }
}
