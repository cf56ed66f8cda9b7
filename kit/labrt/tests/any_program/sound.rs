//! What `unsafe` code in libraries relies on.

use std::cell::Cell;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use labrt::sync::{Once, OnceLock};
use labrt::time::Duration;
use labrt::{channel, thread};

use crate::{both_ways, report_of};

/// Code that must not unwind holds one of these.
struct AbortsIfDropped;

impl Drop for AbortsIfDropped {
    fn drop(&mut self) {
        std::process::abort();
    }
}

fn wait_for_ever() {
    let (_sender, receiver) = channel::unbounded::<()>();
    let _aborts = AbortsIfDropped;
    let _ = receiver.recv();
}

#[test]
fn a_run_that_passes_unwinds_no_thread() {
    for simulation in both_ways() {
        simulation.run(0..5, || {
            thread::spawn(wait_for_ever);
            thread::sleep(Duration::from_secs(1));
        });
    }
}

#[test]
fn a_run_that_fails_unwinds_no_wait() {
    for simulation in both_ways() {
        let fails = || {
            thread::spawn(|| panic!("on purpose"));
            wait_for_ever();
        };
        assert!(report_of(|| simulation.run([0], fails)).contains("on purpose"));
        assert!(report_of(|| simulation.run([0], wait_for_ever)).contains("deadlock"));
    }
}

#[test]
fn each_thread_has_its_own_real_thread_locals() {
    thread_local!(static OWN: Cell<u32> = const { Cell::new(0) });
    let keeps = |number| {
        assert_eq!(OWN.replace(number), 0);
        thread::sleep(Duration::from_secs(1));
        assert_eq!(OWN.get(), number);
    };
    for simulation in both_ways() {
        simulation.run(0..5, move || {
            let others = [1, 2].map(|number| thread::spawn(move || keeps(number)));
            keeps(3);
            others.into_iter().for_each(|other| other.join().unwrap());
        });
    }
}

#[test]
fn real_thread_locals_are_dropped_before_a_join_returns() {
    static DROPPED: AtomicUsize = AtomicUsize::new(0);
    struct Local;
    impl Drop for Local {
        fn drop(&mut self) {
            DROPPED.fetch_add(1, SeqCst);
        }
    }
    thread_local!(static LOCAL: Local = const { Local });
    for simulation in both_ways() {
        simulation.run(0..10, || {
            let before = DROPPED.load(SeqCst);
            thread::spawn(|| LOCAL.with(|_| ())).join().unwrap();
            assert_eq!(DROPPED.load(SeqCst), before + 1);
        });
    }
}

#[test]
fn the_end_of_a_copy_drops_no_real_thread_local() {
    struct Waits;
    impl Drop for Waits {
        fn drop(&mut self) {
            thread::sleep(Duration::from_secs(2));
        }
    }
    thread_local!(static WAITS: Waits = const { Waits });
    let report = report_of(|| {
        labrt::Simulation::new().run([0], || {
            // This thread must not run once the other one has lost its thread-locals.
            thread::spawn(|| {
                thread::sleep(Duration::from_secs(1));
                panic!("too late");
            });
            WAITS.with(|_| panic!("on purpose"));
        });
    });
    assert!(report.contains("on purpose") && !report.contains("too late"), "{report}");
}

#[test]
fn a_once_runs_once_in_a_process() {
    static ONCE: Once = Once::new();
    static CALLS: AtomicUsize = AtomicUsize::new(0);
    static VALUE: OnceLock<usize> = OnceLock::new();
    let set_up = || {
        ONCE.call_once(|| VALUE.set(CALLS.fetch_add(1, SeqCst)).unwrap());
        assert_eq!(VALUE.get(), Some(&0));
    };
    for simulation in both_ways() {
        simulation.run(0..5, set_up);
    }
    set_up();
    assert_eq!(CALLS.load(SeqCst), 1);
}
