//! A lock that either several readers or one writer can hold.

use std::any::type_name;
use std::fmt;
use std::time::Duration;

use parking_lot::lock_api;

use super::raw_rwlock::{Access, RawRwLock, time_until};
use crate::time::Instant;

/// Data that either many threads can read or one thread can change at a time.
///
/// A writer that is waiting for readers holds off all new readers, so that it gets its turn. So if
/// a thread takes two read locks at the same time, the second may wait for a writer that is waiting
/// for the first. This ends the test with a report, like other deadlocks (see
/// [`Mutex`](super::Mutex)).
pub struct RwLock<T: ?Sized>(lock_api::RwLock<RawRwLock, T>);

/// Gives read access to the data of a [`RwLock`] until it is dropped.
pub type RwLockReadGuard<'a, T> = lock_api::RwLockReadGuard<'a, RawRwLock, T>;

/// Gives read access to the data of a [`RwLock`], and can be upgraded to give write access.
pub type RwLockUpgradableReadGuard<'a, T> = lock_api::RwLockUpgradableReadGuard<'a, RawRwLock, T>;

/// Gives write access to the data of a [`RwLock`] until it is dropped.
pub type RwLockWriteGuard<'a, T> = lock_api::RwLockWriteGuard<'a, RawRwLock, T>;

/// Gives read access to a part of the data of a [`RwLock`]: see [`RwLockReadGuard::map`].
pub type MappedRwLockReadGuard<'a, T> = lock_api::MappedRwLockReadGuard<'a, RawRwLock, T>;

/// Gives write access to a part of the data of a [`RwLock`]: see [`RwLockWriteGuard::map`].
pub type MappedRwLockWriteGuard<'a, T> = lock_api::MappedRwLockWriteGuard<'a, RawRwLock, T>;

impl<T> RwLock<T> {
    /// Creates an unlocked lock.
    pub const fn new(data: T) -> RwLock<T> {
        RwLock(lock_api::RwLock::from_raw(RawRwLock::new(type_name::<T>), data))
    }

    /// Creates a lock from its parts.
    pub const fn from_raw(raw: RawRwLock, data: T) -> RwLock<T> {
        RwLock(lock_api::RwLock::from_raw(raw, data))
    }

    /// Like [`from_raw`](RwLock::from_raw).
    pub const fn const_new(raw: RawRwLock, data: T) -> RwLock<T> {
        RwLock::from_raw(raw, data)
    }

    /// Consumes the lock and returns its data.
    pub fn into_inner(self) -> T {
        self.0.into_inner()
    }
}

