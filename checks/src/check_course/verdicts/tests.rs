//! A test is accepted if all its runs end as expected. Otherwise, the error names a run that did
//! not.

use super::*;
use crate::sample;
use course::{Result, Simulated};
use std::time::Duration;

const TASK: &str = "panicked at raft/src/log.rs:7: not yet implemented: 2B: append (5.3)";

/// Judges the test of 2B as if its runs had ended like this while the parts in `open` were not done
/// yet.
fn judged(runs: &[Run], expected: Expected, open: &str, early: bool) -> Result<()> {
    let course = sample::course();
    let (part, test) = course.test("agree_2b").expect("the sample has the test");
    let test = Test { may_pass_early: early, ..test.clone() };
    let open: Vec<String> = open.split(' ').map(str::to_owned).collect();
    judge(&Results::of(&[(&test.name, runs)]), part, &test, expected, &open)
}

/// Returns a run with this result after some virtual time.
fn run(verdict: RunVerdict, what: &str, seconds: f64) -> Run {
    let simulated = Some(Simulated { virtual_seconds: Some(seconds), ..Simulated::default() });
    let (what, wall) = (Some(what.to_owned()), Duration::from_secs(99));
    Run { verdict, what, seed: 7, wall, simulated, ..Run::default() }
}

fn failed(what: &str) -> Run {
    run(RunVerdict::Fail, what, 0.5)
}

#[test]
fn what_must_pass_passes() {
    let passed = run(RunVerdict::Pass, "", 3.0);
    assert_eq!(judged(&[passed], Expected::Passes, "", false), Ok(()));
    let problem = judged(&[failed("two leaders")], Expected::Passes, "", false);
    let expected = "agree_2b must pass, but: fail with seed 7 after 0.5 s: two leaders";
    assert_eq!(problem, Err(expected.to_owned().into()));
    let not_run = judged(&[], Expected::Passes, "", false);
    assert_eq!(not_run, Err("agree_2b was not run".to_owned().into()));
}

#[test]
fn what_must_fail_fails_soon_by_the_name_of_an_open_task() {
    let passed = || run(RunVerdict::Pass, "", 3.0);
    for (runs, open, may_pass_early, is_expected) in [
        (vec![failed(TASK)], "2B 3A", false, true),
        (vec![failed(CauseId::Persistence.claim())], "2C 2B", false, true),
        (vec![failed("two leaders")], "2B 3A", false, false),
        (vec![failed("they say 2B: nothing")], "2B 3A", false, false),
        (vec![failed("not yet implemented: 3A: ask")], "2B 3A", false, false),
        // 2B is done.
        (vec![failed(TASK)], "3A", false, false),
        (vec![run(RunVerdict::Timeout, TASK, 120.0)], "2B", false, false),
        (vec![run(RunVerdict::Crash, TASK, 1.0)], "2B", false, false),
        (vec![run(RunVerdict::Fail, TASK, 60.0)], "2B", false, false),
        // One unexpected run is enough.
        (vec![failed(TASK), failed("two leaders")], "2B", false, false),
        (vec![passed()], "2B", false, false),
        (vec![passed()], "2B", true, true),
        // A test that may pass early must still name a task if it fails.
        (vec![failed("two leaders")], "2B", true, false),
    ] {
        let judged = judged(&runs, Expected::FailsByName, open, may_pass_early);
        assert_eq!(judged.is_ok(), is_expected, "{runs:?} with {open} open");
    }
}
