//! Simulated threads as OS threads. The thread that holds the baton runs, and then passes it on.
//!
//! This is at least twenty times slower than coroutines, but a debugger sees ordinary threads, and
//! thread-locals are per thread, as on the OS.

use std::sync::Arc;

use crossbeam_channel::{Receiver, Sender, bounded};
use parking_lot::Mutex;

use super::{Carrier, live};
use crate::limits::CARRIER_STACK;
use crate::runtime;
use crate::sim::engine::{Body, Engine, Next, TaskId};
use crate::sim::guard;
use crate::thread_info::ThreadInfo;

/// All batons: each OS thread waits for a message, which is the baton, before it runs.
pub(super) struct Batons {
    engine: Arc<Engine>,
    driver: (Sender<()>, Receiver<()>),
    tasks: Mutex<Vec<Option<Sender<()>>>>,
}

fn take(baton: &Receiver<()>) {
    baton.recv().expect("a thread that waits for its baton gets it");
}

impl Carrier for Arc<Batons> {
    fn drive(&mut self, first: TaskId) {
        self.pass(Next::Task(first));
        take(&self.driver.1);
    }
}

impl Batons {
    pub(super) fn new(engine: Arc<Engine>) -> Arc<Batons> {
        Arc::new(Batons { engine, driver: bounded(1), tasks: Mutex::default() })
    }

    fn pass(self: &Arc<Batons>, next: Next) {
        let given = match next {
            Next::Driver => self.driver.0.send(()),
            Next::Task(task) => self.baton_of(task).send(()),
        };
        given.expect("the next thread waits for its baton");
    }

    fn baton_of(self: &Arc<Batons>, task: TaskId) -> Sender<()> {
        let mut tasks = self.tasks.lock();
        let slot = task as usize;
        if tasks.len() <= slot {
            tasks.resize_with(slot + 1, || None);
        }
        tasks[slot].get_or_insert_with(|| self.start(task)).clone()
    }

    /// Starts the OS thread for a simulated one. It is not joined: the last thing that it does is
    /// pass the baton.
    fn start(self: &Arc<Batons>, task: TaskId) -> Sender<()> {
        let (batons, (baton, own)) = (self.clone(), bounded(1));
        let (info, body) = self.engine.begin(task);
        let stack_size = CARRIER_STACK.max(info.stack_size);
        let builder = std::thread::Builder::new().name(info.to_string()).stack_size(stack_size);
        let started = builder.spawn(move || carry(&batons, task, &own, &info, body));
        started.expect("cannot spawn an OS thread for a simulated one");
        baton
    }
}

fn run_here(info: &Arc<ThreadInfo>) {
    // SAFETY: `carry` holds the `ThreadInfo` until it has called `running` with `None`.
    unsafe { guard::running(Some(info), 0..0) };
}

/// The main function of an OS thread that carries a simulated one.
fn carry(
    batons: &Arc<Batons>,
    task: TaskId,
    own: &Receiver<()>,
    info: &Arc<ThreadInfo>,
    body: Body,
) {
    take(own);
    let engine = &batons.engine;
    let entered = guard::enter(engine.monitor.clone());
    runtime::enter_world(engine);
    run_here(info);
    let change = |next| {
        guard::bypass(|| {
            batons.pass(next);
            take(own);
        });
        // Other threads have run in the meantime, so the watchdog must be told that this one runs
        // now.
        run_here(info);
    };
    let next = live(&change, || engine.run_task(task, body));
    // SAFETY: no `ThreadInfo` is passed.
    unsafe { guard::running(None, 0..0) };
    drop(entered);
    batons.tasks.lock()[task as usize] = None;
    batons.pass(next);
    runtime::leave_world();
}
