//! Runs unit tests of a student's crate, each in its own process, so that a test which loops or
//! aborts is reported like any other.

mod message;

pub(crate) use message::StepMessage;

use crate::learner::own_code::sources;
use crate::run::artifacts::Artifacts;
use crate::run::cargo::Cargo;
use crate::run::executables::Executable;
use crate::run::interrupt::Interrupt;
use crate::run::load::is_machine_busy;
use course::{Error, KillReason, MAX_SLOWDOWN, ProcessExit, Result, limit_resources};
use labos::signal::{self, SIGHUP, SIGINT, SIGKILL, SIGTERM};
use serde::{Deserialize, Serialize};
use std::fs;
use std::process::Command;
use std::time::Duration;

/// The CPU time of a test. The tests of the steps need a few milliseconds.
const CPU_TIME: Duration = Duration::from_secs(2);

/// The real time after which a test that waits is stopped, without a result. On a busy machine, the
/// test then runs again, and gets [`MAX_SLOWDOWN`] times as long.
pub(crate) const REAL_TIME: Duration = Duration::from_secs(30);

/// The address space of a test, of which its threads reserve much more than they use.
const MEMORY_MIB: u64 = 4096;

const FILE_MIB: u64 = 64;

const PRINTED_LINES: usize = 5;
const PRINTED_CHARACTERS: usize = 200;

/// `labrpc::step_test` begins a row with these words if it has caught the solution's panic.
const CAUGHT_PANIC: &str = "yours:    a panic";

/// A test prints these words, or panics with them, if it cannot judge a legal design.
pub(crate) const DOES_NOT_APPLY: &str = "does not apply to this design";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct UnitFailure {
    pub package: String,
    pub test: String,
    /// What the test printed about its failure.
    pub output: String,
    /// The last lines that the learner's code printed before that.
    pub printed: Vec<String>,
    /// Set if the test was stopped. It has then neither passed nor failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stop: Option<Stop>,
}

/// Why a test has no result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Stop {
    /// It has reached [`REAL_TIME`] on a busy machine.
    BusyMachine,
    /// It has reached [`REAL_TIME`], although the machine was not busy at the end.
    LongWait,
    /// It could not start, or a signal from outside has ended it.
    Outside,
}

/// How the program of the tests has ended.
struct Ended {
    has_passed: bool,
    stop: Option<Stop>,
    output: String,
}

/// A step of the guide whose unit test fails.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct FailedStep {
    pub part: String,
    pub number: usize,
    pub failure: UnitFailure,
    /// If this step belongs to an earlier part: the first failed step of the tested part.
    pub later: Option<Box<FailedStep>>,
}

pub(crate) struct UnitTests<'i> {
    package: String,
    program: Executable,
    /// The program is deleted when this is dropped. `None` if the caller has the files.
    _artifacts: Option<Artifacts>,
    names: Vec<String>,
    interrupt: &'i Interrupt,
}

impl<'i> UnitTests<'i> {
    pub(crate) fn build(package: &str, interrupt: &'i Interrupt) -> Result<UnitTests<'i>> {
        let cargo = Cargo::new(interrupt);
        let artifacts = cargo.open_artifacts()?;
        let program = cargo.build_unit_tests(package, &artifacts)?;
        let tests = UnitTests::in_program(package, program, interrupt)?;
        Ok(UnitTests { _artifacts: Some(artifacts), ..tests })
    }

    /// Builds the tests without the compiler's messages, among the files of a running command.
    pub(crate) fn build_silently(
        package: &str,
        interrupt: &'i Interrupt,
        artifacts: &'i Artifacts,
    ) -> Result<UnitTests<'i>> {
        let program = Cargo::new(interrupt).silent().build_unit_tests(package, artifacts)?;
        UnitTests::in_program(package, program, interrupt)
    }

