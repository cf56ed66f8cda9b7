//! Threads outside all worlds.

#![forbid(unsafe_code)]

use std::cell::Cell;
use std::collections::BTreeSet;
use std::hint::black_box;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};

use labrt::sync::{Mutex, MutexGuard};
use labrt::thread;
use labrt::time::Duration;

#[test]
fn idle_threads_of_the_pool_are_used_again() {
    let mut used = BTreeSet::new();
    for _ in 0..200 {
        let os_thread = || format!("{:?}", std::thread::current().id());
        used.insert(thread::Builder::new().pooled().spawn(os_thread).unwrap().join().unwrap());
        // The thread becomes idle shortly after it was joined.
        thread::sleep(Duration::from_micros(200));
    }
    assert!(used.len() < 100, "200 threads in a row took {} OS threads", used.len());
}

#[test]
fn a_thread_has_the_name_the_stack_and_the_locals_of_a_new_one() {
    static DROPPED: AtomicUsize = AtomicUsize::new(0);
    struct Local(Cell<u32>);
    impl Drop for Local {
        fn drop(&mut self) {
            DROPPED.fetch_add(1, Ordering::Relaxed);
        }
    }
    thread_local!(static LOCAL: Local = const { Local(Cell::new(0)) });
    for number in 1..=3 {
        let body = || {
            black_box([1_u8; 300 << 10]);
            assert_eq!(std::thread::current().name(), Some("applier"));
            LOCAL.with(|local| local.0.replace(1))
        };
        assert_eq!(thread::Builder::new().name("applier").spawn(body).unwrap().join().unwrap(), 0);
        assert_eq!(DROPPED.load(Ordering::Relaxed), number);
    }
}

/// Returns what this test prints before it aborts, when it runs `body` in another process.
fn last_words(body: fn()) -> String {
    if std::env::var_os("DEADLOCK").is_some() {
        let _ = std::panic::catch_unwind(body);
        std::process::exit(0);
    }
    let mut again = Command::new(std::env::current_exe().unwrap());
    again.args(["--exact", std::thread::current().name().unwrap()]).env("DEADLOCK", "1");
    let ended = again.output().unwrap();
    assert!(!ended.status.success(), "the wait was left");
    String::from_utf8(ended.stderr).unwrap()
}

#[test]
fn a_deadlock_does_not_leave_a_scope() {
    let words = last_words(|| {
        let lock = Mutex::new(());
        let _held = lock.lock();
        thread::scope(|scope| drop(scope.spawn(|| drop(lock.lock()))));
    });
    assert!(words.contains("waits for the threads of a scope to end"), "{words}");
}

#[test]
fn a_deadlock_does_not_leave_a_guard_without_its_lock() {
    let words = last_words(|| {
        let lock = Mutex::new(());
        MutexGuard::unlocked(&mut lock.lock(), || std::mem::forget(lock.lock()));
    });
    assert!(words.contains("waits for a lock that it already holds"), "{words}");
}

#[test]
fn a_scope_ends_though_a_result_panics_when_dropped() {
    struct Bomb;
    impl Drop for Bomb {
        fn drop(&mut self) {
            panic!("on purpose");
        }
    }
    let (go, waits) = labrt::channel::bounded::<()>(0);
    thread::scope(|scope| {
        let handle = scope.spawn(move || {
            let _ = waits.recv();
            Bomb
        });
        // No other thread has the result now, so it is dropped in the thread that created it.
        drop(handle);
        drop(go);
    });
}
