//! Carriers of simulated threads: coroutines, or OS threads that run one at a time.
//!
//! Both do four things: start a thread when it is first chosen, switch to another thread, return to
//! the driver, and end a thread. The engine has already chosen the next thread, so a seed leads to
//! the same events on both.

mod coroutines;
mod threads;

use std::cell::Cell;
use std::mem::transmute;
use std::sync::Arc;

use super::engine::{Engine, Next, TaskId};
use super::options::Backend;

use coroutines::Coroutines;
use threads::Batons;

/// The driver's side: the OS thread that starts the world and finally unwinds its threads. Dropping
/// a `Carrier` ends the carrying threads or coroutines, except those that could not be unwound.
pub(super) trait Carrier {
    /// Gives control to a thread, and returns when a thread gives control back.
    fn drive(&mut self, first: TaskId);
}

pub(super) fn carrier_for(engine: Arc<Engine>) -> Box<dyn Carrier> {
    match engine.backend {
        Backend::Coroutines => Box::new(Coroutines::new(engine)),
        Backend::Threads => Box::new(Batons::new(engine)),
    }
}

thread_local! {
    /// How the simulated thread that runs here switches to another.
    static SWITCH: Cell<Option<&'static dyn Fn(Next)>> = const { Cell::new(None) };
}

/// Runs the whole `life` of a simulated thread, which uses `change` to switch to another.
fn live(change: &dyn Fn(Next), life: impl FnOnce() -> Next) -> Next {
    // SAFETY: it exists until `life` has ended. Before another simulated thread runs here, it puts
    // its own in this place.
    let change = unsafe { transmute::<&dyn Fn(Next), &'static dyn Fn(Next)>(change) };
    SWITCH.set(Some(change));
    let next = life();
    SWITCH.set(None);
    next
}

/// Switches from the running simulated thread to another, and returns when the thread runs again.
#[inline]
pub(super) fn switch(next: Next) {
    let change = SWITCH.get().expect("only a simulated thread switches to another");
    change(next);
    SWITCH.set(Some(change));
}
