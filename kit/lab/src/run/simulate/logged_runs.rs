//! Simulates seeds again to keep their whole log: on demand (`lab replay`), and for the first
//! failures of each kind.

use super::{describe_difference, same_behavior};
use crate::run::artifacts::{CHOICES_FILE, LOG_FILE, MAX_KEPT_RUNS, RunFiles, RunId};
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use course::{
    CauseId, CauseKind, ChoicesFile, LogFilter, Note, NoteId, Run, RunVerdict, Seeds, TestRequest,
    Views,
};
use std::fs;
use std::io;
use std::sync::PoisonError;
use trace::states::{self, Record, ViewProblem};

/// At most this many failures of one kind are kept per test, or one if they are long.
const MAX_KEPT_PER_CAUSE: usize = 3;

/// With its log, a run of more scheduling points takes over a second in the unoptimized build.
const MAX_QUICK_POINTS: u64 = 100_000;

/// The explanation if a seed behaves differently without the seeds before it.
const STATE_LEAK_HINT: &str = "state leaks from one seed to the next, usually through a `static`";

/// The result and the files of a seed that was simulated with its log.
pub(crate) struct LoggedRun {
    /// The files of the run. The caller decides whether to keep them.
    pub files: RunFiles,
    pub result: Run,
}

impl Runner<'_> {
    /// Simulates the seeds in one process. The last seed is logged in full, or as `LOG`
    /// specifies. Returns `None` if all runs were stopped before it began.
    pub(crate) fn simulate_with_log(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
    ) -> io::Result<Option<LoggedRun>> {
        self.simulate_like(selected, seeds, None)
    }

    /// Like [`simulate_with_log`](Self::simulate_with_log). `expected` is the result without a log,
    /// if it is known. The solution's view runs only here, so a view that changes the run is left
    /// out, and the file of states says so.
    fn simulate_like(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
        expected: Option<&Run>,
    ) -> io::Result<Option<LoggedRun>> {
        // Raft's steps would take much of the time, and seldom explain the failure of a service.
        let is_long_wait = expected.filter(|run| is_slow_to_log(run)).is_some_and(|run| {
            CauseId::from_id(&run.failure_cause().id).is_some_and(CauseId::is_of_open_call)
        });
        if is_long_wait && self.request.views == Views::Logged {
            return self.log_once(selected, seeds, Views::Off);
        }
        let logged = self.log_once(selected, seeds, self.request.views)?;
        let Some(logged) = logged else { return Ok(None) };
        if self.was_cut_short(&logged.result) {
            return Ok(Some(logged));
        }
        let view = states::file::place_of_view(&logged.files.file(states::file::NAME));
        let Some(place) = view.filter(|_| self.request.views == Views::Logged) else {
            return Ok(Some(logged));
        };
        let unlogged = match expected {
            Some(expected) => Some(expected.clone()),
            None => self.simulate_without_log(selected, seeds)?,
        };
        let is_like =
            |run: &Run| run.verdict == RunVerdict::Stopped || same_behavior(run, &logged.result);
        if unlogged.as_ref().is_none_or(is_like) || logged.result.verdict == RunVerdict::Stopped {
            return Ok(Some(logged));
        }
        let last = states::file::read(&logged.files.file(states::file::NAME))?.pop();
        let problem = match last {
            Some(slow @ Record::Problem { problem: ViewProblem::Slow { .. }, .. }) => slow,
            // The log of a storm takes much longer than its view, which stops early.
            _ if is_at_limit(&logged.result) => return Ok(Some(logged)),
            _ => Record::Problem { place, problem: ViewProblem::ChangesRun },
        };
        let Some(without) = self.log_once(selected, seeds, Views::Off)? else { return Ok(None) };
        if is_like(&without.result) {
            return Ok(Some(logged));
        }
        let text = [states::file::FIRST_LINE.as_bytes(), &states::file::line(&problem)].concat();
        fs::write(without.files.file(states::file::NAME), text)?;
        Ok(Some(without))
    }

    /// Whether this runner has ended a run early, because two servers kept repeating an exchange.
    pub(crate) fn was_cut_short(&self, run: &Run) -> bool {
        self.request.ends_repeats && run.failure_cause().is(CauseId::MessageStorm)
    }

    /// Whether a failed run is long because two servers keep repeating an exchange.
    pub(crate) fn probe_for_repeats(
        mut self,
        selected: &SelectedTest,
        failure: &Run,
    ) -> io::Result<bool> {
        if !is_slow_to_log(failure) {
            return Ok(false);
        }
        self.request.ends_repeats = true;
        let run = self.simulate_without_log(selected, Seeds::one(failure.seed))?;
        Ok(run.is_some_and(|run| self.was_cut_short(&run)))
    }

    /// Whether the last of the seeds fails in a run that keeps no files.
    pub(crate) fn fails_by_seed(&self, selected: &SelectedTest, seeds: Seeds) -> io::Result<bool> {
        let run = self.simulate_without_log(selected, seeds)?;
        Ok(run.is_some_and(|run| run.verdict.is_failure()))
    }

    fn simulate_without_log(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
    ) -> io::Result<Option<Run>> {
        let files = self.begin_beside(selected, seeds, "unlogged")?;
        let request = TestRequest { only_last: true, ..self.request.clone() };
        let (outcome, _) = self.run_process(selected, seeds, &files, &request)?;
        Ok(outcome.results.into_iter().next_back())
    }

    /// Creates a second folder for a seed whose logged run has one.
    fn begin_beside(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
        purpose: &str,
    ) -> io::Result<RunFiles> {
        self.artifacts.create_named_directory(format!(
            "{}-{purpose}-{}",
            selected.test.name,
            seeds.last()
        ))
    }

    fn log_once(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
        views: Views,
    ) -> io::Result<Option<LoggedRun>> {
        let files = match views {
            Views::Off => self.begin_beside(selected, seeds, "without-view")?,
            _ => self.artifacts.begin(&RunId::simulated(&selected.test.name, seeds.last()))?,
        };
        let request = self.request.clone();
        let request = TestRequest {
            log_file: Some(files.file(LOG_FILE)),
            log_filter: Some(request.log_filter.unwrap_or_else(LogFilter::everything)),
            only_last: true,
            choices: Some(files.file(CHOICES_FILE)),
            views,
            ..request
        };
        let (outcome, output) = self.run_process(selected, seeds, &files, &request)?;
        let Some(mut result) = outcome.results.into_iter().next_back() else { return Ok(None) };
        result.needs_earlier_seeds = seeds.count() != Some(1);
        files.add(&output, &result.report)?;
        // The run may have deviated from the choices that it was told to follow. Keep the original
        // choices, not those of this run.
        if let Some(followed) = &self.request.follow {
            fs::copy(followed, files.file(CHOICES_FILE))?;
        }
        // The process knows only the name of the hunt that plays a scenario file.
        if selected.test.scenario.is_some()
            && let Ok(mut choices) = ChoicesFile::read(&files.file(CHOICES_FILE))
        {
            choices.header.test.clone_from(&selected.test.name);
            choices.write(&files.file(CHOICES_FILE))?;
        }
        Ok(Some(LoggedRun { files, result }))
    }

    /// Whether to keep a result. It must be among the first of its kind, or the shortest so far.
    pub(super) fn reserve_log_slot(&self, selected: &SelectedTest, result: &Run) -> bool {
        match result.verdict {
            RunVerdict::Stopped | RunVerdict::Kit => return false,
            RunVerdict::Pass if !self.keep => return false,
            RunVerdict::Pass => {}
            _ if !self.logs_failures => return false,
            _ => {}
        }
        let mut cause_counts = self.cause_counts.lock().unwrap_or_else(PoisonError::into_inner);
        // The log of such a run takes even longer than the run, and a report needs only one.
        let is_kept = |cause: &String| {
            cause_counts.values().filter_map(|test| test.get(cause)).any(|alike| alike.kept > 0)
        };
        if result.is_over_budget() && is_kept(&result.cause()) {
            return false;
        }
        let cause_counts = cause_counts.entry(selected.test.name.clone()).or_default();
        // Runs that passed are counted separately, so that they leave room for the failures.
        let (passes, limit) = match result.verdict {
            RunVerdict::Pass => (true, MAX_KEPT_RUNS),
            _ if is_slow_to_log(result) => (false, 1),
            _ => (false, MAX_KEPT_PER_CAUSE),
        };
        let alike = cause_counts.values().filter(|kind| kind.is_pass == passes);
        let all: usize = alike.map(|kind| kind.kept).sum();
        let of_this_kind = cause_counts.entry(result.cause()).or_default();
        of_this_kind.is_pass = passes;
        if self.is_stress && of_this_kind.kept > 0 {
            let is_shorter = result.length() < of_this_kind.shortest;
            of_this_kind.shortest = of_this_kind.shortest.min(result.length());
            return is_shorter;
        }
        let room = all < MAX_KEPT_RUNS && of_this_kind.kept < limit;
        of_this_kind.kept += usize::from(room);
        of_this_kind.shortest = result.length();
        room
    }

    /// Simulates the seed again to keep its log. If the second run differs, a note says so.
    pub(crate) fn keep_full_log(&self, selected: &SelectedTest, result: &mut Run) {
        if let Err(error) = self.simulate_and_keep(selected, result) {
            let text = format!("could not save the run's files: {error}");
            result.notes.push(Note::new(NoteId::FilesNotSaved, text));
        }
    }

    fn simulate_and_keep(&self, selected: &SelectedTest, result: &mut Run) -> io::Result<()> {
        let after_seeds = result.after_seeds.filter(|seeds| seeds.count() != Some(1));
        let alone = if result.needs_earlier_seeds { after_seeds } else { None };
        let alone = alone.unwrap_or(Seeds::one(result.seed));
        let Some(mut again) = self.simulate_unless_stopped(selected, alone, result)? else {
            return Ok(());
        };
        if is_cut_short(result, &again.result) {
            let text = "the log has only the beginning of this run, because its replay hit a limit";
            result.notes.push(Note::new(NoteId::FilesNotSaved, text));
        } else if let Some(difference) = describe_difference(result, &again.result)
            && result.verdict != RunVerdict::Differs
        {
            if let Some(after_seeds) = after_seeds {
                let Some(with_others) =
                    self.simulate_unless_stopped(selected, after_seeds, result)?
                else {
                    return Ok(());
                };
                again = with_others;
            }
            result.needs_earlier_seeds = same_behavior(result, &again.result);
            let text = match result.needs_earlier_seeds {
                true => {
                    format!(
                        "without the earlier seeds, the run differs ({difference}): \
                         {STATE_LEAK_HINT}"
                    )
                }
                false => format!("with logging, the run differs: {difference}"),
            };
            result.notes.push(Note::new(NoteId::ReplayDiffers, text));
        }
        again.files.set_report(&result.report)?;
        if !same_behavior(result, &again.result) {
            again.files.remove_outcome()?;
        } else if result.failure_cause().kind == CauseKind::BrokenRule
            && let Some((first, logged)) = result.failed_at.as_mut().zip(again.result.failed_at)
        {
            // Only a run with a log has the real messages behind the rule's facts.
            first.shown_by = logged.shown_by;
        }
        let id = RunId::simulated(&selected.test.name, result.seed);
        self.artifacts.remove_outdated(id.test)?;
        result.files = Some(self.artifacts.replace(again.files, &id)?);
        Ok(())
    }

    fn simulate_unless_stopped(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
        expected: &Run,
    ) -> io::Result<Option<LoggedRun>> {
        Ok(self
            .simulate_like(selected, seeds, Some(expected))?
            .filter(|played| played.result.verdict != RunVerdict::Stopped))
    }
}

