//! Decides which tests are run on a planted bug, and with how many seeds. The tests begin with few
//! seeds, and get more if they do not find the bug.

use super::record::{Detections, Record, Suite};
use course::LabKind;
use course::{Course, Part, edition};
use std::collections::BTreeMap;
use std::ops::Range;

/// The total number of seeds after each step. The second step is taken if fewer than half of the
/// seeds name the bug, and the third if none does. The last step takes longest, so it is taken only
/// if no test and no scenario of the hunt has named the bug.
pub type SeedCounts = [u32; 4];

/// How many graded tests are run on real threads, and how long each of them may usually take, in
/// seconds.
const REAL_TESTS: usize = 3;
const REAL_SECONDS: u64 = 12;

/// A step of the hunt ends early if its processes keep dying, so the steps have a limit too.
const MAX_HUNT_STEPS: usize = 8;

/// The hunt's first step shows how long a seed takes.
const FIRST_HUNT_SEEDS: u32 = 50;

#[derive(Debug, PartialEq)]
pub struct ZooStep {
    pub suite: Suite,
    pub seeds: Range<u32>,
}

#[derive(Debug)]
pub struct Plan<'p> {
    pub lab: &'p str,
    pub seed_counts: SeedCounts,
    pub rules: &'p [String],
    /// Whether to run the bug on real threads, too. This is done only on the first of its bases.
    pub on_real_threads: bool,
}

/// Returns the numbers for a lab. A seed of Lab 3 or 4 takes several times as long as one of Lab 2.
pub fn seed_counts(lab: &str) -> SeedCounts {
    match LabKind::of(lab) {
        Some(LabKind::Raft | LabKind::Batch) => [4, 10, 40, 200],
        Some(LabKind::Service) => [2, 4, 10, 48],
        _ => [2, 4, 10, 100],
    }
}

pub fn has_hunt(lab: &str) -> bool {
    edition().course.parts.iter().any(|part| part.is_hunt() && part.lab() == lab)
}

/// The CPU time in seconds within which the hunt should find a bug of this lab.
pub fn hunt_budget(lab: &str) -> f64 {
    if LabKind::of(lab) == Some(LabKind::Raft) { 30.0 } else { 60.0 }
}

/// The number of scenarios within which the hunt must name a bug of this lab. It is a count, so
/// that the verdict does not depend on the machine's speed.
fn scenarios_to_name(lab: &str) -> u32 {
    if LabKind::of(lab) == Some(LabKind::Sharded) { 4000 } else { 12_000 }
}

/// Returns about as many seeds as the rest of the hunt's budget allows, unless it has found a
/// failure.
pub fn next_hunt(record: &Record, lab: &str) -> Option<ZooStep> {
    let has_failed = record.of(Suite::Hunt).any(|stage| !stage.failures.is_empty());
    let cpu: f64 = record.of(Suite::Hunt).map(|stage| stage.cpu_seconds).sum();
    let left = hunt_budget(lab) - cpu;
    let done = scenarios_played(record);
    let affordable = (f64::from(done) * left / cpu) as u32;
    let count = affordable.clamp(FIRST_HUNT_SEEDS, FIRST_HUNT_SEEDS.max(done.saturating_mul(100)));
    (left > 0.0 && !has_failed).then_some(ZooStep { suite: Suite::Hunt, seeds: done..done + count })
}

/// Returns the seed with which the hunt goes on. A step may have ended at a failure.
fn scenarios_played(record: &Record) -> u32 {
    let Some(last) = record.of(Suite::Hunt).last() else { return 0 };
    let after_failure = last.failures.iter().map(|failure| failure.seed as u32 + 1).max();
    after_failure.filter(|_| last.runs < last.seeds.len()).unwrap_or(last.seeds.end)
}

impl Plan<'_> {
    /// Returns the next step after those in the record, or `None` if there is none.
    pub fn next(&self, record: &Record) -> Option<ZooStep> {
        let graded = Detections::of(record, Suite::Graded, self.rules);
        let beyond = Detections::of(record, Suite::Beyond, self.rules);
        let is_found = !graded.named.is_empty();
        let is_found_by_tests = is_found || !beyond.named.is_empty();
        let is_hunted = !Detections::of(record, Suite::Hunt, self.rules).named.is_empty();
        let is_early = |step: &ZooStep| step.seeds.end < self.seed_counts[3];
        let more_graded = || self.step_with_more_seeds(Suite::Graded, &graded, false);
        let more_beyond = || self.step_with_more_seeds(Suite::Beyond, &beyond, is_found);
        let last_resort = || {
            let last_seeds = || more_beyond().or_else(more_graded).filter(|_| !is_hunted);
            self.hunt_until_named(record).or_else(last_seeds)
        };
        more_graded()
            .filter(is_early)
            .or_else(|| more_beyond().filter(is_early))
            .or_else(|| last_resort().filter(|_| !is_found_by_tests))
            .or_else(|| {
                let is_open = record.of(Suite::RealThreads).next().is_none();
                (is_open && self.on_real_threads)
                    .then_some(ZooStep { suite: Suite::RealThreads, seeds: 0..1 })
            })
    }

    fn hunt_until_named(&self, record: &Record) -> Option<ZooStep> {
        let is_named = !Detections::of(record, Suite::Hunt, self.rules).named.is_empty();
        let done = scenarios_played(record);
        let end = (done + FIRST_HUNT_SEEDS).max(done * 10).min(scenarios_to_name(self.lab));
        let goes_on = done < end && record.of(Suite::Hunt).count() < MAX_HUNT_STEPS;
        (goes_on && !is_named && has_hunt(self.lab))
            .then_some(ZooStep { suite: Suite::Hunt, seeds: done..end })
    }

    /// Returns a step with more seeds for a suite, if they are needed.
    fn step_with_more_seeds(
        &self,
        suite: Suite,
        kills: &Detections,
        is_found: bool,
    ) -> Option<ZooStep> {
        let [few, more, ..] = self.seed_counts;
        let is_needed = match kills.of {
            of if of < few => true,
            _ if is_found => false,
            of if of < more => !kills.is_usually_named(),
            _ => kills.named.is_empty(),
        };
        let end = self.seed_counts.into_iter().find(|end| *end > kills.of).filter(|_| is_needed)?;
        Some(ZooStep { suite, seeds: kills.of..end })
    }
}

/// Returns the graded tests that are worth a run on real threads. They are the tests that failed
/// most often in simulation, the shortest first. If none failed, they are tests of the bug's part.
/// Long tests are left out, unless all are long.
pub fn real_tests(course: &Course, part: &Part, failures: &BTreeMap<String, usize>) -> Vec<String> {
    let is_of_lab = |it: &Part| !it.is_beyond() && it.lab() == part.lab();
    let of_lab = course.tests().filter(|(it, _)| is_of_lab(it));
    let mut tests: Vec<_> = of_lab.collect();
    let failures_of = |test: &str| failures.get(test).copied().unwrap_or(0);
    let has_failed = tests.iter().any(|(_, test)| failures_of(&test.name) > 0);
    tests.retain(|(it, test)| {
        if has_failed { failures_of(&test.name) > 0 } else { it.name == part.in_course() }
    });
    tests.sort_by_key(|(_, test)| (usize::MAX - failures_of(&test.name), test.seconds));
    let shortest = tests.iter().map(|(_, test)| test.seconds).min().unwrap_or(0);
    let limit = REAL_SECONDS.max(shortest);
    tests.retain(|(_, test)| test.seconds <= limit);
    tests.into_iter().take(REAL_TESTS).map(|(_, test)| test.name.clone()).collect()
}

#[cfg(test)]
mod tests;
