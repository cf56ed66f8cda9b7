//! Decides what the end of a replay means. Only a replay that ends like the recorded run has a
//! verdict. Any other says nothing about the solution.

use super::child::RunReporter;
use super::memory::violation_after_growth;
use super::recording::at_any_end;
use crate::students_code::students_line;
use course::{CauseId, MAX_RECORD_BYTES, RecordHeader, Run, RunRecord, RunVerdict, SeedEvent};
use labrt::record::{self, Departure};
use labrt::time::Duration;
use std::fs;
use std::path::PathBuf;
use std::sync::OnceLock;

/// The file for the outcome, and its text if a thread ends the process before its last entry.
static EARLY_END: OnceLock<(PathBuf, Vec<u8>)> = OnceLock::new();

/// From now on, a thread that aborts or exits where the recorded one went on counts as a departure.
pub(super) fn watch_for_early_end(result_file: PathBuf) {
    let what =
        "the replay left its record: a thread ends the process, but in the record it goes on";
    let record = Some(RunRecord::Departed);
    let run = Run { verdict: RunVerdict::Kit, what: Some(what.into()), record, ..Run::default() };
    let mut line = Vec::new();
    SeedEvent::Ended(run).append(&mut line).expect("a vector has room");
    EARLY_END.get_or_init(|| (result_file, line));
    at_any_end(|| {
        if let (true, Some((file, line))) = (record::is_far_from_end(), EARLY_END.get()) {
            let _ = fs::write(file, line);
        }
    });
}

impl RunReporter {
    pub(super) fn report_departure(&self, departure: &Departure) -> Run {
        let line = departure.places().into_iter().find_map(students_line);
        let line = line.map(|line| format!(" (at or after {line})")).unwrap_or_default();
        let seconds = departure.elapsed.as_secs_f64();
        self.departed(&format!("at {seconds:.3} s: {departure}{line}"))
    }

    /// For a replay that has followed all entries, while its world goes on.
    pub(super) fn report_end_of_record(
        &self,
        header: &RecordHeader,
        elapsed: Duration,
        memory_mib: u64,
    ) -> Run {
        if let Some(held) = self.context.result_of_story() {
            return self.report_result(&held);
        }
        let memory = CauseId::MemoryLimit;
        let why = match &header.outcome {
            _ if header.is_full => format!("it has reached {} MiB", MAX_RECORD_BYTES >> 20),
            Some(outcome) if outcome.cause.as_deref() == Some(memory.as_str()) => {
                match violation_after_growth(memory_mib) {
                    Some(what) => return self.aborted(memory, &what, &what),
                    None => String::from("the run used too much memory, but this replay does not"),
                }
            }
            Some(_) => return self.departed("at its end: the test goes on"),
            None => String::from("the run was stopped or aborted there"),
        };
        let what = format!("the record ends at {:.3} s, because {why}", elapsed.as_secs_f64());
        self.report_not_passed(RunVerdict::Kit, &what, &what)
    }

    /// Returns the run, unless the recorded one has ended in another way.
    pub(super) fn compare_outcomes(&self, header: &RecordHeader, run: Run) -> Run {
        let is_like = match &header.outcome {
            _ if run.verdict == RunVerdict::Kit => true,
            Some(outcome) => outcome.is_like(&run),
            // A panic can lead to an abort.
            None => run.verdict == RunVerdict::Fail,
        };
        if is_like {
            return run;
        }
        let now = run.what.as_deref().unwrap_or("the test passes");
        self.departed(&format!("at its end, which is now: {now}"))
    }

    fn departed(&self, place: &str) -> Run {
        let what = format!("the replay left its record {place}");
        let run = self.report_not_passed(RunVerdict::Kit, &what, &what);
        Run { record: Some(RunRecord::Departed), ..run }
    }
}
