//! Checks that the next step is the first one that is not done.

use crate::learner::own_code::code_of;
use crate::learner::position::{Position, first_not_done};
use crate::learner::progress::{Finish, Last, Progress};
use crate::learner::tasks::Task;
use crate::run::results::Results;
use crate::sample;
use course::{Course, Mode, Run, RunVerdict};
use std::path::{Path, PathBuf};
use std::slice::from_ref;

fn overview(course: &Course, progress: &Progress, open: &[Task]) -> String {
    let position = Position::stored(course, first_not_done(course, progress, open), progress, open);
    super::overview(course, &position, progress, open, "")
}

/// Returns the progress after runs in which every test passed, except `failing`.
fn note(
    course: &Course,
    folder: &Path,
    (mode, runs): (Mode, u32),
    failing: Option<&str>,
) -> Progress {
    let tests = sample::all(course);
    let mut results = Results::new(&tests, mode, runs);
    for (place, selected) in tests.iter().enumerate() {
        let failed = failing == Some(selected.test.name.as_str());
        let verdict = if failed { RunVerdict::Fail } else { RunVerdict::Pass };
        (1..=runs).for_each(|number| {
            _ = results.add(place, Run { number, ..sample::run(verdict, 1, 1) })
        });
    }
    Progress::note(folder, &results);
    Progress::read(folder)
}

/// Returns the progress after many seeds and a run on real threads.
fn progress(course: &Course, failing: Option<&str>) -> Progress {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    note(course, folder, (Mode::Sim, 100), None);
    note(course, folder, (Mode::Os, 1), failing)
}

#[test]
fn a_part_is_done_only_after_many_seeds_and_real_threads() {
    let course = sample::course();
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let after = |run, failing| overview(&course, &note(&course, folder, run, failing), &[]);
    assert!(after((Mode::Sim, 1), None).contains("[ ] finished\n"));
    assert!(after((Mode::Sim, 100), None).contains("[ ] finished\n"));
    assert!(after((Mode::Os, 1), None).contains("everything is done"));
    assert!(after((Mode::Sim, 1), Some("many_2a")).contains("fix many_2a"));
    assert!(after((Mode::Sim, 1), None).contains("[ ] finished\n"), "a failure resets the count");
}

#[test]
fn tasks_come_first_then_failures_then_what_never_ran() {
    let course = sample::course();
    let task = Task {
        part: String::from("2B"),
        file: PathBuf::from("raft/src/log.rs"),
        line: 7,
        what: String::from("append"),
        is_comment: true,
        names: Vec::new(),
    };
    let nothing = overview(&course, &Progress::default(), from_ref(&task));
    assert!(nothing.starts_with("2A  part 2A"), "{nothing}");
    assert!(nothing.contains("\nnext  2A, part 2A\n      make watch"), "{nothing}");
    let failed = progress(&course, Some("many_2a"));
    assert_eq!(failed.failure_of("many_2a").map(|it| it.headline).as_deref(), Some("lost entry 7"));
    let failed = overview(&course, &failed, from_ref(&task));
    assert!(failed.contains("next  fix many_2a (lost entry 7)\n"), "{failed}");
    assert!(failed.contains("make test TEST=many_2a SEED=7  reproduces the failure\n"), "{failed}");
    let passed = progress(&course, None);
    let open = overview(&course, &passed, from_ref(&task));
    assert!(open.contains("next  2B has 1 open task, "), "{open}");
    assert!(open.contains("edit  raft/src/log.rs:7  // TODO 2B: append\n"), "{open}");
    assert_eq!(first_not_done(&course, &passed, from_ref(&task)).name, "2B");
    let done = overview(&course, &passed, &[]);
    assert!(done.contains("next  everything is done\n"), "{done}");
}

