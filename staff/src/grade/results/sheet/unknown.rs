//! Finds the results that do not show what a part is worth.

use crate::grade::rules::{GradingRules, ScoringUnit};
use crate::grade::sanitize::one_line;
use crate::results::Results;
use course::{Part, Run, RunVerdict, Test, WakeupDelays};
use std::thread::available_parallelism;

/// Under a quota, a test that uses this share of it delays its own threads.
const SHARE_OF_QUOTA: f64 = 0.5;

/// The system counts CPU time in hundredths of a second, so a full load may look a little smaller.
const FULL_LOAD: f64 = 0.9;

/// Returns the reason if these results do not show what a part is worth.
pub(super) fn why_unknown(part: &Part, rules: &GradingRules, found: &[Results]) -> Option<String> {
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
            run.verdict == RunVerdict::Undecided && failures.is_empty() && !has_delayed_itself(run)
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
/// its own, and its own load shows in its CPU time.
fn is_disturbed(run: &Run) -> bool {
    run.why_again().is_some() && !has_delayed_itself(run)
}

fn has_delayed_itself(run: &Run) -> bool {
    let usable = available_parallelism().map_or(1, usize::from) as f64;
    let cores = labos::usage::cores().map_or(usable, f64::from);
    run.lateness.is_some_and(|delays| is_own_load(&delays, cores, usable))
}

/// The runner gives a student the benefit of the doubt whenever a test has used less than half of
/// the machine. A grade must not, because a solution may spin in bursts, or under a CPU quota.
fn is_own_load(delays: &WakeupDelays, cores: f64, usable_cores: f64) -> bool {
    let Some(own_share) = delays.own_share else { return false };
    let share_of_usable = own_share * cores / usable_cores;
    // A test's threads delay another one only while they occupy every core that it may use.
    let covers_delays = delays.delay_share.is_some_and(|late| share_of_usable >= FULL_LOAD * late);
    let fills_quota = usable_cores < cores && share_of_usable >= SHARE_OF_QUOTA;
    fills_quota || covers_delays && !delays.were_others_busy()
}

#[test]
fn a_test_has_delayed_itself_only_if_its_work_explains_the_delays() {
    for (what, [others, own, late], cores, is_own) in [
        ("bursts", [0.0, 0.3, 0.25], 2.0, true),
        ("a pause", [0.0, 0.05, 0.45], 2.0, false),
        ("other programs", [0.9, 0.1, 0.05], 2.0, false),
        ("spinning under a quota", [0.9, 2.0 / 64.0, 0.5], 64.0, true),
        ("waiting under a quota", [0.9, 0.2 / 64.0, 0.05], 64.0, false),
    ] {
        let delays = WakeupDelays {
            others_share: Some(others),
            own_share: Some(own),
            delay_share: Some(late),
            ..WakeupDelays::default()
        };
        assert_eq!(is_own_load(&delays, cores, 2.0), is_own, "{what}");
    }
}
