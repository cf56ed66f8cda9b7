//! The results of one test in one mode: counts of all runs, the failures by cause, and the runs
//! that are retained in full.

use super::statistics::Statistics;
use crate::run::ranges::Ranges;
use crate::run::reproduce::{command_to_reproduce, command_to_show};
use crate::run::select::SelectedTest;
use course::{Mode, Run, RunVerdict};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::mem;
use std::path::PathBuf;
use std::time::Duration;

/// At most this many kinds of failures are distinguished per test.
const MAX_FAILURE_KINDS: usize = 50;

/// The stored fields do not grow with the number of runs. The others describe only the current
/// invocation.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct TestResults<'c> {
    pub name: String,
    pub mode: Mode,
    /// The numbers of the runs that finished. In simulation, the number is the seed.
    pub done: Ranges,
    pub failed: u64,
    /// The runs that failed on a busy machine. They count neither as failures nor as passed.
    pub busy: u64,
    /// The command that shows the first of these failures, whose files are kept.
    #[serde(skip)]
    pub first_busy: Option<String>,
    /// Whether the remaining runs were skipped, because the processes kept dying or a run was over
    /// its budget.
    pub given_up: bool,
    /// How long the runs took, except those in `busy`. In simulation, this is virtual time.
    pub seconds: Statistics,
    /// The runs that did not pass, grouped by cause.
    pub failures: Vec<FailureGroup>,
    #[serde(skip)]
    pub(super) selected: Option<SelectedTest<'c>>,
    /// The retained runs. If these are all runs, they are in the order in which they ended, and a
    /// repetition follows the run that it repeats.
    #[serde(skip)]
    pub runs: Vec<Run>,
    /// The number of runs with each verdict, without repetitions.
    #[serde(skip)]
    verdicts: BTreeMap<RunVerdict, usize>,
}

/// Failures that most likely have the same bug as their cause.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct FailureGroup {
    /// One word for how the runs ended: `FAIL`, `PANIC`.
    pub word: String,
    /// The claim or message of the first of these failures, as reports print it.
    pub what: String,
    /// The text that these failures have in common. They are grouped by it.
    pub cause: String,
    pub count: u64,
    /// The lowest number of a run with this failure.
    pub first: u64,
    /// The shortest of these failures. Its files are kept.
    pub shortest: ShortestFailure,
}

/// The shortest failure of a kind. It is the easiest to understand.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct ShortestFailure {
    /// The length of the run, then its seed or number. If two failures are equally long, the one
    /// with the lower number is kept.
    pub length: (u64, u64),
    pub again: String,
    /// The folder of its files, on the machine that ran it.
    pub files: Option<PathBuf>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenario: Option<ShrunkScenario>,
}

/// The scenario to which a hunt has shrunk its failure.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct ShrunkScenario {
    /// The contents of its file.
    pub text: String,
    /// A seed with which it fails.
    pub seed: u64,
    pub steps: usize,
    pub original_steps: usize,
    /// Whether the search ended because nothing more could be removed.
    pub is_minimal: bool,
    /// How many of the `tried_seeds` failed.
    pub failed_seeds: usize,
    pub tried_seeds: usize,
}

impl<'c> TestResults<'c> {
    pub(super) fn new(selected: SelectedTest<'c>, mode: Mode) -> TestResults<'c> {
        let name = selected.test.name.clone();
        TestResults { name, mode, selected: Some(selected), ..TestResults::default() }
    }

    /// Panics if the results were read from a file, which may name tests of another course.
    pub(crate) fn selected(&self) -> &SelectedTest<'c> {
        self.selected.as_ref().expect("this invocation runs the test")
    }

    /// Counts a run that ended. Returns the files that no count refers to: those of a run that does
    /// not count, or those of a longer failure of the same kind.
    pub(super) fn count_run(&mut self, run: &Run) -> Option<PathBuf> {
        *self.verdicts.entry(run.verdict).or_default() += 1;
        if !run.verdict.is_telling() {
            return run.files.clone();
        }
        self.done.add(run_number(run)..run_number(run).saturating_add(1));
        if run.why_again().is_some() {
            self.busy += 1;
            if self.first_busy.is_some() {
                return run.files.clone();
            }
            self.first_busy = command_to_show(self.selected(), run);
            return None;
        }
        self.count_outcome(run)
    }

    fn count_outcome(&mut self, run: &Run) -> Option<PathBuf> {
        // The virtual time is unknown if the process died.
        if run.simulated.as_ref().is_none_or(|simulated| simulated.virtual_seconds.is_some()) {
            self.seconds.add(run.seconds());
        }
        if run.verdict == RunVerdict::Pass {
            return None;
        }
        self.failed += u64::from(run.verdict.is_failure());
        let again = command_to_reproduce(self.selected(), run);
        let one = FailureGroup {
            word: run.word(),
            what: run.in_brief(),
            cause: run.cause(),
            count: 1,
            first: run_number(run),
            shortest: ShortestFailure {
                length: run.length(),
                again,
                files: run.files.clone(),
                scenario: None,
            },
        };
        self.add_failures(one)
    }