    fn in_program(
        package: &str,
        program: Executable,
        interrupt: &'i Interrupt,
    ) -> Result<UnitTests<'i>> {
        let mut tests = UnitTests {
            package: package.to_owned(),
            program,
            _artifacts: None,
            names: Vec::new(),
            interrupt,
        };
        let Ended { has_passed: has_listed, output: list, .. } = tests.run_program(&["--list"]);
        if !has_listed && interrupt.signal().is_none() {
            let problem = format!("cannot list the unit tests of {package}: {}", list.trim_end());
            return Err(Error::kit_fault(problem));
        }
        let names = list.lines().filter_map(|it| it.strip_suffix(": test"));
        tests.names = names.filter(|name| name.starts_with("steps::")).map(From::from).collect();
        let files = sources(&course::root().join(package).join("src"));
        let code: String = files.iter().flat_map(fs::read_to_string).collect();
        sort_as_written(&mut tests.names, &code);
        Ok(tests)
    }

    /// Runs the tests whose names begin with `prefix`. Returns `None` for each test that passes.
    /// A test that passes only because it does not apply is left out. No test follows one that was
    /// stopped, because each might take as long.
    pub(crate) fn run(&self, prefix: &str) -> Vec<Option<UnitFailure>> {
        let mut results = Vec::new();
        for test in self.names.iter().filter(|name| name.starts_with(prefix)) {
            let Ended { has_passed, stop, output } =
                self.run_program(&["--exact", test, "--nocapture"]);
            if has_passed && output.contains(DOES_NOT_APPLY) {
                continue;
            }
            results.push((!has_passed).then(|| UnitFailure {
                package: self.package.clone(),
                test: test.clone(),
                output: if stop.is_some() { String::new() } else { failure_in(&output) },
                printed: printed_in(&output, test),
                stop,
            }));
            if stop.is_some() {
                break;
            }
        }
        results
    }

    fn run_program(&self, arguments: &[&str]) -> Ended {
        let ended = self.run_within(arguments, REAL_TIME);
        match ended.stop {
            Some(Stop::BusyMachine) => self.run_within(arguments, REAL_TIME * MAX_SLOWDOWN),
            _ => ended,
        }
    }

    fn run_within(&self, arguments: &[&str], time: Duration) -> Ended {
        let mut command = Command::new(&self.program.file);
        command.args(arguments).current_dir(&self.program.directory).env("RUST_BACKTRACE", "0");
        limit_resources(&mut command, CPU_TIME, MEMORY_MIB, FILE_MIB);
        let not_started = |output| Ended { has_passed: false, stop: Some(Stop::Outside), output };
        match self.interrupt.supervisor.run(command, time) {
            Ok(Some((exit, output))) => Ended {
                has_passed: exit.status.success(),
                stop: why_stopped(&exit, is_machine_busy),
                output,
            },
            Ok(None) => not_started(String::new()),
            Err(error) => not_started(error.to_string()),
        }
    }
}

/// Returns `None` if the test has a result. Only the test's own work can make it fail.
fn why_stopped(exit: &ProcessExit, is_busy: impl Fn() -> bool) -> Option<Stop> {
    // The system kills a test at its limit, and may report a little less CPU time than that.
    let has_used_up_cpu = exit.cpu >= CPU_TIME * 9 / 10;
    if exit.status.success() || has_used_up_cpu {
        return None;
    }
    match (exit.killed, signal::that_ended(exit.status)) {
        (Some(KillReason::Overdue), _) if is_busy() => Some(Stop::BusyMachine),
        (Some(KillReason::Overdue), _) => Some(Stop::LongWait),
        (Some(KillReason::Stopped), _) => Some(Stop::Outside),
        (None, Some(SIGHUP | SIGINT | SIGKILL | SIGTERM)) => Some(Stop::Outside),
        (None, _) => None,
    }
}

/// The basic test of a step is written first. If it fails, a later one may blame the wrong code.
fn sort_as_written(names: &mut [String], code: &str) {
    names.sort_by_cached_key(|name| code.find(&format!("fn {}(", name.rsplit("::").next()?)));
}

/// Returns the place and the message of the last panic in a test's output.
fn failure_in(output: &str) -> String {
    let Some((_, panic)) = output.rsplit_once("panicked at ") else {
        return String::from("the test did not end: look for an endless loop or recursion");
    };
    let is_message = |line: &&str| {
        !["note: ", "failures:", "test ", "FAILED"].iter().any(|it| line.starts_with(it))
    };
    let lines: Vec<&str> = panic.lines().take_while(is_message).collect();
    let message = lines.join("\n").trim_end().to_owned();
    match caught_panic(output) {
        Some((_, place)) => {
            message.replacen(CAUGHT_PANIC, &format!("{CAUGHT_PANIC} at {place}"), 1)
        }
        None => message,
    }
}

