//! Histories as long as those of the labs, with a planted bug in the service. The checker finds
//! each bug, with a witness of a few operations. A verdict takes the same number of steps every
//! time.

#![forbid(unsafe_code)]

mod service;

use linear::{Limits, Verdict};
use service::{Bug, simulated};
use std::cell::Cell;

/// Every bug is found in many histories, and the report is short. In some histories the clients
/// mostly use their own keys, and in others they all share one key.
#[test]
fn every_bug_is_caught() {
    for bug in [Bug::StaleRead, Bug::LostAppend, Bug::AppendTwice, Bug::FutureRead, Bug::OtherOrder]
    {
        for (seed, keys) in (0..20).flat_map(|seed| [(seed, 1), (seed, 4)]) {
            let checked = simulated(seed, keys, Some(bug)).check(&Limits::default());
            let case = format!("{bug:?}, seed {seed}, {keys} keys");
            let violation = checked.verdict.violation();
            let violation = violation.unwrap_or_else(|| panic!("{case}: {:?}", checked.verdict));
            let report = violation.to_string();
            assert!(violation.witness.len() <= 12, "{case}: {report}");
            assert!(violation.is_confirmed, "{report}");
            assert!(report.lines().count() <= 18, "{report}");
            assert!(report.lines().all(|line| line.chars().count() <= 300), "{report}");
        }
    }
}

#[test]
fn without_a_bug_nothing_is_found() {
    for seed in 0..50 {
        for keys in [1, 4] {
            let checked = simulated(seed, keys, None).check(&Limits::default());
            assert!(checked.verdict.is_ok(), "seed {seed}, {keys} keys");
        }
    }
}

#[test]
fn the_same_history_takes_the_same_steps() {
    for bug in [None, Some(Bug::StaleRead)] {
        let check = || simulated(7, 1, bug).check(&Limits::default());
        let (one, other) = (check(), check());
        assert_eq!((one.steps, one.dead_ends), (other.steps, other.dead_ends));
        assert_eq!(one.verdict.violation(), other.verdict.violation());
    }
}

#[test]
fn with_few_steps_the_verdict_is_unknown() {
    let history = simulated(7, 1, Some(Bug::LostAppend));
    let needed = history.check(&Limits::default()).steps;
    for steps in [0, 1, needed / 4, needed / 2] {
        let checked = history.check(&Limits { steps, ..Limits::default() });
        assert!(matches!(checked.verdict, Verdict::Unknown), "{steps} of {needed}");
        assert!(checked.steps <= steps + 100);
    }
}

#[test]
fn when_time_is_up_the_verdict_is_unknown() {
    let asked = Cell::new(0);
    let is_time_up = || {
        asked.set(asked.get() + 1);
        true
    };
    // Without pruning, this would take forever.
    let limits = Limits { is_time_up: Some(&is_time_up), prunes: false, ..Limits::default() };
    let checked = simulated(7, 1, Some(Bug::LostAppend)).check(&limits);
    assert!(matches!(checked.verdict, Verdict::Unknown));
    assert_eq!(asked.get(), 1);
}

#[test]
fn forgetting_dead_ends_changes_no_verdict() {
    for seed in 0..20 {
        for bug in [None, Some(Bug::StaleRead)] {
            let limits = Limits { dead_ends: 0, ..Limits::default() };
            let checked = simulated(seed, 4, bug).check(&limits);
            assert_eq!(checked.verdict.is_ok(), bug.is_none());
            assert_eq!(checked.dead_ends, 0);
        }
    }
}

#[test]
fn without_a_budget_for_the_report_the_verdict_is_the_same() {
    let limits = Limits { report_steps: 0, ..Limits::default() };
    let checked = simulated(3, 4, Some(Bug::OtherOrder)).check(&limits);
    let violation = checked.verdict.violation().expect("the history is not linearizable");
    assert!(violation.to_string().lines().count() < 50);
}
