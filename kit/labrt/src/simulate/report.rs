//! The report of a failed run, and how it leaves a process that exists only for this run.

use std::fs::File;
use std::io::Write;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use super::columns::events_in_columns;
use crate::sim::Engine;
use crate::sim::guard::bypass;
use crate::sim::world_rules::LeftoverThreads;
use crate::world::{Failure, FailureClues, FailureKind};

/// The first byte of a report's file. A run that has not written it has not ended by itself.
#[derive(Clone, Copy)]
pub(super) enum Verdict {
    Passed = 1,
    Failed,
    /// The run failed, perhaps because the copy was made while another thread held a lock.
    Doubtful,
    /// See [`RunFailure::follows_short_timeout`].
    FailedAfterShortTimeout,
}

/// How a run failed.
pub(super) struct RunFailure {
    pub(super) report: String,
    /// A thread panicked after a short timeout, which late threads may have caused.
    pub(super) follows_short_timeout: bool,
}

impl From<String> for RunFailure {
    fn from(report: String) -> RunFailure {
        RunFailure { report, follows_short_timeout: false }
    }
}

const STATICS_NOTE: &str = "  note     this run shares its statics with other runs and tests; \
                            `Simulation::new().run(..)` gives it its own\n";

/// Where the report goes, if this process exists for one run.
static REPORT_FILE: OnceLock<File> = OnceLock::new();

/// The seed of this process's only run, and the functions to call before a failure ends it.
pub(super) static FAILURE_HOOK: OnceLock<(u64, FailureHook, Describe)> = OnceLock::new();

pub(super) type FailureHook = fn(u64, &Failure);

/// Writes the report of a failure.
pub(super) type Describe = fn(&Failure, &FailureClues) -> String;

static WAITED_FOR_FOREIGN_LOCK: AtomicBool = AtomicBool::new(false);

/// Called when a simulated thread waits for a lock that no thread of its world may hold.
pub(crate) fn note_foreign_lock_wait() {
    WAITED_FOR_FOREIGN_LOCK.fetch_or(REPORT_FILE.get().is_some(), Ordering::Relaxed);
}

/// Adds the last events to a world's first failure. If the process exists only for this world, it
/// ends here, before a destructor can abort it.
pub(crate) fn complete_failure(engine: &Engine, mut failure: Failure) -> Failure {
    if engine.rules.is_for_any_program() {
        let mut backtrace = failure.backtrace.unwrap_or_default();
        let may_be_shared = matches!(failure.kind, FailureKind::Deadlock | FailureKind::Misuse);
        if may_be_shared && engine.rules.leftovers == LeftoverThreads::Stay {
            backtrace += STATICS_NOTE;
        }
        let lateness = engine.total_lateness();
        if !lateness.is_zero() {
            backtrace += &format!(
                "  note     threads were late by {lateness:.1?} in all, as real ones may be; \
                 `Simulation::late` sets that\n"
            );
        }
        failure.backtrace =
            Some(format!("{backtrace}\n{}", events_in_columns(&engine.last_events())));
    }
    let follows_short_timeout = engine.world().follows_short_timeout();
    let verdict =
        if follows_short_timeout { Verdict::FailedAfterShortTimeout } else { Verdict::Failed };
    exit_if_own_process(&failure, &engine.world().clues(), verdict);
    failure
}

/// Reports a thread that never reaches a scheduling point, and ends the process, if it exists only
/// for this run. The caller is not a thread of the run.
#[cfg(unix)]
pub(crate) fn exit_if_stuck_in_own_process(failure: &Failure) {
    let events = events_in_columns(&crate::sim::last_steps::events_of_this_process());
    let backtrace = format!("{}\n{events}", failure.backtrace.as_deref().unwrap_or_default());
    exit_if_own_process(
        &Failure { backtrace: Some(backtrace), ..failure.clone() },
        &FailureClues::default(),
        Verdict::Failed,
    );
}

/// Reports the failure and ends the process, if it exists only for this run.
fn exit_if_own_process(failure: &Failure, clues: &FailureClues, verdict: Verdict) {
    let is_doubtful = WAITED_FOR_FOREIGN_LOCK.load(Ordering::Relaxed);
    if REPORT_FILE.get().is_some() {
        let report = match FAILURE_HOOK.get() {
            Some((seed, hook, describe)) => bypass(|| {
                hook(*seed, failure);
                describe(failure, clues)
            }),
            None => failure.to_string(),
        };
        report_and_exit(if is_doubtful { Verdict::Doubtful } else { verdict }, &report);
    }
}

/// Gives the verdict before the threads that are left run, so that they cannot change it.
pub(crate) fn report_pass() {
    if let Some(mut file) = REPORT_FILE.get() {
        // If this fails, the end of the run gives the verdict.
        let _ = bypass(|| file.write_all(&[Verdict::Passed as u8]));
    }
}

/// From now on, this process exists only for one run.
#[cfg(unix)]
pub(super) fn set_report_file(file: File) {
    REPORT_FILE.get_or_init(|| file);
}

/// Writes the report, and ends the process without unwinding any thread.
pub(super) fn report_and_exit(verdict: Verdict, report: &str) -> ! {
    bypass(|| {
        let mut file = REPORT_FILE.get().expect("this process exists for one run");
        // If this fails, the reader finds no verdict, and says so.
        let _ = file.write_all(&[&[verdict as u8], report.as_bytes()].concat());
        // `exit` prints an unfinished line, but it also drops the thread-locals of its caller.
        let exits = std::thread::Builder::new().spawn(|| std::process::exit(0));
        drop(exits.map(|thread| thread.join()));
        std::process::abort()
    })
}
