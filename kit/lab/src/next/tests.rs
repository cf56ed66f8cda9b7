//! Checks that the next step is the first one that is not done.

use super::{first_not_done, overview};
use crate::finish::code_of;
use crate::progress::{Finish, Last, Progress};
use crate::run::results::Results;
use crate::sample::{self, TempDirectory};
use crate::tasks::Task;
use course::{Course, Mode, Run, RunVerdict};
use std::path::{Path, PathBuf};
use std::slice::from_ref;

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
fn progress(course: &Course, name: &str, failing: Option<&str>) -> Progress {
    let folder = TempDirectory::new(name);
    note(course, &folder, (Mode::Sim, 100), None);
    note(course, &folder, (Mode::Os, 1), failing)
}

#[test]
fn a_part_is_done_only_after_many_seeds_and_real_threads() {
    let (course, folder) = (sample::course(), TempDirectory::new("next-confirmed"));
    let after = |run, failing| overview(&course, &note(&course, &folder, run, failing), &[]);
    assert!(after((Mode::Sim, 1), None).contains("  make finish-2A "));
    assert!(after((Mode::Sim, 100), None).contains("  make finish-2A "));
    assert!(after((Mode::Os, 1), None).contains("everything is done"));
    assert!(after((Mode::Sim, 1), Some("many_2a")).contains("fix many_2a"));
    assert!(
        after((Mode::Sim, 1), None).contains("  make finish-2A "),
        "a failure resets the count"
    );
}

#[test]
fn tasks_come_first_then_failures_then_what_never_ran() {
    let course = sample::course();
    let task = Task {
        part: String::from("2B"),
        file: PathBuf::from("raft/src/log.rs"),
        line: 7,
        what: String::from("append"),
        names: Vec::new(),
    };
    let nothing = overview(&course, &Progress::default(), from_ref(&task));
    assert!(nothing.contains("2A  part 2A    0/2 tests\n"), "{nothing}");
    assert!(nothing.contains("\nnext  2A, part 2A\n      make finish-2A"), "{nothing}");
    let failed = progress(&course, "next-failed", Some("many_2a"));
    assert_eq!(failed.failure_of("many_2a").map(|it| it.headline).as_deref(), Some("lost entry 7"));
    let failed = overview(&course, &failed, from_ref(&task));
    assert!(failed.contains("next  fix many_2a (lost entry 7)\n"), "{failed}");
    assert!(failed.contains("make test TEST=many_2a SEED=7  reproduces the failure\n"), "{failed}");
    let passed = progress(&course, "next-passed", None);
    let open = overview(&course, &passed, from_ref(&task));
    assert!(open.contains("next  2B has 1 open task\n      make tasks-2B "), "{open}");
    assert!(open.contains("the TODO comments of those that you have done\n"), "{open}");
    assert_eq!(first_not_done(&course, &passed, from_ref(&task)), "2B");
    assert_eq!(first_not_done(&course, &passed, &[]), "2A");
    let done = overview(&course, &passed, &[]);
    assert!(done.contains("next  everything is done\n"), "{done}");
}

#[test]
fn a_finished_part_leads_to_its_hunt() {
    let (course, folder) = (Course::load(), TempDirectory::new("next-hunt"));
    let shown = || overview(&course, &Progress::read(&folder), &[]);
    assert!(!shown().contains("also"), "{}", shown());
    course.parts[0].tests.iter().for_each(|test| Progress::set(&folder, &test.name, Last::Passed));
    assert!(shown().contains("\nnext  2B") && shown().contains("  make finish-2A "), "{}", shown());
    let failed = Last::failed(&sample::run(RunVerdict::Fail, 1, 1), String::from("make replay"));
    Progress::set(&folder, "hunt_2a", failed);
    assert!(shown().contains("\nalso  fix hunt_2a (lost entry 7)\n"), "{}", shown());
    Progress::set(&folder, "hunt_2a", Last::Passed);
    assert!(!shown().contains("also"), "{}", shown());
}

#[test]
fn the_result_of_finish_decides_and_gets_old() {
    let course = Course::load();
    let part = &course.parts[0];
    let folder = TempDirectory::new("next-finish");
    part.tests.iter().for_each(|test| Progress::set(&folder, &test.name, Last::Passed));
    let after = |code: &str, why_not: Option<&str>| {
        let finish = Finish::new(code.into(), why_not.map(String::from));
        Progress::set_finish(&folder, part, finish);
        overview(&course, &Progress::read(&folder), &[])
    };
    let code = code_of(part);
    let failed = after(&code, Some("the hunt failed"));
    assert!(failed.contains("3/3 tests  not done\n"), "{failed}");
    assert!(failed.contains("next  2A is not done: the hunt failed\n"), "{failed}");
    assert!(after(&code, None).contains("3/3 tests  done\n"));
    let old = after("other code", None);
    assert!(old.contains("  done, on older code\n") && old.contains("\nnext  2B"), "{old}");
}
