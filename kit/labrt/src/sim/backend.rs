//! Backends for simulated threads: coroutines, or OS threads that run one at a time.
//!
//! Both do four things: start a thread when it is first chosen, switch to another thread, return to
//! the driver, and end a thread. The engine has already chosen the next thread, so a seed leads to
//! the same events on both.

mod coroutines;
mod threads;

use std::cell::Cell;
use std::mem::transmute;
use std::sync::Arc;

use super::engine::{Engine, SwitchTarget, TaskId};
use super::options::Backend;

use coroutines::CoroutineBackend;
use threads::ThreadBackend;

/// The driver's side: the OS thread that starts the world and finally unwinds its threads. Dropping
/// a `BackendDriver` ends the carrying threads or coroutines, except those that could not be
/// unwound.
pub(super) trait BackendDriver {
    /// Gives control to a thread, and returns when a thread gives control back.
    fn drive(&mut self, first: TaskId);
}

pub(super) fn driver_for(engine: Arc<Engine>) -> Box<dyn BackendDriver> {
    match engine.backend {
        Backend::Coroutines => Box::new(CoroutineBackend::new(engine)),
        Backend::Threads => Box::new(ThreadBackend::new(engine)),
    }
}

thread_local! {
    /// How the simulated thread that runs here switches to another.
    static CURRENT_SWITCH: Cell<Option<&'static dyn Fn(SwitchTarget)>> = const { Cell::new(None) };
}

/// Runs the whole `life` of a simulated thread, which uses `change` to switch to another.
fn run_with_switch(
    change: &dyn Fn(SwitchTarget),
    life: impl FnOnce() -> SwitchTarget,
) -> SwitchTarget {
    // SAFETY: it exists until `life` has ended. Before another simulated thread runs here, it puts
    // its own in this place.
    let change =
        unsafe { transmute::<&dyn Fn(SwitchTarget), &'static dyn Fn(SwitchTarget)>(change) };
    CURRENT_SWITCH.set(Some(change));
    let next = life();
    CURRENT_SWITCH.set(None);
    next
}

/// Switches from the running simulated thread to another, and returns when the thread runs again.
#[inline]
pub(super) fn switch(next: SwitchTarget) {
    let change = CURRENT_SWITCH.get().expect("only a simulated thread switches to another");
    change(next);
    CURRENT_SWITCH.set(Some(change));
}
