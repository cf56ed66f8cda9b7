//! Operations are recorded correctly, and the check reaches the right verdict.

use super::*;
use crate::client::{Kind, Operation};
use crate::history::History;
use harness::simulated;
use linear::versioned::{Action, Status};

const NOW: Duration = Duration::ZERO;

/// The verdict on these operations, which run one after the other at the same virtual moment. An
/// operation that ends with `..` never returns.
fn verdict(steps: Option<u64>, operations: &'static str) -> String {
    let ended = simulated(1, move || {
        let mut model = Appending::default();
        model.max_steps = steps;
        let mut history = Recorder::new(model);
        for operation in operations.split(", ") {
            let (operation, returns) = match operation.strip_suffix("..") {
                Some(pending) => (pending, false),
                None => (operation, true),
            };
            let (kind, value) = operation.split_once(' ').unwrap();
            let (kind, written, read) = match kind {
                "get" => (Kind::Get, "", value),
                "put" => (Kind::Put, value, ""),
                _ => (Kind::Append, value, ""),
            };
            let (key, client) = ("k".to_owned(), if returns { 1 } else { 2 });
            let ticket = history.begin(client, Operation { kind, key, value: written.into() }, NOW);
            if returns {
                history.end(ticket, read, 1, NOW);
            }
        }
        match history.check() {
            Ok(doubt) => doubt.unwrap_or("linearizable".into()),
            Err(wrong) => wrong.to_string(),
        }
    });
    ended.result.expect("nothing else fails")
}

#[test]
fn each_history_has_its_verdict() {
    const REFUTED: &str =
        "operations are linearizable: no order explains the 3 operations on key \"k\"\n";
    const UNDECIDED: &str = "could not decide whether the 3 operations are linearizable: ";
    for (steps, operations, begin, part) in [
        (None, "get , put a, get a, append b, get ab", "linearizable", ""),
        (None, "put a, put b, get a", REFUTED, "get -> \"a\""),
        (None, "put a, append b.., get a", "linearizable", ""),
        (None, "put a, append b.., get ab", "linearizable", ""),
        (None, "put a, get .., get a", "linearizable", ""),
        (Some(1), "put a, get a, get a", UNDECIDED, ""),
    ] {
        let verdict = verdict(steps, operations);
        assert!(verdict.starts_with(begin) && verdict.contains(part), "{operations}: {verdict}");
    }
}

#[test]
fn an_append_is_called_repeated_only_if_nothing_else_can_have_written_it() {
    let twice = "on key \"k\". Client 1 appended \"b\" once, but a get returned it twice\n";
    for (operations, is_repeated) in [
        ("append a, append b, get abb", true),
        ("put a, append b, append c, get abcb", true),
        ("append b, append b, get bbb", false),
        ("put b, append b, get bbb", false),
        ("append b, append bb, get bb", false),
        ("append a, append b, get b", false),
        ("append b, get bxb", false),
    ] {
        let verdict = verdict(None, operations);
        assert!(verdict.contains("no order explains"), "{operations}: {verdict}");
        assert_eq!(verdict.contains(twice), is_repeated, "{operations}: {verdict}");
    }
}

#[test]
fn operations_that_overlap_at_one_moment_may_come_in_either_order() {
    for read in ["", "a"] {
        let ended = simulated(1, move || {
            let history = History::default();
            let begin = |client, kind, value: &str| {
                history.begin(client, &Operation { kind, key: "k".into(), value: value.into() })
            };
            let (put, get) = (begin(1, Kind::Put, "a"), begin(2, Kind::Get, ""));
            history.end(put, "", 1);
            history.end(get, read, 2);
            matches!(history.check(), Ok(None))
        });
        assert!(ended.result.expect("nothing else fails"), "{read:?}");
    }
}

#[test]
fn a_put_that_was_read_is_wrong_only_once_it_says_that_it_was_refused() {
    let put = |status| Action::Put { value: "a".into(), version: 0, status };
    for (status, is_legal) in [(Status::Ok, true), (Status::Maybe, true), (Status::Version, false)]
    {
        let mut history = Recorder::new(Versioned::default());
        let writer = history.begin(1, ("k".into(), put(Status::Maybe)), NOW);
        let reader = history.begin(2, ("k".into(), Action::Get { read: None }), NOW);
        history.end(reader, &Action::Get { read: Some(("a".into(), 1)) }, 7, NOW);
        assert!(matches!(history.snapshot().check(), Ok(None)));
        history.end(writer, &put(status), 8, NOW);
        assert_eq!(history.events, [8, 7]);
        assert_eq!(history.check().is_ok(), is_legal, "{status:?}");
    }
}
