//! Records the first failure of a world, with the threads that may explain it.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use super::{Failure, FailureKind, Options, World, panic_hook};
use crate::record::{self, Kind, Operation};
use crate::simulate::on_first_failure;
use crate::thread_info::{CurrentThread, ThreadInfo};
use crate::wait::{
    ThreadTable, cycle_of_this_thread, describe_lasting_cycle, lock_held_in_call, report,
    report_stuck,
};

/// A cycle through a channel counts as a deadlock after this time.
const CHANNEL_CYCLE_TIMEOUT: Duration = Duration::from_secs(1);

impl World {
    /// Called when the time limit has passed.
    pub(crate) fn fail_at_time_limit(self: &Arc<World>) {
        let threads = self.threads();
        let endless =
            |info: &Arc<ThreadInfo>| Some(format!("; {info} {}", info.endless_loop.get()?));
        let endless = threads.iter().find_map(endless).unwrap_or_default();
        let Options { name, time_limit, .. } = &self.options;
        let message = format!("{name} took longer than {time_limit:?}{endless}");
        self.fail_without_thread(FailureKind::TimeLimit, message);
    }

    /// Records a failure of the world as a whole, not of a particular thread. The message of a
    /// deadlock gets the word `deadlock` here.
    pub(crate) fn fail_without_thread(self: &Arc<World>, kind: FailureKind, message: String) {
        let (kind, message) = self.prepend_cycle(kind, message);
        let failure = Failure::new(kind, message, None, self.elapsed());
        self.fail(Failure { thread: "test".into(), threads: report(Some(self)), ..failure });
    }

    /// Records a failure in the calling thread.
    pub(crate) fn fail_here(
        self: &Arc<World>,
        kind: FailureKind,
        message: String,
        place: Option<String>,
    ) {
        self.fail(self.failure_here(kind, message, place));
    }

    pub(super) fn failure_here(
        self: &Arc<World>,
        kind: FailureKind,
        message: String,
        place: Option<String>,
    ) -> Failure {
        record::note(Operation::new(Kind::Failing), 0);
        let elapsed = self.elapsed();
        let (info, proved) = (CurrentThread::get(), self.outcome.lock().is_violation_proved);
        let stuck = kind == FailureKind::Violation && !proved;
        let threads = match kind {
            FailureKind::Livelock => report(Some(self)),
            // The expected event may be missing because a thread is stuck.
            _ if stuck => report_stuck(self),
            // The message says everything: for a deadlock, it has a line for each thread in the
            // cycle.
            _ => ThreadTable::default(),
        };
        let (kind, message) =
            if stuck { self.prepend_cycle(kind, message) } else { (kind, message) };
        let is_panic = kind == FailureKind::Panic;
        let backtrace = is_panic.then(|| panic_hook::backtrace(place.as_deref())).flatten();
        let backtrace = backtrace.map(|backtrace| backtrace.to_string());
        let failure = Failure::new(kind, message, Some(&info), elapsed);
        Failure { place, backtrace, threads, ..failure }
    }

    /// If threads wait for each other in a cycle through a channel, that is the cause. The message
    /// names it first, before the event that did not happen.
    fn prepend_cycle(
        self: &Arc<World>,
        kind: FailureKind,
        message: String,
    ) -> (FailureKind, String) {
        // If no thread can run, none can break the cycle.
        let stands =
            if kind == FailureKind::Deadlock { Duration::ZERO } else { CHANNEL_CYCLE_TIMEOUT };
        match describe_lasting_cycle(self, stands) {
            Some(cycle) => (FailureKind::Deadlock, format!("{cycle}; {message}")),
            None if kind == FailureKind::Deadlock => (kind, format!("deadlock: {message}")),
            None => (kind, message),
        }
    }

    /// Only the first failure counts: later ones are usually consequences of it.
    pub(crate) fn fail(self: &Arc<World>, failure: Failure) {
        match &self.engine {
            None => {
                let failure = self.with_clues(failure);
                record::replayer().inspect(|thread| _ = thread.take(Operation::new(Kind::Failed)));
                // Both are set under one lock, so that they describe the same failure.
                let mut outcome = self.outcome.lock();
                self.record.iter().for_each(|record| record.end_with_failure());
                outcome.failure.get_or_insert(failure);
                drop(outcome);
                self.ended.notify_all();
            }
            // Failures while a world is being shut down are too late to count.
            Some(engine) if engine.is_outcome_decided() => engine.end(),
            Some(engine) => {
                let failure = self.with_clues(failure);
                on_first_failure(engine, &failure);
                self.outcome.lock().failure = Some(failure);
                engine.end();
            }
        }
    }

    fn with_clues(self: &Arc<World>, failure: Failure) -> Failure {
        let has_table = !failure.threads.is_empty();
        let was_refused = |info: &ThreadInfo| info.was_refused_thread.load(Ordering::Relaxed);
        Failure {
            lock_held_in_call: has_table.then(|| lock_held_in_call(self)).flatten(),
            is_thread_refused: failure.kind == FailureKind::Panic
                && ThreadInfo::try_current().is_some_and(was_refused),
            cycle: (failure.kind == FailureKind::Deadlock).then(cycle_of_this_thread).flatten(),
            ..failure
        }
    }
}
