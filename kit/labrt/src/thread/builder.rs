//! Starts threads with a given name, server or stack size.

use std::borrow::Cow;
use std::io;
use std::panic::Location;
use std::sync::Arc;

use super::{JoinHandle, Thread, ThreadMain, ThreadOutcome, launch, start};
use crate::pool::Job;
use crate::runtime::WorldBinding;
use crate::thread_info::{CurrentThread, ThreadInfo};
use crate::wait::Site;

/// Starts a thread with a given name.
#[derive(Debug, Default)]
pub struct Builder {
    name: Option<Cow<'static, str>>,
    server: Option<Arc<str>>,
    is_observer: bool,
    stack_size: usize,
    is_pooled: bool,
    is_internal: bool,
}

impl Builder {
    /// Creates a builder with the default settings.
    #[must_use]
    pub fn new() -> Builder {
        Builder::default()
    }

    /// Names the thread, for logs and reports.
    #[must_use]
    pub fn name(mut self, name: impl Into<Cow<'static, str>>) -> Builder {
        self.name = Some(name.into());
        self
    }

    /// Says which server the thread works for, for logs and reports.
    #[must_use]
    pub fn server(mut self, label: impl Into<Arc<str>>) -> Builder {
        self.server = Some(label.into());
        self
    }

    /// Says that the thread only observes others, and never ends their waits. If only such threads
    /// are still running, the test is deadlocked.
    #[must_use]
    pub fn observer(mut self) -> Builder {
        self.is_observer = true;
        self
    }

    /// Runs the thread on one that has ended, as in a world. That is faster, but its stack has 256
    /// KiB, and it inherits the real thread-locals of libraries.
    #[must_use]
    pub fn pooled(mut self) -> Builder {
        self.is_pooled = true;
        self
    }

    /// Says that a test harness starts the thread for its own purposes. In a simulation, spawning
    /// it is not a scheduling point.
    #[doc(hidden)]
    #[must_use]
    pub fn internal(mut self) -> Builder {
        self.is_internal = true;
        self
    }

    /// Sets the thread's stack size in bytes. In a world, it is at least 256 KiB.
    #[must_use]
    pub fn stack_size(mut self, bytes: usize) -> Builder {
        self.stack_size = bytes;
        self
    }

    /// Starts the thread. Returns an error if the OS refuses to start it, or if there are too many
    /// simulated threads.
    #[track_caller]
    pub fn spawn<T, F>(self, body: F) -> io::Result<JoinHandle<T>>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        let site = Location::caller();
        start(self.into_thread_info(site), body, site)
    }

    /// Like [`spawn`](Builder::spawn), but the thread may borrow anything.
    ///
    /// # Safety
    /// Everything that `body` and its result borrow must outlive the thread. When a graded test
    /// ends, its threads unwind from their waits, even from [`JoinHandle::join`].
    #[track_caller]
    pub unsafe fn spawn_unchecked<T, F>(self, body: F) -> io::Result<JoinHandle<T>>
    where
        F: FnOnce() -> T + Send,
        T: Send,
    {
        let site = Location::caller();
        let (thread, binding) =
            (Thread(self.into_thread_info(site)), WorldBinding::to_current_world());
        let outcome = Arc::new(ThreadOutcome::default());
        let life = ThreadMain { body: Some(body), outcome: outcome.clone() };
        let life: Box<dyn FnOnce() + Send + '_> = Box::new(move || life.run_to_end());
        // SAFETY: only the lifetime changes, and the caller guarantees that the borrows last.
        let life: Job = unsafe { std::mem::transmute(life) };
        let real = launch(thread.0.clone(), binding.number(), life, site)?;
        Ok(JoinHandle { binding, thread, outcome, std_handle: real })
    }

    /// The `ThreadInfo` for the thread that the calling thread is about to spawn.
    pub(super) fn into_thread_info(self, site: Site) -> Arc<ThreadInfo> {
        let mut child = CurrentThread::get().child(self.name, self.server, site);
        child.is_internal = self.is_internal;
        child.is_observer = self.is_observer;
        child.stack_size = child.stack_size.max(self.stack_size);
        child.is_pooled = self.is_pooled || child.world.is_some();
        Arc::new(child)
    }
}

impl<T> JoinHandle<T> {
    /// Like [`of_std`](JoinHandle::of_std), but gives up this handle.
    #[must_use]
    pub fn into_std(self) -> Option<std::thread::JoinHandle<()>> {
        self.std_handle
    }
}
