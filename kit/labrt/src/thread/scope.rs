//! Threads that may borrow from their spawner, which waits for them to end. Mirrors
//! `std::thread::scope`.

use std::fmt;
use std::io;
use std::marker::PhantomData;
use std::panic::{AssertUnwindSafe, Location, catch_unwind, resume_unwind};
use std::sync::Arc;

use parking_lot::Mutex;

use super::{Builder, JoinHandle, Result, Thread, start};
use crate::record;
use crate::runtime::current_sim;
use crate::thread_info::ThreadInfo;
use crate::wait::{WaitCell, WaitKind};
use crate::world;

/// A scope to spawn threads in; see [`scope`].
pub struct Scope<'scope, 'env: 'scope> {
    threads: Arc<WaitCell<ScopedThreads>>,
    // Invariant in both lifetimes, so that neither can be shortened to smuggle a borrow out.
    scope: PhantomData<&'scope mut &'scope ()>,
    env: PhantomData<&'env mut &'env ()>,
}

/// The threads of a scope, which waits until none of them is running.
#[derive(Default)]
struct ScopedThreads {
    running: usize,
    /// The number of threads that panicked and were not joined.
    panicked: usize,
    /// All threads of the scope, including ended ones: for reports.
    started: Vec<Arc<ThreadInfo>>,
}

/// Calls `body` with a scope to spawn threads in, and waits for all of them.
///
/// # Panics
/// If `body` panics, or if a thread that was not joined has panicked.
#[track_caller]
pub fn scope<'env, F, T>(body: F) -> T
where
    F: for<'scope> FnOnce(&'scope Scope<'scope, 'env>) -> T,
{
    let scope = Scope { threads: Arc::default(), scope: PhantomData, env: PhantomData };
    let result = catch_unwind(AssertUnwindSafe(|| body(&scope)));
    let what = |threads: &ScopedThreads| WaitKind::Scope(threads.started.clone());
    // Must not unwind here, even if the world ends: the borrowed data must stay until the last
    // thread has unwound.
    scope.threads.wait(|threads| threads.running == 0, what, None, Location::caller(), false);
    if let Some(sim) = current_sim() {
        sim.unwind_if_ending();
    }
    let panicked = scope.threads.value.lock().panicked > 0;
    match result {
        Err(payload) => resume_unwind(payload),
        Ok(_) if panicked => panic!("a scoped thread panicked"),
        Ok(value) => value,
    }
}

/// What a thread of the scope runs and borrows. The order of the fields matters, because they are
/// dropped in this order if the world ends before the thread begins.
struct ScopedBody<F, T> {
    body: Option<F>,
    result: Arc<Mutex<Option<Result<T>>>>,
    /// Always dropped last, even after a panic: nothing that lives for 'scope is used after that.
    end: ScopeExitGuard,
}

impl<F: FnOnce() -> T, T> ScopedBody<F, T> {
    fn run(mut self) {
        let Some(body) = self.body.take() else { return };
        let value = catch_unwind(AssertUnwindSafe(body));
        if let Err(payload) = &value {
            world::report_panic_of_spawned(payload.as_ref());
            self.end.0.value.lock().panicked += 1;
        }
        record::body_ended();
        *self.result.lock() = Some(value);
    }
}

/// Reports to the scope that one of its threads is done.
struct ScopeExitGuard(Arc<WaitCell<ScopedThreads>>);

impl Drop for ScopeExitGuard {
    fn drop(&mut self) {
        self.0.value.lock().running -= 1;
        self.0.wake();
    }
}

impl<'scope> Scope<'scope, '_> {
    /// Like [`spawn`](super::spawn), but the thread may borrow anything that outlives the scope.
    #[track_caller]
    pub fn spawn<F, T>(&'scope self, body: F) -> ScopedJoinHandle<'scope, T>
    where
        F: FnOnce() -> T + Send + 'scope,
        T: Send + 'scope,
    {
        match Builder::new().spawn_scoped(self, body) {
            Ok(handle) => handle,
            Err(error) => panic!("{error}. Is your code leaking threads?"),
        }
    }
}

impl Builder {
    /// Like [`spawn`](Builder::spawn), in a scope. The thread may borrow anything that outlives the
    /// scope.
    #[track_caller]
    pub fn spawn_scoped<'scope, F, T>(
        self,
        scope: &'scope Scope<'scope, '_>,
        body: F,
    ) -> io::Result<ScopedJoinHandle<'scope, T>>
    where
        F: FnOnce() -> T + Send + 'scope,
        T: Send + 'scope,
    {
        let site = Location::caller();
        let (info, result) = (self.into_thread_info(site), Arc::new(Mutex::new(None)));
        let threads = scope.threads.clone();
        threads.value.lock().running += 1;
        let end = ScopeExitGuard(threads.clone());
        let work = ScopedBody { body: Some(body), result: result.clone(), end };
        let body: Box<dyn FnOnce() + Send + 'scope> = Box::new(move || work.run());
        // SAFETY: `scope()` returns only after every thread has dropped its `ScopeExitGuard`. Then
        // the closure holds nothing of 'scope: whether it has run or not, `end` is dropped last.
        let body: Box<dyn FnOnce() + Send + 'static> = unsafe { std::mem::transmute(body) };
        let thread = start(info, body, site)?;
        threads.value.lock().started.push(thread.thread().0.clone());
        Ok(ScopedJoinHandle { thread, result, threads, scope: PhantomData })
    }
}

/// A handle to wait for a scoped thread to end. The scope waits for the thread in any case.
pub struct ScopedJoinHandle<'scope, T> {
    thread: JoinHandle<()>,
    result: Arc<Mutex<Option<Result<T>>>>,
    threads: Arc<WaitCell<ScopedThreads>>,
    scope: PhantomData<&'scope ()>,
}

impl<T> ScopedJoinHandle<'_, T> {
    /// Like [`JoinHandle::join`]. The scope then does not panic if the thread has panicked.
    #[track_caller]
    pub fn join(self) -> Result<T> {
        self.thread.join()?;
        let result = self.result.lock().take().expect("a finished thread has stored its result");
        if result.is_err() {
            self.threads.value.lock().panicked -= 1;
        }
        result
    }

    /// Has the thread ended?
    #[must_use]
    #[track_caller]
    pub fn is_finished(&self) -> bool {
        self.thread.is_finished()
    }

    /// A handle to the thread, for instance to unpark it.
    #[must_use]
    pub fn thread(&self) -> &Thread {
        self.thread.thread()
    }
}

impl fmt::Debug for Scope<'_, '_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Scope({} running)", self.threads.value.lock().running)
    }
}

impl<T> fmt::Debug for ScopedJoinHandle<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ScopedJoinHandle").field(self.thread.thread()).finish()
    }
}
