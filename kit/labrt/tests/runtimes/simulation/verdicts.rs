//! Failures are reported immediately, with the names of threads and servers, and with source lines.

use labrt::channel::{Receiver, unbounded};
use labrt::sim::{Backend, Schedule, simulate};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::sync::{Condvar, Mutex};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::{Failure, FailureKind, Options};

use crate::failures::tick;
use crate::schedules::{BACKENDS, LIMIT, clean, failure};

/// The report's line about this thread.
fn line(failure: &Failure, thread: &str) -> String {
    let table = failure.threads.to_string();
    let found = table.lines().find(|line| line.trim_start().starts_with(thread));
    found.unwrap_or_else(|| panic!("no line for {thread} in\n{table}")).to_owned()
}

#[test]
fn a_world_in_which_nobody_can_run_is_a_deadlock() {
    for backend in BACKENDS {
        let failure = failure(FailureKind::Deadlock, backend, || {
            let (_keep, receiver) = unbounded::<u8>();
            thread::sleep(Duration::from_secs(1));
            receiver.recv()
        });
        assert!(failure.message.starts_with("deadlock: no thread can run"), "{failure}");
        assert!(failure.elapsed < Duration::from_millis(1_001), "{failure}");
        assert!(
            line(&failure, "test")
                .contains("receives from the channel created at kit/labrt/tests/")
        );
    }
}

#[test]
fn a_lost_wake_up_is_a_deadlock_as_soon_as_the_last_thread_waits() {
    let failure = failure(FailureKind::Deadlock, Backend::Coroutines, || {
        let (lock, changed) = (Mutex::new(()), Condvar::new());
        changed.notify_all();
        changed.wait(&mut lock.lock());
    });
    let waits = "waits for a condvar, no deadline, in kit/labrt/tests/runtimes/simulation/";
    assert!(line(&failure, "test").contains(waits), "{failure}");
}

#[test]
fn a_thread_that_goes_round_and_round_is_a_livelock() {
    for backend in BACKENDS {
        let failure = failure(FailureKind::Livelock, backend, || {
            tick();
            let spinner = thread::Builder::new().name("spinner").server("S2");
            let flag = AtomicBool::new(false);
            let spin = move || while !flag.load(Ordering::SeqCst) {};
            spinner.spawn(spin).unwrap().join()
        });
        assert!(failure.message.starts_with("livelock: 1000000 scheduling points"), "{failure}");
        assert_eq!((failure.server.as_deref(), failure.thread.as_str()), (Some("S2"), "spinner"));
        assert!(line(&failure, "S2/spinner").ends_with(" runs"), "{failure}");
        assert!(failure.place.is_some_and(|place| place.contains("verdicts.rs:")));
    }
}

#[test]
fn looking_at_a_channel_or_at_a_thread_again_and_again_is_one_too() {
    let looks: [fn(&Receiver<u8>); 4] = [
        |receiver| while receiver.try_recv().is_err() {},
        |receiver| while receiver.is_empty() {},
        |_| {
            let sleeper = thread::spawn(thread::park);
            while !sleeper.is_finished() {}
        },
        |_| {
            let lock = Mutex::new(());
            let _held = lock.lock();
            while lock.try_lock().is_none() {}
        },
    ];
    for look in looks {
        failure(FailureKind::Livelock, Backend::Coroutines, move || {
            let (_sender, receiver) = unbounded();
            look(&receiver);
        });
    }
}

