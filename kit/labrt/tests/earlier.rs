//! The deprecated `labrt::simulate` keeps the results of programs for 2026.2b and for 2026.3, or
//! prints a warning. `any_program` has more programs for 2026.3.

#![cfg(unix)]
#![forbid(unsafe_code)]
#![expect(deprecated, reason = "this is the function under test")]

use std::fs::{self, File};
use std::panic::{UnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use labrt::sync::{LazyLock, Mutex, Once, OnceLock};
use labrt::time::Duration;
use labrt::{channel, simulate, thread, world};

/// Runs `body` as this test in another process, where it must pass. Returns the standard error.
fn warnings_of(body: fn()) -> Option<String> {
    if std::env::var_os("AGAIN").is_some() {
        body();
        return None;
    }
    let mut again = Command::new(std::env::current_exe().unwrap());
    again.args(["--exact", std::thread::current().name().unwrap()]).env("AGAIN", "1");
    let ended = again.env_remove("RUST_TEST_NOCAPTURE").output().unwrap();
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stdout));
    Some(String::from_utf8(ended.stderr).unwrap())
}

#[track_caller]
fn passes_with_warning(warning: &str, body: fn()) {
    if let Some(warnings) = warnings_of(body) {
        assert_eq!(warnings.matches(warning).count(), 1, "{warnings}");
    }
}

#[track_caller]
fn passes_quietly(body: fn()) {
    assert_eq!(warnings_of(body).unwrap_or_default(), "");
}

#[track_caller]
fn report_of(simulation: impl FnOnce() + UnwindSafe) -> String {
    *catch_unwind(simulation).expect_err("a seed fails").downcast().expect("the report is text")
}

/// Returns the sum of two threads that each add one, with a race.
fn add_twice() -> u32 {
    let sum = Mutex::new(0);
    let add = || {
        let seen = *sum.lock();
        *sum.lock() = seen + 1;
    };
    thread::scope(|scope| drop([scope.spawn(add), scope.spawn(add)]));
    sum.into_inner()
}

#[test]
fn statics_count_each_run_once() {
    static RUNS: AtomicU64 = AtomicU64::new(0);
    static LOST_UPDATES: Mutex<u32> = Mutex::new(0);
    passes_quietly(|| {
        simulate(0..100, || {
            RUNS.fetch_add(1, SeqCst);
            let sum = add_twice();
            *LOST_UPDATES.lock() += 2 - sum;
        });
        assert_eq!(RUNS.load(SeqCst), 100);
        assert!(*LOST_UPDATES.lock() > 0);
    });
}

#[test]
fn seeds_that_need_fresh_statics_pass_and_leave_them_alone() {
    static RUNS: AtomicU64 = AtomicU64::new(0);
    passes_with_warning("statics lack their results", || {
        simulate(0..3, || assert_eq!(RUNS.fetch_add(1, SeqCst), 0));
        assert_eq!(RUNS.load(SeqCst), 0);
    });
}

#[test]
fn a_race_in_the_first_use_of_a_static_is_found_by_a_later_seed() {
    static IS_LOADED: Mutex<bool> = Mutex::new(false);
    let loads_once = || {
        let is_first = !std::mem::replace(&mut *IS_LOADED.lock(), true);
        assert!(!is_first || world::seed() == 0 || add_twice() == 2, "the race");
    };
    assert!(report_of(|| simulate(0..100, loads_once)).contains("panicked: the race"));
}

#[test]
fn a_failure_after_the_first_seed_in_this_process_names_the_earlier_seeds() {
    static RUNS: AtomicU64 = AtomicU64::new(0);
    let label = String::from("run");
    let body = move || assert_eq!(RUNS.fetch_add(1, SeqCst), 0, "{label}");
    let report = report_of(|| simulate(0..3, body.clone()));
    assert!(report.starts_with("seed 1: "), "{report}");
    assert!(report.contains("may have left state behind"), "{report}");
    assert!(report.contains("`Simulation::new().run(..)`"), "{report}");
    assert!(!report_of(|| simulate([1], body)).contains("earlier seeds"));
}

#[test]
fn a_once_lock_starts_afresh_in_each_run() {
    static CELL: OnceLock<u32> = OnceLock::new();
    passes_quietly(|| {
        let label = String::from("run");
        simulate(0..3, move || assert!(CELL.set(1).is_ok(), "{label}"));
        simulate(0..3, || assert!(CELL.set(2).is_ok()));
    });
}

