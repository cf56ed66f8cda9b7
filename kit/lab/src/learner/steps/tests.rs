//! Judges steps that are made up, so that the tests do not depend on the guide.

use super::*;
use course::{Course, Run, RunVerdict};

fn task(names: &[&str], what: &str) -> Task {
    let names = names.iter().map(|name| (*name).to_owned()).collect();
    Task { part: "2A".into(), what: what.into(), names, ..Task::default() }
}

/// Returns three steps. The second has a graded test instead of a task.
fn steps_with(open: &[Task]) -> (Vec<Step>, Vec<Task>) {
    let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let rows = vec![
        StepRow { number: 1, tasks: names(&["timing.rs", "wake"]), ..StepRow::default() },
        StepRow { number: 2, tests: names(&["re_election_2a"]), ..StepRow::default() },
        StepRow { number: 3, tasks: names(&["Raft::wake", "State::tick"]), ..StepRow::default() },
    ];
    with_tasks(&Part { step_rows: Some(rows), ..Course::load().first_part().clone() }, open)
}

#[test]
fn a_task_belongs_to_the_first_step_with_its_most_specific_name() {
    let open = [
        task(&["Raft::wake", "wake", "timing.rs"], "wake them"),
        task(&["State::mine", "mine", "timing.rs"], "choose"),
        task(&["tick", "lib.rs"], "only the end of a name"),
    ];
    let (steps, others) = steps_with(&open);
    assert_eq!(steps[2].tasks, open[..1]);
    assert_eq!(steps[0].tasks, open[1..2]);
    assert_eq!(others, open[2..]);
}

#[test]
fn the_steps_are_judged_up_to_the_first_that_needs_work() {
    let (steps, _) = steps_with(&[task(&["Raft::wake"], "wake them")]);
    let failure = |output: &str| UnitFailure { output: output.into(), ..UnitFailure::default() };
    let verdicts = |first: &str| {
        judge(&steps, None, |step| match step.row.number {
            1 => vec![None, Some(failure(first))],
            _ => Vec::new(),
        })
    };
    let waiting = [Verdict::WaitsFor(3), Verdict::Untested, Verdict::Open];
    assert_eq!(verdicts("not yet implemented: 2A: wake\n   them"), waiting);
    assert_eq!(verdicts("wrong term"), [Verdict::Fails(failure("wrong term"))]);
}

#[test]
fn a_step_is_not_done_until_its_graded_test_has_passed() {
    let (steps, _) = steps_with(&[task(&["Raft::wake"], "wake them")]);
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let second = || judge(&steps, Some(&Progress::read(folder)), |_| vec![None]).remove(1);
    let fail_with = |message: &str| {
        let cause = Some(Cause::of_panic(Some("raft/src/raft.rs:7"), message));
        let run = Run { verdict: RunVerdict::Fail, cause, ..Run::default() };
        Progress::set(folder, "re_election_2a", Last::failed(&run, String::new()));
    };
    let needed = Verdict::NeedsGraded("re_election_2a".into());
    assert_eq!(second(), needed, "it has not run");
    fail_with("index out of bounds");
    assert_eq!(second(), needed);
    fail_with("not yet implemented: 2A: wake them");
    assert_eq!(second(), Verdict::WaitsFor(3), "the learner must get to that step");
    Progress::set(folder, "re_election_2a", Last::Passed);
    assert_eq!(second(), Verdict::Passes(2));
}

#[test]
fn a_step_with_only_a_comment_is_tested_and_stays_open() {
    let (steps, _) = steps_with(&[Task { is_comment: true, ..task(&["timing.rs"], "choose") }]);
    let verdicts = |result: Option<UnitFailure>| judge(&steps, None, |_| vec![result.clone()]);
    assert_eq!(verdicts(None), [Verdict::Commented(None)]);
    let failure = Some(UnitFailure::default());
    assert_eq!(verdicts(failure.clone()), [Verdict::Commented(failure)]);
}
