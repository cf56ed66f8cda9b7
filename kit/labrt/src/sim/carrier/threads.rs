//! Simulated threads as OS threads. The thread that holds the baton runs, and then passes it on.
//!
//! This is at least twenty times slower than coroutines, but a debugger sees ordinary threads, and
//! thread-locals are per thread, as on the OS.

use std::sync::{Arc, Condvar, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use parking_lot::Mutex;

use super::{Carrier, live};
use crate::limits::CARRIER_STACK;
use crate::runtime;
use crate::sim::engine::{Body, Engine, Next, TaskId};
use crate::sim::guard;
use crate::thread_info::ThreadInfo;

/// A shorter run needs no watchdog, whose threads would take much of its time.
const UNWATCHED: Duration = Duration::from_millis(100);

/// The place where one OS thread waits for its turn. It never spins, because the threads of a world
/// do not run at the same time.
#[derive(Default)]
struct Baton {
    is_here: std::sync::Mutex<bool>,
    came: Condvar,
}

impl Baton {
    fn give(&self) {
        *self.is_here.lock().unwrap_or_else(PoisonError::into_inner) = true;
        self.came.notify_one();
    }

    /// Returns false if the baton has not come in time.
    fn take(&self, limit: Duration) -> bool {
        let is_here = self.is_here.lock().unwrap_or_else(PoisonError::into_inner);
        let waited = self.came.wait_timeout_while(is_here, limit, |is_here| !*is_here);
        std::mem::take(&mut *waited.unwrap_or_else(PoisonError::into_inner).0)
    }
}

pub(super) struct Batons {
    engine: Arc<Engine>,
    driver: Baton,
    tasks: Mutex<Vec<Option<Carrying>>>,
    /// The OS thread that has just passed the baton for the last time.
    ending: Mutex<Option<JoinHandle<()>>>,
}

/// The OS thread of a simulated one, and the way to pass it the baton.
type Carrying = (Arc<Baton>, JoinHandle<()>);

impl Carrier for Arc<Batons> {
    fn drive(&mut self, first: TaskId) {
        self.pass(Next::Task(first));
        if self.driver.take(UNWATCHED) {
            return self.join_ending();
        }
        guard::start_watchdog();
        self.take(&self.driver);
    }
}

impl Batons {
    pub(super) fn new(engine: Arc<Engine>) -> Arc<Batons> {
        let (driver, tasks, ending) = Default::default();
        Arc::new(Batons { engine, driver, tasks, ending })
    }

    fn take(&self, baton: &Baton) {
        while !baton.take(Duration::MAX) {}
        self.join_ending();
    }

    /// If the baton came from a thread that ends, waits for the destructors of its real
    /// thread-locals.
    fn join_ending(&self) {
        let ending = self.ending.lock().take();
        drop(ending.map(JoinHandle::join));
    }

    fn pass(self: &Arc<Batons>, next: Next) {
        match next {
            Next::Driver => self.driver.give(),
            Next::Task(task) => self.baton_of(task).give(),
        }
    }

    fn baton_of(self: &Arc<Batons>, task: TaskId) -> Arc<Baton> {
        let mut tasks = self.tasks.lock();
        let slot = task as usize;
        if tasks.len() <= slot {
            tasks.resize_with(slot + 1, || None);
        }
        tasks[slot].get_or_insert_with(|| self.start(task)).0.clone()
    }

    /// Starts the OS thread for a simulated one.
    fn start(self: &Arc<Batons>, task: TaskId) -> Carrying {
        let (batons, baton) = (self.clone(), Arc::<Baton>::default());
        let own = baton.clone();
        let (info, body) = self.engine.begin(task);
        let stack_size = CARRIER_STACK.max(info.stack_size);
        let builder = std::thread::Builder::new()
            .name(info.to_string().replace('\0', ""))
            .stack_size(stack_size);
        let started = builder.spawn(move || carry(&batons, task, &own, &info, body));
        // The caller may be in a wait, which must not unwind.
        let refused = |error| guard::abort(format_args!("cannot start a real thread: {error}\n"));
        (baton, started.unwrap_or_else(refused))
    }
}

fn run_here(info: &Arc<ThreadInfo>) {
    // SAFETY: `carry` holds the `ThreadInfo` until it has called `running` with `None`.
    unsafe { guard::running(Some(info), 0..0) };
}

/// The main function of an OS thread that carries a simulated one.
fn carry(batons: &Arc<Batons>, task: TaskId, own: &Baton, info: &Arc<ThreadInfo>, body: Body) {
    batons.take(own);
    let engine = &batons.engine;
    let entered = guard::enter(engine.monitor.clone());
    runtime::enter_world(engine);
    run_here(info);
    let change = |next| {
        guard::bypass(|| {
            batons.pass(next);
            batons.take(own);
        });
        // Other threads have run in the meantime, so the watchdog must be told that this one runs
        // now.
        run_here(info);
    };
    let next = live(&change, || engine.run_task(task, body));
    // SAFETY: no `ThreadInfo` is passed.
    unsafe { guard::running(None, 0..0) };
    drop(entered);
    *batons.ending.lock() = batons.tasks.lock()[task as usize].take().map(|(_, thread)| thread);
    batons.pass(next);
    runtime::leave_world();
}
