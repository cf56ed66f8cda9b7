//! Reads the results that the runner writes as JSON (`--json`): the fields that the checks need.

use course::{CauseId, Mode, Result, Run, RunVerdict};
use serde::Deserialize;

#[derive(Debug, Default, Clone, Deserialize)]
pub struct Results {
    /// One word for how the runner ended: `passed`, `failed`, `not-built` and so on.
    #[serde(default)]
    pub ended: String,
    #[serde(default)]
    pub mode: Mode,
    /// How many runs of each test were planned. There may be fewer if its processes kept dying.
    #[serde(default)]
    pub runs: u32,
    /// The CPU time of the test processes, in seconds.
    #[serde(default)]
    pub cpu_seconds: f64,
    tests: Vec<TestResults>,
}

#[derive(Debug, Clone, Deserialize)]
struct TestResults {
    name: String,
    #[serde(default)]
    part: String,
    /// The report of a failure, if the grader has asked for it.
    report: Option<String>,
    /// The position of the run that the report describes.
    reported_run: Option<usize>,
    runs: Vec<Run>,
}

/// Whether a run passed. A run that failed on a busy machine counts if it passed when repeated.
pub fn has_passed(run: &Run) -> bool {
    matches!(run.verdict, RunVerdict::Pass | RunVerdict::Busy)
}

impl Results {
    /// Returns the results of these tests, each with its runs.
    pub fn of(tests: &[(&str, &[Run])]) -> Results {
        let tests = tests.iter();
        let tests = tests.map(|(name, runs)| TestResults {
            name: (*name).to_owned(),
            part: String::new(),
            report: None,
            reported_run: None,
            runs: runs.to_vec(),
        });
        Results { tests: tests.collect(), ..Results::default() }
    }

    pub fn read(json: &[u8]) -> Result<Results> {
        Ok(serde_json::from_slice(json)
            .map_err(|error| format!("cannot read the runner's JSON results: {error}"))?)
    }

    /// Whether the runner blames the kit or the machine. It may have left out runs for that reason.
    pub(crate) fn is_kit_fault(&self) -> bool {
        self.ended == "kit-fault"
    }

    /// Like [`Results::all`], without the user's own scenarios.
    pub fn all_of_kit(&self) -> impl Iterator<Item = (&str, &Run)> {
        let tests = self.tests.iter().filter(|test| !test.part.starts_with("scenarios-"));
        tests.flat_map(|test| test.runs.iter().map(|run| (test.name.as_str(), run)))
    }

    /// Whether a test was selected, even if it has no run.
    pub fn lists(&self, test: &str) -> bool {
        self.tests.iter().any(|results| results.name == test)
    }

    /// Returns the runs of a test, or no runs if the test was not run.
    pub fn runs(&self, test: &str) -> &[Run] {
        let found = self.tests.iter().find(|results| results.name == test);
        found.map_or(&[], |results| &results.runs)
    }

    /// Returns the report of a test, and the run that it describes.
    pub fn report(&self, test: &str) -> Option<(&str, &Run)> {
        let TestResults { report, reported_run, runs, .. } =
            self.tests.iter().find(|results| results.name == test)?;
        let run = runs.get(reported_run.unwrap_or(0)).filter(|run| !has_passed(run))?;
        Some((report.as_deref()?, run))
    }

    /// Returns batches in which the runs that have failed a statistical check count as passed,
    /// unless their test has too many of them in all batches together.
    ///
    /// A correct solution fails such a check in at most one run of a thousand. So for any number of
    /// runs, it exceeds this allowance in about one of a million tests, or in fewer.
    pub fn with_chance_excused(batches: &[Results]) -> Vec<Results> {
        let is_chance = |run: &Run| {
            let cause = CauseId::from_id(&run.failure_cause().id);
            run.verdict == RunVerdict::Fail && cause.is_some_and(CauseId::is_statistical)
        };
        let mut excused = batches.to_vec();
        for test in excused.iter_mut().flat_map(|batch| &mut batch.tests) {
            let all = Vec::from_iter(batches.iter().flat_map(|batch| batch.runs(&test.name)));
            let most = (3 + all.len() / 50).min(all.len().div_ceil(2));
            if all.into_iter().filter(|run| is_chance(run)).count() <= most {
                let unlucky = test.runs.iter_mut().filter(|run| is_chance(run));
                unlucky.for_each(|run| run.verdict = RunVerdict::Pass);
            }
        }
        excused
    }

