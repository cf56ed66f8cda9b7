//! A value that is created when it is first needed.

use std::any::TypeId;
use std::fmt;
use std::marker::PhantomData;
use std::mem::transmute;
use std::ops::{Deref, DerefMut};
use std::panic::{RefUnwindSafe, UnwindSafe};

use parking_lot::Mutex;

use super::once_lock::{OnceLock, fmt_cell};
use crate::sim::guard::bypass;

/// A value that is created by the first thread that needs it, like `std::sync::LazyLock`.
///
/// On coroutines, a world behaves like a separate process. If a function creates the value, as in a
/// `static`, it runs again in each world. So a seed gives the same run, no matter what ran before.
///
/// A closure can run only once. If it ran outside all simulated worlds, they all see its value. If
/// it ran in one of them, using the lock elsewhere panics.
pub struct LazyLock<T, F = fn() -> T> {
    value: OnceLock<T>,
    /// Set before the value is created. If this is set but there is no value, the function has
    /// panicked.
    init_started: OnceLock<()>,
    init: Mutex<Option<F>>,
}

// std's type has these implementations, too.
impl<T: UnwindSafe, F: UnwindSafe> UnwindSafe for LazyLock<T, F> {}
impl<T: RefUnwindSafe + UnwindSafe, F: UnwindSafe> RefUnwindSafe for LazyLock<T, F> {}

impl<T, F: FnOnce() -> T> LazyLock<T, F> {
    /// A value that `make` creates when it is first needed.
    pub const fn new(make: F) -> LazyLock<T, F> {
        LazyLock {
            value: OnceLock::new(),
            init_started: OnceLock::new(),
            init: Mutex::new(Some(make)),
        }
    }

    /// The value. Creates it first if necessary.
    ///
    /// # Panics
    /// If `make` panics, or has panicked before.
    #[track_caller]
    pub fn force(this: &LazyLock<T, F>) -> &T {
        let mut is_used_up = false;
        let value = this.value.get_or_init(|| {
            let mut is_first = false;
            this.init_started.get_or_init(|| is_first = true);
            assert!(is_first, "LazyLock instance has previously been poisoned");
            let make = this.take_function();
            is_used_up = !is_function::<T, F>();
            make.expect(
                "the closure of this LazyLock was called in another run, and can be called only \
                 once: create the LazyLock in each run",
            )()
        });
        if is_used_up {
            this.value.share_with_worlds();
        }
        value
    }

    /// Like [`force`](LazyLock::force).
    ///
    /// # Panics
    /// If `make` panics, or has panicked before.
    #[track_caller]
    pub fn force_mut(this: &mut LazyLock<T, F>) -> &mut T {
        LazyLock::force(this);
        this.value.get_mut().expect("the value was just created")
    }

    /// Takes `make`, or copies it if it may run again in another world.
    fn take_function(&self) -> Option<F> {
        let mut make = bypass(|| self.init.lock());
        if is_function::<T, F>() {
            // SAFETY: the value is a `fn`, which can be copied.
            make.as_ref().map(|make| unsafe { std::ptr::read(make) })
        } else {
            make.take()
        }
    }
}

impl<T, F> LazyLock<T, F> {
    /// The value, if it has been created.
    #[track_caller]
    pub fn get(this: &LazyLock<T, F>) -> Option<&T> {
        this.value.get()
    }

    /// The value, if it has been created.
    pub fn get_mut(this: &mut LazyLock<T, F>) -> Option<&mut T> {
        this.value.get_mut()
    }
}

/// Whether `F` is a function without state, as in every `static`.
fn is_function<T, F>() -> bool {
    type_id::<F>() == type_id::<fn() -> T>()
}

/// Distinguishes types, but not their lifetimes.
fn type_id<T>() -> TypeId {
    trait HasTypeId {
        fn id(&self) -> TypeId
        where
            Self: 'static;
    }
    impl<T> HasTypeId for PhantomData<T> {
        fn id(&self) -> TypeId
        where
            Self: 'static,
        {
            TypeId::of::<T>()
        }
    }
    let typed: &dyn HasTypeId = &PhantomData::<T>;
    // SAFETY: no value of the type is accessed, so no lifetime matters.
    unsafe { transmute::<&dyn HasTypeId, &(dyn HasTypeId + 'static)>(typed) }.id()
}

impl<T, F: FnOnce() -> T> Deref for LazyLock<T, F> {
    type Target = T;
    #[track_caller]
    fn deref(&self) -> &T {
        LazyLock::force(self)
    }
}

impl<T, F: FnOnce() -> T> DerefMut for LazyLock<T, F> {
    #[track_caller]
    fn deref_mut(&mut self) -> &mut T {
        LazyLock::force_mut(self)
    }
}

impl<T: Default> Default for LazyLock<T> {
    fn default() -> LazyLock<T> {
        LazyLock::new(T::default)
    }
}

impl<T: fmt::Debug, F> fmt::Debug for LazyLock<T, F> {
    #[track_caller]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let _query = crate::record::Query::Formatting.begin();
        fmt_cell("LazyLock", self.value.get(), f)
    }
}
