//! What the last screen shows of each kind of failure.

use super::*;
use crate::sample;
use course::{Cause, CauseId, FailedAt, Note, NoteId, ThreadRow, WaitingThreads};
use explain::{Finding, Kind, Place, sentence};

fn appliers(count: usize) -> Vec<ThreadRow> {
    let doing = String::from("waits for a condvar, in raft/src/lib.rs:549");
    vec![ThreadRow { name: String::from("S1/applier"), doing, ..ThreadRow::default() }; count]
}

fn failed(what: &str, shown_by: &str, rows: Vec<ThreadRow>) -> Run {
    let failed_at = FailedAt {
        shown_by: shown_by.to_owned(),
        servers: "  S0       leads term 4\n".repeat(500),
        waiting: WaitingThreads { rows, remarks: Vec::new() },
        thread: String::from("test"),
        your_line: Some(String::from("raft/src/lib.rs:455")),
        ..FailedAt::default()
    };
    let (what, failed_at) = (Some(what.to_owned()), Some(failed_at));
    Run { what, failed_at, ..sample::run(RunVerdict::Fail, 1, 3) }
}

fn report(run: &Run, screen: Screen) -> String {
    let course = sample::course();
    Failure { selected: &sample::all(&course)[0], run, also: &[] }.report(Colors::plain(), screen)
}

/// Returns the lines of the report that are still visible.
fn last_screen(run: &Run, screen: Screen) -> String {
    let text = report(run, screen);
    let mut starts = text.match_indices('\n').map(|(at, _)| &text[at + 1..]);
    starts.find(|rest| screen.rows(rest) <= screen.height).expect("the end fits").to_owned()
}

#[test]
fn the_last_screen_shows_what_is_wrong_the_line_and_the_next_command() {
    let long = "word ".repeat(400);
    for what in ["lost entry 7", &long] {
        for (evidence, threads, notes) in [(0, 0, 0), (500, 0, 0), (2, 500, 1), (500, 500, 30)] {
            let mut run = failed(what, &"  1.5 ms  get\n".repeat(evidence), appliers(threads));
            run.notes = vec![Note::new(NoteId::Other, "a long note ".repeat(15)); notes];
            for (width, height) in [(80, 24), (80, 16), (60, 24), (40, 20), (132, 43)] {
                let text = last_screen(&run, Screen::new(width, Some(height)));
                for part in ["  what     ", "lib.rs:455", "  again    make ", "  hint     make "] {
                    assert!(text.contains(part), "{width} by {height} lacks {part}:\n{text}");
                }
            }
        }
    }
}

#[test]
fn the_first_threads_stay_on_the_screen() {
    let holder = ThreadRow {
        name: String::from("S1/ticker"),
        doing: String::from("calls S2, in raft/src/lib.rs:7"),
        details: vec![String::from("and holds the Mutex<State>")],
        ..ThreadRow::default()
    };
    let mut run = failed("deadlock", "", [vec![holder], appliers(11)].concat());
    run.cause = Some(Cause::new(CauseKind::Hang, CauseId::Deadlock, "deadlock"));
    let screen = Screen::new(80, Some(14));
    let text = last_screen(&run, screen);
    assert!(text.contains("lib.rs:7\n        and holds the Mutex<State>\n"), "{text}");
    assert_eq!(report(&run, screen).matches("S1/applier").count(), 11, "each row is printed once");
}

#[test]
fn a_report_is_short_and_has_no_control_characters() {
    let evidence = "    \x1b[2J1.5 ms  append\n".repeat(500);
    let run = failed(&"deadlock ".repeat(40), &evidence, appliers(500));
    let text = report(&run, Screen::new(100, None));
    assert!(!text.contains('\x1b'));
    assert!(text.contains("    ... and 4"), "the report does not count the missing lines: {text}");
    assert!(text.lines().count() <= 50, "{text}");
}

