//! Runs unit tests of a student's crate, each in its own process, so that a test which loops or
//! aborts is reported like any other.

use crate::exit::CommandError;
use crate::run::artifacts::Artifacts;
use crate::run::cargo::{Cargo, Executable};
use crate::run::interrupt::Interrupt;
use course::limit_resources;
use std::process::Command;
use std::time::Duration;

/// The CPU time of a test. The tests of the steps need a few milliseconds.
const CPU_TIME: Duration = Duration::from_secs(2);

/// The real time of a test that waits without using the CPU.
const REAL_TIME: Duration = Duration::from_secs(30);

/// The address space of a test, of which its threads reserve much more than they use.
const MEMORY_MIB: u64 = 4096;

const FILE_MIB: u64 = 64;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnitFailure {
    pub test: String,
    /// What the test printed about its failure.
    pub output: String,
}

pub struct UnitTests<'i> {
    program: Executable,
    /// The program is deleted when this is dropped.
    _artifacts: Artifacts,
    names: Vec<String>,
    interrupt: &'i Interrupt,
}

impl<'i> UnitTests<'i> {
    pub fn build(package: &str, interrupt: &'i Interrupt) -> Result<UnitTests<'i>, CommandError> {
        let cargo = Cargo::new(interrupt);
        let artifacts = cargo.open_artifacts()?;
        let program = cargo.build_unit_tests(package, &artifacts)?;
        let mut tests = UnitTests { program, _artifacts: artifacts, names: Vec::new(), interrupt };
        let (has_listed, list) = tests.run_program(&["--list"]);
        if !has_listed && interrupt.signal().is_none() {
            let problem = format!("cannot list the unit tests of {package}: {}", list.trim_end());
            return Err(CommandError::kit_fault(problem));
        }
        tests.names =
            list.lines().filter_map(|it| it.strip_suffix(": test")).map(From::from).collect();
        Ok(tests)
    }

    /// Runs the tests whose names begin with `prefix`. Returns `None` for each test that passes.
    pub fn run(&self, prefix: &str) -> Vec<Option<UnitFailure>> {
        let run = |test: &String| {
            let (has_passed, output) = self.run_program(&["--exact", test, "--nocapture"]);
            (!has_passed).then(|| UnitFailure { test: test.clone(), output: failure_in(&output) })
        };
        self.names.iter().filter(|name| name.starts_with(prefix)).map(run).collect()
    }

    fn run_program(&self, arguments: &[&str]) -> (bool, String) {
        let mut command = Command::new(&self.program.file);
        command.args(arguments).current_dir(&self.program.directory).env("RUST_BACKTRACE", "0");
        limit_resources(&mut command, CPU_TIME, MEMORY_MIB, FILE_MIB);
        match self.interrupt.supervisor.run(command, REAL_TIME) {
            Ok(Some((exit, output))) => (exit.status.success(), output),
            Ok(None) => (false, String::new()),
            Err(error) => (false, format!("panicked at its start: {error}")),
        }
    }
}

/// Returns the place and the message of the last panic in a test's output.
fn failure_in(output: &str) -> String {
    let Some((_, panic)) = output.rsplit_once("panicked at ") else {
        return String::from("the test did not end: look for an endless loop or recursion");
    };
    let is_message = |line: &&str| {
        !["note: ", "failures:", "test ", "FAILED"].iter().any(|it| line.starts_with(it))
    };
    panic.lines().take_while(is_message).collect::<Vec<_>>().join("\n").trim_end().to_owned()
}

#[test]
fn a_failure_is_the_last_panic_without_the_lines_of_the_test_runner() {
    let output = "running 1 test\nprinted\nthread 'a' panicked at a.rs:1:2:\nwrong\n left: 1\n\
        note: run with `RUST_BACKTRACE=1`\ntest a ... FAILED\n";
    assert_eq!(failure_in(output), "a.rs:1:2:\nwrong\n left: 1");
    assert!(failure_in("running 1 test\n").contains("endless loop"));
}
