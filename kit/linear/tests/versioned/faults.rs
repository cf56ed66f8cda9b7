//! A history for each fault, and the nearest legal one.

use crate::{get, get_nothing, pending, put};
use linear::versioned::Status::{Maybe, NoKey, Ok as Done, Version};
use linear::versioned::{Fault, Operation, check, view};
use serde_json::Value;

/// Asserts the fault and its operations, and that the history is legal if `repair` replaces its
/// last operation.
#[track_caller]
fn assert_fault(history: &[Operation], fault: Fault, operations: &[usize], repair: Operation) {
    let violation = check(history).unwrap_err();
    assert_eq!((violation.fault, &violation.operations[..]), (fault, operations));
    assert_eq!(violation.report(history).lines().count(), 1 + operations.len());
    let repaired = [&history[..history.len() - 1], &[repair]].concat();
    assert_eq!(check(&repaired), Ok(()));
    assert_eq!(marked_in_view(history), operations.len());
    assert_eq!(marked_in_view(&repaired), 0);
}

/// Counts the operations that the picture shows in red.
fn marked_in_view(history: &[Operation]) -> usize {
    let view: Value = serde_json::from_str(&view(history)).unwrap();
    let operations = view["operations"].as_array().unwrap();
    operations.iter().filter(|operation| operation["stuck"] == true).count()
}

#[test]
fn the_view_of_a_long_history_keeps_the_whole_proof() {
    let mut history = vec![put("a", 0, Done, 0..=1)];
    history.extend((1..20_000).map(|at| get("a", 1, at..=at + 1)));
    history.push(put("b", 0, Done, 30_000..=30_001));
    assert_eq!(marked_in_view(&history), 2);
    let view: Value = serde_json::from_str(&view(&history)).unwrap();
    assert!(view["left_out"].as_u64() > Some(0) && view["unordered"] == true);
    assert_eq!(
        view["reason"],
        r#"On key "k", two puts said Ok, but only one can have made version 1."#
    );
}

#[test]
fn a_refused_put_must_not_take_effect() {
    let fault = Fault::RefusedButDone { version: 1 };
    let refused = put("a", 0, Version, 0..=1);
    let repair = put("a", 0, Maybe, 0..=1);
    let read = get("a", 1, 2..=3);
    assert_fault(&[read.clone(), refused.clone()], fault, &[1, 0], repair.clone());
    assert_fault(&[put("b", 1, Done, 2..=3), refused.clone()], fault, &[1, 0], repair.clone());
    let other_value = [put("b", 0, Maybe, 0..=1), read.clone(), refused.clone()];
    assert_fault(&other_value, fault, &[2, 1], repair.clone());
    let too_late = [put("a", 0, Maybe, 4..=5), read, refused];
    assert_fault(&too_late, fault, &[2, 1, 0], repair);
}

#[test]
fn a_refused_put_is_not_blamed_for_another_value_or_an_earlier_read() {
    for refused in [put("b", 0, Version, 0..=1), put("a", 0, Version, 4..=5)] {
        let violation = check(&[refused, get("a", 1, 2..=3)]).unwrap_err();
        assert_eq!(violation.fault, Fault::UnwrittenVersion { version: 1 });
    }
}

#[test]
fn a_version_has_one_writer() {
    let history = [put("a", 0, Done, 0..=1), put("b", 0, Done, 0..=1)];
    assert_fault(&history, Fault::TwoWriters { version: 1 }, &[0, 1], pending(history[1].clone()));
}

#[test]
fn a_version_has_one_value() {
    let puts = [put("a", 0, Maybe, 0..=1), put("b", 0, Maybe, 0..=1)];
    let history = [puts, [get("b", 1, 2..=3), get("a", 1, 2..=3)]].concat();
    assert_fault(&history, Fault::TwoValues { version: 1 }, &[2, 3], get("b", 1, 2..=3));
}

#[test]
fn a_version_needs_a_writer() {
    let first = put("a", 0, Done, 0..=1);
    let fault = Fault::UnwrittenVersion { version: 2 };
    for last in [get("a", 2, 2..=3), get("a", u64::MAX, 2..=3), put("b", u64::MAX, Done, 2..=3)] {
        assert_fault(&[first.clone(), last], fault, &[1], put("b", u64::MAX, Version, 2..=3));
    }
    let fault = Fault::UnwrittenVersion { version: 0 };
    assert_fault(&[get("", 0, 0..=1)], fault, &[0], get_nothing(0..=1));
}

#[test]
fn a_get_returns_the_value_of_the_writer() {
    let history = [put("a", 0, Done, 0..=1), get("b", 1, 2..=3)];
    assert_fault(&history, Fault::WrongValue { version: 1 }, &[0, 1], get("a", 1, 2..=3));
}

