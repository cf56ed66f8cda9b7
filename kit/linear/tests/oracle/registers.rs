//! Compares the verdicts on registers with the search that tries every order.

use crate::every_order::{has_order, with_others_relaxed};
use linear::register::{History, Operation};
use linear::{Limits, Timed};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::time::Duration;

fn operation() -> impl Strategy<Value = Operation> {
    let value = || 0..3_i64;
    prop_oneof![
        3 => prop::option::weighted(0.9, value()).prop_map(Operation::Read),
        2 => value().prop_map(Operation::Write),
        3 => (prop::option::weighted(0.9, value()), value(), any::<bool>()).prop_map(
            |(from, to, succeeded)| Operation::CompareAndSet { from, to, succeeded }
        ),
    ]
}

fn timed() -> impl Strategy<Value = Timed<Operation>> {
    let returned = prop::option::weighted(0.85, 0..6_u64);
    (0..9_u64, returned, operation()).prop_map(|(call, returned, operation)| Timed {
        client: call % 3,
        call: Duration::from_nanos(call),
        returned: returned.map(|length| Duration::from_nanos(call + length)),
        operation,
    })
}

/// Generates operations. Every write has a different value, while reads and comparisons may use any
/// value.
fn distinct_writes() -> impl Strategy<Value = Vec<Timed<Operation>>> {
    prop::collection::vec(timed(), 0..7).prop_map(|mut operations| {
        for (timed, own) in operations.iter_mut().zip(0..) {
            match &mut timed.operation {
                Operation::Write(to) | Operation::CompareAndSet { to, .. } => *to = own,
                Operation::Read(_) => {}
            }
        }
        operations
    })
}

fn after(state: Option<i64>, timed: &Timed<Operation>) -> Option<Option<i64>> {
    let is_known = timed.returned.is_some();
    match timed.operation {
        Operation::Write(value) => Some(Some(value)),
        Operation::Read(value) => (value == state || !is_known).then_some(state),
        Operation::CompareAndSet { from, to, succeeded } => {
            let holds = state == from;
            (!is_known || holds == succeeded).then_some(if holds { Some(to) } else { state })
        }
    }
}

fn is_linearizable(operations: &[Timed<Operation>]) -> bool {
    has_order(&operations.iter().collect::<Vec<_>>(), None, &after)
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(ProptestConfig::default().cases * 8)
    })]

    #[test]
    fn registers_are_judged_as_by_trying_every_order(
        operations in prop_oneof![prop::collection::vec(timed(), 0..7), distinct_writes()],
    ) {
        let history = History { operations, ..History::default() };
        let exact = Limits { is_exact: true, ..Limits::default() };
        let checked = history.check(&Limits::default());
        prop_assert_eq!(checked.verdict.is_ok(), is_linearizable(&history.operations));
        prop_assert_eq!(checked.verdict.is_ok(), history.check(&exact).verdict.is_ok());
        if let Some(violation) = checked.verdict.violation() {
            let is_read = |timed: &Timed<Operation>| timed.returned.is_some() && matches!(
                timed.operation,
                Operation::Read(_) | Operation::CompareAndSet { succeeded: false, .. }
            );
            let parts = with_others_relaxed(&history.operations, violation, is_read);
            prop_assert!(!is_linearizable(&parts), "{}", violation);
        }
    }
}
