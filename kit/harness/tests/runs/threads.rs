//! Reports about the threads of a test on the OS. A hang or an endless loop fails the test
//! immediately, and the report names the line. Other oddities become notes.

use crate::{FIGURES, Left, run};
use course::{Run, RunVerdict, TestRequest};
use harness::{note_threads_left, watch};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::sync::{Condvar, Mutex};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::server_threads;
use std::hint::{black_box, spin_loop};
use std::num::NonZeroU32;
use std::sync::Arc;

/// Runs the scenario in a child that has this variable in its environment.
fn run_with(variable: (&str, &str), scenario: fn()) -> Run {
    // Failures that are reported at once come long before this time limit.
    let request = TestRequest { time_limit_seconds: NonZeroU32::new(60), ..TestRequest::default() };
    let scenario = move || {
        scenario();
        FIGURES
    };
    let Left { mut ended, output, .. } = run(&request, &[variable], scenario);
    ended.pop().unwrap_or_else(|| panic!("the child left no outcome: {output}"))
}

/// Runs the scenario with a watchdog that may report a thread after one second of computing.
fn outcome(scenario: fn()) -> Run {
    run_with(("LAB_WATCHDOG", "1"), scenario)
}

fn spawn(name: &'static str, body: impl FnOnce() + Send + 'static) {
    drop(thread::Builder::new().name(name).server("S1").spawn(body).unwrap());
}

/// Runs `body` in a thread that holds a lock, and waits for that lock.
fn wait_for_lock_of(name: &'static str, body: fn()) {
    let (state, (locked, is_locked)) = (Arc::new(Mutex::new(())), labrt::channel::bounded(1));
    let held = state.clone();
    spawn(name, move || {
        let _state = held.lock();
        locked.send(()).unwrap();
        body();
    });
    is_locked.recv().unwrap();
    drop(state.lock());
}

/// Keeps a core busy for `time`.
fn compute(time: Duration) {
    let began = std::time::Instant::now();
    while began.elapsed() < time {
        black_box((0..1000).map(black_box).sum::<u64>());
    }
}

#[test]
fn a_test_in_which_every_thread_waits_is_told_at_once() {
    let outcome = outcome(|| {
        watch(|| false, || {});
        let (state, changed) = (Mutex::new(()), Condvar::new());
        changed.wait(&mut state.lock());
    });
    let what = outcome.what.unwrap();
    assert_eq!(what, "deadlock: no thread can run, and none waits for a timeout");
    let report = outcome.report;
    assert!(
        report.contains("waits for a condvar, no deadline, in kit/harness/tests/runs/threads.rs")
    );
    assert!(outcome.wall.as_secs() < 30, "{:?}", outcome.wall);
}

