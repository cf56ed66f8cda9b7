//! The results of a command that runs tests: the runs of each test, its status, and points.
//!
//! Serialized, the results are the file of `lab stress` or `lab hunt`, which can be merged with
//! those of other machines. `report::json` derives the file of `lab test` from them.

mod per_test;
mod statistics;

pub(crate) use per_test::{FailureGroup, ShrunkScenario, TestResults};

use crate::run::select::SelectedTest;
use course::{Error, Exit, Mode, Part, RELEASE, Result, Run, RunShare, RunVerdict};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Increases when the meaning of a stored field changes.
const FORMAT_VERSION: u32 = 1;

/// All runs of one invocation, or of several together.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Results<'c> {
    version: u32,
    /// Results can be merged only if they have the same setup.
    #[serde(flatten)]
    pub setup: RunSetup,
    /// The share of the runs that these results contain, if other machines perform the rest.
    pub share: RunShare,
    /// The time until the last run ended, in seconds. The times of several machines are added up.
    pub wall_seconds: f64,
    /// The tests of the first mode in course order, then those of the next mode.
    pub tests: Vec<TestResults<'c>>,
    #[serde(skip)]
    pub retention: Retention,
    /// When this invocation began to run tests.
    #[serde(skip, default = "Instant::now")]
    pub began: Instant,
    /// The time that the runs before `began` took.
    #[serde(skip)]
    earlier_seconds: f64,
}

/// Which runs the results retain in full. All runs are counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Retention {
    /// For a bounded number of runs, as in `lab test`.
    AllRuns,
    /// For any number of runs, as in `lab stress`: the shortest failure of each kind.
    #[default]
    ShortestFailures,
}

/// What was run, and on which code.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct RunSetup {
    /// The words that selected the tests: `2C`.
    pub asked: Vec<String>,
    /// The total number of runs of each test, on all machines together. `None` if it is unlimited.
    pub runs: Option<u32>,
    /// The seed of the first scenario, if these are the results of a hunt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hunt_from: Option<u32>,
    pub kit_version: String,
    pub code: String,
    /// The user's settings that affect a run: `PREEMPT=0.3`.
    pub settings: Vec<String>,
    /// The commit, if there is one: `1a2b3c4`, or `1a2b3c4 and changes`.
    pub commit: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct Score {
    pub tests: usize,
    pub passed: usize,
    pub points: u32,
    pub points_possible: u32,
}

/// Groups runs that failed alike, and so most likely have the same bug ([`Run::cause`]). The groups
/// are in the order of their first runs.
pub(crate) fn group_by_cause<T>(
    items: impl Iterator<Item = T>,
    run: impl Fn(&T) -> &Run,
) -> Vec<Vec<T>> {
    let mut groups: Vec<(String, Vec<T>)> = Vec::new();
    for item in items {
        let cause = run(&item).cause();
        match groups.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, group)) => group.push(item),
            None => groups.push((cause, vec![item])),
        }
    }
    groups.into_iter().map(|(_, group)| group).collect()
}

