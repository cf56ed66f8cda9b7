//! Fails a test or warns, and records the context of the failure for its report.

use crate::run_context::RunContext;
use crate::students_code::{students_frame, students_place};
use course::{FailedAt, How};
use labrt::thread;
use labrt::world::{self, Failure, FailureKind};
use std::mem;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The warnings of a run, and the context of its failure.
#[derive(Default, Clone)]
pub(crate) struct Findings {
    /// The servers as the test last saw them, one line per server.
    servers: Option<String>,
    /// The warnings, which do not fail the test. They are printed with the test's passed line.
    warnings: Vec<String>,
    /// The student's line that broke a rule, if it is known.
    line: Option<String>,
    /// Whether the solution is certainly wrong.
    proved: bool,
    /// Whether that was known when the test failed, so that the failure names the broken rule.
    broken: bool,
}

/// Fails the test, unless it has already failed: only the first failure counts. The calling thread
/// continues. `servers` has one line per server.
#[track_caller]
pub(crate) fn fail(what: &str, servers: String) {
    let message = format!("{what}\n{servers}");
    let context = RunContext::current();
    let mut findings = lock(&context.findings);
    if findings.servers.is_none() {
        (findings.servers, findings.broken) = (Some(servers), findings.proved);
    }
    drop(findings);
    world::fail(message);
}

/// Adds a warning to the run of the calling thread.
pub fn note(warning: impl Into<String>) {
    RunContext::current().note(warning.into());
}

/// Records that the solution is certainly wrong: it broke a rule, or its history is
/// not linearizable. The next failure names that, and fails the test even if the machine was too
/// busy.
pub fn proved_wrong() {
    RunContext::current().mark_proved_wrong();
    world::proved();
}

/// Records the student's line that broke a rule. That is the line where the calling thread last
/// took a lock, because the decision was made there or nearby. If the thread took no lock, the line
/// of its call is used.
pub(crate) fn note_line() {
    let line = thread::current().last_lock().and_then(|place| students_place(&place));
    let context = RunContext::current();
    let mut findings = lock(&context.findings);
    findings.line = findings.line.take().or(line);
}

/// The failure in one line. For a panic, the line includes the place, because the message often
/// says little.
pub(crate) fn first_line(failure: &Failure) -> String {
    let line = failure.message.lines().next().unwrap_or("failed without a message");
    match (failure.kind, &failure.place) {
        (FailureKind::Panic, Some(place)) => format!("panicked at {place}: {line}"),
        _ => line.to_string(),
    }
}

/// Returns what was known at the moment when the test failed.
pub(crate) fn failed_at(context: &RunContext, failure: &Failure) -> FailedAt {
    let Findings { servers, line, broken, .. } = lock(&context.findings).clone();
    let servers = servers.unwrap_or_default();
    let (_, more) = failure.message.split_once('\n').unwrap_or_default();
    let place = failure.place.clone();
    let of_backtrace = || failure.backtrace.as_deref()?.lines().find_map(students_frame);
    FailedAt {
        how: match failure.kind {
            FailureKind::Panic => How::Panic,
            FailureKind::Deadlock | FailureKind::Livelock | FailureKind::Stuck => How::Hang,
            FailureKind::Violation | FailureKind::TimeLimit | FailureKind::Misuse => How::Check,
        },
        broken: broken && failure.kind == FailureKind::Violation,
        seconds: failure.elapsed.as_secs_f64(),
        shown_by: more.strip_suffix(servers.as_str()).unwrap_or(more).trim_end().to_owned(),
        servers,
        thread: match &failure.server {
            Some(server) => format!("{server}/{}", failure.thread),
            None => failure.thread.clone(),
        },
        your_line: place.as_deref().and_then(students_place).or(line).or_else(of_backtrace),
        place,
        threads: failure.threads.clone(),
    }
}

impl RunContext {
    pub(crate) fn note(&self, warning: String) {
        lock(&self.findings).warnings.push(warning);
    }

    pub(crate) fn take_warnings(&self) -> Vec<String> {
        mem::take(&mut lock(&self.findings).warnings)
    }

    pub(crate) fn mark_proved_wrong(&self) {
        lock(&self.findings).proved = true;
    }

    pub(crate) fn is_proved_wrong(&self) -> bool {
        lock(&self.findings).proved
    }
}

/// Locks the mutex, even if a thread panicked while it held the lock.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