/// The nearest legal case: nothing happens for a long time, and then a deadline passes.
#[test]
fn a_test_that_waits_long_for_a_deadline_is_not() {
    let outcome = outcome(|| {
        let (tell, told) = labrt::channel::bounded(1);
        spawn("alarm", move || {
            let alarm = labrt::channel::after(Duration::from_secs(7));
            let mut select = labrt::channel::Select::new();
            select.recv(&alarm);
            select.select().recv(&alarm).unwrap();
            tell.send(()).unwrap();
        });
        told.recv().unwrap();
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{:?}", outcome.what);
}

#[test]
fn an_endless_loop_that_others_wait_for_is_told_with_its_line() {
    let outcome = outcome(|| {
        wait_for_lock_of("ticker", || {
            loop {
                spin_loop();
            }
        });
    });
    let what = outcome.what.unwrap();
    assert!(what.starts_with("S1/ticker has computed for "), "{what}");
    let line =
        " s without waiting, locking or reading the clock, in kit/harness/tests/runs/threads.rs:";
    assert!(what.contains(line) && what.ends_with("waits for it: an endless loop?"), "{what}");
    assert!(outcome.wall.as_secs() < 30, "{:?}", outcome.wall);
}

/// The nearest legal case: a thread computes for a long time with the lock held, but reads the
/// clock from time to time.
#[test]
fn a_thread_that_computes_and_shows_itself_is_no_endless_loop() {
    let outcome = outcome(|| {
        wait_for_lock_of("decoder", || {
            for _ in 0..10 {
                compute(Duration::from_millis(500));
                black_box(Instant::now());
            }
        });
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{:?}", outcome.what);
    assert_eq!(outcome.notes, [""; 0]);
}

#[test]
fn an_endless_loop_that_none_waits_for_is_a_note() {
    let outcome = outcome(|| {
        spawn("spinner", || {
            loop {
                spin_loop();
            }
        });
        while labrt::world::oddities(|_| true).is_empty() {
            thread::sleep(Duration::from_millis(100));
        }
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{:?}", outcome.what);
    let note = outcome.notes.iter().find(|note| note.starts_with("S1/spinner has computed for "));
    assert!(note.is_some_and(|note| note.contains("threads.rs:")), "{:?}", outcome.notes);
}

/// The thread reads the clock again and again.
#[test]
fn a_thread_that_spins_is_a_note() {
    let outcome = outcome(|| {
        spawn("applier", || {
            let (state, changed) = (Mutex::new(()), Condvar::new());
            let mut state = state.lock();
            loop {
                changed.wait_until(&mut state, Instant::now());
            }
        });
        while labrt::world::oddities(|_| true).is_empty() {
            thread::sleep(Duration::from_millis(100));
        }
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{:?}", outcome.what);
    let note = outcome.notes.iter().find(|note| note.starts_with("S1/applier has computed for "));
    let line = " s without waiting once, in kit/harness/tests/runs/threads.rs:";
    assert!(note.is_some_and(|note| note.contains(line)), "{:?}", outcome.notes);
}

#[test]
fn a_thread_of_the_real_std_is_noted_with_its_line_and_those_of_the_lab_are_not() {
    let outcome = outcome(|| {
        (0..20).for_each(|_| spawn("applier", || thread::sleep(Duration::from_millis(10))));
        (0..3).for_each(|_| std::thread::spawn(|| ()).join().unwrap());
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{:?}", outcome.what);
    let [note] = &outcome.notes[..] else { panic!("{:?}", outcome.notes) };
    let what =
        "test starts a thread that the lab cannot see, in kit/harness/tests/runs/threads.rs:";
    assert!(note.starts_with(what), "{note}");
    assert!(note.ends_with("; add std.workspace = true to Cargo.toml"), "{note}");
}

#[test]
fn threads_that_ignore_that_their_server_was_killed_are_noted() {
    let outcome = outcome(|| {
        let killed = Arc::new(AtomicBool::new(false));
        let looks = killed.clone();
        spawn("deaf", || {
            loop {
                thread::sleep(Duration::from_millis(50));
            }
        });
        spawn("obedient", move || {
            while !looks.load(Ordering::SeqCst) {
                thread::sleep(Duration::from_millis(150));
            }
        });
        spawn("forgotten", thread::park);
        spawn("test-applier", thread::park);
        thread::for_server("S2", || {
            thread::spawn(|| {
                let _call = thread::operation("call", "Raft.RequestVote");
                thread::sleep(Duration::from_secs(3600));
            });
            // This thread may be waiting for the reply.
            thread::spawn(thread::park);
        });
        // Only the name of a waiting thread includes a source line.
        while server_threads().iter().filter(|it| it.name.contains(" in ")).count() < 5 {
            thread::sleep(Duration::from_millis(1));
        }
        killed.store(true, Ordering::SeqCst);
        note_threads_left();
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{:?}", outcome.what);
    assert_eq!(outcome.notes.len(), 2, "{:?}", outcome.notes);
    for note in &outcome.notes {
        assert!(note.starts_with("still running after kill: 1 thread at "), "{note}");
        let spawned_at = note.place.as_deref().expect("the line that spawned the thread");
        assert!(spawned_at.starts_with(file!()), "{note}");
        assert!(note.contains(&format!(", spawned at {spawned_at}, ")), "{note}");
    }
    assert!(outcome.notes.iter().any(|note| note.contains("runs/threads.rs:")));
}

/// Starts 500 threads that wait forever, and then lowers the limit on this process's data to 200
/// KiB beyond what it uses. That is too small for a stack, and for reading debug information. The
/// signal stacks of the threads must already exist, because a thread that cannot get one aborts the
/// process.
fn use_up_memory() {
    let (tell, started) = labrt::channel::unbounded();
    for _ in 0..500 {
        let tell = tell.clone();
        thread::spawn(move || {
            tell.send(()).unwrap();
            thread::park();
        });
    }
    assert_eq!(started.iter().take(500).count(), 500);
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmData:")).unwrap();
    let data: u64 = line.trim().trim_end_matches("kB").trim_end().parse().unwrap();
    let (_, hard) = rlimit::getrlimit(rlimit::Resource::DATA).unwrap();
    rlimit::setrlimit(rlimit::Resource::DATA, (data + 200) * 1024, hard).unwrap();
}

/// Runs a scenario that is refused memory. Returns the reason in one line, and the whole report.
///
/// With backtraces for panics, looking up source lines takes memory, under a lock that std's
/// handler for failed allocations needs as well.
fn refusal(scenario: fn()) -> (String, String) {
    let began = Instant::now();
    let outcome = run_with(("RUST_BACKTRACE", "1"), scenario);
    // On an idle machine, it takes a few tenths of a second.
    assert!(began.elapsed() < Duration::from_secs(5), "it took {:?}", began.elapsed());
    (outcome.what.unwrap(), outcome.report)
}

#[test]
fn a_refused_thread_is_told_at_once_with_whose_threads_there_are() {
    let (what, report) = refusal(|| {
        use_up_memory();
        thread::spawn(|| {});
    });
    assert!(what.contains(": cannot spawn a thread: Resource temporarily unavailable"), "{what}");
    assert!(what.contains(" are alive: 500 of them are threads.rs:"), "{what}");
    assert!(report.contains("thread test panicked"), "{report}");
}

/// Std aborts the process. Its backtrace needs memory, too, but must not make the process hang.
#[test]
fn a_refused_allocation_ends_the_process_with_the_line_that_the_runner_knows() {
    let Left { ended, output, .. } =
        run(&TestRequest::default(), &[("RUST_BACKTRACE", "1")], || {
            use_up_memory();
            let many: Vec<Vec<u8>> = (0..1000).map(|_| vec![1; 10_000]).collect();
            black_box(many);
            FIGURES
        });
    assert!(ended.is_empty(), "{output}");
    assert!(output.lines().any(|line| line.starts_with("memory allocation of ")), "{output}");
}