pub(crate) fn is_slow_to_log(run: &Run) -> bool {
    run.simulated.as_ref().and_then(|it| it.points).is_some_and(|it| it > MAX_QUICK_POINTS)
}

/// Whether the machine has ended a run. Another run of its seed may end differently.
fn is_at_limit(run: &Run) -> bool {
    let cause = run.failure_cause();
    matches!(run.verdict, RunVerdict::Timeout | RunVerdict::Kit)
        || cause.is(CauseId::TimeLimit)
        || cause.is(CauseId::MemoryLimit)
}

/// Whether the run with a log has stopped at a limit before it could repeat the first run. A run
/// that has used up its real time has no hash, so it cannot show that the two runs differ.
fn is_cut_short(first: &Run, logged: &Run) -> bool {
    let has_hash = |run: &Run| run.simulated.as_ref().is_some_and(|it| it.hash.is_some());
    let is_out_of_time = logged.verdict == RunVerdict::Timeout && !has_hash(logged);
    first.is_over_budget() && is_at_limit(logged) || has_hash(first) && is_out_of_time
}

#[test]
fn a_logged_run_that_runs_out_of_real_time_is_not_said_to_differ() {
    let run = |verdict, hash| {
        let simulated = Some(course::Simulated { hash, ..course::Simulated::default() });
        Run { verdict, simulated, ..Run::default() }
    };
    let first = run(RunVerdict::Fail, Some(1));
    assert!(is_cut_short(&first, &run(RunVerdict::Timeout, None)));
    assert!(!is_cut_short(&first, &run(RunVerdict::Timeout, Some(2))));
    assert!(!is_cut_short(&first, &run(RunVerdict::Pass, Some(2))));
}
