//! The report of a failed run, and how it leaves a process that exists only for this run.

use std::fs::File;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::text::{describe, note};
use crate::sim::Engine;
use crate::sim::guard::bypass;
use crate::sim::trace::Event;
use crate::sim::world_rules::LeftoverThreads;
use crate::world::{Failure, FailureKind, World};

/// The first byte of a report's file. A run that has not written it has not ended by itself.
#[derive(Clone, Copy)]
pub(super) enum Verdict {
    #[cfg_attr(not(unix), expect(dead_code, reason = "only Unix can copy a process"))]
    Passed = 1,
    Failed,
    /// The run failed, perhaps because the copy was made while another thread held a lock.
    Doubtful,
}

/// How a run failed.
#[derive(Default)]
pub(super) struct RunFailure {
    /// The report without the list of operations.
    pub(super) report: String,
    /// The last events, oldest first.
    pub(super) events: Vec<Event>,
    /// The number of all events, if the run had its own process.
    #[cfg(unix)]
    pub(super) event_count: usize,
}

impl From<String> for RunFailure {
    fn from(report: String) -> RunFailure {
        RunFailure { report, ..RunFailure::default() }
    }
}

const STATICS_NOTE: &str = "this run shares its statics with other runs and tests; \
                            `Simulation::new().run(..)` gives it its own";

/// Where the report goes, if this process exists for one run.
static REPORT_FILE: OnceLock<File> = OnceLock::new();

/// The seed of this process's only run, and the functions to call before a failure ends it.
pub(super) static FAILURE_HOOK: OnceLock<(u64, FailureHook, Option<Describe>)> = OnceLock::new();

pub(super) type FailureHook = fn(u64, &Failure);

/// Writes the report of a failure.
pub(super) type Describe = fn(&Failure) -> String;

static WAITED_FOR_FOREIGN_LOCK: AtomicBool = AtomicBool::new(false);

/// Called when a simulated thread waits for a lock that no thread of its world may hold.
pub(crate) fn note_foreign_lock_wait() {
    WAITED_FOR_FOREIGN_LOCK.fetch_or(REPORT_FILE.get().is_some(), Ordering::Relaxed);
}

/// What the engine knew at a world's first failure. Only the world's own threads can ask it.
pub(crate) struct FailureScene {
    pub(super) events: Vec<Event>,
    lateness: Duration,
}

pub(super) fn describe_with_notes(world: &World, failure: &Failure) -> String {
    let mut text = describe(failure);
    let may_be_shared = matches!(failure.kind, FailureKind::Deadlock | FailureKind::Misuse);
    let shares_statics = |engine: &Arc<Engine>| engine.rules.leftovers == LeftoverThreads::Stay;
    if may_be_shared && world.engine().is_some_and(shares_statics) {
        text += &note(STATICS_NOTE);
    }
    let lateness = world.scene.get().map_or(Duration::ZERO, |scene| scene.lateness);
    if !lateness.is_zero() {
        text += &note(&format!(
            "threads were late by {lateness:.1?} in all, as real ones may be; `Simulation::late` \
             sets that"
        ));
    }
    text
}

/// Keeps the scene of a world's first failure. If the process exists only for this world, it ends
/// here, before a destructor can abort it.
pub(crate) fn on_first_failure(engine: &Engine, failure: &Failure) {
    let world = engine.world();
    let scene = FailureScene { events: engine.last_events(), lateness: engine.total_lateness() };
    world.scene.get_or_init(|| scene);
    exit_with_failure(failure, || describe_with_notes(&world, failure));
}

/// Reports a thread that never reaches a scheduling point, and ends the process, if it exists only
/// for this run. The caller is not a thread of the run.
#[cfg(unix)]
pub(crate) fn exit_if_stuck_in_own_process(failure: &Failure) {
    exit_with_failure(failure, || describe(failure));
}

/// Reports the failure and ends the process, if it exists only for this run.
fn exit_with_failure(failure: &Failure, default_report: impl FnOnce() -> String) {
    if REPORT_FILE.get().is_none() {
        return;
    }
    let is_doubtful = WAITED_FOR_FOREIGN_LOCK.load(Ordering::Relaxed);
    let report = bypass(|| {
        let own_report = FAILURE_HOOK.get().and_then(|(seed, hook, describe)| {
            hook(*seed, failure);
            describe.map(|describe| describe(failure))
        });
        own_report.unwrap_or_else(default_report)
    });
    report_and_exit(if is_doubtful { Verdict::Doubtful } else { Verdict::Failed }, &report);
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
