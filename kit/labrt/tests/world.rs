//! Worlds on the OS: their values, their time limits and their seeds.

#![forbid(unsafe_code)]

use labrt::rand::random;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{Options, elapsed, fail, failed, run, seed, seed_for};

fn options(limit: Duration) -> Options {
    Options { name: "a_test".into(), seed: 7, time_limit: limit }
}

#[test]
fn a_test_has_a_value() {
    let outcome = run(options(Duration::from_secs(60)), || {
        assert_eq!(thread::current().name(), "test");
        assert_eq!(seed(), 7);
        assert!(!failed());
        thread::sleep(Duration::from_millis(2));
        elapsed() >= Duration::from_millis(2)
    });
    assert!(outcome.unwrap());
}

#[test]
fn a_limit_can_be_for_ever() {
    assert_eq!(run(options(Duration::MAX), || 1).unwrap(), 1);
}

#[test]
fn worlds_in_one_process_do_not_fail_each_other() {
    let other = thread::spawn(|| run(options(Duration::from_secs(60)), || fail("mine")).is_err());
    let outcome = run(options(Duration::from_secs(60)), || {
        thread::sleep(Duration::from_millis(20));
        failed()
    });
    assert!(!outcome.unwrap() && other.join().unwrap());
}

#[test]
#[should_panic(expected = "waits for a lock that it already holds")]
fn outside_a_world_locking_twice_panics() {
    let lock = Mutex::new(());
    let _once = lock.lock();
    drop(lock.lock());
}

/// Many threads lock many pairs, always in the same order: many waits, but never a cycle.
#[test]
fn locks_in_order_are_no_deadlock() {
    let outcome = run(options(Duration::from_secs(60)), || {
        let locks: Vec<_> = (0..4).map(|_| Mutex::new(0)).collect();
        thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| {
                    for _ in 0..5_000 {
                        let first = labrt::rand::random_range(0..3);
                        let second = labrt::rand::random_range(first + 1..4);
                        let mut one = locks[first].lock();
                        let mut two = locks[second].lock();
                        *one += 1;
                        *two += 1;
                    }
                });
            }
        });
        locks.iter().map(|lock| *lock.lock()).sum::<u32>()
    });
    assert_eq!(outcome.unwrap(), 8 * 5_000 * 2);
}

/// One random number each from the test's thread, its first child and its second child.
fn draws(world_seed: u64) -> [u64; 3] {
    let options = Options { seed: world_seed, ..options(Duration::from_secs(60)) };
    run(options, || {
        let mine = random();
        let child = || thread::spawn(random::<u64>).join().unwrap();
        [mine, child(), child()]
    })
    .unwrap()
}

#[test]
fn a_seed_fixes_every_draw() {
    assert_eq!(draws(1), draws(1));
    assert_ne!(draws(1), draws(2));
    let [mine, first, second] = draws(1);
    assert!(mine != first && first != second, "each thread has its own generator");
    assert_eq!(mine, FIRST_DRAW_OF_SEED_1, "a seed gives the same numbers on every machine");
}

/// ChaCha8 with the key that `SeedableRng::seed_from_u64` derives from 1.
const FIRST_DRAW_OF_SEED_1: u64 = 7_424_550_030_962_593_201;

#[test]
fn streams_of_a_seed_are_unrelated() {
    let streams = run(options(Duration::from_secs(60)), || {
        [seed_for("network"), seed_for("networl"), seed_for("schedule"), seed()]
    })
    .unwrap();
    let distinct: std::collections::BTreeSet<_> = streams.iter().collect();
    assert_eq!(distinct.len(), streams.len());
}