    /// Retains a counted run if it is the shortest failure of its kind, instead of a longer one.
    pub(super) fn retain_if_shortest(&mut self, run: Run) {
        let cause = run.cause();
        let is_shortest =
            |it: &FailureGroup| it.cause == cause && it.shortest.length == run.length();
        if self.failures.iter().any(is_shortest) {
            match self.runs.binary_search_by_key(&cause, Run::cause) {
                Ok(index) => self.runs[index] = run,
                Err(index) => self.runs.insert(index, run),
            }
        }
    }

    /// Decides about the retained run at `index`, which failed on a busy machine. Its repetition
    /// counts instead of it. Without a repetition that has a result, the failure counts.
    pub(crate) fn resolve_busy_run(&mut self, index: usize, repetition: Option<Run>) {
        let decisive = repetition.as_ref().filter(|run| run.verdict.is_telling());
        let decisive = decisive.unwrap_or(&self.runs[index]).clone();
        self.busy -= 1;
        self.count_outcome(&decisive);
        if decisive.verdict == RunVerdict::Pass {
            let failed = mem::replace(&mut self.runs[index].verdict, RunVerdict::Busy);
            *self.verdicts.entry(failed).or_default() -= 1;
            *self.verdicts.entry(RunVerdict::Busy).or_default() += 1;
        }
        if let Some(repetition) = repetition {
            self.runs.insert(index + 1, Run { again: true, ..repetition });
        }
    }

    pub(crate) fn merge(&mut self, other: TestResults) {
        self.done.add_all(&other.done);
        self.failed += other.failed;
        self.busy += other.busy;
        self.given_up |= other.given_up;
        self.seconds.add_all(other.seconds);
        for failures in other.failures {
            self.add_failures(failures);
        }
    }

    /// Adds failures. Returns files that are no longer needed.
    fn add_failures(&mut self, mut other: FailureGroup) -> Option<PathBuf> {
        let is_known = self.failures.iter().any(|known| known.cause == other.cause);
        if !is_known && self.failures.len() >= MAX_FAILURE_KINDS {
            other.what = String::from("other kinds of failures");
            other.cause = other.what.clone();
        }
        let Some(known) = self.failures.iter_mut().find(|known| known.cause == other.cause) else {
            self.failures.push(other);
            return None;
        };
        known.count += other.count;
        if other.first < known.first {
            known.first = other.first;
            known.what = other.what;
        }
        if other.shortest.rank() < known.shortest.rank() {
            mem::swap(&mut known.shortest, &mut other.shortest);
        }
        other.shortest.files
    }

    /// Counts the runs that say something about the solution.
    pub(crate) fn counted_runs(&self) -> u64 {
        self.done.count() - self.busy
    }

    /// Returns the verdict on the test: the worst kind of result of its runs. A failure of any kind
    /// counts as `Fail`. Without a failure, the test is `Stopped` until `expected` runs have ended.
    pub(crate) fn verdict(&self, expected: u32) -> RunVerdict {
        let any = |matches: fn(RunVerdict) -> bool| {
            self.verdicts.iter().any(|(verdict, count)| *count > 0 && matches(*verdict))
        };
        if any(|verdict| verdict == RunVerdict::Kit) {
            RunVerdict::Kit
        } else if any(RunVerdict::is_failure) {
            RunVerdict::Fail
        } else if any(|verdict| verdict == RunVerdict::Undecided) {
            RunVerdict::Undecided
        } else if self.ended_runs() < expected as usize {
            RunVerdict::Stopped
        } else {
            RunVerdict::Pass
        }
    }

    pub(crate) fn ended_runs(&self) -> usize {
        self.verdicts.values().sum::<usize>() - self.runs_with(RunVerdict::Stopped)
    }

    pub(crate) fn runs_not_passed(&self) -> usize {
        self.ended_runs() - self.runs_with(RunVerdict::Pass) - self.runs_with(RunVerdict::Busy)
    }

    /// Returns the runs that count. A repetition replaces the run that it repeats, unless the
    /// repetition was stopped or could not run.
    pub(crate) fn decisive_runs(&self) -> impl Iterator<Item = &Run> {
        let next = self.runs.iter().skip(1).map(Some).chain([None]);
        let says_more = |next: &Run| next.again && next.verdict.is_telling();
        let is_repeated = move |next: Option<&Run>| next.is_some_and(says_more);
        self.runs.iter().zip(next).filter(move |(_, next)| !is_repeated(*next)).map(|(run, _)| run)
    }

    pub(crate) fn cpu(&self) -> Duration {
        self.runs.iter().map(|run| run.cpu).sum()
    }

    pub(crate) fn runs_with(&self, verdict: RunVerdict) -> usize {
        self.verdicts.get(&verdict).copied().unwrap_or(0)
    }
}

/// Returns the number of a run among all runs of its test. In simulation, this is the seed.
fn run_number(run: &Run) -> u64 {
    if run.simulated.is_some() { run.seed } else { u64::from(run.number) - 1 }
}

impl ShortestFailure {
    /// The order in which failures are preferred. The lowest rank is kept, and failures without
    /// files come last.
    fn rank(&self) -> (bool, (u64, u64)) {
        (!self.files.as_ref().is_some_and(|files| files.exists()), self.length)
    }
}