#[test]
fn a_later_failure_of_a_finished_part_is_named() {
    let course = Course::load();
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let shown = || overview(&course, &Progress::read(folder), &[]);
    assert!(!shown().contains("also  fix"), "{}", shown());
    course
        .first_part()
        .tests
        .iter()
        .for_each(|test| Progress::set(folder, &test.name, Last::Passed));
    assert!(shown().contains("\nnext  2B"), "{}", shown());
    let failed = Last::failed(&sample::run(RunVerdict::Fail, 1, 1), String::from("make replay"));
    Progress::set(folder, "hunt_2a", failed);
    assert!(shown().contains("\nalso  fix hunt_2a (lost entry 7)\n"), "{}", shown());
    Progress::set(folder, "hunt_2a", Last::Passed);
    assert!(!shown().contains("also  fix"), "{}", shown());
}

#[test]
fn the_result_of_finish_decides_and_gets_old() {
    let course = Course::load();
    let part = course.first_part();
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    part.tests.iter().for_each(|test| Progress::set(folder, &test.name, Last::Passed));
    let after = |code: &str, why_not: Option<&str>| {
        let finish = Finish::new(code.into(), why_not.map(String::from));
        Progress::set_finish(folder, part, finish);
        overview(&course, &Progress::read(folder), &[])
    };
    let code = code_of(part);
    let failed = after(&code, Some("the hunt failed"));
    assert!(!failed.starts_with("done"), "{failed}");
    assert!(failed.contains("[ ] finished\n"), "{failed}");
    assert!(after(&code, None).starts_with("done  2A\n"));
    let old = after("other code", None);
    assert!(old.contains("done  2A (on older code)\n") && old.contains("\nnext  2B"), "{old}");
    let second = course.parts_named("2B")[0];
    Progress::set_finish(folder, second, Finish::new(code_of(second), None));
    assert!(after("other code", None).starts_with("done  2A, 2B\n"));
}

#[test]
fn steps_without_a_task_or_a_test_are_shown_as_in_an_older_tree() {
    let course = Course::load();
    let (part, _) = course.test("silent_server_given_up_5a").expect("the course has this test");
    let screen = |progress: &Progress, open: &[Task]| {
        let position = Position::stored(&course, part, progress, open);
        super::overview(&course, &position, progress, open, "")
    };
    let task = Task { part: part.name.clone(), names: vec!["offer".into()], ..Task::default() };
    let position = Position::stored(&course, part, &Progress::default(), &[task]);
    let mut steps = position.steps;
    steps.all[5].row.tasks.clear();
    let seventh = super::step_advice::describe(&steps, 7);
    assert!(seventh.contains("\nfirst 6. "), "{seventh}");
    assert!(seventh.contains("\nread  docs/5a-members.md#the-rules\n"), "{seventh}");
    let failed = screen(&progress(&course, Some("silent_server_given_up_5a")), &[]);
    for words in ["8 of 9 steps", "FAILS          9. ", "_5a needs 5A, step 9 of 9"] {
        assert!(failed.contains(words), "{failed}");
    }
}

#[test]
fn a_part_on_request_is_current_from_its_choice_to_its_finish_or_another_choice() {
    let course = Course::load();
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let part = |name| course.parts_named(name)[0];
    let current = || first_not_done(&course, &Progress::read(folder), &[]).name.as_str();
    assert_eq!(current(), "2A");
    for name in ["1A", "3A", "1A"] {
        Progress::set_part(folder, part(name), true);
        assert_eq!(current(), name);
    }
    for (why_not_done, expected) in [(Some("failed"), "1A"), (None, "3A"), (Some("failed"), "3A")] {
        let finish = Finish::new(String::new(), why_not_done.map(String::from));
        Progress::set_finish(folder, part("1A"), finish);
        assert_eq!(current(), expected);
    }
    for usual in crate::run::select::usual_parts(&course) {
        Progress::set_finish(folder, usual, Finish::new(String::new(), None));
    }
    assert!(overview(&course, &Progress::read(folder), &[]).contains("everything is done"));
}
