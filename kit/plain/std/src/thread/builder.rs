//! Starts threads with a given name or stack size.

use std::io;

use super::{JoinHandle, Scope, ScopedJoinHandle};

/// Starts a thread with a given name or stack size.
#[derive(Debug)]
pub struct Builder {
    name: Option<String>,
    real: labrt::thread::Builder,
}

impl Builder {
    /// Creates a builder with the default settings.
    #[must_use]
    #[expect(clippy::new_without_default, reason = "std's has none")]
    pub fn new() -> Builder {
        Builder { name: None, real: labrt::thread::Builder::new() }
    }

    /// Names the thread.
    #[must_use]
    pub fn name(mut self, name: String) -> Builder {
        self.name = Some(name);
        self
    }

    /// Sets the minimum size of the thread's stack, in bytes.
    #[must_use]
    pub fn stack_size(mut self, size: usize) -> Builder {
        self.real = self.real.stack_size(size);
        self
    }

    /// Starts the thread.
    ///
    /// # Errors
    /// If the OS refuses to start another thread, or if there are too many.
    ///
    /// # Panics
    /// If the thread's name contains a null byte.
    #[track_caller]
    pub fn spawn<F, T>(self, f: F) -> io::Result<JoinHandle<T>>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        self.named().spawn(f).map(JoinHandle::new)
    }

    /// Like [`spawn`](Builder::spawn), but the thread may borrow anything.
    ///
    /// # Safety
    /// Everything that `f` and its result borrow must outlive the thread. When a graded test ends,
    /// its threads unwind from their waits, even from [`JoinHandle::join`].
    #[track_caller]
    #[expect(unsafe_code, reason = "std's method is unsafe")]
    pub unsafe fn spawn_unchecked<F, T>(self, f: F) -> io::Result<JoinHandle<T>>
    where
        F: FnOnce() -> T + Send,
        T: Send,
    {
        // SAFETY: the caller gives the same guarantee.
        unsafe { self.named().spawn_unchecked(f) }.map(JoinHandle::new)
    }

    /// Starts the thread in a scope. The thread may borrow anything that outlives the scope.
    ///
    /// # Errors
    /// If the OS refuses to start another thread, or if there are too many.
    ///
    /// # Panics
    /// If the thread's name contains a null byte.
    #[track_caller]
    pub fn spawn_scoped<'scope, 'env, F, T>(
        self,
        scope: &'scope Scope<'scope, 'env>,
        f: F,
    ) -> io::Result<ScopedJoinHandle<'scope, T>>
    where
        F: FnOnce() -> T + Send + 'scope,
        T: Send + 'scope,
    {
        self.named().spawn_scoped(&scope.0, f).map(ScopedJoinHandle::new)
    }

    #[track_caller]
    fn named(self) -> labrt::thread::Builder {
        let Some(name) = self.name else { return self.real };
        assert!(!name.contains('\0'), "thread name may not contain interior null bytes");
        self.real.name(name)
    }
}
