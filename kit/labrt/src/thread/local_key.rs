//! Thread-local values. Mirrors `std::thread::LocalKey`.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::ptr;

use crate::thread_info::{AccessError, LocalId, ThreadInfo};

/// A thread-local value: each thread has its own, which is created on first use and dropped when
/// the thread ends. Declare it as a `static` with the lab's version of std's `thread_local!`.
///
/// All methods but [`try_with`](LocalKey::try_with) panic if the thread is ending and has already
/// dropped the value, and those for a `RefCell` panic if it is borrowed.
pub struct LocalKey<T: 'static> {
    init: fn() -> T,
}

impl<T> LocalKey<T> {
    /// A value that each thread creates with this function.
    #[must_use]
    pub const fn new(make: fn() -> T) -> LocalKey<T> {
        LocalKey { init: make }
    }

    /// Calls `f` with the calling thread's value.
    #[track_caller]
    pub fn with<F: FnOnce(&T) -> R, R>(&'static self, f: F) -> R {
        match self.try_with(f) {
            Ok(result) => result,
            Err(error) => panic!(
                "cannot access a Thread Local Storage value during or after destruction: {error:?}"
            ),
        }
    }

    /// Calls `f` with the calling thread's value.
    ///
    /// # Errors
    /// If the thread is ending and has already dropped the value.
    pub fn try_with<F: FnOnce(&T) -> R, R>(&'static self, f: F) -> Result<R, AccessError> {
        let (info, id) = (ThreadInfo::current(), self.id());
        let value = match info.locals.get(id)? {
            Some(value) => value,
            None => {
                info.locals.put(id, (self.init)());
                info.locals.get(id)?.expect("the value was just stored")
            }
        };
        // SAFETY: the value belongs to the calling thread, and stays where it is until the thread
        // ends.
        Ok(f(unsafe { &*value }))
    }

    fn id(&'static self) -> LocalId {
        ptr::from_ref(self) as LocalId
    }

    /// Sets the calling thread's value; calls `replace` if there already is one.
    #[track_caller]
    fn put(&'static self, value: T, replace: impl FnOnce(&T, T)) {
        let info = ThreadInfo::current();
        match info.locals.get::<T>(self.id()) {
            Ok(None) => info.locals.put(self.id(), value),
            _ => self.with(|former| replace(former, value)),
        }
    }
}

impl<T> LocalKey<Cell<T>> {
    /// Sets the calling thread's value.
    #[track_caller]
    pub fn set(&'static self, value: T) {
        self.put(Cell::new(value), |cell, value| cell.set(value.into_inner()));
    }

    /// The calling thread's value.
    #[track_caller]
    pub fn get(&'static self) -> T
    where
        T: Copy,
    {
        self.with(Cell::get)
    }

    /// Takes the calling thread's value, and leaves the default value.
    #[track_caller]
    pub fn take(&'static self) -> T
    where
        T: Default,
    {
        self.with(Cell::take)
    }

    /// Sets the calling thread's value, and returns the previous one.
    #[track_caller]
    pub fn replace(&'static self, value: T) -> T {
        self.with(|cell| cell.replace(value))
    }
}

impl<T> LocalKey<RefCell<T>> {
    /// Calls `f` with the contents of the calling thread's `RefCell`.
    #[track_caller]
    pub fn with_borrow<F: FnOnce(&T) -> R, R>(&'static self, f: F) -> R {
        self.with(|cell| f(&cell.borrow()))
    }

    /// Lets `f` change the contents of the calling thread's `RefCell`.
    #[track_caller]
    pub fn with_borrow_mut<F: FnOnce(&mut T) -> R, R>(&'static self, f: F) -> R {
        self.with(|cell| f(&mut cell.borrow_mut()))
    }

    /// Sets the contents of the calling thread's `RefCell`.
    #[track_caller]
    pub fn set(&'static self, value: T) {
        self.put(RefCell::new(value), |cell, value| drop(cell.replace(value.into_inner())));
    }

    /// Takes the contents of the calling thread's `RefCell`, and leaves the default value.
    #[track_caller]
    pub fn take(&'static self) -> T
    where
        T: Default,
    {
        self.with(RefCell::take)
    }

    /// Replaces the contents of the calling thread's `RefCell`, and returns the previous ones.
    #[track_caller]
    pub fn replace(&'static self, value: T) -> T {
        self.with(|cell| cell.replace(value))
    }
}

impl<T> fmt::Debug for LocalKey<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LocalKey").finish_non_exhaustive()
    }
}
