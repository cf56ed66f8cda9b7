//! A lock that only one thread can hold at a time.

use std::any::type_name;
use std::panic::Location;

use parking_lot::lock_api;

use super::raw_mutex::RawMutex;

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

    /// Creates a mutex of a test harness, whose critical sections are not under test. In a
    /// simulation, `lock` and unlocking are not scheduling points, unless a thread spins on them. A
    /// thread is never late while it holds the mutex or waits for it. If the holder is suspended,
    /// other threads wait as usual. Reports do not count the mutex as a thread's last lock.
    #[doc(hidden)]
    pub const fn internal(data: T) -> Mutex<T> {
        Mutex::from_raw(RawMutex::internal(type_name::<T>), data)
    }

    /// Creates a mutex with this lock.
    pub const fn from_raw(raw: RawMutex, data: T) -> Mutex<T> {
        Mutex(lock_api::Mutex::from_raw(raw, data))
    }

    /// Like [`from_raw`](Mutex::from_raw).
    pub const fn const_new(raw: RawMutex, data: T) -> Mutex<T> {
        Mutex::from_raw(raw, data)
    }
}

impl<T: ?Sized> Mutex<T> {
    /// Waits for the lock and takes it. Dropping the guard releases it.
    #[inline]
    #[track_caller]
    pub fn lock(&self) -> MutexGuard<'_, T> {
        // SAFETY: the lock is not released here, and it is held whenever there is a guard for it.
        unsafe {
            self.0.raw().acquire(Location::caller());
            self.0.make_guard_unchecked()
        }
    }
}

/// The methods and traits that all kinds of mutex share. Each kind wraps a type of `lock_api`, so
/// that reports can name its data and the caller's line.
macro_rules! shared {
    ($mutex:ident, $guard:ident, $raw:ident) => {
        impl<T> $mutex<T> {
            /// Consumes the mutex and returns its data.
            pub fn into_inner(self) -> T {
                self.0.into_inner()
            }
        }

        impl<T: ?Sized> $mutex<T> {
            /// Takes the lock if it is free, without waiting.
            #[inline]
            #[track_caller]
            pub fn try_lock(&self) -> Option<$guard<'_, T>> {
                self.0.try_lock()
            }

            /// Like [`lock`](Self::lock), but waits for at most `limit`; returns `None` on timeout.
            #[track_caller]
            pub fn try_lock_for(&self, limit: $crate::time::Duration) -> Option<$guard<'_, T>> {
                self.0.try_lock_for(limit)
            }

            /// Like [`lock`](Self::lock), but waits only until `deadline`; returns `None` on
            /// timeout.
            #[track_caller]
            pub fn try_lock_until(&self, deadline: $crate::time::Instant) -> Option<$guard<'_, T>> {
                self.0.try_lock_until(deadline)
            }

            /// Does a thread hold the lock? The answer may already be outdated when this returns.
            #[must_use]
            #[track_caller]
            pub fn is_locked(&self) -> bool {
                self.0.is_locked()
            }

            /// Whether the calling thread may use the mutex, because it does not belong to another
            /// world. (Printing a mutex must not panic.)
            #[doc(hidden)]
            pub fn is_here(&self) -> bool {
                // SAFETY: this neither takes nor releases the lock.
                unsafe { self.0.raw() }.is_here()
            }

            /// The data. No locking is needed, because `&mut self` guarantees exclusive access.
            pub fn get_mut(&mut self) -> &mut T {
                self.0.get_mut()
            }

            /// A pointer to the data, which only the holder of the lock may follow.
            #[must_use]
            pub fn data_ptr(&self) -> *mut T {
                self.0.data_ptr()
            }

            /// The lock without the data.
            ///
            /// # Safety
            /// The caller must not release the lock while a guard holds it.
            pub unsafe fn raw(&self) -> &$raw {
                // SAFETY: the caller gives the same guarantee.
                unsafe { self.0.raw() }
            }

            /// Creates a guard without taking the lock.
            ///
            /// # Safety
            /// The calling thread must have taken the lock, and have no guard for that.
            pub unsafe fn make_guard_unchecked(&self) -> $guard<'_, T> {
                // SAFETY: the caller gives the same guarantee.
                unsafe { self.0.make_guard_unchecked() }
            }

            /// Releases the lock of a guard that was forgotten.
            ///
            /// # Safety
            /// The calling thread must have taken the lock, and have no guard for that.
            pub unsafe fn force_unlock(&self) {
                // SAFETY: the caller gives the same guarantee.
                unsafe { self.0.force_unlock() }
            }

            /// Like [`force_unlock`](Self::force_unlock), but a waiting thread gets the lock next.
            ///
            /// # Safety
            /// The calling thread must have taken the lock, and have no guard for that.
            pub unsafe fn force_unlock_fair(&self) {
                // SAFETY: the caller gives the same guarantee.
                unsafe { self.0.force_unlock_fair() }
            }
        }

        impl<T: Default> Default for $mutex<T> {
            fn default() -> $mutex<T> {
                $mutex::new(T::default())
            }
        }

        impl<T> From<T> for $mutex<T> {
            fn from(data: T) -> $mutex<T> {
                $mutex::new(data)
            }
        }

        /// Under simulation, this takes the lock like any thread would, if it is free.
        impl<T: ?Sized + std::fmt::Debug> std::fmt::Debug for $mutex<T> {
            #[track_caller]
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                match self.is_here() {
                    true => std::fmt::Debug::fmt(&self.0, f),
                    false => f.debug_struct(stringify!($mutex)).finish_non_exhaustive(),
                }
            }
        }
    };
}

pub(super) use shared;

shared!(Mutex, MutexGuard, RawMutex);
