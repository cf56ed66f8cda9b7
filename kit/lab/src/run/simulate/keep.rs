//! Simulates seeds again to keep their whole log: on demand (`lab replay`), and for the first
//! failures of each kind.

use super::{difference, is_same};
use crate::run::artifacts::{CHOICES, KEPT_RUNS, LOG, RunFiles, RunId};
use crate::run::runner::Runner;
use crate::select::SelectedTest;
use course::{LogFilter, Run, RunVerdict, Seeds, TestRequest};
use std::fs;
use std::io;
use std::sync::PoisonError;

/// At most this many failures of one kind are kept per test.
const KEPT_OF_A_KIND: usize = 3;

/// The explanation if a seed behaves differently without the seeds before it.
const NEEDS_EARLIER_SEEDS: &str =
    "state leaks from one seed to the next, usually through a `static`";

/// The result and the files of a seed that was simulated with its log.
pub struct Played {
    /// The files of the run. The caller decides whether to keep them.
    pub files: RunFiles,
    pub result: Run,
}

impl Runner<'_> {
    /// Simulates the seeds in one process. The last seed is logged in full, or as `LOG` specifies.
    /// Returns `None` if all runs were stopped before it began.
    pub fn play(&self, selected: &SelectedTest, seeds: Seeds) -> io::Result<Option<Played>> {
        let files = self.artifacts.begin(&RunId::simulated(&selected.test.name, seeds.last()))?;
        let request = self.request.clone();
        let request = TestRequest {
            log_file: Some(files.file(LOG)),
            log_filter: Some(request.log_filter.unwrap_or_else(LogFilter::everything)),
            only_last: true,
            choices: Some(files.file(CHOICES)),
            ..request
        };
        let (settlement, output) = self.run_process(selected, seeds, &files, &request)?;
        let Some(mut result) = settlement.results.into_iter().next_back() else { return Ok(None) };
        result.needs_earlier_seeds = seeds.count() != Some(1);
        files.add(&output, &result.report)?;
        // The run may have deviated from the choices that it was told to follow. Keep the original
        // choices, not those of this run.
        if let Some(followed) = &self.request.follow {
            fs::copy(followed, files.file(CHOICES))?;
        }
        Ok(Some(Played { files, result }))
    }

    /// Whether to keep a result. It must be among the first of its kind, or the shortest so far.
    pub(super) fn shall_be_kept(&self, selected: &SelectedTest, result: &Run) -> bool {
        match result.verdict {
            RunVerdict::Stopped | RunVerdict::Kit => return false,
            RunVerdict::Pass if !self.keep => return false,
            _ => {}
        }
        let mut kinds = self.kinds.lock().unwrap_or_else(PoisonError::into_inner);
        let kinds = kinds.entry(selected.test.name.clone()).or_default();
        // Runs that passed are counted separately, so that they leave room for the failures.
        let (passes, limit) = match result.verdict {
            RunVerdict::Pass => (true, KEPT_RUNS),
            _ => (false, KEPT_OF_A_KIND),
        };
        let alike = kinds.values().filter(|kind| kind.is_pass == passes);
        let all: usize = alike.map(|kind| kind.kept).sum();
        let of_this_kind = kinds.entry(result.cause()).or_default();
        of_this_kind.is_pass = passes;
        if self.is_stress && of_this_kind.kept > 0 {
            let is_shorter = result.length() < of_this_kind.shortest;
            of_this_kind.shortest = of_this_kind.shortest.min(result.length());
            return is_shorter;
        }
        let room = all < KEPT_RUNS && of_this_kind.kept < limit;
        of_this_kind.kept += usize::from(room);
        of_this_kind.shortest = result.length();
        room
    }

    /// Simulates the seed again to keep its log. If the second run differs, a note says so.
    pub(super) fn keep_whole(&self, selected: &SelectedTest, result: &mut Run) {
        if let Err(error) = self.play_and_keep(selected, result) {
            result.notes.push(format!("could not save the run's files: {error}"));
        }
    }

    fn play_and_keep(&self, selected: &SelectedTest, result: &mut Run) -> io::Result<()> {
        let after_seeds = result.after_seeds.filter(|seeds| seeds.count() != Some(1));
        let alone = if result.needs_earlier_seeds { after_seeds } else { None };
        let alone = alone.unwrap_or(Seeds::one(result.seed));
        let Some(mut again) = self.play_unstopped(selected, alone)? else { return Ok(()) };
        if let Some(difference) = difference(result, &again.result)
            && result.verdict != RunVerdict::Differs
        {
            if let Some(after_seeds) = after_seeds {
                let Some(with_others) = self.play_unstopped(selected, after_seeds)? else {
                    return Ok(());
                };
                again = with_others;
            }
            result.needs_earlier_seeds = is_same(result, &again.result);
            result.notes.push(match result.needs_earlier_seeds {
                true => {
                    format!(
                        "without the earlier seeds, the run differs ({difference}): \
                         {NEEDS_EARLIER_SEEDS}"
                    )
                }
                false => format!("with logging, the run differs: {difference}"),
            });
        }
        again.files.set_report(&result.report)?;
        if !is_same(result, &again.result) {
            again.files.forget_outcome()?;
        }
        let id = RunId::simulated(&selected.test.name, result.seed);
        result.files = Some(self.artifacts.replace(again.files, &id)?);
        Ok(())
    }

    fn play_unstopped(&self, selected: &SelectedTest, seeds: Seeds) -> io::Result<Option<Played>> {
        Ok(self
            .play(selected, seeds)?
            .filter(|played| played.result.verdict != RunVerdict::Stopped))
    }
}
