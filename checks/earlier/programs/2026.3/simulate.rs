//! Relies on `labrt::simulate` to give each seed a copy of the process, unless the closure owns
//! something, and to make threads late.
//!
//! Prints: <0><1><2> static: 0, owned: 20, collected: 5, slow thread: true, abort: true

use labrt::time::Duration;
use labrt::{Simulation, simulate, thread, world};
use std::panic::{self, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

static RUNS: AtomicU32 = AtomicU32::new(0);
static COLLECTED: AtomicU32 = AtomicU32::new(0);

fn sleep_instead_of_join() {
    let child = thread::spawn(|| ());
    thread::sleep(Duration::from_millis(5));
    assert!(child.is_finished());
}

fn main() {
    panic::set_hook(Box::new(|_| {}));
    simulate(0..3, || print!("<{}>", world::seed()));
    simulate(0..10, || assert_eq!(RUNS.fetch_add(1, SeqCst), 0));
    let owned = Arc::new(AtomicU32::new(0));
    let counter = owned.clone();
    simulate(0..20, move || _ = counter.fetch_add(1, SeqCst));
    Simulation::new().in_this_process().run(0..5, || _ = COLLECTED.fetch_add(1, SeqCst));
    println!(
        " static: {}, owned: {}, collected: {}, slow thread: {}, abort: {}",
        RUNS.load(SeqCst),
        owned.load(SeqCst),
        COLLECTED.load(SeqCst),
        catch_unwind(|| simulate(0..1000, sleep_instead_of_join)).is_err(),
        catch_unwind(|| simulate([0], || std::process::abort())).is_err(),
    );
}
