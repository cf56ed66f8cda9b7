//! The rules turn the share of passing runs into points.

use super::{Grade, NoResults, tests_that_can_score};
use crate::grade::rules::{GradingRules, Scoring, ScoringUnit};
use crate::results::Results;
use course::{Course, Run, RunVerdict};

/// Returns results of 2A with four runs per test. `failed` lists the runs of `re_election_2a` that
/// failed.
fn results(failed: &[u32]) -> Results {
    let run = |test: &str, number| {
        let fails = test == "re_election_2a" && failed.contains(&number);
        let verdict = if fails { RunVerdict::Fail } else { RunVerdict::Pass };
        let what = fails.then(|| String::from("no leader"));
        Run { number, verdict, what, ..Run::default() }
    };
    let course = Course::load();
    let tests = course.parts_named("2A")[0].tests.iter().map(|test| test.name.as_str());
    let tests: Vec<(&str, Vec<Run>)> =
        tests.map(|test| (test, (1..=4).map(|number| run(test, number)).collect())).collect();
    Results::of(&tests.iter().map(|(test, runs)| (*test, &runs[..])).collect::<Vec<_>>())
}

fn graded(score: Scoring, found: Vec<Results>) -> Grade {
    let rules = GradingRules { score, ..GradingRules::mit(vec![String::from("2A")]) };
    let found = Ok(found);
    Grade::new("alice", &Course::load(), &rules, |_| &found)
}

const ALL_MUST_PASS: Scoring =
    Scoring { points: None, above: 1.0, power: 1.0, each: ScoringUnit::Test, scenarios: None };
const EVENLY: Scoring = Scoring { above: 0.0, ..ALL_MUST_PASS };

#[test]
fn points_follow_the_passing_runs() {
    assert_eq!(Scoring::default(), ALL_MUST_PASS);
    let whole = Scoring { each: ScoringUnit::Part, points: Some(20.0), ..EVENLY };
    let mut of_eight = results(&[]);
    of_eight.runs = 8;
    for (score, found, expected) in [
        (ALL_MUST_PASS, vec![results(&[])], 100.0),
        (ALL_MUST_PASS, vec![results(&[2])], 65.0),
        (EVENLY, vec![results(&[2])], 65.0 + 35.0 * 0.75),
        (whole, vec![results(&[2, 3])], 10.0),
        // The lower of two shares counts: one on real threads, one in simulation.
        (EVENLY, vec![results(&[]), results(&[1, 2, 3])], 65.0 + 35.0 * 0.25),
        // Planned runs without a result have not passed.
        (EVENLY, vec![of_eight], 50.0),
    ] {
        assert_eq!(graded(score, found).score, Some(expected), "{score:?}");
    }
    let some = graded(ALL_MUST_PASS, vec![results(&[2])]);
    let test = &some.parts[0].tests[1];
    assert_eq!((test.passed, test.runs, test.what.as_deref()), (3, 4, Some("no leader")));
    assert_eq!(some.possible, 100.0);
}

#[test]
fn what_was_not_run_has_a_reason_and_no_points() {
    let rules = GradingRules::mit(vec![String::from("2")]);
    let none =
        Grade::not_run("bob", &Course::load(), &rules, NoResults::Refused("it is a link".into()));
    assert_eq!((none.score, none.possible), (Some(0.0), 400.0));
}

#[test]
fn what_can_get_nothing_any_more_is_not_run_again() {
    let course = Course::load();
    let part = course.parts_named("2A")[0];
    let open = |score: Scoring, found: &[Results]| {
        let rules = GradingRules { score, ..GradingRules::mit(vec![String::from("2A")]) };
        tests_that_can_score(part, &rules, found).len()
    };
    let all = part.tests.len();
    assert_eq!(open(ALL_MUST_PASS, &[]), all);
    assert_eq!(open(ALL_MUST_PASS, &[results(&[]), results(&[2])]), all - 1);
    assert_eq!(open(EVENLY, &[results(&[2])]), all);
    assert_eq!(open(Scoring { each: ScoringUnit::Part, ..ALL_MUST_PASS }, &[results(&[2])]), 0);
}

#[test]
fn a_grade_keeps_its_numbers_but_no_seed_and_no_control_character() {
    let what = Some(String::from("not yet implemented: 2A \u{1b}[2J\0 (seed 7001)"));
    let run = Run { verdict: RunVerdict::Fail, what, ..Run::default() };
    let found = Ok(vec![Results::of(&[("initial_election_2a", &[run])])]);
    let seeds = Some(String::from("7000..7003"));
    let rules = GradingRules { seeds, ..GradingRules::mit(vec![String::from("2A")]) };
    let grade = Grade::new("alice", &Course::load(), &rules, |_| &found);
    let expected = r"not yet implemented: 2A \u{1b}[2J\0 (seed #)";
    assert_eq!(grade.parts[0].tests[0].what.as_deref(), Some(expected));
    let none =
        Grade::not_run("bob", &Course::load(), &rules, NoResults::Refused("error: \u{7}".into()));
    assert_eq!(none.reason.as_deref(), Some(r"error: \u{7}"));
    assert_eq!(none.parts[0].reason, none.reason);
}

#[test]
fn runs_that_a_fault_of_the_machine_prevented_are_not_failures() {
    let mut cut_short = results(&[]);
    cut_short.runs = 8;
    cut_short.ended = String::from("kit-fault");
    assert_eq!(graded(EVENLY, vec![cut_short]).score, None);
}

#[test]
fn an_undecided_test_does_not_hide_the_failure_that_costs_the_whole_part() {
    let score_with = |each| {
        let run = |verdict| [Run { number: 1, verdict, ..Run::default() }];
        let found = Results::of(&[
            ("initial_election_2a", &run(RunVerdict::Pass)),
            ("re_election_2a", &run(RunVerdict::Fail)),
            ("many_elections_2a", &run(RunVerdict::Undecided)),
        ]);
        graded(Scoring { each, ..ALL_MUST_PASS }, vec![found]).score
    };
    assert_eq!(score_with(ScoringUnit::Part), Some(0.0));
    assert_eq!(score_with(ScoringUnit::Test), None);
}

#[test]
fn a_few_failures_of_a_statistical_check_are_excused_and_no_others() {
    use course::{Cause, CauseId, CauseKind};
    for (id, failed, of, passed) in [
        (CauseId::TimerResetByRefusal, 1, 1, 1),
        (CauseId::TimerResetByRefusal, 2, 2, 0),
        (CauseId::TimerResetByRefusal, 3, 40, 40),
        (CauseId::TimerResetByRefusal, 4, 40, 36),
        (CauseId::TimerResetByRefusal, 9, 1000, 1000),
        (CauseId::ElectionSafety, 1, 5, 4),
    ] {
        let cause = Some(Cause::new(CauseKind::Check, id, "why"));
        let mut runs = vec![Run { verdict: RunVerdict::Fail, cause, ..Run::default() }; failed];
        runs.resize(of, Run { verdict: RunVerdict::Pass, ..Run::default() });
        let batches = [&runs[..1], &runs[1..]].map(|runs| Results::of(&[("test", runs)]));
        let batches = Results::with_chance_excused(&batches);
        let runs = batches.iter().flat_map(Results::all);
        assert_eq!(runs.filter(|(_, run)| run.verdict == RunVerdict::Pass).count(), passed);
    }
}
