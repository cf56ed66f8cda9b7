//! The first failure in any thread ends a world, on the OS and in simulation.

use std::panic::{catch_unwind, resume_unwind};
use std::sync::Arc;

use labrt::sync::atomic::{AtomicUsize, Ordering};
use labrt::sync::{Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, FailureKind};

use crate::schedules::{STUCK_AFTER, await_report, failures};

/// Starts a thread that would keep any world running.
pub fn tick() {
    drop(thread::spawn(|| {
        loop {
            thread::sleep(Duration::from_millis(10));
        }
    }));
}

/// Waits forever.
fn hang() {
    loop {
        thread::park();
    }
}

#[test]
fn a_panic_in_any_thread_ends_the_world_with_its_name_message_and_place() {
    let failures = failures(FailureKind::Panic, || {
        tick();
        let thread = thread::Builder::new().name("ticker").server("S1");
        drop(thread.spawn(|| {
            thread::sleep(Duration::from_millis(1_234));
            let inner = thread::Builder::new().name("inner");
            drop(inner.spawn(|| panic!("the {} sky fell", "blue")));
        }));
        hang();
    });
    assert_eq!(failures[1].elapsed, Duration::from_millis(1_234));
    for failure in failures {
        assert_eq!(failure.message, "the blue sky fell");
        // A thread works for its spawner's server.
        assert_eq!((failure.server.as_deref(), failure.thread.as_str()), (Some("S1"), "inner"));
        assert!(failure.place.as_ref().unwrap().contains("tests/runtimes/failures.rs:"));
        assert!(failure.to_string().starts_with("thread S1/inner panicked: the blue sky fell\n"));
    }
}

/// Even if it is caught, or if it bypasses the panic hook.
#[test]
fn every_panic_counts() {
    fn resumes() {
        resume_unwind(Box::new("resumed"));
    }
    let stories: [(fn(), &str); 6] = [
        (|| _ = catch_unwind(|| panic!("caught")), "caught"),
        (|| _ = thread::spawn(|| panic!("joined")).join(), "joined"),
        (resumes, "resumed"),
        (|| drop(thread::spawn(resumes)), "resumed"),
        (|| _ = thread::spawn(resumes).join(), "resumed"),
        (|| thread::scope(|scope| _ = scope.spawn(resumes).join()), "resumed"),
    ];
    for (story, message) in stories {
        let failures = failures(FailureKind::Panic, move || {
            story();
            hang();
        });
        assert_eq!(failures[1].elapsed, Duration::ZERO);
        assert!(failures.iter().all(|failure| failure.message == message), "{failures:?}");
    }
}

#[test]
fn the_first_failure_counts() {
    for failure in failures(FailureKind::Violation, || {
        world::fail("first");
        assert!(world::failed());
        world::fail("second");
        panic!("third");
    }) {
        assert_eq!((failure.thread.as_str(), failure.message.as_str()), ("test", "first"));
    }
}

#[test]
fn a_failure_that_comes_with_the_end_still_counts() {
    let failures = failures(FailureKind::Violation, || world::fail("at the end"));
    assert!(failures.iter().all(|failure| failure.message == "at the end"), "{failures:?}");
}

#[test]
fn a_violation_is_told_with_the_threads_that_are_stuck() {
    for failure in failures(FailureKind::Violation, || {
        let lock = Arc::new(Mutex::new(()));
        let held = lock.lock();
        let waiting = lock.clone();
        drop(thread::Builder::new().name("stuck").spawn(move || drop(waiting.lock())));
        await_report("stuck waits for it");
        thread::sleep(STUCK_AFTER);
        world::fail("nothing happened");
        drop(held);
    }) {
        assert_eq!(failure.message, "nothing happened");
        assert!(failure.place.as_ref().unwrap().contains("tests/runtimes/failures.rs:"));
        let table = failure.threads.to_string();
        let lines: Vec<_> = table.lines().collect();
        assert!(lines[0].starts_with("  test "), "the lock's holder comes first: {failure}");
        assert!(lines[1].starts_with("    and holds "), "{failure}");
        assert!(lines[1].ends_with(": stuck waits for it"), "{failure}");
        assert!(lines[2].starts_with("  stuck "), "{failure}");
        assert!(lines[2].contains("that test took, in kit/labrt/tests/"), "{failure}");
        assert_eq!(lines.len(), 3, "{failure}");
    }
}

