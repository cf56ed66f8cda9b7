//! Decides what the end of a replay means. Only a replay that ends like the recorded run has a
//! verdict. Any other says nothing about the solution.

use super::child::RunReporter;
use crate::students_code::students_line;
use course::{CauseId, MAX_RECORD_BYTES, RecordHeader, Run, RunRecord, RunVerdict};
use labrt::record::Departure;
use labrt::time::Duration;

impl RunReporter {
    pub(super) fn report_departure(&self, departure: &Departure) -> Run {
        let line = departure.places().into_iter().find_map(students_line);
        let line = line.map(|line| format!(" (at or after {line})")).unwrap_or_default();
        let seconds = departure.elapsed.as_secs_f64();
        self.departed(&format!("at {seconds:.3} s: {departure}{line}"))
    }

    /// For a replay that has followed all entries, while its world goes on.
    pub(super) fn report_end_of_record(&self, header: &RecordHeader, elapsed: Duration) -> Run {
        if let Some(held) = self.context.result_of_story() {
            return self.report_result(&held);
        }
        let memory = CauseId::MemoryLimit;
        let why = match &header.outcome {
            _ if header.is_full => format!("it has reached {} MiB", MAX_RECORD_BYTES >> 20),
            Some(outcome) if outcome.cause.as_deref() == Some(memory.as_str()) => {
                let what = outcome.what.as_deref().unwrap_or_default();
                return self.aborted(memory, what, what);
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
