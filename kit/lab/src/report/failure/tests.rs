//! What the screen and the whole report show of each kind of failure.

use super::*;
use crate::sample;
use course::{Cause, CauseId, CauseKind, FailedAt, Note, NoteId, RunVerdict, ThreadRow};
use explain::{Finding, Kind, Place, sentence};

fn appliers(count: usize) -> Vec<ThreadRow> {
    let doing = String::from("waits for a condvar, in raft/src/lib.rs:549");
    vec![ThreadRow { name: String::from("S1/applier"), doing, ..ThreadRow::default() }; count]
}

fn failed(what: &str, shown_by: &str, rows: Vec<ThreadRow>) -> Run {
    let failed_at = FailedAt {
        shown_by: shown_by.to_owned(),
        servers: "  S0       leads term 4\n".repeat(500),
        waiting: course::WaitingThreads { rows, remarks: Vec::new() },
        thread: String::from("test"),
        your_line: Some(String::from("raft/src/lib.rs:455")),
        ..FailedAt::default()
    };
    let (what, failed_at) = (Some(what.to_owned()), Some(failed_at));
    Run { what, failed_at, ..sample::run(RunVerdict::Fail, 1, 3) }
}

fn with_failure<T>(run: &Run, work: impl FnOnce(&Failure) -> T) -> T {
    let course = sample::course();
    work(&Failure { selected: &sample::all(&course)[0], run, also: &[], step: None })
}

fn on_screen(run: &Run, screen: Screen) -> String {
    with_failure(run, |failure| failure.screen(Colors::plain(), screen))
}

fn labels(text: &str) -> String {
    let labelled = text.lines().filter(|line| line.starts_with("  ") && !line.starts_with("   "));
    Vec::from_iter(labelled.map(|line| line[..LABEL_WIDTH].trim())).join(", ")
}

#[test]
fn any_failure_fits_the_screen_from_its_heading_to_its_commands() {
    let long = "word ".repeat(400);
    for what in ["lost entry 7", &long] {
        for (evidence, threads, notes) in [(0, 0, 0), (500, 0, 0), (2, 500, 1), (500, 500, 30)] {
            let mut run =
                failed(what, &"  \x1b[2J1.5 ms  get\n".repeat(evidence), appliers(threads));
            run.notes = vec![Note::new(NoteId::Other, "a long note ".repeat(15)); notes];
            for (width, height) in [(80, 30), (80, 16), (60, 24), (40, 20), (132, 30)] {
                let screen = Screen::new(width, Some(height));
                let text = on_screen(&run, screen);
                assert!(screen.rows(&text) <= screen.height, "{width} by {height}:\n{text}");
                assert!(text.starts_with("FAIL") && !text.contains('\x1b'), "{text}");
                for part in ["  what  ", "lib.rs:455", "  again    make ", "  hint  ", "  more  "] {
                    assert!(text.contains(part), "{width} by {height} lacks {part}:\n{text}");
                }
            }
        }
    }
}

#[test]
fn the_first_threads_of_a_hang_stay_on_the_screen() {
    let holder = ThreadRow {
        name: String::from("S1/ticker"),
        doing: String::from("calls S2, in raft/src/lib.rs:7"),
        details: vec![String::from("and holds the Mutex<State>")],
        ..ThreadRow::default()
    };
    let mut run = failed("deadlock", "", [vec![holder], appliers(11)].concat());
    run.cause = Some(Cause::new(CauseKind::Hang, CauseId::Deadlock, "deadlock"));
    let text = on_screen(&run, Screen::new(80, Some(14)));
    assert!(text.contains("lib.rs:7\n        and holds the Mutex<State>\n"), "{text}");
}

