//! Tests of locks that need a simulation: who is waiting is certain, and deadlocks are reported.

#![forbid(unsafe_code)]

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use labrt::sim::{Schedule, simulate};
use labrt::world::Options;
use parking_lot::{FairMutex, ReentrantMutex, RwLock, RwLockUpgradableReadGuard, RwLockWriteGuard};

/// Longer than any thread is late.
const LONG: Duration = Duration::from_secs(1);

/// The report of the run, if it fails.
fn failure(seed: u64, body: fn()) -> Option<String> {
    let options = Options { name: "locks".into(), seed, time_limit: Duration::from_secs(60) };
    simulate(options, Schedule::default(), body).result.err().map(|failure| failure.to_string())
}

#[test]
fn a_waiting_thread_gets_a_fair_lock_before_its_last_holder() {
    let body = || {
        let (mutex, lock) = (FairMutex::new(0), RwLock::new(0));
        thread::scope(|scope| {
            let (holder, writer) = (mutex.lock(), lock.write());
            scope.spawn(|| *mutex.lock() += 1);
            scope.spawn(|| *lock.write() += 1);
            thread::sleep(LONG);
            drop(holder);
            assert_eq!(*mutex.lock(), 1);
            RwLockWriteGuard::unlock_fair(writer);
            assert_eq!(*lock.write(), 1);
        });
    };
    (0..50).for_each(|seed| assert_eq!(failure(seed, body), None));
}

#[test]
fn an_upgrade_that_waits_for_its_own_thread_is_a_deadlock() {
    let report = failure(0, || {
        let lock = RwLock::new(0_u8);
        let _reader = lock.read();
        drop(RwLockUpgradableReadGuard::upgrade(lock.upgradable_read()));
    });
    let report = report.unwrap();
    assert!(report.contains("already holds") && report.contains("RwLock<u8>"), "{report}");
}

#[test]
fn a_second_upgradable_read_is_a_deadlock() {
    let report = failure(0, || {
        let lock = RwLock::new(0_u8);
        drop((lock.upgradable_read(), lock.upgradable_read()));
    });
    assert!(report.unwrap().contains("already holds"));
}

#[test]
fn a_deadlock_of_reentrant_mutexes_names_the_callers_lines() {
    let report = failure(0, || {
        let mutexes = Arc::new([ReentrantMutex::new(0_u8), ReentrantMutex::new(0)]);
        let cross = move |first: usize| {
            let _first = mutexes[first].lock();
            thread::sleep(LONG);
            drop(mutexes[1 - first].lock());
        };
        let other = cross.clone();
        thread::spawn(move || other(0));
        cross(1);
    });
    let report = report.unwrap();
    assert!(report.contains("each other's locks") && report.contains("Mutex<u8>"), "{report}");
    assert!(report.contains(file!()) && !report.contains("lock_api"), "{report}");
}
