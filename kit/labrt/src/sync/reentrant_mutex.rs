//! A mutex that its holder can lock again.

use std::any::type_name;
use std::num::NonZero;
use std::panic::Location;
use std::time::Duration;

use parking_lot::lock_api;

use super::mutex::shared;
use super::raw_mutex::RawMutex;
use crate::thread_info::ThreadInfo;

/// Like [`Mutex`](super::Mutex), but the thread that holds the lock can take it again. Its guards
/// therefore give only shared access: put data that changes into a `RefCell`.
pub struct ReentrantMutex<T: ?Sized>(lock_api::ReentrantMutex<RawMutex, RawThreadId, T>);

/// Gives access to the data of a [`ReentrantMutex`] until it is dropped.
pub type ReentrantMutexGuard<'a, T> = lock_api::ReentrantMutexGuard<'a, RawMutex, RawThreadId, T>;

/// Gives access to a part of the data of a [`ReentrantMutex`]: see [`ReentrantMutexGuard::map`].
pub type MappedReentrantMutexGuard<'a, T> =
    lock_api::MappedReentrantMutexGuard<'a, RawMutex, RawThreadId, T>;

impl<T> ReentrantMutex<T> {
    /// Creates an unlocked mutex.
    pub const fn new(data: T) -> ReentrantMutex<T> {
        ReentrantMutex::from_raw(RawMutex::new(type_name::<T>), RawThreadId, data)
    }

    /// Creates a mutex with this lock.
    pub const fn from_raw(raw: RawMutex, id: RawThreadId, data: T) -> ReentrantMutex<T> {
        ReentrantMutex(lock_api::ReentrantMutex::from_raw(raw, id, data))
    }

    /// Like [`from_raw`](ReentrantMutex::from_raw).
    pub const fn const_new(raw: RawMutex, id: RawThreadId, data: T) -> ReentrantMutex<T> {
        ReentrantMutex::from_raw(raw, id, data)
    }
}

impl<T: ?Sized> ReentrantMutex<T> {
    /// Takes the lock, and waits for it unless the calling thread holds it. Dropping the last guard
    /// releases it.
    #[track_caller]
    pub fn lock(&self) -> ReentrantMutexGuard<'_, T> {
        // `lock_api` does not pass on the caller's line. Its `lock` would wait like a guard that
        // takes its lock again, which does not unwind if the world ends.
        ThreadInfo::record_last_lock(Location::caller());
        self.0.try_lock_for(Duration::MAX).expect("the longest wait has no limit")
    }

    /// Does the calling thread hold the lock?
    #[must_use]
    pub fn is_owned_by_current_thread(&self) -> bool {
        self.0.is_owned_by_current_thread()
    }
}

shared!(ReentrantMutex, ReentrantMutexGuard, RawMutex);

/// Identifies the holder of a [`ReentrantMutex`]. Simulated threads differ, even if they share a
/// thread of the OS.
pub struct RawThreadId;

// SAFETY: no two threads of a process have the same number, and the conversion loses no bit.
unsafe impl lock_api::GetThreadId for RawThreadId {
    const INIT: RawThreadId = RawThreadId;

    fn nonzero_thread_id(&self) -> NonZero<usize> {
        let number = usize::try_from(ThreadInfo::current_number()).ok();
        number.and_then(NonZero::new).expect("thread numbers count from 1")
    }
}
