//! Tests the hints for each test, and the choice of the mistakes that explain a failure.

use super::{hint, mistakes, pages, steps};
use crate::learner::guide::{Page, strip_markdown};
use crate::learner::progress::{Last, Progress};
use crate::learner::tasks::Task;
use crate::report::findings::KeptRun;
use crate::run::select::SelectedTest;
use course::{Cause, CauseId, CauseKind, Course, Run, RunVerdict, root};
use explain::Language::{self, Chinese, English};
use explain::{Finding, Kind, sentence};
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
    let what = String::from("set a new election deadline");
    let file = root().join("raft/src/election.rs");
    let text = fs::read_to_string(&file).expect("raft has elections");
    let line = text.lines().position(|line| line.contains("fn reset_election_timer(")).unwrap() + 2;
    let task = Task {
        part: String::from("2A"),
        file,
        line,
        what,
        is_comment: false,
        names: vec![String::from("State::reset_election_timer")],
    };
    let todo = "not yet implemented: 2A: set a new election deadline";
    let failure = Cause::of_panic(Some("raft/src/election.rs:68"), todo);
    let shown = steps(&course, &failure, from_ref(&task), English);
    assert!(shown.starts_with("  step     1. The deadline. "), "{shown}");
    assert_eq!(steps(&course, &check(CauseId::NoLeader), &[task], English), "");
}

#[test]
fn the_first_hint_after_a_failure_is_about_that_failure() {
    let course = Course::load();
    let (part, test) = course.test("figure_8_2c").expect("the course has this test");
    let cause = Cause::new(CauseKind::Check, CauseId::CommitsOwnTerm, "S0 committed entry 4");
    let run = Run { verdict: RunVerdict::Fail, cause: Some(cause), ..Run::default() };
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    Progress::set(folder, &test.name, Last::failed(&run, String::new()));
    let first = hint(&course, &SelectedTest { part, test }, 1, &Progress::read(folder), English);
    let first = first.expect("the guide has a page");
    assert!(first.contains("failed   S0 committed entry 4\n"), "{first}");
    assert_eq!(first.matches("symptom ").count(), 1, "{first}");
}

fn check(id: CauseId) -> Cause {
    Cause::new(CauseKind::Check, id, "the words do not matter")
}

