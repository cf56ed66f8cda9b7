//! Decides which tests are run on a planted bug, and with how many seeds. The tests begin with few
//! seeds, and get more if they do not find the bug.

use super::record::{Detections, Record, Suite};
use course::{Course, Part};
use std::collections::BTreeMap;
use std::ops::Range;

/// The total number of seeds after each step. The second step is taken if fewer than half of the
/// seeds name the bug. The later steps are taken if no seed names it.
pub type SeedCounts = [u32; 4];

/// How many graded tests are run on real threads, and how long each of them may usually take, in
/// seconds.
const REAL_TESTS: usize = 3;
const REAL_SECONDS: u64 = 12;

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

/// Returns the numbers for a lab. A seed of all graded tests of Lab 2 or 5 takes 0.3 s of CPU, a
/// seed of Lab 3 takes seven times as long, and a seed of Lab 4 takes twice as long as that.
pub fn seed_counts(lab: &str) -> SeedCounts {
    match lab {
        "2" | "5" => [5, 20, 100, 200],
        "3" => [4, 12, 24, 48],
        _ => [2, 6, 20, 100],
    }
}

/// The CPU time in seconds within which the hunt should find a bug of this lab.
pub fn hunt_budget(lab: &str) -> f64 {
    if ["2", "5"].contains(&lab) { 30.0 } else { 60.0 }
}

/// Returns the hunt's next seeds, unless it has found a failure or used up its budget.
pub fn next_hunt(record: &Record, lab: &str) -> Option<ZooStep> {
    more_hunting(record, hunt_budget(lab))
        .filter(|_| record.of(Suite::Hunt).all(|it| it.failures.is_empty()))
}

/// Returns about as many seeds as the rest of the budget allows, from the last failure on.
fn more_hunting(record: &Record, budget: f64) -> Option<ZooStep> {
    let cpu: f64 = record.of(Suite::Hunt).map(|stage| stage.cpu_seconds).sum();
    let last = record.of(Suite::Hunt).last();
    let failed = last.and_then(|it| it.failures.iter().map(|it| it.seed as u32 + 1).max());
    let (done, left) = (failed.or(last.map(|it| it.seeds.end)).unwrap_or(0), budget - cpu);
    let affordable = (f64::from(done) * left / cpu) as u32;
    let count = affordable.clamp(FIRST_HUNT_SEEDS, FIRST_HUNT_SEEDS.max(done.saturating_mul(100)));
    (left > 0.0).then_some(ZooStep { suite: Suite::Hunt, seeds: done..done + count })
}

impl Plan<'_> {
    /// Returns the next step after those in the record, or `None` if there is none.
    pub fn next(&self, record: &Record) -> Option<ZooStep> {
        let graded = Detections::of(record, Suite::Graded, self.rules);
        let beyond = Detections::of(record, Suite::Beyond, self.rules);
        let is_found = !graded.named.is_empty();
        // The graded tests run with the last seeds only if the tests beyond the course do not find
        // the bug either.
        let is_last = |step: &ZooStep| step.seeds.end == self.seed_counts[3];
        let is_found_beyond = !beyond.named.is_empty();
        self.step_with_more_seeds(Suite::Graded, &graded, false)
            .filter(|step| !is_last(step))
            .or_else(|| self.step_with_more_seeds(Suite::Beyond, &beyond, is_found))
            .or_else(|| self.step_with_more_seeds(Suite::Graded, &graded, is_found_beyond))
            .or_else(|| self.hunt_until_named(record).filter(|_| !is_found && !is_found_beyond))
            .or_else(|| {
                let is_open = record.of(Suite::RealThreads).next().is_none();
                (is_open && self.on_real_threads)
                    .then_some(ZooStep { suite: Suite::RealThreads, seeds: 0..1 })
            })
    }

    /// Returns the next step if a single failure that names the bug is enough. The cheapest tests
    /// come first.
    pub fn next_until_named(&self, record: &Record) -> Option<ZooStep> {
        let graded = Detections::of(record, Suite::Graded, self.rules);
        let beyond = Detections::of(record, Suite::Beyond, self.rules);
        let hunted = Detections::of(record, Suite::Hunt, self.rules);
        if [&graded, &beyond, &hunted].iter().any(|kills| !kills.named.is_empty()) {
            return None;
        }
        let next = [
            self.step_with_more_seeds(Suite::Graded, &graded, false),
            self.step_with_more_seeds(Suite::Beyond, &beyond, false),
        ];
        let next = next.into_iter().flatten().min_by_key(|step| step.seeds.end);
        let is_cheap = |step: &ZooStep| step.seeds.start == 0;
        match next {
            Some(step) if is_cheap(&step) => Some(step),
            _ => self.hunt_until_named(record).or(next),
        }
    }

    fn hunt_until_named(&self, record: &Record) -> Option<ZooStep> {
        let is_named = !Detections::of(record, Suite::Hunt, self.rules).named.is_empty();
        // The first failure of a service often does not name the bug.
        let factor = if ["3", "4"].contains(&self.lab) { 2.0 } else { 1.0 };
        more_hunting(record, factor * hunt_budget(self.lab)).filter(|_| !is_named)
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
