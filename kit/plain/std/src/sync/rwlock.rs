//! A lock that either several readers or one writer can hold.

use std::fmt;
use std::ops::{Deref, DerefMut};
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::{LockResult, TryLockError, TryLockResult};

use labrt::sync::{Poison, PoisonWatch};

use super::poisoned_if;

/// Data that either many threads can read or one thread can change at a time, like
/// `std::sync::RwLock`.
///
/// A waiting writer holds off new readers, so a thread that takes two read locks at the same time
/// may wait forever.
pub struct RwLock<T: ?Sized> {
    poison: Poison,
    inner: labrt::sync::RwLock<T>,
}

// If a panic leaves the data half changed, the poisoned lock protects it.
impl<T: ?Sized> UnwindSafe for RwLock<T> {}
impl<T: ?Sized> RefUnwindSafe for RwLock<T> {}

impl<T> RwLock<T> {
    /// Creates an unlocked lock.
    pub const fn new(data: T) -> RwLock<T> {
        RwLock { poison: Poison::new(), inner: labrt::sync::RwLock::new(data) }
    }

    /// Consumes the lock and returns its data.
    ///
    /// # Errors
    /// If a thread has panicked while writing. The error contains the data.
    pub fn into_inner(self) -> LockResult<T> {
        poisoned_if(self.poison.is_set(), self.inner.into_inner())
    }
}

impl<T: ?Sized> RwLock<T> {
    /// Waits until no thread is writing or waiting to write, then takes the lock to read.
    ///
    /// # Errors
    /// If a thread has panicked while writing. The error contains the guard.
    #[inline]
    #[track_caller]
    pub fn read(&self) -> LockResult<RwLockReadGuard<'_, T>> {
        self.reader(self.inner.read())
    }

    /// Takes the lock to read if no thread is writing or waiting to write.
    ///
    /// # Errors
    /// If the lock is not available, or if a thread has panicked while writing. After a panic, the
    /// error contains the guard.
    #[inline]
    #[track_caller]
    pub fn try_read(&self) -> TryLockResult<RwLockReadGuard<'_, T>> {
        Ok(self.reader(self.inner.try_read().ok_or(TryLockError::WouldBlock)?)?)
    }

    /// Waits until no thread is reading or writing, then takes the lock to write.
    ///
    /// # Errors
    /// If a thread has panicked while writing. The error contains the guard.
    #[inline]
    #[track_caller]
    pub fn write(&self) -> LockResult<RwLockWriteGuard<'_, T>> {
        self.writer(self.inner.write())
    }

    /// Takes the lock to write if no thread is reading or writing.
    ///
    /// # Errors
    /// If the lock is not available, or if a thread has panicked while writing. After a panic, the
    /// error contains the guard.
    #[inline]
    #[track_caller]
    pub fn try_write(&self) -> TryLockResult<RwLockWriteGuard<'_, T>> {
        Ok(self.writer(self.inner.try_write().ok_or(TryLockError::WouldBlock)?)?)
    }

    /// Has a thread panicked while writing?
    #[track_caller]
    pub fn is_poisoned(&self) -> bool {
        self.poison.is_set()
    }

    /// Clears the poison: the data is consistent again, although a thread has panicked while
    /// writing.
    #[track_caller]
    pub fn clear_poison(&self) {
        self.poison.clear();
    }

    /// The data. No locking is needed, because `&mut self` guarantees exclusive access.
    ///
    /// # Errors
    /// If a thread has panicked while writing. The error contains the data.
    pub fn get_mut(&mut self) -> LockResult<&mut T> {
        poisoned_if(self.poison.is_set(), self.inner.get_mut())
    }

    fn reader<'a>(
        &'a self,
        inner: labrt::sync::RwLockReadGuard<'a, T>,
    ) -> LockResult<RwLockReadGuard<'a, T>> {
        poisoned_if(self.poison.watch().is_set(), RwLockReadGuard::new(inner))
    }

    fn writer<'a>(
        &'a self,
        inner: labrt::sync::RwLockWriteGuard<'a, T>,
    ) -> LockResult<RwLockWriteGuard<'a, T>> {
        let guard = RwLockWriteGuard { poison: self.poison.watch(), inner };
        poisoned_if(guard.poison.is_set(), guard)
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