impl<T: ?Sized> RwLock<T> {
    /// Waits until no thread is writing or waiting to write, then takes the lock to read.
    #[inline]
    #[track_caller]
    pub fn read(&self) -> RwLockReadGuard<'_, T> {
        self.lock().acquire(Access::Read, None);
        self.read_guard()
    }

    /// Like [`read`](RwLock::read), but ignores waiting writers while any thread is reading. So a
    /// thread that is already reading never waits.
    #[track_caller]
    pub fn read_recursive(&self) -> RwLockReadGuard<'_, T> {
        self.lock().acquire(Access::ReadRecursively, None);
        self.read_guard()
    }

    /// Waits until no thread is reading or writing, then takes the lock to write.
    #[inline]
    #[track_caller]
    pub fn write(&self) -> RwLockWriteGuard<'_, T> {
        self.lock().acquire(Access::Write, None);
        self.write_guard()
    }

    /// Takes the lock to read if no thread is writing or waiting to write.
    #[track_caller]
    pub fn try_read(&self) -> Option<RwLockReadGuard<'_, T>> {
        self.lock().try_acquire(Access::Read).then(|| self.read_guard())
    }

    /// Like [`try_read`](RwLock::try_read), but ignores waiting writers while any thread is
    /// reading.
    #[track_caller]
    pub fn try_read_recursive(&self) -> Option<RwLockReadGuard<'_, T>> {
        self.lock().try_acquire(Access::ReadRecursively).then(|| self.read_guard())
    }

    /// Takes the lock to write if no thread is reading or writing.
    #[track_caller]
    pub fn try_write(&self) -> Option<RwLockWriteGuard<'_, T>> {
        self.lock().try_acquire(Access::Write).then(|| self.write_guard())
    }

    /// Like [`read`](RwLock::read), but waits for at most `limit`; returns `None` on timeout.
    #[track_caller]
    pub fn try_read_for(&self, limit: Duration) -> Option<RwLockReadGuard<'_, T>> {
        self.lock().acquire(Access::Read, Some(limit)).then(|| self.read_guard())
    }

    /// Like [`read`](RwLock::read), but waits only until `deadline`; returns `None` on timeout.
    #[track_caller]
    pub fn try_read_until(&self, deadline: Instant) -> Option<RwLockReadGuard<'_, T>> {
        self.lock().acquire(Access::Read, time_until(deadline)).then(|| self.read_guard())
    }

    /// Like [`read_recursive`](RwLock::read_recursive), but waits for at most `limit`; returns
    /// `None` on timeout.
    #[track_caller]
    pub fn try_read_recursive_for(&self, limit: Duration) -> Option<RwLockReadGuard<'_, T>> {
        self.lock().acquire(Access::ReadRecursively, Some(limit)).then(|| self.read_guard())
    }

    /// Like [`read_recursive`](RwLock::read_recursive), but waits only until `deadline`; returns
    /// `None` on timeout.
    #[track_caller]
    pub fn try_read_recursive_until(&self, deadline: Instant) -> Option<RwLockReadGuard<'_, T>> {
        self.lock()
            .acquire(Access::ReadRecursively, time_until(deadline))
            .then(|| self.read_guard())
    }

    /// Like [`write`](RwLock::write), but waits for at most `limit`; returns `None` on timeout.
    #[track_caller]
    pub fn try_write_for(&self, limit: Duration) -> Option<RwLockWriteGuard<'_, T>> {
        self.lock().acquire(Access::Write, Some(limit)).then(|| self.write_guard())
    }

    /// Like [`write`](RwLock::write), but waits only until `deadline`; returns `None` on timeout.
    #[track_caller]
    pub fn try_write_until(&self, deadline: Instant) -> Option<RwLockWriteGuard<'_, T>> {
        self.lock().acquire(Access::Write, time_until(deadline)).then(|| self.write_guard())
    }

    /// Takes the lock to read, and keeps other threads from writing until the guard is dropped or
    /// upgraded. Only one thread can read in this way at a time.
    #[track_caller]
    pub fn upgradable_read(&self) -> RwLockUpgradableReadGuard<'_, T> {
        self.lock().acquire(Access::ReadUpgradably, None);
        self.upgrade_guard()
    }

    /// Like [`upgradable_read`](RwLock::upgradable_read), but returns `None` instead of waiting.
    #[track_caller]
    pub fn try_upgradable_read(&self) -> Option<RwLockUpgradableReadGuard<'_, T>> {
        self.lock().try_acquire(Access::ReadUpgradably).then(|| self.upgrade_guard())
    }

    /// Like [`upgradable_read`](RwLock::upgradable_read), but waits for at most `limit`; returns
    /// `None` on timeout.
    #[track_caller]
    pub fn try_upgradable_read_for(
        &self,
        limit: Duration,
    ) -> Option<RwLockUpgradableReadGuard<'_, T>> {
        self.lock().acquire(Access::ReadUpgradably, Some(limit)).then(|| self.upgrade_guard())
    }

    /// Like [`upgradable_read`](RwLock::upgradable_read), but waits only until `deadline`; returns
    /// `None` on timeout.
    #[track_caller]
    pub fn try_upgradable_read_until(
        &self,
        deadline: Instant,
    ) -> Option<RwLockUpgradableReadGuard<'_, T>> {
        self.lock()
            .acquire(Access::ReadUpgradably, time_until(deadline))
            .then(|| self.upgrade_guard())
    }

    /// Is any thread reading or writing? The answer may already be outdated when this returns.
    #[must_use]
    #[track_caller]
    pub fn is_locked(&self) -> bool {
        self.0.is_locked()
    }

    /// Is a thread writing, or waiting for readers before it writes? The answer may already be
    /// outdated when this returns.
    #[must_use]
    #[track_caller]
    pub fn is_locked_exclusive(&self) -> bool {
        self.0.is_locked_exclusive()
    }

    /// Like [`Mutex::is_here`](super::Mutex::is_here).
    #[doc(hidden)]
    pub fn is_here(&self) -> bool {
        self.lock().binding.is_here()
    }

    /// The data. No locking is needed, because `&mut self` guarantees exclusive access.
    pub fn get_mut(&mut self) -> &mut T {
        self.0.get_mut()
    }

    fn lock(&self) -> &RawRwLock {
        // SAFETY: the callers only take the lock or look at it, and never release it.
        unsafe { self.0.raw() }
    }

    /// Creates the guard for a read lock that the thread has just taken.
    fn read_guard(&self) -> RwLockReadGuard<'_, T> {
        // SAFETY: each caller has taken the lock in this way, and creates one guard.
        unsafe { self.0.make_read_guard_unchecked() }
    }

    /// Creates the guard for an upgradable lock that the thread has just taken.
    fn upgrade_guard(&self) -> RwLockUpgradableReadGuard<'_, T> {
        // SAFETY: each caller has taken the lock in this way, and creates one guard.
        unsafe { self.0.make_upgradable_guard_unchecked() }
    }

    /// Creates the guard for a write lock that the thread has just taken.
    fn write_guard(&self) -> RwLockWriteGuard<'_, T> {
        // SAFETY: each caller has taken the lock in this way, and creates one guard.
        unsafe { self.0.make_write_guard_unchecked() }
    }
}

