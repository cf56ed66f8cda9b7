//! Finds the results that do not show what a part is worth.

use crate::grade::rules::{GradingRules, ScoringUnit};
use crate::grade::sanitize::one_line;
use crate::results::Results;
use course::{Part, Run, RunVerdict, Test};
use std::thread::available_parallelism;

/// A test that uses this share of the cores that it may use can delay its own threads.
const OWN_LOAD: f64 = 0.5;

/// Returns the reason if these results do not show what a part is worth.
pub fn why_unknown(part: &Part, rules: &GradingRules, found: &[Results]) -> Option<String> {
    let scoring = rules.scoring_for(part);
    let of_test = |test: &Test, results: &Results| {
        let runs = results.runs(&test.name);
        let concerned = part
            .tests
            .iter()
            .filter(|other| scoring.each == ScoringUnit::Part || other.name == test.name);
        let failures = concerned.flat_map(|other| deciding(results.runs(&other.name)));
        let failures = Vec::from_iter(failures.filter(|run| run.verdict.is_failure()));
        let is_undecided = |run: &&Run| {
            run.verdict == RunVerdict::Undecided && failures.is_empty() && !fills_quota(run)
        };
        let of_kit = runs.iter().find(|run| run.verdict == RunVerdict::Kit);
        if let Some(Run { what, .. }) = of_kit.or(runs.iter().find(is_undecided)) {
            return Some(format!("{}: {}", test.name, one_line(what.as_deref().unwrap_or(""))));
        }
        // If all runs must pass, one undisturbed failure settles the points.
        let is_lost = scoring.above >= 1.0 && !failures.iter().all(|run| is_disturbed(run));
        if !is_lost && deciding(runs).any(is_disturbed) {
            return Some(format!("the machine was busy when {} ran, and ran again", test.name));
        }
        let ended = runs.iter().filter(|run| !run.again && run.verdict.is_telling()).count();
        let is_cut_short = results.is_kit_fault() && ended < results.runs as usize;
        (is_cut_short && results.lists(&test.name))
            .then(|| format!("a fault of the machine stopped {}", test.name))
    };
    found.iter().find_map(|results| part.tests.iter().find_map(|test| of_test(test, results)))
}

/// Leaves out each run whose repetition has a result, because that counts instead.
fn deciding(runs: &[Run]) -> impl Iterator<Item = &Run> {
    let is_replaced = |position: usize| {
        runs.get(position + 1).is_some_and(|next| next.again && next.verdict.is_telling())
    };
    runs.iter().enumerate().filter(move |(position, _)| !is_replaced(*position)).map(|it| it.1)
}

/// Whether a run has failed, and the machine may be the reason.
///
/// A solution cannot bring that about. Its repetition runs alone, so the other processes are not
/// its own. If it keeps the cores busy itself, the runner sees that in the test's share.
fn is_disturbed(run: &Run) -> bool {
    run.why_again().is_some() && !fills_quota(run)
}

/// Under a CPU quota, as in a container, even a solution that spins has a small share of the
/// machine. The runner cannot tell that from a pause.
fn fills_quota(run: &Run) -> bool {
    let usable = available_parallelism().map_or(1, usize::from);
    let own_share = run.lateness.and_then(|delays| delays.own_share);
    let cores = own_share.zip(labos::usage::cores());
    cores.is_some_and(|(own_share, cores)| fills(own_share, cores.into(), usable as f64))
}

fn fills(own_share: f64, cores: f64, usable_cores: f64) -> bool {
    usable_cores < cores && own_share * cores >= OWN_LOAD * usable_cores
}

#[test]
fn only_a_test_that_uses_half_of_a_quota_fills_it() {
    assert!(fills(2.0 / 64.0, 64.0, 2.0));
    assert!(!fills(0.2 / 64.0, 64.0, 2.0));
    assert!(!fills(0.5, 2.0, 2.0), "without a quota, the runner has compared the shares");
}