impl<T: ?Sized + fmt::Debug> fmt::Debug for RwLock<T> {
    #[track_caller]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let _query = labrt::record::Query::Formatting.begin();
        let mut text = f.debug_struct("RwLock");
        match self.inner.is_here().then(|| self.inner.try_read()).flatten() {
            Some(data) => text.field("data", &&*data),
            None => text.field("data", &"<locked>"),
        };
        text.field("poisoned", &self.poison.is_set()).finish_non_exhaustive()
    }
}

/// Gives read access to the data of a [`RwLock`] until it is dropped.
#[must_use = "an unused guard releases the lock immediately"]
pub struct RwLockReadGuard<'a, T: ?Sized> {
    /// Unlike the plain guard, a mapped one is covariant in `T`, as std's guard is.
    inner: labrt::sync::MappedRwLockReadGuard<'a, T>,
}

impl<'a, T: ?Sized> RwLockReadGuard<'a, T> {
    fn new(inner: labrt::sync::RwLockReadGuard<'a, T>) -> RwLockReadGuard<'a, T> {
        RwLockReadGuard { inner: labrt::sync::RwLockReadGuard::map(inner, |data| data) }
    }
}

/// Gives write access to the data of a [`RwLock`] until it is dropped.
#[must_use = "an unused guard releases the lock immediately"]
pub struct RwLockWriteGuard<'a, T: ?Sized> {
    // Dropped first, so that the next holder of the lock sees whether this thread has panicked.
    poison: PoisonWatch<'a>,
    inner: labrt::sync::RwLockWriteGuard<'a, T>,
}

// std's type has these implementations, too.
impl<T: ?Sized + RefUnwindSafe> UnwindSafe for RwLockReadGuard<'_, T> {}
impl<T: ?Sized + RefUnwindSafe> RefUnwindSafe for RwLockReadGuard<'_, T> {}
impl<T: ?Sized> UnwindSafe for RwLockWriteGuard<'_, T> {}
impl<T: ?Sized> RefUnwindSafe for RwLockWriteGuard<'_, T> {}

impl<T: ?Sized> Deref for RwLockReadGuard<'_, T> {
    type Target = T;
    #[inline]
    fn deref(&self) -> &T {
        &self.inner
    }
}

impl<T: ?Sized> Deref for RwLockWriteGuard<'_, T> {
    type Target = T;
    #[inline]
    fn deref(&self) -> &T {
        &self.inner
    }
}

impl<T: ?Sized> DerefMut for RwLockWriteGuard<'_, T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut T {
        &mut self.inner
    }
}

impl<'a, T: ?Sized> RwLockWriteGuard<'a, T> {
    /// Turns the write lock into a read lock. No other writer can get the lock in between.
    ///
    /// ```
    /// use plain_std::sync::{RwLock, RwLockWriteGuard};
    ///
    /// let lock = RwLock::new(1);
    /// let mut writer = lock.write().unwrap();
    /// *writer = 2;
    /// let reader = RwLockWriteGuard::downgrade(writer);
    /// assert_eq!((*reader, *lock.read().unwrap()), (2, 2));
    /// ```
    #[track_caller]
    pub fn downgrade(guard: RwLockWriteGuard<'a, T>) -> RwLockReadGuard<'a, T> {
        let RwLockWriteGuard { poison: _, inner } = guard;
        RwLockReadGuard::new(labrt::sync::RwLockWriteGuard::downgrade(inner))
    }
}

macro_rules! prints_as_its_data {
    ($($guard:ident)*) => {$(
        impl<T: ?Sized + fmt::Debug> fmt::Debug for $guard<'_, T> {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                (**self).fmt(f)
            }
        }

        impl<T: ?Sized + fmt::Display> fmt::Display for $guard<'_, T> {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                (**self).fmt(f)
            }
        }
    )*};
}

prints_as_its_data!(RwLockReadGuard RwLockWriteGuard);
