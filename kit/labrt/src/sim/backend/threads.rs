//! Simulated threads as OS threads. One of them runs, and then gives the turn to the next.
//!
//! This is at least twenty times slower than coroutines, but a debugger sees ordinary threads, and
//! thread-locals are per thread, as on the OS.

use std::sync::{Arc, Condvar, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use parking_lot::Mutex;

use super::{BackendDriver, run_with_switch};
use crate::limits::BACKEND_THREAD_STACK_BYTES;
use crate::runtime;
use crate::sim::engine::{Engine, SwitchTarget, TaskId, ThreadBody};
use crate::sim::guard;
use crate::thread_info::ThreadInfo;

/// A shorter run needs no watchdog, whose threads would take much of its time.
const WATCHDOG_START_DELAY: Duration = Duration::from_millis(100);

/// The place where one OS thread waits for its turn. It never spins, because the threads of a world
/// do not run at the same time.
#[derive(Default)]
struct TurnSignal {
    is_set: std::sync::Mutex<bool>,
    changed: Condvar,
}

impl TurnSignal {
    fn signal(&self) {
        *self.is_set.lock().unwrap_or_else(PoisonError::into_inner) = true;
        self.changed.notify_one();
    }

    /// Returns false if the turn has not come in time.
    fn take(&self, limit: Duration) -> bool {
        let is_here = self.is_set.lock().unwrap_or_else(PoisonError::into_inner);
        let waited = self.changed.wait_timeout_while(is_here, limit, |is_here| !*is_here);
        std::mem::take(&mut *waited.unwrap_or_else(PoisonError::into_inner).0)
    }
}

pub(super) struct ThreadBackend {
    engine: Arc<Engine>,
    driver_turn: TurnSignal,
    tasks: Mutex<Vec<Option<TaskThread>>>,
    /// The OS thread that has just passed on the turn for the last time.
    exiting_thread: Mutex<Option<JoinHandle<()>>>,
}

/// The OS thread of a simulated one, and the way to give it the turn.
type TaskThread = (Arc<TurnSignal>, JoinHandle<()>);

impl BackendDriver for Arc<ThreadBackend> {
    fn drive(&mut self, first: TaskId) {
        self.give_turn(SwitchTarget::Task(first));
        if self.driver_turn.take(WATCHDOG_START_DELAY) {
            return self.join_exiting_thread();
        }
        guard::start_watchdog();
        self.take(&self.driver_turn);
    }
}

impl ThreadBackend {
    pub(super) fn new(engine: Arc<Engine>) -> Arc<ThreadBackend> {
        let (driver_turn, tasks, ending) = Default::default();
        Arc::new(ThreadBackend { engine, driver_turn, tasks, exiting_thread: ending })
    }

    fn take(&self, turn: &TurnSignal) {
        while !turn.take(Duration::MAX) {}
        self.join_exiting_thread();
    }

    /// If the turn came from a thread that ends, waits for the destructors of its real
    /// thread-locals.
    fn join_exiting_thread(&self) {
        let ending = self.exiting_thread.lock().take();
        drop(ending.map(JoinHandle::join));
    }

    fn give_turn(self: &Arc<ThreadBackend>, next: SwitchTarget) {
        match next {
            SwitchTarget::Driver => self.driver_turn.signal(),
            SwitchTarget::Task(task) => self.turn_signal_of(task).signal(),
        }
    }

    fn turn_signal_of(self: &Arc<ThreadBackend>, task: TaskId) -> Arc<TurnSignal> {
        let mut tasks = self.tasks.lock();
        let slot = task as usize;
        if tasks.len() <= slot {
            tasks.resize_with(slot + 1, || None);
        }
        tasks[slot].get_or_insert_with(|| self.spawn_task_thread(task)).0.clone()
    }

    /// Starts the OS thread for a simulated one.
    fn spawn_task_thread(self: &Arc<ThreadBackend>, task: TaskId) -> TaskThread {
        let (backend, turn) = (self.clone(), Arc::<TurnSignal>::default());
        let own = turn.clone();
        let (info, body) = self.engine.take_thread_body(task);
        let stack_size = BACKEND_THREAD_STACK_BYTES.max(info.stack_size);
        let builder = std::thread::Builder::new()
            .name(info.to_string().replace('\0', ""))
            .stack_size(stack_size);
        let started = builder.spawn(move || task_thread_main(&backend, task, &own, &info, body));
        // The caller may be in a wait, which must not unwind.
        let refused = |error| guard::abort(format_args!("cannot start a real thread: {error}\n"));
        (turn, started.unwrap_or_else(refused))
    }
}

fn mark_running(info: &Arc<ThreadInfo>) {
    #[cfg(unix)]
    crate::sim::last_steps::record_running_thread(info);
    // SAFETY: `task_thread_main` holds the `ThreadInfo` until it has called `set_running_thread`
    // with `None`.
    unsafe { guard::set_running_thread(Some(info), 0..0) };
}

/// The main function of an OS thread that carries a simulated one.
fn task_thread_main(
    backend: &Arc<ThreadBackend>,
    task: TaskId,
    own: &TurnSignal,
    info: &Arc<ThreadInfo>,
    body: ThreadBody,
) {
    backend.take(own);
    let engine = &backend.engine;
    let entered = guard::enter(engine.monitor.clone());
    runtime::enter_world(engine);
    mark_running(info);
    let change = |next| {
        guard::bypass(|| {
            backend.give_turn(next);
            backend.take(own);
        });
        // Other threads have run in the meantime, so the watchdog must be told that this one runs
        // now.
        mark_running(info);
    };
    let next = run_with_switch(&change, || engine.run_task(task, body));
    // SAFETY: no `ThreadInfo` is passed.
    unsafe { guard::set_running_thread(None, 0..0) };
    drop(entered);
    *backend.exiting_thread.lock() =
        backend.tasks.lock()[task as usize].take().map(|(_, thread)| thread);
    backend.give_turn(next);
    runtime::leave_world();
}
