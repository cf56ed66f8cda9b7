//! Many seeds in one process: each in its own world, with its own outcome.

use crate::{Directory, FIGURES, LIMITS, TITLE, is_child, seeds_of, simulate, simulate_as};
use course::{CANNOT_WRITE, Run, RunVerdict, Simulation, TestRequest};
use harness::graded::{outcome_of, test_name};
use harness::{Figures, ScenarioResult, note};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use labrt::world;
use std::env;
use std::fs;
use std::hint::{black_box, spin_loop};
use std::path::PathBuf;
use std::process::{self, Command, Stdio};
use std::sync::Arc;

#[test]
fn every_seed_has_its_outcome_and_a_failure_ends_nothing_but_itself() {
    let left = simulate("5..10", || {
        if world::seed() == 6 {
            note("odd");
        }
        assert!(world::seed() != 7, "seven is unlucky");
        let doubt = (world::seed() == 8).then(|| "too much happened at once".to_owned());
        ScenarioResult::from(FIGURES).unless(doubt)
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [5, 6, 9], "{}", left.output);
    assert_eq!(left.seeds(RunVerdict::Fail), [7]);
    assert_eq!(left.seeds(RunVerdict::Undecided), [8]);
    assert_eq!((left.open, left.status.code()), (None, Some(0)));
    let notes: Vec<usize> = left.ended.iter().map(|outcome| outcome.notes.len()).collect();
    assert_eq!(notes, [0, 1, 0, 0, 0]);
    assert_eq!(left.ended[3].what.as_deref(), Some("too much happened at once"));
    let failed = &left.ended[2];
    let what = failed.what.as_deref().unwrap();
    assert!(what.starts_with("panicked at ") && what.contains("runs/simulated.rs:"), "{what}");
    assert!(what.ends_with(": seven is unlucky"), "{what}");
    let report = failed.report.as_str();
    assert!(report.contains("runs/simulated.rs:") && report.contains("seed     7"), "{report}");
    let passed = &left.ended[0];
    assert_eq!(passed.figures, [FIGURES.line(TITLE)]);
    let simulated = passed.simulated.as_ref().unwrap();
    assert!(simulated.hash.is_some() && simulated.points.is_some());
}

#[test]
fn a_seed_that_aborts_is_known_by_its_beginning() {
    let left = simulate("5..9", || {
        if world::seed() == 7 {
            process::abort();
        }
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [5, 6], "{}", left.output);
    assert_eq!(left.open, Some(7));
    assert!(!left.status.success());
}

#[test]
#[cfg(target_os = "linux")]
fn a_result_that_cannot_be_written_is_no_failure() {
    let request = TestRequest { result: Some(PathBuf::from("/dev/full")), ..seeds_of("5..6") };
    let left = simulate_as(&request, &[], || FIGURES);
    assert_eq!(left.status.code(), Some(CANNOT_WRITE), "{}", left.output);
    assert!(left.output.contains("cannot write /dev/full: "), "{}", left.output);
}

#[test]
fn a_test_that_cannot_be_set_up_is_no_failure() {
    let request = TestRequest { log_file: Some("/no/such/folder/log".into()), ..seeds_of("5..6") };
    let left = simulate_as(&request, &[], || FIGURES);
    assert_eq!(left.status.code(), Some(course::CANNOT_SET_UP), "{}", left.output);
    assert!(left.output.contains("cannot write the log to /no/such/"), "{}", left.output);
}

#[test]
fn one_seed_is_enough_and_nothing_of_it_is_printed_twice() {
    let left = simulate("5..6", || FIGURES);
    assert_eq!(left.seeds(RunVerdict::Pass), [5]);
    let heading = "Test (harness) ...\n";
    assert_eq!(left.output.matches(heading).count(), 1, "{}", left.output);
    assert_eq!(left.output.matches("... Passed --   3.1  3   58     924    0").count(), 1);
}

#[test]
fn an_invalid_variable_fails_the_test_only_if_it_is_certainly_the_kits() {
    let left = simulate_as(&seeds_of("5..6"), &[("LAB_TIME_LIMIT", "0")], || FIGURES);
    let what = left.ended[0].what.as_deref().unwrap();
    assert!(what.starts_with("LAB_TIME_LIMIT is \"0\", but must be a whole number"), "{what}");
    assert_eq!(left.seeds(RunVerdict::Fail), [5], "{}", left.output);
    let of_others = [("LATE", "x"), ("PREEMPT", "30"), ("BACKEND", "fibers")];
    let left = simulate_as(&seeds_of("5..6"), &of_others, || FIGURES);
    assert_eq!(left.seeds(RunVerdict::Pass), [5], "{}", left.output);
}

/// Starts the test again as if by hand, with this mode. Returns its outcome there.
fn started_by_hand(mode: &str) -> Option<Run> {
    const STARTED: &str = "STARTED_BY_HAND";
    if is_child() || env::var_os(STARTED).is_some() {
        return Some(outcome_of(TITLE, LIMITS, || FIGURES));
    }
    let mut command = Command::new(env::current_exe().unwrap());
    command.args(["--exact", &test_name()]).envs([(STARTED, "1"), ("MODE", mode)]);
    let status = command.env("LAB_SEED", "11").stdout(Stdio::null()).stderr(Stdio::null()).status();
    assert!(status.unwrap().success());
    None
}

#[test]
fn a_parent_passes_the_mode_on() {
    let Some(outcome) = started_by_hand("sim") else { return };
    assert_eq!((outcome.verdict, outcome.seed), (RunVerdict::Pass, 11));
    assert!(outcome.simulated.is_some());
}

#[test]
fn the_mode_of_another_program_is_ignored() {
    let Some(outcome) = started_by_hand("development") else { return };
    assert_eq!(outcome.verdict, RunVerdict::Pass);
}

#[test]
fn a_seed_that_overflows_its_stack_is_known_by_its_beginning() {
    fn dive(depth: u64) -> u64 {
        if black_box(depth) == u64::MAX { 0 } else { 1 + dive(depth + 1) }
    }
    let left = simulate("5..9", || {
        if world::seed() == 6 {
            black_box(dive(0));
        }
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [5], "{}", left.output);
    assert!(!left.status.success());
    assert!(left.output.contains("overflowed its stack"), "{}", left.output);
}

#[test]
fn a_seed_that_never_reaches_a_scheduling_point_is_told_and_ends_the_process() {
    let left = simulate("5..9", || {
        while world::seed() == 6 {
            spin_loop();
        }
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [5], "{}", left.output);
    assert_eq!(left.seeds(RunVerdict::Fail), [6], "{}", left.output);
    assert!(!left.status.success());
    let failed = &left.ended[1];
    let (what, report) = (failed.what.as_deref().unwrap(), failed.report.as_str());
    assert!(what.ends_with("without reaching a scheduling point"), "{what}");
    assert!(report.contains("runs/simulated.rs:"), "{report}");
    assert!(!report.contains("coroutines.rs"), "{report}");
}

/// Three threads that log, sleep and lock.
fn busy_threads() -> Figures {
    let count = Arc::new(Mutex::new(0));
    let threads: Vec<_> = (0..3)
        .map(|number| {
            let count = count.clone();
            thread::spawn(move || {
                for round in 0..10 {
                    log::info!("{number} in round {round}");
                    thread::sleep(Duration::from_millis(labrt::rand::random_range(0..5)));
                    *count.lock() += 1;
                }
            })
        })
        .collect();
    threads.into_iter().for_each(|thread| thread.join().unwrap());
    assert_eq!(*count.lock(), 30);
    FIGURES
}

#[test]
fn logging_alone_or_among_others_a_seed_does_the_same() {
    let simulate = |request: &TestRequest| simulate_as(request, &[], busy_threads);
    let hash = |outcome: &Run| outcome.simulated.as_ref().unwrap().hash.unwrap();
    let many = simulate(&seeds_of("5..9"));
    let hashes: Vec<u64> = many.ended.iter().map(hash).collect();
    assert!(hashes.len() == 4 && hashes.windows(2).all(|pair| pair[0] != pair[1]), "{hashes:?}");
    let alone = simulate(&seeds_of("8..9"));
    assert_eq!(hash(&alone.ended[0]), hashes[3], "alone");
    let logging = TestRequest {
        log_file: Some(PathBuf::from("/dev/null")),
        log_filter: Some("trace".parse().unwrap()),
        ..seeds_of("7..9")
    };
    assert_eq!(hash(&simulate(&logging).ended[1]), hashes[3], "logging");
    let simulation = Simulation::default().with("BACKEND", "threads");
    let on_threads = simulate(&TestRequest { simulation, ..seeds_of("8..9") });
    assert_eq!(hash(&on_threads.ended[0]), hashes[3], "on threads");
}

#[test]
fn the_trace_is_the_last_seeds() {
    let trace = |seeds: &str| {
        let directory = Directory::new();
        let file = directory.0.join("trace");
        let request = TestRequest { trace: Some(file.clone()), ..seeds_of(seeds) };
        let left = simulate_as(&request, &[], busy_threads);
        assert!(left.seeds(RunVerdict::Fail).is_empty(), "{}", left.output);
        fs::read_to_string(&file).unwrap()
    };
    let among_others = trace("5..9");
    assert!(among_others.lines().count() > 30, "{among_others}");
    assert_eq!(among_others, trace("8..9"));
    assert_ne!(among_others, trace("5..8"));
}