/// Each reading of the clock takes time, so such a thread never reaches the limit of a million
/// points without time passing.
#[test]
fn a_thread_that_looks_at_the_clock_again_and_again_is_a_livelock() {
    let spins: [fn(); 3] = [
        || {
            let (state, changed) = (Mutex::new(()), Condvar::new());
            let mut state = state.lock();
            loop {
                changed.wait_until(&mut state, Instant::now());
            }
        },
        || {
            let began = Instant::now();
            while began.elapsed() < Duration::from_secs(60) {}
        },
        || loop {
            thread::yield_now();
        },
    ];
    for spin in spins {
        let failure = failure(FailureKind::Livelock, Backend::Coroutines, move || {
            let applier = thread::Builder::new().name("applier").server("S2");
            applier.spawn(spin).unwrap().join()
        });
        let what = "livelock: S2/applier read the clock 50000 times without waiting";
        assert_eq!(failure.message, what);
        assert!(failure.place.is_some_and(|place| place.contains("verdicts.rs:")));
        assert!(failure.elapsed < Duration::from_secs(1));
    }
}

/// The closest legal cases: reading the clock for each item of a long backlog, and polling for a
/// while.
#[test]
fn one_that_looks_as_often_as_there_is_work_is_none() {
    let ended = clean(7, || {
        let began = Instant::now();
        for _ in 0..4 {
            (0..40_000).for_each(|_| assert!(Instant::now() >= began));
            thread::sleep(Duration::from_millis(1));
        }
        let done = thread::spawn(|| thread::sleep(Duration::from_millis(200)));
        while !done.is_finished() {
            thread::yield_now();
        }
    });
    assert!(ended.result.is_ok(), "{:?}", ended.result);
}

#[test]
fn of_several_panics_the_first_counts() {
    struct SecondThoughts;
    impl Drop for SecondThoughts {
        fn drop(&mut self) {
            let _ = std::panic::catch_unwind(|| panic!("second"));
        }
    }
    for seed in 0..20 {
        let ended = clean(seed, || {
            drop(thread::spawn(|| {
                let _second = SecondThoughts;
                thread::sleep(Duration::from_secs(1));
            }));
            thread::sleep(Duration::from_millis(1));
            panic!("first");
        });
        assert_eq!(ended.result.map(|(): ()| ()).unwrap_err().message, "first");
    }
}

#[test]
fn the_time_limit_is_one_of_virtual_time() {
    let bodies: [fn(); 5] = [
        || loop {
            thread::sleep(Duration::from_millis(700));
        },
        || loop {
            thread::yield_now();
        },
        || while Instant::now().elapsed() < Duration::from_secs(1) {},
        || thread::sleep(Duration::MAX),
        || {
            let (lock, never) = (Mutex::new(()), Condvar::new());
            loop {
                never.wait_for(&mut lock.lock(), Duration::from_secs(17));
            }
        },
    ];
    // Spinning threads are reported after half a second.
    let limit = Duration::from_millis(250);
    for body in bodies {
        let options = Options { name: "slow".into(), seed: 1, time_limit: limit };
        let ended = simulate(options, Schedule::default(), body);
        assert!(ended.leaked.is_empty());
        let failure = ended.result.unwrap_err();
        assert_eq!(failure.kind, FailureKind::TimeLimit, "{failure}");
        assert_eq!(failure.message, "slow took longer than 250ms");
        assert_eq!(failure.elapsed, limit, "the test ends exactly at its limit");
        assert_eq!(ended.elapsed, limit);
    }
}

#[test]
fn what_ends_within_the_limit_is_no_failure() {
    let ended = clean(1, || thread::sleep(LIMIT));
    assert!(ended.result.is_ok());
    assert_eq!(ended.elapsed, LIMIT);
}

#[test]
fn an_hour_asleep_costs_nothing() {
    let start = std::time::Instant::now();
    let options =
        Options { name: "long".into(), seed: 1, time_limit: Duration::from_secs(100 * 3600) };
    let ended = simulate(options, Schedule::default(), || {
        let start = Instant::now();
        for _ in 0..24 {
            thread::sleep(Duration::from_secs(3600));
        }
        start.elapsed()
    });
    let slept = ended.result.unwrap();
    assert!(slept >= Duration::from_secs(24 * 3600), "{slept:?}");
    assert!(slept < Duration::from_secs(24 * 3600 + 1), "{slept:?}");
    assert!(start.elapsed() < Duration::from_secs(5));
}
