//! A mutex that passes from its holder to a waiting thread.

use std::any::type_name;
use std::panic::Location;
use std::time::Duration;

use parking_lot::lock_api::{self, GuardNoSend};

use super::mutex::shared;
use super::raw_mutex::RawMutex;
use crate::time::Instant;

/// Like [`Mutex`](super::Mutex), but if threads are waiting, one of them gets the lock before its
/// holder can take it again.
pub struct FairMutex<T: ?Sized>(lock_api::Mutex<RawFairMutex, T>);

/// Gives access to the data of a [`FairMutex`] until it is dropped.
pub type FairMutexGuard<'a, T> = lock_api::MutexGuard<'a, RawFairMutex, T>;

/// Gives access to a part of the data of a [`FairMutex`]: see [`FairMutexGuard::map`].
pub type MappedFairMutexGuard<'a, T> = lock_api::MappedMutexGuard<'a, RawFairMutex, T>;

impl<T> FairMutex<T> {
    /// Creates an unlocked mutex.
    pub const fn new(data: T) -> FairMutex<T> {
        FairMutex::from_raw(RawFairMutex(RawMutex::new(type_name::<T>)), data)
    }

    /// Creates a mutex with this lock.
    pub const fn from_raw(raw: RawFairMutex, data: T) -> FairMutex<T> {
        FairMutex(lock_api::Mutex::from_raw(raw, data))
    }

    /// Like [`from_raw`](FairMutex::from_raw).
    pub const fn const_new(raw: RawFairMutex, data: T) -> FairMutex<T> {
        FairMutex::from_raw(raw, data)
    }
}

impl<T: ?Sized> FairMutex<T> {
    /// Waits for the lock and takes it. Dropping the guard releases it.
    #[track_caller]
    pub fn lock(&self) -> FairMutexGuard<'_, T> {
        // SAFETY: the lock is not released here, and it is held whenever there is a guard for it.
        unsafe {
            self.0.raw().0.acquire(Location::caller());
            self.0.make_guard_unchecked()
        }
    }
}

shared!(FairMutex, FairMutexGuard, RawFairMutex);

/// The lock of a [`FairMutex`], without the data.
pub struct RawFairMutex(RawMutex);

impl RawFairMutex {
    fn is_here(&self) -> bool {
        self.0.is_here()
    }
}

// SAFETY: each method takes or releases the inner lock, which provides all guarantees.
unsafe impl lock_api::RawMutex for RawFairMutex {
    const INIT: RawFairMutex = RawFairMutex(RawMutex::INIT);
    type GuardMarker = GuardNoSend;

    #[track_caller]
    fn lock(&self) {
        self.0.lock();
    }

    #[track_caller]
    fn try_lock(&self) -> bool {
        self.0.try_lock()
    }

    unsafe fn unlock(&self) {
        // SAFETY: the caller guarantees that the thread has the lock.
        unsafe { lock_api::RawMutexFair::unlock_fair(&self.0) }
    }

    #[track_caller]
    fn is_locked(&self) -> bool {
        self.0.is_locked()
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawMutexFair for RawFairMutex {
    unsafe fn unlock_fair(&self) {
        // SAFETY: the caller guarantees that the thread has the lock.
        unsafe { self.0.unlock_fair() }
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawMutexTimed for RawFairMutex {
    type Duration = Duration;
    type Instant = Instant;

    #[track_caller]
    fn try_lock_for(&self, limit: Duration) -> bool {
        self.0.try_lock_for(limit)
    }

    #[track_caller]
    fn try_lock_until(&self, deadline: Instant) -> bool {
        self.0.try_lock_until(deadline)
    }
}
