//! The checks of a job: it ends, and its output is right from then on.

use super::{Job, TICK};
use crate::files::Files;
use crate::journal::Who;
use crate::machine::Machine;
use crate::story::Focus;
use course::{Note, NoteId};
use harness::checks::{leave, stop_if_failed};
use harness::{CheckFailure, failure, proved_wrong};
use labrt::{thread, world};
use std::cell::Cell;
use std::time::Duration;

/// How many seconds a worker gets to notice that its coordinator has ended.
const SECONDS_TO_RETURN: u32 = 15;

impl Job {
    /// Requires `done` within this many seconds, without new workers.
    pub fn require_done(&self, seconds: u32) {
        // If `done` is about to return true, its check says more. So it gets one more tick.
        let was_deserted = Cell::new(false);
        self.require_done_with(seconds, |_| {
            // The coordinator may still publish results, but only a worker can compute them.
            let lacks_results = || self.reduced_keys.get() < self.expected.key_count() as u64;
            if self.workers_left() == 0 && lacks_results() && was_deserted.replace(true) {
                self.fail_to_end("all workers have returned", Duration::ZERO);
            }
        });
    }

    /// Requires `done` within this many seconds. Calls `each_second` with the seconds so far.
    pub fn require_done_with(&self, seconds: u32, each_second: impl Fn(u32)) {
        for second in 1..=seconds {
            let is_done = self.done.take(Some(TICK)).is_some();
            stop_if_failed();
            if is_done {
                return;
            }
            each_second(second);
        }
        let problem = format!("after {seconds} s, done() has not returned true");
        self.fail_to_end(&problem, Duration::from_secs(seconds.into()));
    }

    /// Fails the test because of what this worker has just done, or else because of all workers.
    pub fn blame(&self, worker: Option<&Machine>, failure: CheckFailure) {
        let focus = worker.map_or(Focus::Idleness, |worker| Focus::LastActOf(worker.member.who));
        self.fail(failure, focus);
    }

    /// Ends the coordinator, and adds a note if a worker goes on.
    pub fn note_workers_left(&self) {
        for second in 0..=SECONDS_TO_RETURN {
            if self.workers_left() == 0 {
                return;
            }
            // A worker may first wait to be told.
            if second == SECONDS_TO_RETURN / 3 {
                self.network.delete_server(self.record.label(Who::Coordinator));
            }
            thread::sleep(TICK);
        }
        let text = format!(
            "a worker has not returned {SECONDS_TO_RETURN} s after the job, although its calls \
             fail. As a process, it would stay behind."
        );
        harness::note_once(Note::new(NoteId::WorkerNeverReturns, text));
    }

    pub(crate) fn end_checks(&self) {
        let _files = self.files.lock();
        self.are_checks_over.set(true);
    }

    pub(crate) fn use_files<T>(&self, who: Who, work: impl FnOnce(&mut Files) -> T) -> T {
        let mut files = self.files.lock();
        let result = work(&mut files);
        if self.record.is_done.get()
            && !self.are_checks_over.get()
            && let Some(wrong) = self.expected.compare(&files)
        {
            proved_wrong();
            self.fail(failure!(OutputStays, "after done(), {}", wrong.what), Focus::LastActOf(who));
        }
        result
    }

    pub(super) fn on_done(&self) {
        let files = self.files.lock();
        if let Some(wrong) = self.expected.compare(&files) {
            proved_wrong();
            self.roster.note_running_threads(&self.record);
            let failure = failure!(OutputRight, "done() has returned true, but {}", wrong.what);
            self.fail(failure, Focus::Output(wrong));
        }
        self.record.is_done.set(true);
        drop(files);
        self.done.put(());
    }

    pub(crate) fn on_return(&self, who: Who) {
        let files = self.files.lock();
        // A worker may return after a failed call. A wrong line is reported at `done`.
        if self.plan.workers_must_stay
            && !self.record.has_had_fault.get()
            && !self.are_checks_over.get()
            && let Some(wrong) = self.expected.compare(&files).filter(|wrong| wrong.file.is_none())
        {
            self.roster.note_running_threads(&self.record);
            // The worker is right to return, if only the names of the files are wrong.
            if wrong.is_misnamed {
                return self.fail(failure!(OutputRight, "{}", wrong.what), Focus::Output(wrong));
            }
            let failure = failure!(WorkersStay, "{who} has returned, but {}", wrong.what);
            self.fail(failure, Focus::EarlyReturn(who, wrong));
        }
    }

    fn fail_to_end(&self, problem: &str, waited: Duration) -> ! {
        let wrong = self.expected.compare(&self.files.lock());
        let output = wrong.as_ref().map_or("the output is complete", |wrong| &wrong.what);
        let failure = failure!(JobEnds, "{problem}, and {output}");
        self.fail(failure.after_waiting(waited), Focus::NoEnd(wrong));
        leave()
    }

    fn fail(&self, failure: CheckFailure, focus: Focus) {
        let _failing = self.failing.lock();
        self.roster.set_failed(&self.record, focus);
        if !world::failed() {
            log::info!(target: "violation", "{failure}");
        }
        harness::fail_without_events(failure);
    }
}
