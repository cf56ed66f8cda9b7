use crate::model::Timed;
use crate::partition::OrderingProblem;
use crate::register::{History, INTEGER_SEMANTICS, Operation};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::time::Duration;

/// Generates an operation. Values are few and many writes are pending, so that the rules apply.
fn timed() -> impl Strategy<Value = Timed<Operation>> {
    let value = || 0..3_i64;
    let write = || {
        let compare = (value(), value(), any::<bool>()).prop_map(|(from, to, succeeded)| {
            Operation::CompareAndSet { from: Some(from), to, succeeded }
        });
        prop_oneof![value().prop_map(Operation::Write), compare]
    };
    let read = value().prop_map(|value| Operation::Read(Some(value)));
    let returned = (prop_oneof![read, write()], 0..20_u64, (0..4_u64).prop_map(Some));
    let pending = (write(), 0..8_u64, Just(None));
    prop_oneof![returned, pending].prop_map(|(operation, call, length)| Timed {
        client: 0,
        call: Duration::from_nanos(call),
        returned: length.map(|length| Duration::from_nanos(call + length)),
        operation,
    })
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(ProptestConfig::default().cases * 8)
    })]

    #[test]
    fn frugal_and_plain_searches_agree(operations in prop::collection::vec(timed(), 1..18)) {
        let history = History { operations, ..History::default() };
        let model = history.model(&INTEGER_SEMANTICS);
        for partition in history.partitions(&model) {
            let search = || OrderingProblem::for_partition(&partition, true).search(true);
            let plain = search().run(u64::MAX, usize::MAX);
            prop_assert_eq!(search().frugal().run(u64::MAX, usize::MAX), plain);
        }
    }
}
