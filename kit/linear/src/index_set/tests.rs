use super::IndexSet;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeSet;

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn does_what_a_tree_set_does(
        changes in prop::collection::vec((any::<bool>(), 0..9000_usize), 0..60),
        from in 0..9000_usize,
        width in 0..5000_usize,
    ) {
        let mut ours = IndexSet::new(9000);
        let mut model = BTreeSet::new();
        for (insert, number) in changes {
            if insert {
                ours.insert(number);
                model.insert(number);
            } else {
                ours.remove(number);
                model.remove(&number);
            }
        }
        prop_assert_eq!(ours.first(), model.first().copied());
        prop_assert_eq!(ours.last(), model.last().copied());
        prop_assert_eq!(ours.is_empty(), model.is_empty());
        prop_assert_eq!(ours.contains(from), model.contains(&from));
        prop_assert_eq!(ours.next_from(from), model.range(from..).next().copied());
        let range = from..from + width;
        let is_within = |number: &usize| range.contains(number);
        prop_assert_eq!(ours.has_member_in(range.clone()), model.iter().any(is_within));
        prop_assert_eq!(ours.is_subset_of_range(range.clone()), model.iter().all(is_within));
    }
}

#[test]
fn a_bound_of_zero_is_the_empty_set() {
    let set = IndexSet::new(0);
    assert!(set.is_empty());
    assert_eq!((set.first(), set.last(), set.next_from(0)), (None, None, None));
}