#[test]
fn the_file_keeps_the_report_of_the_process_and_gets_everything_once() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let kept = folder.path().join("test/seed-1");
    std::fs::create_dir_all(&kept).expect("a folder");
    std::fs::write(kept.join(REPORT_FILE), "its own report\n").expect("a file");
    let what = format!("7128620591569072039 is {}lost", "very ".repeat(100));
    let run = failed(&what, &"evidence\n".repeat(99), appliers(40));
    let run = Run { printed_lines: 3, files: Some(kept.clone()), ..run };
    let [_, text] = [(); 2].map(|()| on_screen(&run, Screen::new(80, Some(30))));
    assert!(text.contains("..2039 is very") && !text.contains("seen by"), "{text}");
    let file = std::fs::read_to_string(kept.join(REPORT_FILE)).expect("a file");
    assert!(file.starts_with("its own report\n"), "{file}");
    let parts = ["7128620591569072039", "lost", "seen by", "evidence", "S1/applier", "leads term"];
    assert_eq!(parts.map(|part| file.matches(part).count()), [1, 1, 1, 99, 40, 500]);
    assert!(file.split_whitespace().collect::<String>().contains("(output.txthas3printedlines)"));
}

/// Returns what a screen of this height shows of a failure with these findings.
fn with_findings(findings: Vec<Finding>, height: usize) -> String {
    let mut run = failed("one vote a term: S0 voted twice (5.2)", "", Vec::new());
    run.cause = Some(Cause::new(CauseKind::BrokenRule, CauseId::OneVotePerTerm, ""));
    let explanation = Explanation { findings, scene: None, is_interrupted: false };
    let form = Form { width: 80, is_screen: true };
    let conclusion = with_failure(&run, |failure| failure.conclusion(&explanation, form));
    conclusion.fitted(Screen { width: 80, height })
}

fn wrong_step(code: &str) -> Finding {
    let text = |text: &str| sentence!("verbatim", text);
    let place = |line| Some(Place { file: String::from("raft/src/lib.rs"), line });
    let mut step = Finding::new(Kind::Wrong, "step", text("S1: matchIndex of S0 is 12"));
    step.add_detail(sentence!("label-handling"), text("S0's reply"), None);
    for change in 0..3 {
        step.add_detail(sentence!("label-changed"), text("next: 9 -> 12"), place(change));
    }
    step.add_detail(sentence!("label-look-at"), sentence!("lines-guessed"), None);
    for line in 431..434 {
        step.add_detail(sentence!("label-look-at"), text(code), place(line));
    }
    step
}

#[test]
fn a_screen_has_the_observation_the_expectation_the_evidence_and_the_lines_in_this_order() {
    let clue = Finding::new(Kind::Clue, "clue", sentence!("verbatim", text = "1 of 3 had it"));
    let text = with_findings(vec![wrong_step("on_reply"), clue], 25);
    assert!(text.starts_with("  what     S0 voted twice\n  expected one vote a term (5.2)\n"));
    assert_eq!(labels(&text), "what, expected, wrong, handling, changed, look at");
    assert_eq!(text.matches("guess").count(), 1, "{text}");
}

#[test]
fn a_line_of_code_is_shown_whole_or_not_at_all() {
    let code = format!("let x = 1234567890123456789 {};", "+ word ".repeat(20));
    for height in 0..25 {
        let text = with_findings(vec![wrong_step(&code)], height);
        let lines = text.matches("lib.rs:43").count();
        assert_eq!(text.matches("word").count(), 20 * lines, "{text}");
        assert_eq!(text.matches("1234567890123456789").count(), lines, "{text}");
        assert!(lines > 0 || height < 12, "{text}");
    }
}

#[test]
fn a_story_keeps_its_most_important_rows_on_the_screen_in_their_order() {
    let mut story = Finding::new(Kind::Story, "story", sentence!("verbatim", text = "of a key"));
    for rank in [1, 4, 3, 2, 0] {
        let text = sentence!("verbatim", text = rank);
        let label = text.clone();
        story.details.push(explain::Detail { label, text, place: None, rank, event: None });
    }
    assert_eq!(labels(&with_findings(vec![story], 7)), "what, expected, story, 1, 2, 0, code");
}

