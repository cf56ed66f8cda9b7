//! Collects the results of `labrt::simulate` in statics, and leaves threads behind.
//!
//! Prints: 100 runs, race found: true, 3 fresh cells, 3 destructors

use labrt::sync::{Mutex, OnceLock};
use labrt::time::Duration;
use labrt::{channel, simulate, thread};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

static RUNS: AtomicU32 = AtomicU32::new(0);
static LOST_UPDATES: AtomicU32 = AtomicU32::new(0);
static CELL: OnceLock<u32> = OnceLock::new();
static DESTRUCTORS: AtomicU32 = AtomicU32::new(0);

struct Counted;

impl Drop for Counted {
    fn drop(&mut self) {
        DESTRUCTORS.fetch_add(1, SeqCst);
    }
}

fn add_twice() {
    let sum = Mutex::new(0);
    let add = || {
        let seen = *sum.lock();
        *sum.lock() = seen + 1;
    };
    thread::scope(|scope| drop([scope.spawn(add), scope.spawn(add)]));
    RUNS.fetch_add(1, SeqCst);
    LOST_UPDATES.fetch_add(2 - sum.into_inner(), SeqCst);
}

fn leave_a_ticker() {
    let counted = Counted;
    thread::spawn(move || {
        let _counted = counted;
        loop {
            thread::sleep(Duration::from_secs(10));
        }
    });
}

fn reply_in_time() {
    let (sender, receiver) = channel::bounded(1);
    thread::spawn(move || {
        thread::sleep(Duration::from_millis(5));
        let _ = sender.send(());
    });
    receiver.recv_timeout(Duration::from_millis(10)).expect("5 ms are less than 10 ms");
}

fn main() {
    simulate(0..100, add_twice);
    simulate(0..3, leave_a_ticker);
    simulate(0..100, reply_in_time);
    let fresh = Arc::new(AtomicU32::new(0));
    let counter = fresh.clone();
    simulate(0..3, move || _ = counter.fetch_add(CELL.set(1).is_ok().into(), SeqCst));
    println!(
        "{} runs, race found: {}, {} fresh cells, {} destructors",
        RUNS.load(SeqCst),
        LOST_UPDATES.load(SeqCst) > 0,
        fresh.load(SeqCst),
        DESTRUCTORS.load(SeqCst),
    );
}
