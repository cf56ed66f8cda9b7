//! The results of the tests on a planted bug so far. Each combination of a bug and a base has its
//! own file, so that an interrupted run of the whole zoo can continue.

use course::{Cause, Result, Run, about};
use serde::{Deserialize, Serialize};
use staff::results::{Results, has_passed};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::ops::Range;
use std::path::Path;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Suite {
    /// The graded tests of a lab, simulated.
    Graded,
    /// The tests of a lab that go beyond the course, simulated.
    Beyond,
    /// Some graded tests of a lab, once on real threads.
    RealThreads,
    /// The hunt of the bug's part.
    Hunt,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Record {
    /// A hash of the tree in which the stages were run.
    pub fingerprint: String,
    pub stages: Vec<Stage>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Stage {
    pub suite: Suite,
    /// The seeds of each test. On real threads this is `0..1`, for the only run.
    pub seeds: Range<u32>,
    pub runs: usize,
    pub failures: Vec<Failure>,
    pub cpu_seconds: f64,
    /// How often the bug took effect, as far as it was counted.
    pub fired: u64,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Failure {
    pub test: String,
    pub seed: u64,
    /// The id of the failure's cause.
    #[serde(rename = "claim")]
    pub cause: String,
    /// The ids of the likely causes that the report adds.
    #[serde(default)]
    pub suspects: Vec<String>,
}

impl Stage {
    /// Reads a stage from results. A run that failed only on a busy machine counts as passed.
    pub fn of(suite: Suite, seeds: Range<u32>, results: &Results, fired: u64) -> Stage {
        let failed = results.all().filter(|(_, run)| !has_passed(run));
        let failure = |(test, run): (&str, &Run)| {
            let Cause { id, suspects, .. } = run.failure_cause();
            Failure { test: test.to_owned(), seed: run.seed, cause: id, suspects }
        };
        let failures = failed.map(failure).collect();
        let (runs, cpu_seconds) = (results.all().count(), results.cpu_seconds);
        Stage { suite, seeds, runs, failures, cpu_seconds, fired }
    }
}

impl Record {
    /// Reads the record in a file, whatever tree it belongs to. Returns `None` if there is none.
    pub fn kept(file: &Path) -> Option<Record> {
        serde_json::from_slice(&fs::read(file).ok()?).ok()
    }

    /// Reads the record in a file. If there is none, or if it belongs to another tree, returns an
    /// empty one.
    pub fn read(file: &Path, fingerprint: &str) -> Record {
        let kept = Record::kept(file).filter(|record| record.fingerprint == fingerprint);
        kept.unwrap_or_else(|| Record { fingerprint: fingerprint.to_owned(), stages: Vec::new() })
    }

    pub fn write(&self, file: &Path) -> Result<()> {
        let json = serde_json::to_vec_pretty(self).expect("a record is plain data");
        write_atomically(file, &json).map_err(about(file))
    }

    pub fn of(&self, suite: Suite) -> impl Iterator<Item = &Stage> {
        self.stages.iter().filter(move |stage| stage.suite == suite)
    }

    /// How often the bug took effect, as far as it was counted.
    pub fn fired(&self) -> u64 {
        self.stages.iter().map(|stage| stage.fired).sum()
    }
}

/// The failures with which a suite caught a bug.
#[derive(Debug, Default, PartialEq)]
pub struct Detections {
    /// The number of seeds that the tests were run with.
    pub of: u32,
    /// The seeds on which a failure names the bug.
    pub named: BTreeSet<u64>,
    /// The seeds on which some test fails.
    pub any: BTreeSet<u64>,
    /// The first failure that names the bug. If none does, this is the first failure.
    pub first: Option<Failure>,
    /// The number of seeds on which each test names the bug. If no test names it, all failures
    /// count.
    pub seeds_per_test: BTreeMap<String, usize>,
    pub causes: BTreeMap<String, usize>,
}

impl Detections {
    /// Reads the failures of a suite from a record. `rules` are the causes that name the bug.
    pub fn of(record: &Record, suite: Suite, rules: &[String]) -> Detections {
        let of = record.of(suite).map(|stage| stage.seeds.end - stage.seeds.start).sum();
        let mut kills = Detections { of, ..Detections::default() };
        let failures: Vec<&Failure> = record.of(suite).flat_map(|stage| &stage.failures).collect();
        let names_it = |failure: &Failure| {
            rules.iter().any(|rule| *rule == failure.cause || failure.suspects.contains(rule))
        };
        let telling: Vec<&Failure> =
            failures.iter().copied().filter(|failure| names_it(failure)).collect();
        kills.named = telling.iter().map(|failure| failure.seed).collect();
        kills.any = failures.iter().map(|failure| failure.seed).collect();
        for failure in &failures {
            *kills.causes.entry(failure.cause.clone()).or_default() += 1;
        }
        let telling = if telling.is_empty() { failures } else { telling };
        // Among the failures with the lowest seed, this is the test that comes first in the course.
        kills.first = telling.iter().min_by_key(|failure| failure.seed).copied().cloned();
        for failure in telling {
            *kills.seeds_per_test.entry(failure.test.clone()).or_default() += 1;
        }
        kills
    }

    /// The share of the seeds on which a failure names the bug, or 0 without seeds.
    pub fn rate(&self) -> f64 {
        if self.of == 0 { 0.0 } else { self.named.len() as f64 / f64::from(self.of) }
    }

    /// Whether a failure names the bug on at least half of the seeds.
    pub fn is_usually_named(&self) -> bool {
        self.named.len() * 2 >= self.of as usize
    }

    /// Whether a failure names the bug on one of the first `seeds` seeds.
    pub fn is_named_within(&self, seeds: u32) -> bool {
        self.named.first().is_some_and(|first| *first < u64::from(seeds))
    }

    /// Lists the causes, the most frequent first, with the number of failures for each.
    pub fn causes(&self) -> String {
        let mut causes: Vec<_> = self.causes.iter().collect();
        causes.sort_by_key(|(_, count)| usize::MAX - **count);
        let causes = causes.iter().map(|(cause, count)| format!("{cause} ({count})"));
        causes.collect::<Vec<_>>().join("; ")
    }
}

/// Writes a file in one step, so that nobody sees half of it.
pub fn write_atomically(file: &Path, text: &[u8]) -> io::Result<()> {
    let unfinished = file.with_extension("unfinished");
    fs::create_dir_all(file.with_file_name(""))?;
    fs::write(&unfinished, text)?;
    fs::rename(&unfinished, file)
}

#[cfg(test)]
mod tests;