/// If the test has caught a panic of the solution, returns the output before it, and its place.
fn caught_panic(output: &str) -> Option<(&str, &str)> {
    let (earlier, last) = output.rsplit_once("panicked at ")?;
    let (before, caught) = earlier.rsplit_once("panicked at ")?;
    let place = caught.lines().next()?.trim_end_matches(':');
    last.contains(CAUGHT_PANIC).then_some((before, place))
}

/// Returns the last lines between the test runner's heading and the panic that failed the test.
fn printed_in(output: &str, test: &str) -> Vec<String> {
    let panic = caught_panic(output).or(output.rsplit_once("panicked at "));
    let before = panic.map_or(output, |(before, _)| before);
    // The last line is the start of the panic's own, or is cut off.
    let (before, _) = before.rsplit_once('\n').unwrap_or_default();
    // On one core, the test runner names the test before it runs.
    let before = before.replace(&format!("test {test} ... "), "");
    let is_from_rust = |line: &str| line == "running 1 test" || line.starts_with("note: run with");
    let is_printed = |line: &&str| !line.trim().is_empty() && !is_from_rust(line);
    let lines: Vec<&str> = before.lines().filter(is_printed).collect();
    let last = &lines[lines.len().saturating_sub(PRINTED_LINES)..];
    last.iter().map(|line| line.chars().take(PRINTED_CHARACTERS).collect()).collect()
}

#[test]
fn the_last_printed_lines_are_kept() {
    let panic = "\nthread 'a' panicked at a.rs:1:2:\nwrong\ntest a ... FAILED\n";
    let printed = |lines: &str| printed_in(&format!("\nrunning 1 test\n{lines}{panic}"), "a");
    assert!(printed("").is_empty() && printed("test a ... ").is_empty());
    assert_eq!(printed("test a ... mine\n"), ["mine"]);
    assert_eq!(printed("1\n2\n3\n4\n5\n6\n"), ["2", "3", "4", "5", "6"]);
}

#[test]
fn a_failure_is_the_last_panic_without_the_lines_of_the_test_runner() {
    let output = "running 1 test\nprinted\nthread 'a' panicked at a.rs:1:2:\nwrong\n left: 1\n\
        note: run with `RUST_BACKTRACE=1`\ntest a ... FAILED\n";
    assert_eq!(failure_in(output), "a.rs:1:2:\nwrong\n left: 1");
    assert!(failure_in("running 1 test\n").contains("endless loop"));
}

#[test]
fn a_caught_panic_keeps_the_line_of_the_solution() {
    let output = "running 1 test\nmine\nthread 'a' panicked at log.rs:7:9:\nno entry\n\n\
        thread 'a' panicked at steps.rs:1:2:\nS0 merges.\nyours:    a panic: no entry\n";
    let message = "steps.rs:1:2:\nS0 merges.\nyours:    a panic at log.rs:7:9: no entry";
    assert_eq!(failure_in(output), message);
    assert_eq!(printed_in(output, "a"), ["mine"]);
}

#[test]
fn tests_run_in_the_order_of_their_source() {
    let mut names = ["steps::step_1_a", "steps::step_1_a_b", "steps::step_1_c"].map(String::from);
    sort_as_written(&mut names, "fn step_1_c() {} fn step_1_a_b() {} fn step_1_a() {}");
    assert_eq!(names, ["steps::step_1_c", "steps::step_1_a_b", "steps::step_1_a"]);
}

#[cfg(unix)]
#[test]
fn the_clock_stops_a_test_and_only_its_cpu_time_fails_it() {
    use std::os::unix::process::ExitStatusExt;
    let why = |signal, killed, cpu_millis, is_busy| {
        let status = std::process::ExitStatus::from_raw(signal);
        let cpu = Duration::from_millis(cpu_millis);
        why_stopped(&ProcessExit { status, killed, cpu, ..ProcessExit::default() }, || is_busy)
    };
    let overdue = Some(KillReason::Overdue);
    assert_eq!(why(SIGKILL, overdue, 300, true), Some(Stop::BusyMachine));
    assert_eq!(why(SIGKILL, overdue, 3, false), Some(Stop::LongWait));
    assert_eq!(why(SIGKILL, None, 300, false), Some(Stop::Outside));
    assert_eq!(why(SIGKILL, None, 1990, true), None, "an endless loop");
    assert_eq!(why(SIGKILL, overdue, 9000, true), None, "on a system without a limit on CPU time");
    assert_eq!(why(signal::SIGABRT, None, 3, true), None, "an endless recursion");
}
