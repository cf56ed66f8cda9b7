//! The situations that a batch of seeds reached, part by part: in how many runs each situation
//! occurred, and which situations never did, although the reference would have reached them many
//! times.

use crate::report::text::wrapped;
use crate::run::results::{Results, TestResults};
use course::{Part, Reached, ReferenceCoverage, Run, RunVerdict, Situation};
use serde::Serialize;
use std::collections::BTreeMap;

const WIDTH: usize = 100;

/// A situation that never occurred is listed if the reference would have reached it this often.
const MIN_EXPECTED_TO_LIST: f64 = 3.0;

/// A situation is reported as never reached if the reference would surely have reached it this
/// often. A solution that behaves like the reference misses it by chance in only one of e^20
/// batches.
const MIN_EXPECTED_TO_WARN: f64 = 20.0;

#[derive(Debug, Serialize)]
pub(crate) struct PartCoverage {
    runs: usize,
    situations: BTreeMap<Situation, usize>,
    /// The situations that never occurred, with the number of runs in which the reference would
    /// reach them.
    never: BTreeMap<Situation, usize>,
}

/// Returns the situations that each part reached, in course order. Parts whose runs report no
/// situations are left out.
fn by_part<'c>(
    results: &Results<'c>,
    reference: &ReferenceCoverage,
) -> Vec<(&'c Part, PartCoverage)> {
    let reached = |tests| PartCoverage::of(tests, reference);
    let parts = results.parts().filter(|(part, _)| !part.plays_scenarios());
    parts.filter_map(|(part, tests)| Some((part, reached(tests)?))).collect()
}

/// With fewer passes, nothing is reported, so the reference's table need not be read.
pub(crate) fn has_enough_passes(results: &Results) -> bool {
    results.tests.iter().map(count_passed_runs).sum::<usize>() as f64 >= MIN_EXPECTED_TO_WARN
}

/// Names the situations that a part never reached. Only the JSON results count the others.
pub(crate) fn never_reached(results: &Results, reference: &ReferenceCoverage) -> String {
    let parts = by_part(results, reference);
    let mut text = String::new();
    for (part, reached) in &parts {
        for (situation, expected) in &reached.never {
            text += &never_reached_line(part, *situation, *expected, reached.runs);
        }
    }
    text
}

fn never_reached_line(part: &Part, situation: Situation, expected: usize, runs: usize) -> String {
    let why =
        situation.likely_reason_if_missing().map(|why| format!("; {why}")).unwrap_or_default();
    let sentence =
        format!("{situation} (the reference reaches it in about {expected} of {runs} runs){why}");
    let head = format!("never reached in {}: ", part.name);
    wrapped(&sentence, WIDTH, [&head, "        "]).join("\n") + "\n"
}

impl PartCoverage {
    /// Returns `None` if the runs report no situations.
    pub(crate) fn of(tests: &[TestResults], reference: &ReferenceCoverage) -> Option<PartCoverage> {
        let counts = |situation: Situation| {
            let has = |reached: &Reached| reached.has(situation);
            tests.iter().flat_map(reached_per_run).filter(has).count()
        };
        // A run that failed ended early, so no situation is expected of it.
        let sum = |share: &dyn Fn(&str) -> f64| -> f64 {
            let of_test = |test: &TestResults| share(&test.selected().test.name);
            tests.iter().map(|test| count_passed_runs(test) as f64 * of_test(test)).sum()
        };
        let (mut situations, mut never) = (BTreeMap::new(), BTreeMap::new());
        for situation in Situation::ALL {
            let (count, expected) =
                (counts(situation), sum(&|test| reference.share(test, situation)));
            if count > 0 || expected >= MIN_EXPECTED_TO_LIST {
                situations.insert(situation, count);
            }
            if count == 0
                && sum(&|test| reference.lower_bound_share(test, situation)) >= MIN_EXPECTED_TO_WARN
            {
                never.insert(situation, expected.round() as usize);
            }
        }
        let runs: usize = tests.iter().map(|test| reached_per_run(test).count()).sum();
        (runs > 0).then_some(PartCoverage { runs, situations, never })
    }
}

fn reached_per_run(test: &TestResults) -> impl Iterator<Item = Reached> {
    test.runs.iter().filter_map(Run::reached)
}

fn count_passed_runs(test: &TestResults) -> usize {
    let passed = test.runs.iter().filter(|run| run.verdict == RunVerdict::Pass);
    passed.filter(|run| run.reached().is_some()).count()
}

#[cfg(test)]
mod tests;