#[test]
fn results_in_a_lazy_lock_are_not_lost_in_silence() {
    static SEEDS: LazyLock<Mutex<Vec<String>>> = LazyLock::new(Mutex::default);
    passes_with_warning("their results are not here", || {
        let label = String::from("run");
        simulate(0..3, move || SEEDS.lock().push(label.clone()));
        assert!(SEEDS.lock().is_empty());
    });
}

#[test]
fn a_once_runs_once_and_its_value_stays() {
    static ONCE: Once = Once::new();
    static VALUE: OnceLock<u64> = OnceLock::new();
    let calls = Arc::new(AtomicU64::new(0));
    simulate(0..3, move || {
        ONCE.call_once(|| VALUE.set(calls.fetch_add(1, SeqCst)).unwrap());
        assert_eq!(VALUE.get(), Some(&0));
    });
    assert_eq!(VALUE.get(), Some(&0));
}

#[test]
fn a_sleeping_thread_runs_its_destructors() {
    struct LockFile(PathBuf);
    impl Drop for LockFile {
        fn drop(&mut self) {
            fs::remove_file(&self.0).unwrap();
        }
    }
    passes_quietly(|| {
        let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR"));
        let path = &*Box::leak(Box::new(path.join(format!("{}.lock", std::process::id()))));
        simulate(0..20, move || {
            File::create_new(path).expect("the previous run has removed its file");
            let file = LockFile(path.clone());
            thread::spawn(move || {
                let _file = file;
                loop {
                    thread::sleep(Duration::from_secs(10));
                }
            });
        });
        assert!(!path.exists());
    });
}

/// Code that must not unwind holds one of these.
struct AbortsIfDropped;

impl Drop for AbortsIfDropped {
    fn drop(&mut self) {
        std::process::abort();
    }
}

#[test]
fn a_thread_that_waits_for_another_is_not_unwound() {
    let leaves_a_waiter = || {
        thread::spawn(|| {
            let (_sender, receiver) = channel::unbounded::<()>();
            let _aborts = AbortsIfDropped;
            let _ = receiver.recv();
        });
    };
    simulate(0..5, leaves_a_waiter);
    let owned = Arc::new(leaves_a_waiter);
    simulate(0..5, move || owned());
}

#[test]
fn a_sleeper_that_cannot_unwind_does_not_change_the_verdict() {
    passes_with_warning("the run ended its process", || {
        simulate(0..3, || {
            thread::spawn(|| {
                let _aborts = AbortsIfDropped;
                thread::sleep(Duration::from_secs(10));
            });
        });
    });
}

#[cfg(target_os = "linux")]
#[test]
fn more_threads_than_the_process_can_keep_are_unwound() {
    passes_with_warning("unwinds further ones out of their waits", || {
        let label = String::from("run");
        simulate(0..300, move || {
            for _ in 0..40 {
                let (sender, receiver) = channel::unbounded();
                sender.send(label.clone()).unwrap();
                thread::spawn(move || drop((receiver.iter().count(), sender)));
            }
        });
    });
}

/// Expects a reply after `work` within `limit`.
fn replies_in_time(work: Duration, limit: Duration) {
    let (sender, receiver) = channel::bounded(1);
    thread::spawn(move || {
        thread::sleep(work);
        let _ = sender.send(());
    });
    receiver.recv_timeout(limit).expect("in time");
}

#[test]
fn a_short_timeout_that_only_late_threads_miss_is_a_warning() {
    passes_with_warning("fails if late threads make a timeout below 20 ms expire", || {
        simulate(0..100, || replies_in_time(Duration::from_millis(5), Duration::from_millis(10)));
    });
}

#[test]
fn other_timeouts_that_expire_fail() {
    let too_slow = || replies_in_time(Duration::from_millis(11), Duration::from_millis(10));
    assert!(report_of(|| simulate(3..100, too_slow)).contains("in time"));
    let no_margin = || replies_in_time(Duration::from_millis(99), Duration::from_millis(100));
    let report = report_of(|| simulate(0..100, no_margin));
    assert!(report.contains("threads were late by"), "{report}");
}

/// A file stands in for a race that only the later runs of a seed find, which have no late threads.
#[test]
fn a_failure_in_a_repeated_run_is_not_blamed_on_statics() {
    let path = || PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("earlier-repeated-run");
    let _ = fs::remove_file(path());
    let report = report_of(|| simulate([0], move || drop(File::create_new(path()).expect("race"))));
    assert!(report.contains("race"), "{report}");
}