#[test]
fn a_version_is_not_seen_before_its_put() {
    let history = [put("a", 0, Done, 2..=3), get("a", 1, 0..=1)];
    assert_fault(&history, Fault::SeenBeforeWritten { version: 1 }, &[1, 0], get("a", 1, 0..=2));
}

#[test]
fn a_get_does_not_go_back() {
    let first = put("a", 0, Done, 0..=1);
    let history = [first.clone(), put("b", 1, Done, 2..=3), get("a", 1, 4..=5)];
    assert_fault(&history, Fault::StaleRead { version: 1, newer: 2 }, &[1, 2], get("a", 1, 3..=5));
    let fault = Fault::StaleRead { version: 0, newer: 1 };
    assert_fault(&[first, get_nothing(2..=3)], fault, &[0, 1], get_nothing(1..=3));
}

#[test]
fn maybe_can_take_effect_after_its_return() {
    let history = [put("a", 0, Maybe, 0..=1), get_nothing(2..=3), get("a", 1, 4..=5)];
    assert_eq!(check(&history), Ok(()));
}

#[test]
fn no_key_needs_an_absent_key_and_a_version() {
    let repair = put("b", 1, NoKey, 1..=3);
    let history = [put("a", 0, Done, 0..=1), put("b", 1, NoKey, 2..=3)];
    assert_fault(&history, Fault::FalseNoKey { version: 1 }, &[0, 1], repair.clone());
    assert_fault(&[put("b", 0, NoKey, 1..=3)], Fault::FalseNoKey { version: 0 }, &[0], repair);
}

#[test]
fn version_needs_a_key_with_another_version() {
    let first = put("a", 0, Done, 2..=3);
    let absent = [first.clone(), put("b", 7, Version, 0..=1)];
    assert_fault(&absent, Fault::FalseVersion { version: 7 }, &[1, 0], put("b", 7, Version, 0..=2));
    let fitting = [first, put("b", 1, Done, 6..=7), put("c", 1, Version, 4..=5)];
    let repair = put("c", 1, Version, 4..=6);
    assert_fault(&fitting, Fault::FalseVersion { version: 1 }, &[0, 2, 1], repair);
}

#[test]
fn a_refusal_can_delay_a_version_that_another_refusal_needs() {
    let history = [
        put("a", 0, Done, 0..=0),
        put("b", 1, Done, 1..=1),
        put("c", 2, Maybe, 2..=2),
        put("d", 3, Maybe, 2..=2),
        put("x", 2, Version, 3..=4),
        put("y", 3, Version, 5..=6),
        get("c", 3, 7..=8),
    ];
    assert_fault(&history, Fault::FalseVersion { version: 2 }, &[1, 4, 5, 6], get("c", 3, 6..=8));
}

#[test]
fn keys_are_independent() {
    let other = |operation| Operation { key: "other".into(), ..operation };
    let first = put("a", 0, Done, 0..=1);
    assert_eq!(check(&[first.clone(), other(get_nothing(2..=3))]), Ok(()));
    let violation = check(&[first, other(get("a", 1, 2..=3))]).unwrap_err();
    assert_eq!((violation.key.as_str(), violation.operations), ("other", vec![1]));
}

#[test]
fn a_report_shows_where_long_values_differ() {
    let long = |end: &str| "x".repeat(1000) + end;
    let history = [pending(put(&long("a"), 0, Done, 0..=1)), get(&long("b"), 1, 2..=3)];
    let shown = format!("(929 bytes)..\"{}", "x".repeat(71));
    let expected = format!(
        "On key \"k\", a get returned version 1 with a value that its put did not write.\n  \
         client 1, since 0.000 ms: put {shown}a\" at version 0 -> pending\n  \
         client 1, 2.000 ms to 3.000 ms: get -> {shown}b\" with version 1\n"
    );
    assert_eq!(check(&history).unwrap_err().report(&history), expected);
}

/// Each refusal forces the one below it. Repeated passes would take quadratic time.
#[test]
fn a_chain_of_refusals_in_100_000_operations_is_followed() {
    const LAST: u64 = 50_000;
    let mut history = vec![put("a", 0, Done, 0..=0)];
    history.extend((1..LAST).map(|version| put("a", version, Maybe, 0..=0)));
    history.extend((2..=LAST).map(|version| put("b", version, Version, version..=version)));
    assert_eq!(check(&history), Ok(()));
    history.push(get("a", 2, 0..=1));
    assert_eq!(check(&history).unwrap_err().fault, Fault::FalseVersion { version: 2 });
}
