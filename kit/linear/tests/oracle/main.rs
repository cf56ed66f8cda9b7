//! Compares the checker with two oracles: a search that tries every order, and the plain model with
//! whole strings.
//!
//! The histories are small and difficult. Moments coincide, operations are pending, and strings are
//! prefixes of each other and are written more than once. Half of the histories come from simulated
//! executions, so that about as many are linearizable as are not.

#![forbid(unsafe_code)]

mod every_order;
mod histories;
mod registers;

use every_order::{has_order, with_others_relaxed};
use histories::{Record, arbitrary_reads, executed, executed_with_distinct_texts};
use linear::kv::{History, Plain, PlainAction};
use linear::{Checked, Limits, Verdict, check};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn checked(records: &[Record], limits: &Limits<'_>) -> Checked {
    let mut history = History::new();
    records.iter().for_each(|timed| history.record(timed.into()));
    history.check(limits)
}

fn is_linearizable_in_plain(records: &[Record]) -> bool {
    check(&Plain, records, &Limits::default()).verdict.is_ok()
}

fn after(value: String, record: &Record) -> Option<String> {
    match &record.operation.action {
        PlainAction::Get(read) => (*read == value && record.returned.is_some()).then_some(value),
        PlainAction::Put(text) => Some(text.clone()),
        PlainAction::Append(text) => Some(value + text),
    }
}

fn is_linearizable(records: &[Record]) -> bool {
    has_order(&records.iter().collect::<Vec<_>>(), String::new(), &after)
}

/// Returns the verdict. Checks that it is the same with and without pruning, and with exact and
/// hashed memos.
fn verdict(records: &[Record]) -> bool {
    let all = [(true, false), (true, true), (false, false), (false, true)];
    let verdicts = all.map(|(prunes, is_exact)| {
        let limits = Limits { prunes, is_exact, ..Limits::default() };
        let verdict = checked(records, &limits).verdict;
        assert!(!matches!(verdict, Verdict::Unknown));
        verdict.is_ok()
    });
    assert!(verdicts.iter().all(|verdict| *verdict == verdicts[0]), "{verdicts:?}");
    verdicts[0]
}

/// Checks that a violation's prefix is an order, and that its witness has none.
fn assert_violation_holds(records: &[Record]) {
    let checked = checked(records, &Limits::default());
    let Some(violation) = checked.verdict.violation() else { return };
    assert!(!violation.witness.is_empty() && violation.is_confirmed);
    assert!(!violation.prefix.contains(&violation.stuck));
    // The prefix is an order: it contains every operation that had to come before one of its
    // members.
    let order: Vec<_> = violation.prefix.iter().map(|&number| &records[number]).collect();
    for (place, earlier) in order.iter().enumerate() {
        let mut later = order[place + 1..].iter();
        assert!(later.all(|later| later.returned.is_none_or(|end| end >= earlier.call)));
    }
    assert!(order.into_iter().try_fold(String::new(), after).is_some(), "{violation}");
    let is_read = |record: &Record| matches!(record.operation.action, PlainAction::Get(_));
    let witness = with_others_relaxed(records, violation, is_read);
    assert!(!is_linearizable(&witness), "{violation}");
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(ProptestConfig::default().cases * 4)
    })]

    #[test]
    fn arbitrary_reads_are_judged_as_by_trying_every_order(records in arbitrary_reads(6)) {
        prop_assert_eq!(verdict(&records), is_linearizable(&records));
        prop_assert_eq!(is_linearizable_in_plain(&records), is_linearizable(&records));
        assert_violation_holds(&records);
    }

    #[test]
    fn executed_histories_are_judged_as_by_trying_every_order(records in executed(7)) {
        prop_assert_eq!(verdict(&records), is_linearizable(&records));
        prop_assert_eq!(is_linearizable_in_plain(&records), is_linearizable(&records));
        assert_violation_holds(&records);
    }

    #[test]
    fn distinct_writes_are_judged_as_by_trying_every_order(
        records in executed_with_distinct_texts(7),
    ) {
        prop_assert_eq!(verdict(&records), is_linearizable(&records));
        assert_violation_holds(&records);
    }

    #[test]
    fn longer_histories_are_judged_as_by_the_plain_model(
        records in prop_oneof![executed(16), executed_with_distinct_texts(16)],
    ) {
        prop_assert_eq!(verdict(&records), is_linearizable_in_plain(&records));
    }
}
