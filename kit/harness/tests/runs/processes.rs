//! The harness starts the child itself, and gives back the outcome, as under `cargo test`.

use crate::{FIGURES, LIMITS, TITLE};
use course::{Role, Run, RunVerdict, TestRequest, Titles};
use harness::graded::{outcome_of, test_name};
use harness::{Figures, Limits, ScenarioResult, Work};
use labrpc::{Network, Rpc, Server};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::{Duration, Instant};
use serde::{Deserialize, Serialize};
use std::env;
use std::hint::{black_box, spin_loop};
use std::process::{self, Command, Stdio};
use std::sync::Arc;

const SERVICE: Figures = Figures { work: Work::Service { operations: 7 }, ..FIGURES };

fn outcome(limits: Limits, scenario: fn() -> Figures) -> Run {
    outcome_of(TITLE, limits, scenario)
}

/// Runs the scenario, which must fail. Returns the reason in one line, and the whole report.
fn failure(limits: Limits, scenario: fn() -> Figures) -> (String, String) {
    let began = Instant::now();
    let outcome = outcome(limits, scenario);
    assert_eq!(outcome.verdict, RunVerdict::Fail);
    assert!(began.elapsed() < Duration::from_secs(15), "it took {:?}", began.elapsed());
    (outcome.what.unwrap(), outcome.report)
}

fn spin_for_ever() -> ! {
    loop {
        spin_loop();
    }
}

#[test]
fn a_test_may_have_several_lines_each_with_its_title() {
    let lines = ["Test (harness): one", "Test (harness): other"];
    let titles = Titles { lines: lines.map(String::from).to_vec(), ..Titles::from("Test: both") };
    let outcome = outcome_of(titles, LIMITS, || vec![FIGURES, SERVICE]);
    assert_eq!(outcome.verdict, RunVerdict::Pass);
    assert_eq!(outcome.figures, [FIGURES.line(lines[0]), SERVICE.line(lines[1])]);
}

#[test]
fn a_test_that_cannot_tell_is_neither_passed_nor_failed() {
    let outcome = outcome_of("Test (harness): undecided", LIMITS, || {
        ScenarioResult::from(FIGURES).unless(Some("too much happened at once\nin all".to_owned()))
    });
    assert_eq!(outcome.verdict, RunVerdict::Undecided);
    assert_eq!(outcome.what.as_deref(), Some("too much happened at once"));
    assert!(outcome.report.contains("in all\n  seed     "));
    assert_eq!(outcome.figures, []);
}

#[derive(Serialize, Deserialize)]
struct Vote;

impl Rpc for Vote {
    const NAME: &'static str = "Raft.Vote";
    type Reply = ();
}

#[test]
fn a_panic_in_a_handler_is_told_with_its_name_and_server() {
    let (what, report) = failure(LIMITS, || {
        let network = Network::new();
        let mut server = Server::new();
        server.on(|_: Vote| panic!("the ballot is lost"));
        network.add_server("S2", server);
        let end = network.make_end("end");
        network.connect("end", "S2");
        network.enable("end", true);
        end.call(&Vote);
        FIGURES
    });
    assert!(what.starts_with("panicked at ") && what.ends_with(": the ballot is lost"), "{what}");
    assert!(report.contains("thread S2/Raft.Vote panicked"), "{report}");
    assert!(report.contains("processes.rs:"), "{report}");
}

#[test]
fn a_test_that_hangs_is_told_with_who_waits_for_what() {
    let limits = Limits { time: Duration::from_secs(1), ..LIMITS };
    let (what, report) = failure(limits, || {
        let ballot = Arc::new(Mutex::new(()));
        let _held = ballot.lock();
        let voter = thread::Builder::new().name("voter").server("S1");
        let waiting = ballot.clone();
        drop(voter.spawn(move || drop(waiting.lock())).unwrap());
        thread::sleep(Duration::from_secs(60));
        FIGURES
    });
    assert_eq!(what, format!("{} took longer than 1s", test_name()));
    assert!(report.contains("S1/voter"), "{report}");
}

