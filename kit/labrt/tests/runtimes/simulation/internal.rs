//! A test harness marks its own locks and threads. The place of a source file decides nothing.

use std::path::Path;
use std::sync::Arc;

use labrt::sim::{Schedule, Simulated, simulate};
use labrt::source::{Owner, declare, owner_of};
use labrt::sync::{Mutex, ReplySlot};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::Options;

fn run<T: Send + 'static>(seed: u64, body: fn() -> T) -> Simulated<T> {
    let options = Options { name: "internal".into(), seed, time_limit: Duration::from_secs(60) };
    simulate(options, Schedule::default(), body)
}

/// Two threads add their letters to a text.
fn race() -> String {
    let text = Mutex::new(String::new());
    thread::scope(|scope| {
        scope.spawn(|| (0..5).for_each(|_| text.lock().push('a')));
        (0..5).for_each(|_| text.lock().push('b'));
    });
    text.into_inner()
}

#[test]
fn a_seed_does_the_same_whoever_owns_the_folder() {
    let runs = || -> Vec<_> {
        let outcome = |ended: Simulated<String>| (ended.hash, ended.result.unwrap());
        (0..20).map(|seed| outcome(run(seed, race))).collect()
    };
    let (before, this_file) = (runs(), Path::new(file!()));
    assert_eq!(owner_of(this_file), Owner::User);
    declare(this_file, Owner::Framework);
    assert_eq!(owner_of(this_file), Owner::Framework);
    assert_eq!(runs(), before);
}

#[test]
fn folders_with_names_like_those_of_the_kit_are_the_users() {
    for file in ["lab1/src/lib.rs", "tests/raft.rs", "kit/mine/src/lib.rs", "labrpc/src/lib.rs"] {
        assert_eq!(owner_of(Path::new(file)), Owner::User, "{file}");
    }
}

#[test]
fn internal_locks_threads_and_replies_are_no_scheduling_points() {
    let ended = run(1, || {
        let (count, reply) = (Mutex::internal(0), Arc::new(ReplySlot::empty()));
        *count.lock() += 1;
        let theirs = reply.clone();
        thread::Builder::new().internal().spawn(move || theirs.put(7)).unwrap();
        (reply.take(None), reply.take(Some(Duration::from_secs(1))), thread::current().last_lock())
    });
    assert_eq!(ended.result.unwrap(), (Some(7), None, None));
    assert_eq!(ended.points, 0);
}

#[test]
fn an_internal_lock_blocks_while_its_holder_sleeps() {
    for seed in 0..20 {
        let ended = run(seed, || {
            let count = Mutex::internal(0);
            let add = || {
                let mut count = count.lock();
                let before = *count;
                thread::sleep(Duration::from_millis(1));
                *count = before + 1;
            };
            thread::scope(|scope| (0..3).for_each(|_| drop(scope.spawn(add))));
            count.into_inner()
        });
        assert_eq!(ended.result.unwrap(), 3);
    }
}

#[test]
fn a_thread_that_spins_on_an_internal_lock_lets_others_run() {
    let ended = run(1, || {
        let is_set = Mutex::internal(false);
        thread::scope(|scope| {
            scope.spawn(|| while !*is_set.lock() {});
            scope.spawn(|| *is_set.lock() = true);
            while !*is_set.lock() {}
        });
    });
    ended.result.unwrap();
}

#[test]
fn a_thread_that_polls_a_lock_can_find_it_taken() {
    let finds_it_taken = || {
        let lock = Mutex::new(());
        thread::scope(|scope| {
            scope.spawn(|| (0..3).for_each(|_| drop(lock.lock())));
            (0..3).any(|_| lock.try_lock().is_none())
        })
    };
    assert!((0..50).any(|seed| run(seed, finds_it_taken).result.unwrap()));
}