/// Returns the conclusion of a run with a wrong step and a clue. The step changed this many values.
fn with_wrong_step(what: &str, changes: u32, screen: Screen) -> String {
    let text = |text: &str| sentence!("verbatim", text);
    let place = |line| Some(Place { file: String::from("raft/src/lib.rs"), line });
    let mut step = Finding::new(Kind::Wrong, "step", text("S1: matchIndex of S0 is 12"));
    step.add_detail(text("handling"), text(&"S0's reply ".repeat(changes as usize)), None);
    for change in 0..changes {
        step.add_detail(text("changed"), text(&format!("next[{change}]: 9 -> 12")), place(change));
    }
    step.add_detail(text("look at"), text("on_reply"), place(431));
    let clue = Finding::new(Kind::Clue, "clue", text("1 of 3 had acknowledged entry 12"));
    let mut conclusion = Conclusion::new(screen.width);
    conclusion.what = Some(what.to_owned());
    conclusion.add_findings(&[step, clue.with_mistakes(["majority-too-small"])]);
    for label in ["again", "log", "hint"] {
        conclusion.next.command(label, "make");
    }
    conclusion.fitted(screen)
}

#[test]
fn a_wrong_step_comes_directly_after_what_and_replaces_the_guesses() {
    let text = with_wrong_step("lost entry 7", 2, Screen::new(80, Some(24)));
    let wanted = "  what     lost entry 7
  wrong    S1: matchIndex of S0 is 12
  handling S0's reply S0's reply
  changed  next[0]: 9 -> 12  raft/src/lib.rs:0
           next[1]: 9 -> 12  raft/src/lib.rs:1
  look at  on_reply  raft/src/lib.rs:431
  again    make
";
    assert!(text.starts_with(wanted), "{text}");
}

#[test]
fn the_last_screen_shows_each_label_of_a_long_wrong_step() {
    let screen = Screen::new(80, Some(24));
    let text = with_wrong_step(&"word ".repeat(400), 60, screen);
    let end = &text[text.find("  what  ").expect("a line for what")..];
    assert!(screen.rows(end) <= screen.height, "{end}");
    for label in ["wrong", "handling", "changed", "look at", "again", "log", "hint"] {
        assert!(end.contains(&format!("\n  {label} ")), "{label} is missing:\n{end}");
    }
    assert!(text.contains("next[59]"), "the whole step is above the screen:\n{text}");
}

#[test]
fn a_long_wrong_step_leaves_what_whole() {
    let text = with_wrong_step(&"word ".repeat(100), 60, Screen::new(80, Some(24)));
    let end = &text[text.find("  what  ").expect("a line for what")..];
    assert_eq!(end.matches("word").count(), 100, "{end}");
}

#[test]
fn a_story_keeps_its_most_important_rows_on_the_screen_in_their_order() {
    let mut story = Finding::new(Kind::Story, "story", sentence!("verbatim", text = "of a key"));
    for rank in [1, 4, 3, 2, 0] {
        let text = sentence!("verbatim", text = rank);
        story.details.push(explain::Detail {
            label: text.clone(),
            text,
            place: None,
            rank,
            event: None,
        });
    }
    let mut conclusion = Conclusion::new(80);
    conclusion.what = Some(String::from("lost"));
    conclusion.add_findings(&[story]);
    let text = conclusion.fitted(Screen::new(80, Some(7)));
    let labels: Vec<&str> = text.lines().filter_map(|it| it.split_whitespace().next()).collect();
    assert_eq!(labels.join(" "), "story 1 4 3 2 0 what excerpt 1 2 0");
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
        let text = last_screen(&run, Screen::new(80, Some(24)));
        assert_eq!(text.contains("S2/submits (x4) is at rsm/src/lib.rs:7"), is_named, "{text}");
    }
}

#[test]
fn printed_lines_are_counted_whatever_they_say() {
    let folder = std::env::temp_dir().join(format!("printed-lines-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    let output = format!("Test (2A) ...\n{}", "an RPC FAILED: no reply\n".repeat(3));
    std::fs::write(folder.join("output.txt"), output).expect("a file");
    let run =
        Run { printed_lines: 3, files: Some(folder.clone()), ..failed("oops", "", Vec::new()) };
    let text = report(&run, Screen::new(200, None));
    std::fs::remove_dir_all(folder).expect("the folder is ours");
    assert!(text.contains("(output.txt has 3 printed lines)"), "{text}");
}
