//! Failures after a test's story: they may add a note, but never fail the test.
//!
//! When the last check has passed, the cluster kills all servers. Figure 2 of the paper says
//! nothing about threads, so the threads of a correct solution may keep running. They may loop,
//! panic because a channel is closed, or use up the remaining time. The test has passed by then.
//!
//! A failure counts if it came before the end of the story. A simulated world ends with its first
//! failure, so the order is certain. On the OS, the time at which the failure was noticed decides.

use super::test::ScenarioResult;
use crate::checks::stop_if_failed;
use crate::failing::first_line;
use crate::run_context::RunContext;
use course::{Note, NoteId};
use labrt::record;
use labrt::time::Duration;
use labrt::world::{self, Failure, FailureKind};

#[derive(Clone)]
pub(crate) struct PassedChecks {
    /// When the last check passed, as the time since the world began.
    at: Duration,
    result: ScenarioResult,
    record_length: Option<usize>,
}

/// Ends the story of the test: all checks have passed, and the servers are about to be killed.
pub fn end_story(result: impl Into<ScenarioResult>) {
    stop_if_failed();
    let context = RunContext::current();
    let mut passed_checks = context.passed_checks.lock();
    let record_length = record::position();
    *passed_checks =
        Some(PassedChecks { at: world::elapsed(), result: result.into(), record_length });
}

impl RunContext {
    /// Makes failures count again, because the scenario starts another cluster.
    pub(crate) fn resume_checks(&self) {
        *self.passed_checks.lock() = None;
    }

    pub(super) fn result_of_story(&self) -> Option<ScenarioResult> {
        Some(self.passed_checks.lock().clone()?.result)
    }

    /// The length of the record when the story ended. A replay needs no more.
    pub(super) fn record_length_of_story(&self) -> Option<usize> {
        self.passed_checks.lock().as_ref()?.record_length
    }

    /// The result of a run that has ended. A failure after its story becomes a note.
    #[expect(clippy::result_large_err, reason = "created once per test")]
    pub(super) fn result_of(
        &self,
        ended: Result<ScenarioResult, Failure>,
    ) -> Result<ScenarioResult, Failure> {
        ended.or_else(|failure| self.excuse_failure(&failure).ok_or(failure))
    }

    /// If this failure came after the story, notes it and returns the scenario's result.
    pub(super) fn excuse_failure(&self, failure: &Failure) -> Option<ScenarioResult> {
        let PassedChecks { at, result, .. } = self.passed_checks.lock().clone()?;
        if failure.elapsed < at {
            return None;
        }
        // Threads that are only slow might have ended by themselves.
        if failure.kind != FailureKind::TimeLimit {
            let place = crate::panics::explained(failure).place;
            self.note(
                Note::new(NoteId::FailureAfterKill, describe_late_failure(failure)).at(place),
            );
        }
        Some(result)
    }

    /// Handles a run that exceeded its limit on memory or on real time.
    pub(super) fn excuse_limit(&self, problem: &str) -> Option<ScenarioResult> {
        let result = self.result_of_story()?;
        let text = format!("after every server was killed, {problem}");
        self.note(Note::new(NoteId::FailureAfterKill, text));
        Some(result)
    }
}

fn describe_late_failure(failure: &Failure) -> String {
    let server = failure.server.as_ref().map(|server| format!("{server}/")).unwrap_or_default();
    let place = failure.place.as_ref().filter(|_| failure.kind != FailureKind::Panic);
    let place = place.map(|place| format!(", in {place}")).unwrap_or_default();
    let (thread, what) = (&failure.thread, first_line(failure));
    format!("after every server was killed, {server}{thread} went on: {what}{place}")
}