#[test]
fn a_thread_that_spins_for_ever_holds_up_nobody() {
    let began = Instant::now();
    let outcome = outcome(LIMITS, || {
        thread::spawn(|| spin_for_ever());
        FIGURES
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass);
    assert!(began.elapsed() < Duration::from_secs(10));
}

#[test]
fn waiting_for_a_thread_that_spins_for_ever_ends_by_the_limit() {
    let limits = Limits { time: Duration::from_secs(1), ..LIMITS };
    let (what, report) = failure(limits, || {
        thread::spawn(|| spin_for_ever()).join().unwrap();
        FIGURES
    });
    assert_eq!(what, format!("{} took longer than 1s", test_name()));
    assert!(report.contains("processes.rs:"), "{report}");
}

#[test]
fn memory_used_without_end_is_told() {
    let (what, _) = failure(LIMITS, || {
        let mut hoard = Vec::new();
        loop {
            hoard.push(vec![1_u8; 1 << 20]);
            black_box(&hoard);
        }
    });
    // Either limit may be reached first, because a busy machine reads the memory in use late.
    assert!(
        what.starts_with("the test uses") || what.starts_with("out of memory"),
        "memory is to blame: {what}"
    );
}

/// A solution that spawns a thread for each message has this many threads, because calls to
/// unreachable servers take up to 7 s.
#[test]
#[cfg(target_os = "linux")]
fn eight_thousand_threads_that_call_a_server_that_is_away_pass() {
    let outcome = outcome(Limits::default(), || {
        let network = Network::new();
        network.set_long_delays(true);
        let end = Arc::new(network.make_end("end"));
        network.connect("end", "S2");
        network.enable("end", true);
        let calls: Vec<_> = (0..8_000)
            .map(|_| {
                let end = end.clone();
                thread::spawn(move || assert_eq!(end.call(&Vote), None))
            })
            .collect();
        calls.into_iter().for_each(|call| call.join().unwrap());
        FIGURES
    });
    assert_eq!(outcome.verdict, RunVerdict::Pass, "{outcome:?}");
}

#[test]
fn an_allocation_beyond_all_measure_is_told() {
    let (what, report) = failure(LIMITS, || {
        black_box(vec![1_u8; 64 << 30]);
        FIGURES
    });
    assert!(
        what.starts_with("out of memory: memory allocation of 68719476736 bytes failed "),
        "{what}"
    );
    assert!(report.contains(TITLE), "what was printed is in the report: {report}");
}

#[test]
fn a_process_that_aborts_is_told() {
    let (what, _) = failure(LIMITS, || process::abort());
    assert!(what.starts_with("the test's process ended before the test did: signal: 6"), "{what}");
}

#[test]
fn a_stack_overflow_is_told() {
    fn dive(depth: u64) -> u64 {
        if black_box(depth) == u64::MAX { 0 } else { 1 + dive(depth + 1) }
    }
    let (what, report) = failure(LIMITS, || {
        let diver = thread::Builder::new().name("diver").server("S1");
        diver.spawn(|| black_box(dive(0))).unwrap().join().unwrap();
        FIGURES
    });
    assert!(what.starts_with("the test's process ended before the test did"), "{what}");
    assert!(report.contains("thread S1/diver has overflowed its stack of "), "{report}");
}

/// The pipe on the child's standard input is the only link between the child and the process that
/// started it.
#[test]
fn no_process_outlives_whoever_started_it() {
    if TestRequest::from_environment().unwrap().role == Role::Child {
        outcome(LIMITS, || spin_for_ever());
    }
    let mut command = Command::new(env::current_exe().unwrap());
    let result = Some(env::temp_dir().join("raftlab-never-written.json"));
    TestRequest { role: Role::Child, result, ..TestRequest::default() }.apply_to(&mut command);
    let mut child = command
        .args(["--exact", &test_name(), "--nocapture"])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    thread::sleep(Duration::from_millis(200));
    assert!(child.try_wait().unwrap().is_none(), "the child runs as long as its parent does");
    let began = Instant::now();
    drop(child.stdin.take());
    assert_eq!(child.wait().unwrap().code(), Some(1));
    assert!(began.elapsed() < Duration::from_secs(5), "it took {:?}", began.elapsed());
}

/// The command line for a debugger names no result file.
#[test]
fn a_child_that_a_person_starts_needs_no_input() {
    if TestRequest::from_environment().unwrap().role == Role::Child {
        outcome(LIMITS, || {
            thread::sleep(Duration::from_millis(100));
            FIGURES
        });
        return;
    }
    let mut command = Command::new(env::current_exe().unwrap());
    TestRequest { role: Role::Child, ..TestRequest::default() }.apply_to(&mut command);
    let ended = command.args(["--exact", &test_name()]).stdin(Stdio::null()).output().unwrap();
    assert!(ended.status.success(), "{ended:?}");
}