    /// Changes each report, and the message of each failure.
    pub(crate) fn edit_texts(&mut self, edit: impl Fn(&str) -> String) {
        for test in &mut self.tests {
            let messages = test.runs.iter_mut().filter_map(|run| run.what.as_mut());
            for text in messages.chain(&mut test.report) {
                *text = edit(text);
            }
        }
    }

    /// Returns a test that has no run, or "the whole selection" if there are no tests at all. In
    /// both cases, the results do not show whether the tests pass.
    pub fn not_run(&self) -> Option<&str> {
        if self.tests.is_empty() {
            return Some("the whole selection");
        }
        let not_run = self.tests.iter().find(|test| test.runs.is_empty());
        not_run.map(|test| test.name.as_str())
    }

    /// Returns all runs, each with the name of its test.
    pub fn all(&self) -> impl Iterator<Item = (&str, &Run)> {
        self.tests.iter().flat_map(|test| test.runs.iter().map(|run| (test.name.as_str(), run)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Folder;
    use course::RaceSearch;
    use flate2::read::GzDecoder;
    use std::fs::{self, File};

    /// Reads a file that an earlier release wrote. Its path begins with the release's commit.
    fn read_stored(path: &str) -> Vec<u8> {
        let (commit, _) = path.split_once('/').expect("the path begins with a commit");
        let archive = course::root().join(format!("kit/lab/tests/stored/{commit}.tar.gz"));
        let archive = GzDecoder::new(File::open(archive).expect("readable"));
        let folder = Folder::with(&[]);
        tar::Archive::new(archive).unpack(folder.at("")).expect("a valid archive");
        fs::read(folder.at(path)).expect("readable")
    }

    #[test]
    fn a_test_that_was_not_run_is_named() {
        let tests = [("count_2b", &[Run::default()][..]), ("backup_2b", &[])];
        assert_eq!(Results::of(&[]).not_run(), Some("the whole selection"));
        assert_eq!(Results::of(&tests).not_run(), Some("backup_2b"));
        assert_eq!(Results::of(&tests[..1]).not_run(), None);
    }

    #[test]
    fn a_stored_race_is_read() {
        let results = Results::read(&read_stored("eeaa706/results/race.json")).expect("valid");
        let Some(RaceSearch::Found(race)) = &results.tests[0].runs[0].race else {
            panic!("the run has no race")
        };
        assert_eq!(race.before.place, "raft/src/raft.rs:137");
    }

    #[test]
    fn stored_results_are_read() {
        for (file, ended, tests, expected) in [
            ("69c7067/results/results-passed.json", "passed", 3, 3),
            ("69c7067/results/results-failed.json", "failed", 3, 1),
            ("3bc8241/results/results-passed.json", "passed", 3, 3),
            ("3bc8241/results/results-failed.json", "failed", 3, 1),
            ("786efc8/results/results-passed.json", "passed", 4, 4),
            ("786efc8/results/results-failed.json", "failed", 4, 3),
            ("b2e19dd/results/passed.json", "passed", 3, 3),
            ("b2e19dd/results/failed-simulated.json", "failed", 1, 0),
            ("b2e19dd/results/failed-on-threads.json", "failed", 1, 0),
            ("e1ff83c/results/failed-on-threads.json", "failed", 1, 0),
            ("eb60174/results/failed-on-threads.json", "failed", 1, 0),
            ("eb60174/results/mr-failed.json", "failed", 1, 0),
            ("39d43d2/results/denied.json", "failed", 1, 0),
            ("eeaa706/results/race.json", "failed", 1, 0),
            ("46cd361/results/race.json", "failed", 1, 0),
        ] {
            let results = Results::read(&read_stored(file)).expect("valid");
            let passed = results.tests.iter().filter(|it| it.runs.iter().all(has_passed));
            assert_eq!((&*results.ended, results.tests.len()), (ended, tests), "{file}");
            assert_eq!((passed.count(), results.not_run()), (expected, None), "{file}");
        }
        assert!(Results::read(b"make: no such target").is_err());
    }
}