/// Methods for a lock that the calling thread has taken, but has no guard for.
macro_rules! unguarded {
    ($(#[$doc:meta] $name:ident $(-> $guard:ident)?;)*) => {$(
        #[$doc]
        ///
        /// # Safety
        /// The calling thread must have taken the lock in this way, and have no guard for that.
        pub unsafe fn $name(&self) $(-> $guard<'_, T>)? {
            // SAFETY: the caller gives the same guarantee.
            unsafe { self.0.$name() }
        }
    )*};
}

impl<T: ?Sized> RwLock<T> {
    /// A pointer to the data, which only a holder of the lock may follow.
    #[must_use]
    pub fn data_ptr(&self) -> *mut T {
        self.0.data_ptr()
    }

    /// The lock without the data.
    ///
    /// # Safety
    /// The caller must not release the lock while a guard holds it.
    pub unsafe fn raw(&self) -> &RawRwLock {
        self.lock()
    }

    unguarded! {
        /// Creates a guard for a read lock.
        make_read_guard_unchecked -> RwLockReadGuard;
        /// Creates a guard for the upgradable lock.
        make_upgradable_guard_unchecked -> RwLockUpgradableReadGuard;
        /// Creates a guard for the write lock.
        make_write_guard_unchecked -> RwLockWriteGuard;
        /// Releases a read lock.
        force_unlock_read;
        /// Releases a read lock. A waiting thread gets the lock next.
        force_unlock_read_fair;
        /// Releases the write lock.
        force_unlock_write;
        /// Releases the write lock. A waiting thread gets the lock next.
        force_unlock_write_fair;
    }
}

impl<T: Default> Default for RwLock<T> {
    fn default() -> RwLock<T> {
        RwLock::new(T::default())
    }
}

impl<T> From<T> for RwLock<T> {
    fn from(data: T) -> RwLock<T> {
        RwLock::new(data)
    }
}

/// Under simulation, this takes the lock like any thread would, if it is free.
impl<T: ?Sized + fmt::Debug> fmt::Debug for RwLock<T> {
    #[track_caller]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.is_here() {
            true => self.0.fmt(f),
            false => f.debug_struct("RwLock").finish_non_exhaustive(),
        }
    }
}
