//! Wrong programs fail. Each relies on something that std does not promise.

use std::sync::Arc;

use labrt::sync::atomic::{AtomicBool, Ordering::SeqCst};
use labrt::sync::{Condvar, Mutex, RwLock};
use labrt::time::Duration;
use labrt::{Simulation, channel, thread};

use crate::report_of;

#[track_caller]
fn is_found(program: fn()) {
    let report = report_of(|| Simulation::new().run(0..300, program));
    assert!(report.contains("panicked: the bug"), "{report}");
}

#[test]
fn a_thread_may_be_slower_than_a_sleep() {
    is_found(|| {
        let child = thread::spawn(|| ());
        thread::sleep(Duration::from_micros(1));
        assert!(child.is_finished(), "the bug");
    });
}

#[test]
fn a_timeout_may_beat_a_thread_that_can_run() {
    is_found(|| {
        let (sender, receiver) = channel::unbounded();
        thread::spawn(move || sender.send(()));
        receiver.recv_timeout(Duration::from_micros(1)).expect("the bug");
    });
}

#[test]
fn a_channel_may_be_connected_after_its_last_message() {
    is_found(|| {
        let (sender, receiver) = channel::unbounded();
        thread::spawn(move || sender.send(()));
        receiver.recv().unwrap();
        assert!(receiver.try_recv().unwrap_err().is_disconnected(), "the bug");
    });
}

#[test]
fn a_thread_may_still_have_its_arc_after_a_message_or_a_store() {
    is_found(|| {
        let ((sender, receiver), shared) = (channel::unbounded(), Arc::new(()));
        let (theirs, sender) = (shared.clone(), Arc::new(sender));
        let _stays_connected = sender.clone();
        thread::spawn(move || sender.send(()).map(|()| drop(theirs)));
        receiver.recv().unwrap();
        Arc::into_inner(shared).expect("the bug");
    });
    is_found(|| {
        let done = Arc::new(AtomicBool::new(false));
        let theirs = done.clone();
        thread::spawn(move || theirs.store(true, SeqCst));
        while !done.load(SeqCst) {}
        Arc::into_inner(done).expect("the bug");
    });
}

#[test]
fn a_lock_may_be_held_although_its_holder_does_nothing() {
    is_found(|| {
        let lock = Mutex::new(());
        thread::scope(|scope| {
            scope.spawn(|| drop(lock.lock()));
            drop(lock.try_lock().expect("the bug"));
        });
    });
    is_found(|| {
        let lock = RwLock::new(());
        thread::scope(|scope| {
            scope.spawn(|| drop(lock.read()));
            drop(lock.try_write().expect("the bug"));
        });
    });
}

/// Waits without a loop.
pub fn wait_once(changed: &Condvar) {
    let done = Mutex::new(false);
    thread::scope(|scope| {
        let mut guard = done.lock();
        scope.spawn(|| {
            *done.lock() = true;
            changed.notify_one();
        });
        changed.wait(&mut guard);
        assert!(*guard, "the bug");
    });
}

#[test]
fn a_condvar_like_that_of_std_may_wake_spuriously() {
    is_found(|| wait_once(&Condvar::like_std()));
}

#[test]
fn a_weak_exchange_may_fail() {
    is_found(|| {
        AtomicBool::new(false).compare_exchange_weak(false, true, SeqCst, SeqCst).expect("the bug");
    });
}

#[test]
#[cfg(unix)]
#[should_panic(expected = "seed 7: the run ended its process (signal: 6")]
fn the_hook_for_failures_runs_before_the_process_ends() {
    let simulation = Simulation::new().on_failure(|seed, _| {
        if seed == 7 {
            std::process::abort()
        }
    });
    simulation.run([7], || panic!("planted"));
}
