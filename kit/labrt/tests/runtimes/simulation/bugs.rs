//! Does the simulation find bugs? Four buggy programs, each with the percentage of seeds that show
//! its bug.
//!
//! Only preemption at uncontended operations finds these bugs: without it, no seed does.

use std::sync::Arc;

use labrt::sim::{Policy, Schedule, simulate};
use labrt::sync::atomic::{AtomicU64, Ordering};
use labrt::sync::{Condvar, Mutex};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::Options;

use crate::schedules::LIMIT;

const SEEDS: u64 = 2000;

/// Two threads take two locks in opposite orders.
fn abba() {
    let locks = Arc::new((Mutex::new(()), Mutex::new(())));
    let other = locks.clone();
    let thread = thread::spawn(move || {
        let _second = other.1.lock();
        let _first = other.0.lock();
    });
    let first = locks.0.lock();
    drop(locks.1.lock());
    drop(first);
    thread.join().unwrap();
}

/// Two threads read under a lock, release it, and then write under it.
fn lost_update() {
    let number = Arc::new(Mutex::new(0));
    let threads = [(); 2].map(|()| {
        let number = number.clone();
        thread::spawn(move || {
            let value = *number.lock();
            *number.lock() = value + 1;
        })
    });
    threads.into_iter().for_each(|thread| thread.join().unwrap());
    assert_eq!(*number.lock(), 2);
}

/// Three events must happen in a certain order, among unrelated threads.
fn depth_three() {
    let (step, noise) = (Arc::new(AtomicU64::new(0)), Arc::new(Mutex::new(0)));
    for _ in 0..6 {
        let noise = noise.clone();
        thread::spawn(move || (0..10).for_each(|_| *noise.lock() += 1));
    }
    let setter = step.clone();
    thread::spawn(move || {
        setter.store(1, Ordering::SeqCst);
        setter.store(2, Ordering::SeqCst);
    });
    let watcher = thread::spawn(move || {
        let seen = [(); 2].map(|()| step.load(Ordering::SeqCst));
        assert_ne!(seen, [1, 2]);
    });
    watcher.join().unwrap();
}

/// Two threads with the same period check something, then act on it.
fn common_tick() {
    let leader = Arc::new(Mutex::new(None));
    let tickers = [1, 2].map(|me| {
        let leader = leader.clone();
        thread::spawn(move || {
            thread::sleep(Duration::from_millis(20));
            if leader.lock().is_none() {
                let before = leader.lock().replace(me);
                assert_eq!(before, None, "two leaders");
            }
        })
    });
    tickers.into_iter().for_each(|ticker| ticker.join().unwrap());
}

/// Whether a seed shows the bug. PCT is given the length of the world, measured in a run without
/// preemption.
fn shows(bug: fn(), policy: Option<Policy>) -> impl Fn(u64) -> bool {
    let world = move |seed, policy, expected_points| {
        let options = Options { name: "bug".into(), seed, time_limit: LIMIT };
        simulate(options, Schedule { policy, expected_points, ..Schedule::default() }, bug)
    };
    let points = world(0, Some(Policy::Random { preemption: 0.0 }), 0).points;
    move |seed| world(seed, policy, points).result.is_err()
}

/// The percentage of seeds that show the bug.
fn found(bug: fn(), policy: Option<Policy>) -> f64 {
    (0..SEEDS).map(shows(bug, policy)).filter(|shown| *shown).count() as f64 * 100.0 / SEEDS as f64
}

/// `enough` is at most a third of the percentage that was measured for the seeds' own policies.
fn is_found_only_by_preempting(bug: fn(), enough: f64) {
    let [never, seldom, always] =
        [0.0, 0.1, 1.0].map(|preemption| found(bug, Some(Policy::Random { preemption })));
    assert_eq!(never, 0.0, "a plain run shows it");
    assert!(always > seldom, "{always} % against {seldom} %");
    for policy in [Policy::Pos, Policy::Surw { one_in: 1 }] {
        assert!((0..SEEDS).any(shows(bug, Some(policy))), "{policy:?}");
    }
    let mixed = found(bug, None);
    assert!(mixed > enough, "{mixed} %");
}

#[test]
fn preempting_finds_a_deadlock() {
    is_found_only_by_preempting(abba, 5.0);
}

#[test]
fn preempting_finds_a_lost_update() {
    is_found_only_by_preempting(lost_update, 5.0);
}

#[test]
fn preempting_finds_three_steps_in_one_order() {
    is_found_only_by_preempting(depth_three, 0.8);
}

#[test]
fn preempting_finds_a_race_at_a_tick() {
    is_found_only_by_preempting(common_tick, 5.0);
}

/// A thread takes the end of its wait for a notification.
fn wait_without_a_loop(changed: Condvar) {
    let done = Mutex::new(false);
    thread::scope(|scope| {
        let mut guard = done.lock();
        scope.spawn(|| {
            thread::sleep(Duration::from_millis(1));
            *done.lock() = true;
            changed.notify_one();
        });
        changed.wait(&mut guard);
        assert!(*guard);
    });
}

#[test]
fn a_wait_without_a_loop_is_a_bug_only_with_the_condvar_of_std() {
    assert!(found(|| wait_without_a_loop(Condvar::like_std()), None) > 2.0);
    assert_eq!(found(|| wait_without_a_loop(Condvar::new()), None), 0.0);
}

#[test]
#[ignore = "a measurement: it prints how many seeds reveal each race, per policy"]
fn percentages() {
    let random = [0.0, 0.1, 0.3, 0.6, 1.0].map(|preemption| Policy::Random { preemption });
    let pct = [1, 2, 3].map(|depth| Policy::Pct { depth });
    let policies = random.into_iter().chain(pct).chain([Policy::Pos, Policy::Surw { one_in: 1 }]);
    println!("deadlock, lost update, three steps, race at a tick; None is the seed's own policy");
    for policy in policies.map(Some).chain([None]) {
        let bugs = [abba, lost_update, depth_three, common_tick];
        println!("{:4.1?} {policy:?}", bugs.map(|bug| found(bug, policy)));
    }
}
