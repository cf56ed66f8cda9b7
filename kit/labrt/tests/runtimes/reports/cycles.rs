//! Cycles through a channel or a reader, and similar waits that are not cycles.

use std::sync::Arc;

use labrt::channel::{bounded, unbounded};
use labrt::sync::{Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, FailureKind};

use super::{LIMIT, await_waiting, failures, passes, spawn, violations};
use crate::schedules::await_report;

/// The applier holds the lock while it hands a message to the service, which wants the lock.
/// Returns when all of them are in their last wait.
fn ring_through_a_channel(services: usize) {
    let state = Arc::new(Mutex::new(0u8));
    let ((apply, applied), (tell, told)) = (bounded::<usize>(0), unbounded());
    for _ in 0..services {
        let (state, applied, tell) = (state.clone(), applied.clone(), tell.clone());
        spawn(2, "service", move || {
            tell.send(applied.recv().unwrap()).unwrap();
            drop(state.lock());
            let _ = applied.recv();
        });
    }
    spawn(2, "applier", move || {
        let _state = state.lock();
        (0..services).for_each(|index| apply.send(index).unwrap());
        tell.send(services).unwrap();
        apply.send(services).unwrap();
    });
    told.iter().take(services + 1).for_each(drop);
    await_waiting(services + 1);
}

#[test]
fn a_cycle_through_a_channel_is_the_headline() {
    for failure in failures(|| {
        ring_through_a_channel(1);
        thread::sleep(LIMIT * 2);
    }) {
        assert_eq!(failure.kind, FailureKind::Deadlock, "{failure}");
        let cycle = "deadlock: S2/applier and S2/service wait for each other; a_test took longer";
        assert!(failure.message.starts_with(cycle), "{failure}");
        let table = failure.threads.to_string();
        let lines: Vec<_> = table.lines().collect();
        assert!(lines[0].contains("sends to S2/service, in kit/labrt/tests/"), "{failure}");
    }
}

/// With two receiving threads, it is unknown which one would take the next message.
#[test]
fn a_channel_that_several_receive_from_closes_no_ring() {
    for failure in failures(|| {
        ring_through_a_channel(2);
        thread::sleep(LIMIT * 2);
    }) {
        assert_eq!(failure.kind, FailureKind::TimeLimit, "{failure}");
        assert_eq!(failure.message, "a_test took longer than 1.5s");
    }
}

#[test]
fn what_did_not_happen_because_of_such_a_cycle_is_told_with_it() {
    for failure in violations(|| {
        ring_through_a_channel(1);
        // A cycle through a channel counts after a second.
        thread::sleep(Duration::from_millis(1_100));
        world::fail("no agreement on 7");
    }) {
        let what = "deadlock: S2/applier and S2/service wait for each other; no agreement on 7";
        assert_eq!((failure.kind, failure.message.as_str()), (FailureKind::Deadlock, what));
    }
}

/// A writer holds off new reads. Here, the second read is in another thread, which the first one
/// waits for.
#[test]
fn a_reader_may_wait_for_a_writer_that_waits_for_another_reader() {
    for failure in failures(|| {
        let lock = Arc::new(RwLock::new(0u8));
        let (writing, reading) = (lock.clone(), lock.clone());
        let _first = lock.read();
        spawn(0, "writer", move || *writing.write() = 1);
        while lock.try_read().is_some() {
            thread::sleep(Duration::from_millis(1));
        }
        thread::spawn(move || drop(reading.read())).join().unwrap();
    }) {
        assert_eq!(failure.kind, FailureKind::Deadlock, "{failure}");
        let cycle = "deadlock: 3 threads wait for each other";
        assert!(failure.message.starts_with(cycle), "{failure}");
        let text = failure.to_string();
        assert!(text.contains(" waits for the RwLock<u8> that S0/writer waits to write"), "{text}");
        assert!(text.contains(" waits for the RwLock<u8> that test reads"), "{text}");
    }
}

/// A thread may wait for the end of one that waits for a lock, if a third thread releases it.
#[test]
fn waiting_for_the_end_of_a_thread_that_gets_the_lock_is_legal() {
    passes(|| {
        let lock = Arc::new(Mutex::new(()));
        let (held, waiting) = (lock.clone(), lock.clone());
        spawn(0, "holder", move || {
            let _held = held.lock();
            await_report("waits for it");
        });
        await_waiting(1);
        thread::spawn(move || drop(waiting.lock())).join().unwrap();
        thread::scope(|scope| {
            scope.spawn(|| drop(lock.lock()));
        });
    });
}