/// Returns what the guide says about a test that failed in this way, as one line.
fn explained(test: &str, failure: &Cause, clue: Option<Finding>, language: Language) -> String {
    let course = Course::load();
    let (part, _) = course.test(test).expect("the course has this test");
    let pages = pages(&course, part, language);
    let cause = Some(failure.clone());
    let kept = KeptRun::of(Run { verdict: RunVerdict::Fail, cause, ..Run::default() });
    let mut findings = Vec::from_iter(clue);
    findings.extend(explain::explain(&kept.evidence()));
    let possibilities = explain::possibilities(&kept.evidence(), &findings, &course, test);
    let text = mistakes::explain(&findings, &possibilities, &pages, language);
    text.replace('`', "").split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Whether a text contains the hint with this number, however its lines are broken.
fn quotes(shown: &str, part: &str, number: usize, language: Language) -> bool {
    let page = Page::translated(Course::load().parts_named(part)[0], language);
    let hints = page.expect("the guide has a page").hints();
    let hint = hints.iter().find(|hint| hint.is_among(&[number])).expect("the page has this hint");
    let letters = |text: &str| text.replace(['`', ' ', '\n'], "");
    letters(shown).contains(&letters(&strip_markdown(&hint.text)))
}

#[test]
fn the_hints_on_other_rules_come_after_those_on_the_failing_test() {
    let course = Course::load();
    let test = Some("steps::part_2a::step_6_only_a_log_that_is_up_to_date_gets_the_vote");
    for language in [English, Chinese] {
        let shown = |level| super::step::hint(course.first_part(), 6, test, level, language);
        assert!(shown(1).contains(language.choose("  hint  ", "  提示  ")), "{}", shown(1));
        assert!(shown(1).contains(language.choose("raft.md#comparing-logs", "raft.md#比较日志")));
        assert_eq!([1, 2].map(|level| quotes(&shown(level), "2A", 3, language)), [false, true]);
    }
}

#[test]
fn a_graded_test_gets_its_own_hints_if_no_mistake_cites_one() {
    let course = Course::load();
    let pages = pages(&course, course.first_part(), English);
    let shown = |listed| super::advice_on_test("late_votes_beyond_2a", listed, &pages, English);
    assert!(quotes(&shown(&[]), "2A", 5, English), "{}", shown(&[]));
    assert!(shown(&["timeout-not-random"]).starts_with("  read  "));
}

fn finding(kind: Kind, id: &'static str, mistake: &'static str) -> Option<Finding> {
    let seen = sentence!("log-snapshot", index = 7_u64);
    Some(Finding::new(kind, id, seen).with_mistakes([mistake]))
}

#[test]
fn a_clue_comes_first_in_the_language_of_the_user() {
    let shown = |language| {
        let clue = finding(Kind::Clue, "entry-not-sent", "backs-up-slowly");
        explained("rejoin_2b", &check(CauseId::FatalSignal), clue, language)
    };
    let english = "note: snapshot to 7 may be nextIndex goes back by too few entries per \
                   refusal; see section 5.3 hint 2B: ";
    assert!(shown(English).starts_with(english), "{}", shown(English));
    assert!(shown(Chinese).starts_with("note: 快照到 7 可能是 每次拒绝后"), "{}", shown(Chinese));
}

#[test]
fn a_clue_replaces_the_general_rows_of_a_check_but_not_the_rows_of_a_rule() {
    let rows = |failure: &Cause, kind| {
        let clue = finding(kind, "entry-not-sent", "backs-up-slowly");
        explained("rejoin_2b", failure, clue, English).matches("symptom ").count()
    };
    assert_eq!(rows(&check(CauseId::NoAgreement), Kind::Clue), 0);
    assert_eq!(rows(&check(CauseId::NoAgreement), Kind::Hunch), 2);
    let broken = Cause { kind: CauseKind::BrokenRule, ..check(CauseId::AckedEntriesKept) };
    assert_eq!(rows(&broken, Kind::Clue), 1);
}

#[test]
fn stuck_groups_are_not_blamed_on_the_clerk() {
    let waits = check(CauseId::ClerkAnswered);
    let stuck = finding(Kind::Clue, "shard-stuck", "no-entry-of-own-term");
    let shown = explained("unasked_beyond_4b", &waits, stuck, English);
    assert!(quotes(&shown, "4B", 10, English) && !shown.contains("(3A)"), "{shown}");
    // A solution that records no facts on shards gets no such clue.
    let shown = explained("unasked_beyond_4b", &waits, None, English);
    assert!(
        shown.starts_with("possible causes (4B):") && quotes(&shown, "4B", 10, English),
        "{shown}"
    );
}

#[test]
fn the_mistakes_of_earlier_parts_follow_in_both_languages() {
    for language in [English, Chinese] {
        let shown = explained("hunt_2d", &check(CauseId::AckedEntriesKept), None, language);
        let places = ["(2D):", "(2C):", "(2B):"].map(|part| shown.find(part));
        assert!(places[0].is_some() && places.is_sorted(), "{shown}");
    }
}

#[test]
fn a_row_is_followed_by_the_hints_of_its_own_page() {
    let shown = explained("figure_8_2c", &check(CauseId::CommitsOwnTerm), None, English);
    assert!(quotes(&shown, "2B", 9, English), "{shown}");
    for language in [English, Chinese] {
        let shown = explained("count_2b", &check(CauseId::TooManyAgreementRpcs), None, language);
        assert!([2, 3].iter().all(|it| quotes(&shown, "2B", *it, language)), "{shown}");
    }
}

#[test]
fn a_row_that_names_tests_is_about_no_other() {
    let shown = |test| explained(test, &check(CauseId::NoAgreement), None, English);
    assert!(shown("figure_8_unreliable_2c").contains("(2C):"));
    assert!(shown("persist_1_2c").starts_with("possible causes (2B):"));
}

fn explained_panic(test: &str, file: &str, message: &str) -> String {
    explained(test, &Cause::of_panic(Some(&format!("{file}:7")), message), None, English)
}

#[test]
fn the_crate_of_a_panic_chooses_its_mistake() {
    for file in ["raft/src/log.rs", "raft/src/node.rs"] {
        let shown = explained_panic("rejoin_2b", file, "index out of bounds");
        assert!(shown.contains("symptom a panic at an index in your Raft"), "{shown}");
        assert_eq!(shown.matches("symptom ").count(), 1, "{shown}");
    }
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
        assert_eq!(shown.matches("symptom ").count(), mistakes, "{shown}");
    }
}

#[test]
fn a_failure_that_matches_no_row_gets_none() {
    for (test, file, message) in [
        ("rejoin_2b", "raft/src/log.rs", "not yet implemented: 2B: append"),
        ("snapshot_rpc_3b", "rsm/src/server.rs", "oops"),
        ("basic_4a", "shardctrler/src/lib.rs", "oops"),
    ] {
        let shown = explained_panic(test, file, message);
        assert!(shown.starts_with("The guide lists no mistake"), "{shown}");
        assert!(!shown.contains("symptom"), "{shown}");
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

#[test]
fn a_timeout_finds_the_run_that_its_process_has_reported() {
    let what = "a took longer than 120s";
    let cause = Some(Cause::new(CauseKind::Check, course::CauseId::TimeLimit, what));
    let kept = Run { verdict: RunVerdict::Fail, what: Some(what.into()), cause, ..Run::default() };
    let judged = Run { verdict: RunVerdict::Timeout, ..kept.clone() };
    assert!(super::has_failed_with(&kept, &judged.failure_cause()));
    let other = Run { what: Some("killed".into()), ..judged };
    assert!(!super::has_failed_with(&kept, &other.failure_cause()));
}
