//! Replays the record of a failure on real threads, with the whole log and the view.

use crate::run::artifacts::{LOG_FILE, OUTCOME_FILE, RECORD_FILE, RunFiles};
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use crate::run::simulate::LoggedRun;
use crate::run::verdict::TestLimits;
use course::{
    LogFilter, Mode, Note, NoteId, RecordFile, RecordHeader, Run, RunRecord, RunVerdict, Seeds,
    TestRequest, Views,
};
use labos::files::move_file;
use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, io};
use trace::states::{self, Record, ViewProblem};

/// A report waits for the replay of a record up to this size, which takes a few seconds.
const MAX_BYTES_FOR_A_REPORT: u64 = 1 << 20;

/// A report waits at most this long for a replay.
const MAX_TIME_FOR_A_REPORT: Duration = Duration::from_secs(20);

/// A replay runs one thread at a time and writes everything, so it may take longer than its run.
const TIME_LIMITS_PER_REPLAY: u32 = 4;

impl Runner<'_> {
    /// Replaces the log and the events of a run with those of its replay.
    pub(crate) fn complete_files(&self, selected: &SelectedTest, run: &Run) -> io::Result<()> {
        let Some(folder) = &run.files else { return Ok(()) };
        let record = folder.join(RECORD_FILE);
        if fs::metadata(&record)?.len() > MAX_BYTES_FOR_A_REPORT {
            return Ok(());
        }
        let header = RecordFile::read(&record).map_err(io::Error::other)?.header;
        let replayed = self.replay_within(selected, &record, &header, MAX_TIME_FOR_A_REPORT)?;
        let Some(LoggedRun { files, .. }) = replayed.filter(|it| it.result.verdict.is_failure())
        else {
            return Ok(());
        };
        let names = [LOG_FILE, trace::file::NAME, states::file::NAME];
        names.iter().try_for_each(|name| move_file(&files.file(name), &folder.join(name)))
    }

    /// Replays a record. If the whole log or the view makes the replay depart, it is left out.
    /// Returns `None` if all runs were stopped before it began.
    pub(crate) fn replay_record(
        &self,
        selected: &SelectedTest,
        record: &Path,
        header: &RecordHeader,
    ) -> io::Result<Option<LoggedRun>> {
        let time = TestLimits::of(&header.request().map_err(io::Error::other)?).time;
        self.replay_within(selected, record, header, time * TIME_LIMITS_PER_REPLAY)
    }

    fn replay_within(
        &self,
        selected: &SelectedTest,
        record: &Path,
        header: &RecordHeader,
        time: Duration,
    ) -> io::Result<Option<LoggedRun>> {
        let deadline = Instant::now() + time;
        let once = |request: &TestRequest| {
            let left = deadline.saturating_duration_since(Instant::now());
            self.replay_once(selected, header, request, left)
        };
        let may_retry = |run: &LoggedRun| run.result.has_departed() && Instant::now() < deadline;
        let mut request = self.request_to_follow(record, header)?;
        let recorded_filter = request.log_filter.take();
        let asked = &self.request.log_filter;
        request.log_filter = Some(asked.clone().unwrap_or_else(LogFilter::everything));
        let Some(mut replayed) = once(&request)? else { return Ok(None) };
        let mut without_lines = None;
        if may_retry(&replayed) && asked.is_none() {
            without_lines = replayed.result.what.clone();
            request.log_filter = recorded_filter;
            let Some(again) = once(&request)? else { return Ok(None) };
            replayed = again;
        }
        let states = replayed.files.file(states::file::NAME);
        if let (true, Some(place)) = (may_retry(&replayed), states::file::place_of_view(&states)) {
            request.views = Views::Off;
            let Some(again) = once(&request)? else { return Ok(None) };
            replayed = again;
            let problem = Record::Problem { place, problem: ViewProblem::ChangesRun };
            let text = [states::file::FIRST_LINE.as_bytes(), &states::file::line(&problem)];
            fs::write(states, text.concat())?;
        }
        if let Some(why) = without_lines {
            let text =
                format!("this log lacks the lines that the run did not log; with them, {why}");
            replayed.result.notes.push(Note::new(NoteId::ReplayDiffers, text));
        }
        Ok(Some(replayed))
    }

    /// Returns the request that repeats a recorded run, with the settings that it had.
    pub(crate) fn request_to_follow(
        &self,
        record: &Path,
        header: &RecordHeader,
    ) -> io::Result<TestRequest> {
        Ok(TestRequest {
            role: self.request.role,
            mode: Mode::Os,
            seeds: Some(Seeds::one(header.seed)),
            views: self.request.views,
            // The process runs in another directory.
            follow: Some(labos::files::canonical(record)?),
            ..header.request().map_err(io::Error::other)?
        })
    }

    fn replay_once(
        &self,
        selected: &SelectedTest,
        header: &RecordHeader,
        request: &TestRequest,
        time: Duration,
    ) -> io::Result<Option<LoggedRun>> {
        let files = self.artifacts.create_named_directory(format!("{}-replay", header.test))?;
        let request = TestRequest {
            log_file: Some(files.file(LOG_FILE)),
            result: Some(files.file(OUTCOME_FILE)),
            events: true,
            ..request.clone()
        };
        let limits = TestLimits::of(&request);
        let Some(ended) = self.run_on_real_threads(selected, request, &files, limits, time)? else {
            return Ok(None);
        };
        let run = Run { seed: header.seed, number: 1, ..ended.run };
        let result = judge_replay(run, ended.reported, header);
        files.add(&ended.output, &result.report)?;
        Ok(Some(LoggedRun { files, result }))
    }
}

/// A process that reports has compared its outcome with the recorded one. A process that dies has
/// followed its record only if the recorded process died, too.
fn judge_replay(run: Run, reported: Option<Run>, header: &RecordHeader) -> Run {
    match reported {
        Some(Run { verdict: RunVerdict::Kit, record, .. }) => {
            Run { verdict: RunVerdict::Kit, record, cause: None, ..run }
        }
        None if run.verdict == RunVerdict::Timeout
            || run.verdict.is_failure() && header.outcome.is_some() =>
        {
            let why = match run.verdict {
                RunVerdict::Timeout => Some(format!("it did not end within {:.0?}", run.wall)),
                _ => run.what,
            };
            let what = why.map(|why| format!("the replay left its record: {why}"));
            let record = Some(RunRecord::Departed);
            Run { verdict: RunVerdict::Kit, what, record, cause: None, ..run }
        }
        _ => run,
    }
}

impl RunFiles {
    /// Says why a run on real threads has left no record here, or `None` if it has left one.
    pub(super) fn why_no_record(&self, mode: Mode, reported: Option<Run>) -> Option<String> {
        if self.file(RECORD_FILE).is_file() {
            return None;
        }
        Some(match reported.and_then(|run| run.record) {
            _ if mode == Mode::Process => String::from("MODE=process cannot be recorded"),
            Some(RunRecord::Missing { reason }) => reason,
            _ => String::from("the process ended before it could write one"),
        })
    }
}
