//! A pool of OS threads: a spawn reuses an idle thread if there is one.
//!
//! The simulated network runs every request on its own thread. Starting an OS thread takes 30 to 70
//! µs, and waking an idle one only a tenth of that. The thread that became idle last is reused
//! first, because its stack is still cached and it may not be asleep yet.

use std::io;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use corosensei::stack::DefaultStack;
use crossbeam_channel::{Sender, bounded};
use parking_lot::Mutex;

use crate::limits::{MAX_OS_THREADS, stack_size};
use crate::memory_reserve;
use crate::scope_guard::ScopeGuard;
use crate::sim::guard;
use crate::thread_info::ThreadInfo;
use crate::wait::refuse_thread;

pub(crate) type Job = Box<dyn FnOnce() + Send>;

/// The maximum number of threads that stay idle. Any others end. A burst of calls leaves many idle
/// threads, each of which keeps its stack.
const MAX_IDLE_WORKERS: usize = 64;

static IDLE_WORKERS: Mutex<Vec<Sender<Job>>> = Mutex::new(Vec::new());

/// The number of threads in the pool, including idle ones.
static WORKER_COUNT: AtomicUsize = AtomicUsize::new(0);

static OS_SPAWN_ERROR: OnceLock<String> = OnceLock::new();

/// Returns the error if the machine has refused a thread that labrt allows, and not for lack of
/// memory. A Mac allows only a few thousand threads in a process, and so may a container.
#[must_use]
pub fn thread_refused_by_machine() -> Option<&'static str> {
    OS_SPAWN_ERROR.get().map(String::as_str)
}

/// Runs `job` immediately, on an idle thread or a new one, with a stack of at least `stack` bytes.
///
/// # Errors
/// If there are too many threads, or if the OS refuses to start one. The error says how many are
/// alive.
pub(crate) fn execute(job: Job, stack: usize) -> io::Result<()> {
    let usual = stack_size();
    let idle = if stack <= usual { IDLE_WORKERS.lock().pop() } else { None };
    match idle {
        Some(worker) => {
            worker.send(job).expect("an idle worker waits for its next job");
            Ok(())
        }
        None => start_worker(job, stack.max(usual)),
    }
}

fn start_worker(job: Job, stack: usize) -> io::Result<()> {
    let alive = WORKER_COUNT.fetch_add(1, Ordering::Relaxed);
    // Dropped with the closure if no thread can run it. A thread also ends if something that a job
    // left behind panics when dropped.
    let counted = ScopeGuard(|| _ = WORKER_COUNT.fetch_sub(1, Ordering::Relaxed));
    if alive >= MAX_OS_THREADS {
        return Err(spawn_error(None, alive));
    }
    let builder = std::thread::Builder::new().name("labrt".into()).stack_size(stack);
    let life = move || {
        let _counted = counted;
        guard::enter_pool_thread();
        run_worker(job);
    };
    guard::bypass(|| builder.spawn(life)).map(drop).map_err(|error| spawn_error(Some(error), alive))
}

/// The error for a refused thread. `error` is the OS's error, or `None` if the limit was reached.
#[cold]
fn spawn_error(error: Option<io::Error>, alive: usize) -> io::Error {
    let by_machine = error.is_some() && DefaultStack::new(2 * stack_size()).is_ok();
    memory_reserve::release();
    let (kind, why) = match error {
        Some(error) => (error.kind(), format!("{error}; {alive} are alive")),
        None => (io::ErrorKind::Other, format!("{alive} are alive (limit {MAX_OS_THREADS})")),
    };
    let message = refuse_thread(why, &ThreadInfo::all());
    if by_machine {
        OS_SPAWN_ERROR.get_or_init(|| message.clone());
    }
    io::Error::new(kind, message)
}

/// Runs jobs until there are enough idle threads.
fn run_worker(first: Job) {
    let (sender, jobs) = bounded(1);
    first();
    while try_list_as_idle(&sender) {
        let job: Job = jobs.recv().expect("this thread holds a sender of its own channel");
        job();
    }
}

/// Lists the calling worker as idle, unless there are enough already.
fn try_list_as_idle(worker: &Sender<Job>) -> bool {
    let mut idle = IDLE_WORKERS.lock();
    let wanted = idle.len() < MAX_IDLE_WORKERS;
    if wanted {
        idle.push(worker.clone());
    }
    wanted
}