#[test]
fn an_open_call_is_named_only_if_the_test_has_waited_for_one() {
    let call = ThreadRow {
        name: String::from("S2/submits (x4)"),
        place: Some(String::from("rsm/src/lib.rs:7")),
        is_call: true,
        ..ThreadRow::default()
    };
    let mut run = failed("it waits", "", vec![call]);
    for (id, is_named) in [(CauseId::SubmitReturns, true), (CauseId::SubmitOwnAnswer, false)] {
        run.cause = Some(Cause::new(CauseKind::Check, id, ""));
        let text = on_screen(&run, Screen::new(80, Some(24)));
        assert_eq!(text.contains("S2/submits (x4) is at rsm/src/lib.rs:7"), is_named, "{text}");
    }
}

#[test]
fn only_an_invariant_on_messages_points_to_the_page_on_other_protocols() {
    let row = format!("\n  note     {}\n", own_protocol::IN_REPORT);
    let mut run = failed("S0 leads", "", appliers(99));
    for (id, has_row) in [
        (CauseId::ElectedByMajority, true),
        (CauseId::SnapshotMovesForward, true),
        (CauseId::FactsFitMessage, false),
        (CauseId::ElectionSafety, false),
        (CauseId::OneShardWriter, false),
    ] {
        run.cause = Some(Cause::new(CauseKind::BrokenRule, id, ""));
        assert_eq!(on_screen(&run, Screen::new(80, Some(16))).contains(&row), has_row, "{id:?}");
        let for_staff = with_failure(&run, |failure| failure.report_for_grade());
        assert_eq!(for_staff.contains(&row), has_row, "{id:?}");
    }
}

#[test]
fn threads_that_hold_a_lock_during_a_call_stay_beside_a_long_story() {
    let holder = |name: &str| ThreadRow {
        name: name.to_owned(),
        doing: String::from("calls the other group"),
        details: vec![String::from("and holds the Mutex<Group>")],
        ..ThreadRow::default()
    };
    let mut run = failed("it waits", "", vec![holder("100.0/sender"), holder("101.0/sender")]);
    let suspects = vec![course::ClueId::LockHeldInCall.as_str().to_owned()];
    let cause = Cause::new(CauseKind::Check, CauseId::ClerkAnswered, "");
    run.cause = Some(Cause { suspects, ..cause });
    let text = sentence!("verbatim", text = "a row");
    let mut story = Finding::new(Kind::Story, "story", text.clone());
    for rank in 0..16 {
        let label = text.clone();
        let row = explain::Detail { label, text: text.clone(), place: None, rank, event: None };
        story.details.push(row);
    }
    let clue = Finding { servers: vec!["102.0".into()], ..Finding::new(Kind::Clue, "clue", text) };
    let explanation =
        Explanation { findings: vec![clue, story], scene: None, is_interrupted: false };
    let form = Form { width: 80, is_screen: true };
    let conclusion = with_failure(&run, |failure| failure.conclusion(&explanation, form));
    let screen = conclusion.fitted(Screen { width: 80, height: 14 });
    assert_eq!(screen.matches("and holds the Mutex").count(), 2, "{screen}");
}

#[test]
fn slow_saves_are_on_the_screen_of_a_service_only_if_it_is_too_slow() {
    let mut run = failed("it waits", "", Vec::new());
    run.notes = vec![Note::new(NoteId::HighCpu, "slow saves")];
    for (id, is_shown) in [(CauseId::OperationSpeed, true), (CauseId::ClerkAnswered, false)] {
        run.cause = Some(Cause::new(CauseKind::Check, id, ""));
        let text = on_screen(&run, Screen::new(80, Some(30)));
        assert_eq!(text.contains("slow saves"), is_shown, "{text}");
    }
}
