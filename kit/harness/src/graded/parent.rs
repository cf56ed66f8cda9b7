//! The parent: starts the test again as a child and returns what the child reports.

use super::test::{Row, Test};
use crate::process::disks_beside;
use course::{
    KeptRecords, Mode, Result, Role, Run, RunRecord, RunVerdict, SeedLog, Seeds, Simulated,
    Supervisor, TestRequest,
};
use labrt::time::{Duration, Instant};
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{self, ExitStatus};

/// How much longer than its time limit a child may run, so that it can report the timeout.
const GRACE: Duration = Duration::from_secs(10);

/// Runs the test in a child and waits for it, unless the settings cannot be read.
pub(super) fn run(test: &Test, request: TestRequest, settings: Result<()>) -> Run {
    let began = Instant::now();
    let seed = request.seeds.map_or_else(labrt::rand::entropy, Seeds::first);
    let result = ResultFile::new(&test.name);
    let mode = request.mode;
    let failed = |what: String, report: String| Run {
        verdict: RunVerdict::Fail,
        what: Some(what),
        report,
        seed,
        wall: began.elapsed(),
        // If the child left no outcome, all that is known is that it simulated.
        simulated: (mode == Mode::Sim).then(Simulated::default),
        ..Run::default()
    };
    if let Err(problem) = settings {
        return failed(problem.to_string(), problem.message);
    }
    let request = TestRequest {
        role: Role::Child,
        seeds: Some(Seeds::one(seed)),
        result: Some(result.path.clone()),
        record: Some(result.record.clone()),
        ..request
    };
    let slowdown = if mode == Mode::Sim { course::MAX_SLOWDOWN } else { 1 };
    let real_time = test.limits.time.saturating_add(GRACE).saturating_mul(slowdown);
    let ran = env::current_exe().and_then(|program| {
        let mut command = request.command(&program, &super::test_name());
        // The report of a panic takes the student's callers from the backtrace.
        command.env("RUST_BACKTRACE", env::var_os("RUST_BACKTRACE").unwrap_or("1".into()));
        Supervisor::default().run(command, real_time)
    });
    let (exit, text) =
        ran.expect("cannot run the test's child process").expect("nobody stops this supervisor");
    print!("{text}");
    let mut run = result.read().unwrap_or_else(|| failed(exit_reason(&text, exit.status), text));
    if run.verdict != RunVerdict::Pass
        && result.record.exists()
        && let Some(row) = test.row
    {
        run.record = keep_record(&result.record, row, seed).map(|file| RunRecord::Kept { file });
    }
    run
}

/// Keeps a record where the runner would.
fn keep_record(record: &Path, row: Row, seed: u64) -> Option<PathBuf> {
    let target = course::ask_for_target_directory();
    let target = target.unwrap_or_else(|| course::root().join("target"));
    let records = KeptRecords::in_folder(&row.edition.results_in(&target).join("lab"));
    records.remove_old(&row.test.name);
    records.add(record, &row.test.name, seed).ok()
}

/// Why a child ended without an outcome, as far as the parent can tell.
fn exit_reason(text: &str, status: ExitStatus) -> String {
    let out_of_memory = |line: &&str| line.starts_with("memory allocation of");
    match text.lines().find(out_of_memory) {
        Some(line) => format!("out of memory: {line} ({status}; LAB_MEMORY_MIB sets the cap)"),
        None => format!("the test's process ended before the test did: {status}"),
    }
}

/// The files for the child's outcome and its record. Dropping this value removes them.
struct ResultFile {
    path: PathBuf,
    record: PathBuf,
}

impl ResultFile {
    fn new(name: &str) -> ResultFile {
        let file = format!("raftlab-{}-{name}.json", process::id());
        let path = env::temp_dir().join(labos::files::as_name(file.as_ref()));
        ResultFile { record: path.with_extension("bin"), path }
    }

    fn read(&self) -> Option<Run> {
        SeedLog::read(&self.path).ok()?.ended.pop()
    }
}

impl Drop for ResultFile {
    fn drop(&mut self) {
        // A child that died has left no file.
        let _ = fs::remove_file(&self.path);
        let _ = fs::remove_file(&self.record);
        // A child that was killed has left its servers' disks.
        let _ = fs::remove_dir_all(disks_beside(&self.path));
    }
}
