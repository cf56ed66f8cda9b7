//! Every failure names its seed, however the run ends.

use std::process::{self, Command};

use labrt::sync::{Mutex, OnceLock};
use labrt::time::Duration;
use labrt::{Simulation, channel, thread, world};

use crate::{both_ways, report_of};

#[test]
fn a_report_has_the_seed_the_cause_and_the_last_events() {
    for simulation in both_ways() {
        let report = report_of(|| {
            simulation.run(0..10, || {
                thread::sleep(Duration::from_secs(1));
                assert!(world::seed() < 3, "on purpose");
            });
        });
        assert!(report.starts_with("seed 3: thread test panicked: on purpose\n"), "{report}");
        assert!(report.contains(" sleep   any_program/reports.rs:"), "{report}");
    }
}

#[test]
fn each_limit_can_be_set() {
    let ticks = || (0..100).for_each(|_| thread::sleep(Duration::from_secs(1)));
    let report = report_of(|| Simulation::new().steps(50).run([1], ticks));
    assert!(report.starts_with("seed 1: livelock: the run has not ended after 50 steps"));
    let report = report_of(|| Simulation::new().time_limit(Duration::from_secs(9)).run([2], ticks));
    assert!(report.starts_with("seed 2: ") && report.contains("longer than 9s"), "{report}");
}

#[test]
fn the_longest_sleep_never_ends() {
    let report = report_of(|| Simulation::new().run([0], || thread::sleep(Duration::MAX)));
    assert!(report.contains("took longer than"), "{report}");
}

#[cfg(unix)]
#[test]
fn an_endless_loop_ends_only_its_run() {
    let impatient = Simulation::new().watchdog(Duration::from_millis(500));
    let report = report_of(|| {
        impatient.run([4], || {
            thread::yield_now();
            loop {
                std::hint::black_box(());
            }
        });
    });
    assert!(report.starts_with("seed 4: thread test has run for 0.5 s without"), "{report}");
    assert!(report.contains(" yield   any_program/reports.rs:"), "{report}");
}

#[cfg(unix)]
#[test]
fn a_run_that_ends_its_process_fails() {
    let report = report_of(|| Simulation::new().run([5], || process::abort()));
    assert!(report.starts_with("seed 5: the run ended its process (signal: 6"), "{report}");
    let report = report_of(|| Simulation::new().run([6], || process::exit(0)));
    assert!(report.starts_with("seed 6: the run ended its process"), "{report}");
}

#[cfg(unix)]
#[test]
fn a_crash_names_the_running_thread_and_lists_the_last_steps() {
    let crashes = || {
        let lock = Mutex::new(());
        (0..100).for_each(|_| thread::yield_now());
        drop(lock.lock());
        process::abort()
    };
    let body = move || {
        let worker = thread::Builder::new().name("worker").spawn(crashes);
        worker.unwrap().join().unwrap()
    };
    let report = report_of(|| Simulation::new().run([0], body));
    assert!(report.contains("\n  thread   worker #2\n"), "{report}");
    let last = report.lines().rfind(|line| line.starts_with("  worker #2")).unwrap();
    assert!(last.contains(" lock    any_program/reports.rs:"), "{report}");
    assert!(report.contains(" (x") && report.matches(" yield ").count() < 5, "{report}");
}

#[test]
fn a_channel_from_outside_is_named_with_its_line_and_the_way_out() {
    static LOG: OnceLock<channel::Sender<u32>> = OnceLock::new();
    let ((sender, _receiver), line) = (channel::unbounded(), line!());
    LOG.set(sender).unwrap();
    for simulation in both_ways() {
        let report = report_of(|| simulation.run([0], || LOG.get().unwrap().send(1).unwrap()));
        let origin = format!("created there, at kit/labrt/tests/any_program/reports.rs:{line}.");
        assert!(report.contains(&origin), "{report}");
        assert!(report.contains("another test may have filled that"), "{report}");
        assert!(report.contains("in a file or a process of their own"), "{report}");
    }
}

#[test]
fn a_caught_panic_fails_a_run_unless_it_keeps_going() {
    let catches = || assert!(std::panic::catch_unwind(|| panic!("caught")).is_err());
    assert!(report_of(|| Simulation::new().run([0], catches)).contains("panicked: caught"));
    Simulation::new().run([0], move || {
        world::keep_going_after_panics();
        catches();
    });
}

#[test]
fn only_a_seed_that_fails_has_a_backtrace() {
    let (output, _) = output_of(|| {
        Simulation::new().run(0..3, || {
            world::keep_going_after_panics();
            assert!(thread::spawn(|| panic!("expected")).join().is_err());
            assert!(world::seed() < 2, "on purpose");
        });
    });
    let (passed, failed) = output.split_once("seed 2: thread test panicked").expect("a report");
    assert_eq!(passed.matches("\nexpected\n").count(), 3, "{output}");
    let (passed, _) = passed.split_once("on purpose").unwrap();
    assert!(!passed.contains("stack backtrace"), "{output}");
    let (report, _) = failed.split_once("last operations").unwrap();
    assert!(report.contains("at ./tests/any_program/reports.rs:"), "{output}");
}

/// Returns the output of this test, when it runs `body` in another process.
fn output_of(body: fn()) -> (String, String) {
    if std::env::var_os("AGAIN").is_some() {
        body();
        panic!("this shows the captured output");
    }
    let mut again = Command::new(std::env::current_exe().unwrap());
    again.args(["--exact", std::thread::current().name().unwrap()]).env("AGAIN", "1");
    again.env("RUST_BACKTRACE", "1").env_remove("RUST_LIB_BACKTRACE");
    let ended = again.env_remove("RUST_TEST_NOCAPTURE").output().unwrap();
    (String::from_utf8(ended.stdout).unwrap(), String::from_utf8(ended.stderr).unwrap())
}

#[cfg(unix)]
#[test]
fn an_abort_of_this_process_names_the_seed() {
    let (_, errors) =
        output_of(|| Simulation::new().in_this_process().run([7], || process::abort()));
    assert!(
        errors.contains(", seed 7: the process ends with signal 6, in thread test;"),
        "{errors}"
    );
}

#[test]
fn the_test_framework_captures_what_runs_print() {
    let (output, _) = output_of(|| Simulation::new().run(0..3, || print!("<{}>", world::seed())));
    let (before, captured) = output.split_once(" stdout ----").expect("the test has failed");
    assert!(!before.contains('<') && captured.contains("<0><1><2>"), "{output}");
}
