//! Compares the collections and the sorting with those of std.

use super::*;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::{BTreeMap, BTreeSet};

fn bound() -> impl Strategy<Value = Bound<u8>> {
    let included = (0..12u8).prop_map(Bound::Included);
    let excluded = (0..12u8).prop_map(Bound::Excluded);
    prop_oneof![included, excluded, Just(Bound::Unbounded)]
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

    #[test]
    fn a_map_behaves_like_that_of_std(
        changes in vec((0..3, 0..12u8, 0..100u32), 0..40),
        keys in (bound(), bound()),
    ) {
        let mut ours = SortedMap::new();
        let mut theirs = BTreeMap::new();
        for (kind, key, value) in changes {
            match kind {
                0 => assert_eq!(ours.insert(key, value), theirs.insert(key, value)),
                1 => assert_eq!(ours.remove(&key), theirs.remove(&key)),
                _ => {
                    *ours.entry(key).or_insert(value) += 1;
                    *theirs.entry(key).or_insert(value) += 1;
                }
            }
            assert_eq!(ours.get(&key), theirs.get(&key));
            assert!(ours.iter().eq(theirs.iter()));
        }
        assert!(ours.range(keys).eq(theirs.iter().filter(|(key, _)| keys.contains(key))));
        assert_eq!(ours.last_key_value(), theirs.last_key_value());
    }

    #[test]
    fn a_set_behaves_like_that_of_std(
        changes in vec((any::<bool>(), 0..12u8), 0..40),
        values in (bound(), bound()),
    ) {
        let mut ours = SortedSet::new();
        let mut theirs = BTreeSet::new();
        for (is_added, value) in changes {
            assert_eq!(ours.contains(&value), theirs.contains(&value));
            match is_added {
                true => assert_eq!(ours.insert(value), theirs.insert(value)),
                false => assert_eq!(ours.remove(&value), theirs.remove(&value)),
            }
        }
        assert!(ours.iter().eq(theirs.iter()));
        assert!(ours.range(values).eq(theirs.iter().filter(|value| values.contains(value))));
    }

    #[test]
    fn sorting_keeps_equal_elements_in_order(mut ours in vec((0..6u8, any::<u32>()), 0..60)) {
        let mut theirs = ours.clone();
        sort_by_key(&mut ours, |(key, _)| *key);
        theirs.sort_by_key(|(key, _)| *key);
        assert_eq!(ours, theirs);
    }
}
