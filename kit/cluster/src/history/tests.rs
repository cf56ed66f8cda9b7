//! Operations are recorded correctly, and the check reaches the right verdict.

use super::*;
use harness::simulated;

/// The verdict on these operations, which run one after the other at the same virtual moment. An
/// operation that ends with `..` never returns.
fn verdict(steps: u64, operations: &'static str) -> String {
    let ended = simulated(1, move || {
        let history = History::default();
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
            let ticket = history.begin(client, &Operation { kind, key, value: written.into() });
            if returns {
                history.end(ticket, read, 1);
            }
        }
        match history.check_within(&Limits { steps, ..CHECK_LIMITS }) {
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
        (CHECK_LIMITS.steps, "get , put a, get a, append b, get ab", "linearizable", ""),
        (CHECK_LIMITS.steps, "put a, put b, get a", REFUTED, "get -> \"a\""),
        (CHECK_LIMITS.steps, "put a, append b.., get a", "linearizable", ""),
        (CHECK_LIMITS.steps, "put a, append b.., get ab", "linearizable", ""),
        (CHECK_LIMITS.steps, "put a, get .., get a", "linearizable", ""),
        (1, "put a, get a, get a", UNDECIDED, ""),
    ] {
        let verdict = verdict(steps, operations);
        assert!(verdict.starts_with(begin) && verdict.contains(part), "{operations}: {verdict}");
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