#[test]
fn a_cycle_of_locks_is_found_at_once_though_others_run() {
    for failure in failures(FailureKind::Deadlock, || {
        tick();
        let locks: [_; 3] = std::array::from_fn(|_| Arc::new(Mutex::new(())));
        let seated = Arc::new(AtomicUsize::new(0));
        for index in 0..3 {
            let (first, second) = (locks[index].clone(), locks[(index + 1) % 3].clone());
            let seated = seated.clone();
            let thread = thread::Builder::new().name(format!("philosopher {index}"));
            drop(thread.server("S1").spawn(move || {
                let _first = first.lock();
                seated.fetch_add(1, Ordering::SeqCst);
                while seated.load(Ordering::SeqCst) < 3 {
                    thread::yield_now();
                }
                drop(second.lock());
            }));
        }
        hang();
    }) {
        let message = &failure.message;
        assert!(message.starts_with("deadlock: 3 threads wait for each other's locks"));
        for index in 0..3 {
            let waits = format!("S1/philosopher {index} waits for the Mutex<()> that S1/phil");
            let took = format!("philosopher {index} took at kit/labrt/");
            assert!(message.contains(&waits) && message.contains(&took), "{message}");
        }
        assert!(failure.threads.is_empty(), "the message already names all threads of the cycle");
    }
}

fn locks_twice() {
    tick();
    let lock = Mutex::new(());
    let _once = lock.lock();
    drop(lock.lock());
}

fn writes_what_it_reads() {
    let lock = RwLock::new(0u8);
    let _reader = lock.read();
    drop(lock.write());
}

/// A writer holds off new reads, even by a thread that it is waiting for.
fn reads_twice() {
    let lock = Arc::new(RwLock::new(0u8));
    let (_first, writing) = (lock.read(), lock.clone());
    let writer = thread::Builder::new().name("writer").server("S0");
    drop(writer.spawn(move || *writing.write() = 1));
    thread::sleep(Duration::from_millis(50));
    while lock.try_read().is_some() {
        thread::yield_now();
    }
    drop(lock.read());
}

fn joins_who_wants_its_lock() {
    let lock = Arc::new(Mutex::new(()));
    let (_held, waiting) = (lock.lock(), lock.clone());
    let worker = thread::Builder::new().name("worker");
    worker.spawn(move || drop(waiting.lock())).unwrap().join().unwrap();
}

fn lends_the_lock_that_it_holds() {
    let lock = Mutex::new(());
    let _held = lock.lock();
    thread::scope(|scope| {
        scope.spawn(|| ());
        scope.spawn(|| drop(lock.lock()));
    });
}

/// A story, after how many milliseconds it fails, and what the first line of its message and the
/// others contain.
type Ring<'a> = (fn(), u64, &'a [&'a str], &'a [&'a str]);

#[test]
fn who_waits_for_itself_or_for_one_that_waits_for_it_is_found_at_once() {
    let twice = "deadlock: test waits for a lock that it already holds\n";
    let (locks, others) = (" wait for each other's locks\n", " wait for each other\n");
    let took = " waits for the Mutex<()> that test took at kit/labrt/tests/runtimes/failures.rs:";
    let reads =
        " waits for the RwLock<u8> that test reads at kit/labrt/tests/runtimes/failures.rs:";
    let writes =
        "  test waits for the RwLock<u8> that S0/writer waits to write at kit/labrt/tests/";
    let stories: [Ring<'_>; 5] = [
        (locks_twice, 0, &[twice], &[took]),
        (writes_what_it_reads, 0, &[twice], &[reads]),
        (reads_twice, 50, &["deadlock: test and S0/writer", locks], &[writes, reads]),
        (joins_who_wants_its_lock, 0, &["deadlock: ", "test", "worker", others], &[took]),
        (lends_the_lock_that_it_holds, 0, &["test ", "failures.rs:", others], &[took]),
    ];
    for (story, after, first, rest) in stories {
        let failures = failures(FailureKind::Deadlock, story);
        assert_eq!(failures[1].elapsed, Duration::from_millis(after));
        for failure in failures {
            let (line, lines) = failure.message.split_at(failure.message.find('\n').unwrap() + 1);
            assert!(first.iter().all(|part| line.contains(part)), "{failure}");
            assert!(rest.iter().all(|part| lines.contains(part)), "{failure}");
        }
    }
}
