//! The situations that a batch of seeds reached, part by part: in how many runs each situation
//! occurred, and which situations never did, although the reference would have reached them many
//! times.

use crate::run::results::{Results, TestResults};
use crate::text::wrapped;
use course::{Part, Reached, Reference, Run, RunVerdict, Situation};
use serde::Serialize;
use std::collections::BTreeMap;

const WIDTH: usize = 100;

/// A situation that never occurred is listed if the reference would have reached it this often.
const LISTED: f64 = 3.0;

/// A situation is reported as never reached if the reference would surely have reached it this
/// often. A solution that behaves like the reference misses it by chance in only one of e^20
/// batches.
const EXPECTED: f64 = 20.0;

#[derive(Debug, Serialize)]
pub struct PartReached {
    runs: usize,
    situations: BTreeMap<Situation, usize>,
    /// The situations that never occurred, with the number of runs in which the reference would
    /// reach them.
    never: BTreeMap<Situation, usize>,
}

/// Returns the situations that each part reached, in course order. Parts whose runs report no
/// situations are left out.
fn by_part<'c>(results: &Results<'c>, reference: &Reference) -> Vec<(&'c Part, PartReached)> {
    let reached = |tests| PartReached::of(tests, reference);
    results.parts().filter_map(|(part, tests)| Some((part, reached(tests)?))).collect()
}

/// Returns a paragraph for each part, with the number of runs in which each situation occurred.
pub fn lines(results: &Results, reference: &Reference) -> String {
    let parts = by_part(results, reference);
    let width = parts.iter().map(|(part, _)| part.name.len()).max().unwrap_or(0);
    let mut text = String::new();
    for (part, reached) in parts.iter().filter(|(_, reached)| !reached.situations.is_empty()) {
        let (runs, counts) = (reached.runs, &reached.situations);
        let items = counts.iter().map(|(situation, count)| format!("{situation} {count}"));
        let head = format!("reached {:<width$}  in {runs} runs: ", part.name);
        text += &paragraph(&head, items);
    }
    for (part, reached) in &parts {
        for (situation, expected) in &reached.never {
            text += &never(part, *situation, *expected, reached.runs);
        }
    }
    text
}

fn never(part: &Part, situation: Situation, expected: usize, runs: usize) -> String {
    let why = situation.why_never().map(|why| format!("; {why}")).unwrap_or_default();
    let sentence =
        format!("{situation} (the reference reaches it in about {expected} of {runs} runs){why}");
    let head = format!("never reached in {}: ", part.name);
    lines_of(&head, &sentence)
}

impl PartReached {
    /// Returns `None` if the runs report no situations.
    pub fn of(tests: &[TestResults], reference: &Reference) -> Option<PartReached> {
        let counts = |situation: Situation| {
            let has = |reached: &Reached| reached.has(situation);
            tests.iter().flat_map(known).filter(has).count()
        };
        // A run that failed ended early, so no situation is expected of it.
        let sum = |share: &dyn Fn(&str) -> f64| -> f64 {
            let of_test = |test: &TestResults| share(&test.selected().test.name);
            tests.iter().map(|test| passed(test) as f64 * of_test(test)).sum()
        };
        let (mut situations, mut never) = (BTreeMap::new(), BTreeMap::new());
        for situation in Situation::ALL {
            let (count, expected) =
                (counts(situation), sum(&|test| reference.share(test, situation)));
            if count > 0 || expected >= LISTED {
                situations.insert(situation, count);
            }
            if count == 0 && sum(&|test| reference.sure_share(test, situation)) >= EXPECTED {
                never.insert(situation, expected.round() as usize);
            }
        }
        let runs: usize = tests.iter().map(|test| known(test).count()).sum();
        (runs > 0).then_some(PartReached { runs, situations, never })
    }
}

fn known(test: &TestResults) -> impl Iterator<Item = Reached> {
    test.runs.iter().filter_map(Run::reached)
}

fn passed(test: &TestResults) -> usize {
    let passed = test.runs.iter().filter(|run| run.verdict == RunVerdict::Pass);
    passed.filter(|run| run.reached().is_some()).count()
}

/// Joins items into lines of limited width, without breaking an item. All lines but the first are
/// indented.
fn paragraph(head: &str, items: impl Iterator<Item = String>) -> String {
    let whole: Vec<String> = items.map(|item| item.replace(' ', "\u{a0}")).collect();
    lines_of(head, &whole.join(", ")).replace('\u{a0}', " ")
}

fn lines_of(head: &str, text: &str) -> String {
    wrapped(text, WIDTH, [head, "        "]).join("\n") + "\n"
}

#[cfg(test)]
mod tests;