impl<'c> Results<'c> {
    /// Returns empty results that retain all runs, for `runs` runs of each test.
    pub(crate) fn new(tests: &[SelectedTest<'c>], mode: Mode, runs: u32) -> Results<'c> {
        let setup = RunSetup { runs: Some(runs), ..RunSetup::default() };
        let results = Results::unbounded(tests, &[mode], setup, RunShare::WHOLE);
        Results { retention: Retention::AllRuns, ..results }
    }

    /// Returns empty results whose size does not depend on the number of runs.
    pub(crate) fn unbounded(
        tests: &[SelectedTest<'c>],
        modes: &[Mode],
        setup: RunSetup,
        share: RunShare,
    ) -> Results<'c> {
        let in_mode = |&mode| tests.iter().map(move |selected| TestResults::new(*selected, mode));
        Results {
            version: FORMAT_VERSION,
            setup,
            share,
            wall_seconds: 0.0,
            tests: modes.iter().flat_map(in_mode).collect(),
            retention: Retention::ShortestFailures,
            began: Instant::now(),
            earlier_seconds: 0.0,
        }
    }

    /// Reads stored results. The error says what is wrong with the file.
    pub(crate) fn read(file: &Path) -> Result<Results<'c>> {
        let text =
            fs::read(file).map_err(|error| Error::usage(format!("{}: {error}", file.display())))?;
        refuse_other_format(file, &text)?;
        let results: Results = serde_json::from_slice(&text).map_err(|error| {
            Error::usage(format!("{} is not a file of stress results: {error}", file.display()))
        })?;
        let more_than_all =
            |test: &&TestResults| test.failed.saturating_add(test.busy) > test.done.count();
        match results.tests.iter().find(more_than_all) {
            Some(TestResults { name, .. }) => {
                Err(Error::usage(format!("{}: {name} has more failures than runs", file.display())))
            }
            None => Ok(results),
        }
    }

    /// Continues from earlier results of the same tests.
    pub(crate) fn resume_from(&mut self, earlier: Results) {
        self.wall_seconds = earlier.wall_seconds;
        self.tests.iter_mut().zip(earlier.tests).for_each(|(test, earlier)| test.merge(earlier));
    }

    /// Adds the results of another share of the same tests.
    pub(crate) fn merge(&mut self, other: Results) {
        self.wall_seconds += other.wall_seconds;
        self.tests.iter_mut().zip(other.tests).for_each(|(test, other)| test.merge(other));
    }

    /// Called when runs begin. The time since the last run does not count.
    pub(crate) fn begin(&mut self) {
        self.earlier_seconds = self.wall_seconds;
        self.began = Instant::now();
    }

    /// Adds a run of a test. Returns kept files that are no longer needed.
    pub(crate) fn add(&mut self, test: usize, mut run: Run) -> Option<PathBuf> {
        self.wall_seconds = self.earlier_seconds + self.began.elapsed().as_secs_f64();
        let unneeded = self.tests[test].count_run(&run);
        if self.retention == Retention::ShortestFailures {
            self.tests[test].retain_if_shortest(run);
            return unneeded;
        }
        // The reports of a thousand failures would fill the memory.
        if run.files.is_none() && self.runs_per_test() > 1 {
            run.report = String::new();
        }
        self.tests[test].runs.push(run);
        None
    }

    /// How often each test runs, on all machines together. In simulation, this is the number of
    /// seeds.
    pub(crate) fn runs_per_test(&self) -> u32 {
        self.setup.runs.unwrap_or(u32::MAX)
    }

    /// Returns the numbers of the runs that these results should contain for each test.
    pub(crate) fn run_numbers(&self) -> Range<u64> {
        self.run_numbers_of(self.share)
    }

    pub(crate) fn run_numbers_of(&self, share: RunShare) -> Range<u64> {
        let first = self.setup.hunt_from.unwrap_or(0);
        let numbers = share.run_numbers(self.runs_per_test().min(u32::MAX - first));
        u64::from(first) + numbers.start..u64::from(first) + numbers.end
    }

    /// The lowest number of a run that some test lacks, or the end of the numbers.
    pub(crate) fn first_missing_run(&self) -> u64 {
        let numbers = self.run_numbers();
        let first_gaps = self
            .tests
            .iter()
            .filter_map(|test| test.done.gaps_within(numbers.clone()).first().map(|gap| gap.start));
        first_gaps.min().unwrap_or(numbers.end)
    }

    pub(crate) fn is_hunt(&self) -> bool {
        self.setup.hunt_from.is_some()
    }

    /// Returns the modes of the tests, in order.
    pub(crate) fn modes(&self) -> Vec<Mode> {
        self.tests.chunk_by(|one, next| one.mode == next.mode).map(|tests| tests[0].mode).collect()
    }

    /// Whether each test is simulated with more than one seed.
    pub(crate) fn has_many_seeds(&self) -> bool {
        self.tests.iter().all(|test| test.mode == Mode::Sim) && self.runs_per_test() > 1
    }

    /// Adds up a count over all tests.
    pub(crate) fn sum<T: std::iter::Sum>(&self, count: impl Fn(&TestResults<'c>) -> T) -> T {
        self.tests.iter().map(count).sum()
    }

    /// Counts the runs of this invocation that have this verdict.
    pub(crate) fn runs_with(&self, verdict: RunVerdict) -> usize {
        self.sum(|test| test.runs_with(verdict))
    }

    /// Counts the runs that have a result, including those of earlier invocations.
    pub(crate) fn finished_runs(&self) -> u64 {
        self.sum(|test| test.done.count())
    }

    pub(crate) fn expected_runs(&self) -> usize {
        self.tests.len() * self.runs_per_test() as usize
    }

    pub(crate) fn tests_with(&self, verdict: RunVerdict) -> usize {
        self.tests.iter().filter(|test| test.verdict(self.runs_per_test()) == verdict).count()
    }

    pub(crate) fn parts(&self) -> impl Iterator<Item = (&'c Part, &[TestResults<'c>])> {
        let parts =
            self.tests.chunk_by(|one, next| one.selected().part.name == next.selected().part.name);
        parts.map(|tests| (tests[0].selected().part, tests))
    }

    pub(crate) fn by_part(&self) -> Vec<(&'c Part, Score)> {
        self.parts().map(|(part, tests)| (part, self.score_of(tests))).collect()
    }

    pub(crate) fn total_score(&self) -> Score {
        self.score_of(&self.tests)
    }

    pub(crate) fn score_of(&self, tests: &[TestResults]) -> Score {
        let passed =
            || tests.iter().filter(|test| test.verdict(self.runs_per_test()) == RunVerdict::Pass);
        Score {
            tests: tests.len(),
            passed: passed().count(),
            points: passed().map(|test| test.selected().test.points).sum(),
            points_possible: tests.iter().map(|test| test.selected().test.points).sum(),
        }
    }

    pub(crate) fn cpu(&self) -> Duration {
        self.sum(TestResults::cpu)
    }

    /// Returns the largest peak memory of a test process, with its test.
    pub(crate) fn peak_memory(&self) -> Option<(&TestResults<'c>, u64)> {
        let peak = |test: &TestResults| test.runs.iter().map(|run| run.peak_memory).max();
        let peaks = self.tests.iter().filter_map(|test| Some((test, peak(test)?)));
        peaks.max_by_key(|(_, peak)| *peak)
    }

    /// Returns the exit code of a command that needs all of its runs.
    pub(crate) fn exit(&self, interrupted_by: Option<i32>) -> Exit {
        let any = |verdict| self.tests_with(verdict) > 0;
        match interrupted_by {
            Some(signal) if self.sum(TestResults::ended_runs) < self.expected_runs() => {
                Exit::Interrupted(signal)
            }
            _ if any(RunVerdict::Kit) => Exit::KitFault,
            _ if any(RunVerdict::Fail) => Exit::Failed,
            _ if any(RunVerdict::Undecided) || any(RunVerdict::Stopped) => Exit::Undecided,
            _ => Exit::Passed,
        }
    }

    /// Returns the tests without a run that counts. Nothing is known about them.
    pub(crate) fn untested(&self) -> impl Iterator<Item = &TestResults<'c>> {
        self.tests.iter().filter(|test| test.counted_runs() == 0)
    }

