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
    let task = Task {
        part: String::from("2A"),
        file,
        line,
        what,
        names: vec![String::from("State::reset_election_timer")],
    };
    let todo = "not yet implemented: 2A: set a new election deadline";
    let failure = Cause::of_panic(Some("raft/src/election.rs:68"), todo);
    let pages = pages(&course, part, English);
    let shown = steps(&pages, &failure, from_ref(&task), English);
    assert!(shown.starts_with("  step     1. The deadline. "), "{shown}");
    assert_eq!(steps(&pages, &check(CauseId::NoLeader), &[task], English), "");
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
    [page.path.clone(), format_mistakes(&rows, language).replace('`', "")]
}

#[test]
fn a_clue_chooses_the_mistake_that_explains_it() {
    for (test, clue, mistake) in [
        ("re_election_2a", ClueId::SimultaneousElections, "draw the same timeout"),
        ("re_election_2a", ClueId::VoteRefusedWithoutReason, "does not clear votedFor"),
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
        assert!(shown.contains("AppendEntries"), "{shown}");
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
    assert!(shown.starts_with("  symptom  a panic in your log"), "{shown}");
    assert_eq!(shown.matches("  cause  ").count(), 1, "{shown}");
}

fn explained_panic(test: &str, file: &str, message: &str) -> String {
    let panic = Cause::of_panic(Some(&format!("{file}:7")), message);
    let [_, shown] = explained(test, &panic, None, English);
    shown
}

#[test]
fn the_message_of_a_panic_chooses_every_mistake_that_fits() {
    let (raft, controller) = ("raft/src/invariants.rs", "shardctrler/src/lib.rs");
    for (test, file, message, mistakes) in [
        ("rejoin_2b", raft, "a leader commits only what a majority has", 1),
        ("rejoin_2b", raft, "a candidate and a leader have voted for themselves", 1),
        ("persist_1_2c", raft, "a server votes once in a term", 2),
        ("snapshot_rpc_3b", "rsm/src/server.rs", "cannot decode the snapshot of S1", 1),
        ("basic_4a", controller, "attempt to divide by zero", 1),
        ("basic_4a", controller, "index out of bounds", 1),
    ] {
        let shown = explained_panic(test, file, &format!("{message}: 3"));
        assert!(shown.contains(message), "{shown}");
        assert_eq!(shown.matches("  cause  ").count(), mistakes, "{shown}");
    }
}

#[test]
fn an_unknown_panic_and_an_open_task_single_out_no_mistake() {
    for (test, file, message) in [
        ("rejoin_2b", "raft/src/invariants.rs", "only committed entries are applied: 3"),
        ("rejoin_2b", "raft/src/log.rs", "not yet implemented: 2B: append"),
        ("snapshot_rpc_3b", "raft/src/election.rs", "oops"),
        ("snapshot_rpc_3b", "rsm/src/server.rs", "oops"),
        ("basic_4a", "shardctrler/src/lib.rs", "oops"),
        ("basic_4a", "raft/src/election.rs", "index out of bounds"),
    ] {
        let [_, all] = explained(test, &Cause::default(), None, English);
        assert_eq!(explained_panic(test, file, message), all, "{file}: {message}");
    }
}

#[test]
fn a_chinese_hint_has_chinese_labels() {
    let course = Course::load();
    let (part, test) = course.test("rejoin_2b").expect("the course has this test");
    for (level, labels) in [(1, ["  测试内容 ", "  能发现 "]), (3, ["  症状 ", "详见 docs/zh/"])]
    {
        let text =
            hint(&course, &SelectedTest { part, test }, level, &Progress::default(), Chinese);
        let text = text.expect("the guide has a page");
        assert!(labels.iter().all(|label| text.contains(label)), "{text}");
    }
}
