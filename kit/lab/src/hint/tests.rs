//! Tests the hints for each test, and the choice of the mistakes that explain a failure.

use super::{format_mistakes, hint, mistakes, pages, steps};
use crate::guide::Language::{self, Chinese, English};
use crate::progress::Progress;
use crate::select::SelectedTest;
use crate::tasks::{Task, workspace};
use course::{Cause, CauseId, CauseKind, ClueId, Course};
use std::fs;
use std::slice::from_ref;

#[test]
fn each_test_has_its_own_first_hint() {
    let course = Course::load();
    for (part, test) in course.tests() {
        let first = hint(&course, &SelectedTest { part, test }, 1, &Progress::default(), English);
        let first = first.expect("the guide has a page");
        assert!(first.contains("it does  ") && first.contains("it finds "), "{first}");
    }
}

#[test]
fn an_open_task_has_its_step_in_the_guide() {
    let course = Course::load();
    let (part, _) = course.test("rejoin_2b").expect("the course has this test");
    let what = String::from("set a new election deadline");
    let file = workspace().join("raft/src/election.rs");
    let text = fs::read_to_string(&file).expect("raft has elections");
    let line = text.lines().position(|line| line.contains("fn reset_election_timer(")).unwrap() + 2;
    let task = Task { part: String::from("2A"), file, line, what };
    let todo = "not yet implemented: 2A: set a new election deadline";
    let failure = Cause::of_panic(Some("raft/src/election.rs:68"), todo);
    let pages = pages(&course, part, English);
    let shown = steps(&pages, &failure, from_ref(&task));
    assert!(shown.starts_with("  step     1. The deadline. "), "{shown}");
    assert_eq!(steps(&pages, &check(CauseId::NoLeader), &[task]), "");
}

fn check(id: CauseId) -> Cause {
    Cause::new(CauseKind::Check, id, "the words do not matter")
}

/// Returns what the guide says about a test that failed in this way: the page, and the mistakes.
fn explained(test: &str, failure: &Cause, clue: Option<ClueId>, language: Language) -> [String; 2] {
    let course = Course::load();
    let (part, _) = course.test(test).expect("the course has this test");
    let pages = pages(&course, part, language);
    let (page, rows) =
        mistakes(&pages, failure, clue.map(ClueId::as_str).as_slice(), &course, test);
    [page.path.clone(), format_mistakes(&rows).replace('`', "")]
}

#[test]
fn a_clue_chooses_the_mistake_that_explains_it() {
    for (test, clue, mistake) in [
        ("re_election_2a", ClueId::SimultaneousElections, "draw the same timeout"),
        ("re_election_2a", ClueId::VoteRefusedWithoutReason, "does not clear voted_for"),
        ("re_election_2a", ClueId::VotesAskedOneByOne, "one after the other"),
        ("basic_3a", ClueId::HandlerStuck, "a submit that does not give up"),
    ] {
        let [_, shown] = explained(test, &check(CauseId::NoLeader), Some(clue), English);
        assert!(shown.contains(mistake), "{shown}");
        assert_eq!(shown.matches("  cause  ").count(), 1, "{shown}");
    }
}

#[test]
fn a_mistake_of_an_earlier_part_is_found_on_its_page_in_both_languages() {
    let failure = check(CauseId::NoAgreement);
    for (language, folder) in [(English, "docs"), (Chinese, "docs/zh")] {
        let clue = Some(ClueId::NeedlessElections);
        let [page, shown] = explained("rejoin_2b", &failure, clue, language);
        assert_eq!(page, format!("{folder}/2a-leader-election.md"));
        assert!(shown.contains("accept_leader"), "{shown}");
        let [page, _] = explained("rejoin_2b", &failure, None, language);
        assert_eq!(page, format!("{folder}/2b-log-replication.md"));
    }
}

#[test]
fn a_row_that_names_tests_is_about_no_other() {
    let page = |test| explained(test, &check(CauseId::NoAgreement), None, English)[0].clone();
    assert_eq!(page("figure_8_unreliable_2c"), "docs/2c-persistence.md");
    assert_eq!(page("persist_1_2c"), "docs/2b-log-replication.md");
}

#[test]
fn the_file_of_a_panic_chooses_its_mistake() {
    let panic = Cause::of_panic(Some("raft/src/log.rs:31"), "index out of bounds");
    let [_, shown] = explained("rejoin_2b", &panic, None, English);
    assert!(shown.starts_with("  symptom  a panic in your Log::entry"), "{shown}");
    assert_eq!(shown.matches("  cause  ").count(), 1, "{shown}");
}