    /// Returns the exit code of a command that may stop at any time. It passes if nothing has
    /// failed and each test has run. A share may have no runs to do, if there are more shares than
    /// runs.
    pub(crate) fn exit_of_search(&self) -> Exit {
        let is_unfinished = self.untested().next().is_some() && !self.run_numbers().is_empty();
        match self.exit_by_failures() {
            Exit::Passed if is_unfinished => Exit::Undecided,
            exit => exit,
        }
    }

    /// Returns the exit code if only failures decide.
    pub(crate) fn exit_by_failures(&self) -> Exit {
        let undecided = RunVerdict::Undecided.to_string();
        let failures = || self.tests.iter().flat_map(|test| &test.failures);
        match failures().next() {
            None if self.runs_with(RunVerdict::Kit) > 0 => Exit::KitFault,
            None => Exit::Passed,
            Some(_) if failures().all(|failures| failures.word == undecided) => Exit::Undecided,
            Some(_) => Exit::Failed,
        }
    }
}

/// Refuses a file in another format, which may lack fields that this format needs.
fn refuse_other_format(file: &Path, text: &[u8]) -> Result<()> {
    let stored: Value = serde_json::from_slice(text).unwrap_or_default();
    let version = stored["version"].as_u64().unwrap_or(u64::from(FORMAT_VERSION));
    if version == u64::from(FORMAT_VERSION) {
        return Ok(());
    }
    let kit = stored["kit_version"].as_str().map(|kit| format!("kit {kit}"));
    Err(Error::usage(format!(
        "{} has format {version}, but lab {RELEASE} reads format {FORMAT_VERSION}: use the lab of \
         {}, which wrote it",
        file.display(),
        kit.unwrap_or(String::from("another kit"))
    )))
}

#[test]
fn both_retentions_count_the_same_and_only_one_grows() {
    let course = crate::sample::course();
    let tests = &crate::sample::all(&course)[..1];
    let mut bounded = Results::new(tests, Mode::Os, 100);
    let mut unbounded =
        Results::unbounded(tests, &[Mode::Os], RunSetup::default(), RunShare::WHOLE);
    for number in 1..=100 {
        let verdict = if number % 10 == 0 { RunVerdict::Fail } else { RunVerdict::Pass };
        let run = crate::sample::run(verdict, number, number.abs_diff(40).into());
        bounded.add(0, run.clone());
        unbounded.add(0, run);
    }
    let stored = |results: &Results| serde_json::to_value(&results.tests).expect("valid JSON");
    assert_eq!(stored(&bounded), stored(&unbounded));
    assert_eq!((bounded.tests[0].failed, bounded.tests[0].runs.len()), (10, 100));
    assert_eq!(unbounded.tests[0].runs.iter().map(|run| run.number).collect::<Vec<_>>(), [40]);
}
