//! A case becomes the events that it describes, and a wrong line is refused with its number.

use super::{cases, check, matches_pattern};
use trace::{Event, EventKind};

/// Checks cases that expect the number of events so far, and the number of the last crash.
fn count(text: &str) {
    let see = |(events, crash): &mut (u64, u64), event: &Event| {
        *events = event.number;
        if let EventKind::Crashed { .. } = event.what {
            *crash = event.number;
        }
    };
    let found = |(events, crash): &(u64, u64), _: &str| format!("{events} events, crash {crash}");
    check(&[("a.txt", text)], |_| (0, 0), see, found);
}

#[test]
fn cases_share_what_is_given_always_or_by_name() {
    let text = "\
always
  5 servers

given a crash
  S1 crashed

one case
  => 5 ..
  given a crash
  => 6 events,
      crash 6
";
    count(text);
}

#[test]
#[should_panic(expected = "a.txt:3: a title\n  expected 4 events\n  found    3 events, crash 0")]
fn what_does_not_hold_is_named_with_its_line() {
    count("a title\n  # a comment\n  => 4 events\n");
}

#[test]
fn a_wrong_line_is_refused() {
    for (line, problem) in [
        ("S3 crashed", "unknown server \"S3\""),
        ("S1 fell", "\"fell\" is not understood here, or has no configuration such as c1"),
        ("S1 took 3", "\"3\" is not an entry such as 7(t3)"),
        ("S1 crashed twice", "\"twice\" is not understood here"),
        ("S0 -> S1 RequestVote", "\"RequestVote\" has no term such as t7"),
        ("S0 -> S1 RequestVotes t1", "unknown message \"RequestVotes\""),
        ("S0 -> S1 RequestVote t1 first 7(t1)", "\"first\" is not understood here"),
        ("S0 -> S1 AppendEntries t1 [1,b]", "\"b\" is not a number"),
        ("given nothing", "\"given nothing\" is not defined"),
        ("at 2", "the time is already 3 ms"),
    ] {
        let refused = cases(&format!("a title\n  {line}\n  => legal\n")).err();
        assert_eq!(refused, Some((2, problem.to_owned())), "{line}");
    }
    let of = |text| cases(text).err().map(|(line, problem)| (line, problem.len()));
    assert_eq!(of("a title\n  S0 crashed\n"), Some((1, "the case does not end with `=>`".len())));
    assert_eq!(of("  S0 crashed\n"), Some((1, "missing title".len())));
}

#[test]
fn two_dots_stand_for_any_text() {
    for expected in ["a b c", "a ..", ".. c", "a .. c", "..", "a .. b .."] {
        assert!(matches_pattern("a b c", expected), "{expected}");
    }
    for expected in ["a b", "b ..", ".. b", "a .. d ..", ""] {
        assert!(!matches_pattern("a b c", expected), "{expected}");
    }
}
