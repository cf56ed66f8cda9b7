//! Runs of graded tests, each in a process of its own. However the process ends, whoever started it
//! gets an outcome that says how it ended.
//!
//! Each test here starts itself again as the child, and reads the file that the child writes. In
//! `processes`, the harness does both, as under `cargo test`.

#![forbid(unsafe_code)]

mod assertions;
mod choices;
mod debugging;
mod epilogue;
mod events;
mod habits;
mod memory;
mod processes;
mod race_designs;
mod races;
mod records;
mod simulated;
#[cfg(target_os = "linux")]
mod threads;
mod views;

use course::{Mode, Role, Run, RunVerdict, SeedLog, TestRequest};
use harness::graded::{outcome_of, test_name};
use harness::{Figures, Limits, ScenarioResult, Work};
use labrt::time::Duration;
use std::env;
use std::fs;
use std::path::PathBuf;
use std::process::{self, Command, ExitStatus, Stdio};

const TITLE: &str = "Test (harness)";

const FIGURES: Figures = Figures {
    duration: Duration::from_millis(3060),
    servers: 3,
    rpcs: 58,
    work: Work::Agreement { bytes: 924, agreements: 0 },
};

/// Limits that are enough for a test that does next to nothing.
const LIMITS: Limits = Limits { time: Duration::from_secs(20), memory_mib: 256 };

/// The outcomes and the output of a child, and how it ended.
struct Left {
    ended: Vec<Run>,
    open: Option<u64>,
    status: ExitStatus,
    output: String,
}

/// A directory for the files of a test. The parent removes it by dropping this value.
struct Directory(PathBuf);

impl Directory {
    fn new() -> Directory {
        let path = env::temp_dir().join(format!("raftlab-{}-{}", process::id(), test_name()));
        if !is_child() {
            fs::create_dir_all(&path).unwrap();
        }
        Directory(path)
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Simulates these seeds of the scenario, in a child.
fn simulate<H: Into<ScenarioResult> + 'static>(seeds: &str, scenario: fn() -> H) -> Left {
    simulate_as(&seeds_of(seeds), &[], scenario)
}

fn seeds_of(seeds: &str) -> TestRequest {
    TestRequest { seeds: Some(seeds.parse().unwrap()), every_seed: true, ..TestRequest::default() }
}

fn simulate_as<H: Into<ScenarioResult> + 'static>(
    request: &TestRequest,
    variables: &[(&str, &str)],
    scenario: fn() -> H,
) -> Left {
    run(&TestRequest { mode: Mode::Sim, ..request.clone() }, variables, scenario)
}

/// Runs the scenario in a child as the request says, with more variables in the environment.
fn run<H: Into<ScenarioResult>>(
    request: &TestRequest,
    variables: &[(&str, &str)],
    scenario: impl Fn() -> H + Send + Sync + 'static,
) -> Left {
    if is_child() {
        outcome_of(TITLE, LIMITS, scenario);
        // On the OS, a child whose scenario has passed goes on.
        process::exit(0);
    }
    let file = env::temp_dir().join(format!("raftlab-{}-{}.jsonl", process::id(), test_name()));
    let result = request.result.clone().unwrap_or_else(|| file.clone());
    let request = TestRequest { role: Role::Child, result: Some(result), ..request.clone() };
    let mut command = Command::new(env::current_exe().unwrap());
    request.apply_to(&mut command);
    command.args(["--exact", &test_name(), "--nocapture"]).envs(variables.iter().copied());
    let child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let output = wait_with_open_input(child);
    let SeedLog { ended, open } = SeedLog::read(&file).unwrap();
    let _ = fs::remove_file(&file);
    let text = [output.stdout, output.stderr].concat();
    Left { ended, open, status: output.status, output: String::from_utf8(text).unwrap() }
}

/// Whether this process is the child. Some of these tests send requests that cannot be parsed, but
/// even those have a role.
fn is_child() -> bool {
    TestRequest::from_environment().map_or_else(|it| it.rest.role, |it| it.role) == Role::Child
}

/// Waits for the child with its input open. `Child::wait_with_output` would close the input first,
/// and the child would end.
fn wait_with_open_input(mut child: process::Child) -> process::Output {
    let input = child.stdin.take();
    let output = child.wait_with_output().unwrap();
    drop(input);
    output
}

impl Left {
    fn seeds(&self, verdict: RunVerdict) -> Vec<u64> {
        let of_verdict = self.ended.iter().filter(|outcome| outcome.verdict == verdict);
        of_verdict.map(|outcome| outcome.seed).collect()
    }
}
