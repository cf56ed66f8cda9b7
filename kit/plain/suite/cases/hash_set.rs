//! `std::collections::HashSet`.

use std::collections::HashSet;
use std::hash::RandomState;

cases! {
    fn values_are_put_in_found_and_removed() {
        let mut set = HashSet::new();
        assert!(set.insert("one") && !set.insert("one"));
        assert!(set.contains("one") && set.remove("one") && set.is_empty());
        assert!(HashSet::<u8>::with_capacity(10).capacity() >= 10);
        assert_eq!(HashSet::with_hasher(RandomState::new()), set);
    }

    fn a_set_is_made_of_values_and_walked() {
        let mut set: HashSet<_> = [1, 2].into_iter().collect();
        set.extend([3]);
        set.extend(&[4]);
        assert_eq!(set, HashSet::from([4, 3, 2, 1]));
        assert_eq!(Vec::from_iter(&set).len(), 4);
        assert_eq!(set.clone().into_iter().sum::<i32>(), 10);
        assert_eq!([set].iter().flat_map(HashSet::iter).count(), 4);
        assert_eq!(format!("{:?}", HashSet::from([1])), "{1}");
    }

    fn sets_are_combined() {
        let (one, other) = (HashSet::from([1, 2]), HashSet::from([2, 3]));
        assert_eq!(&one & &other, HashSet::from([2]));
        assert_eq!(&one | &other, HashSet::from([1, 2, 3]));
        assert_eq!(&one ^ &other, HashSet::from([1, 3]));
        assert_eq!(&one - &other, HashSet::from([1]));
        assert_eq!(one.union(&other).count(), 3);
        assert!(!one.is_disjoint(&other) && !one.is_subset(&other));
    }

    fn an_argument_may_read_the_set_that_is_changed() {
        let mut seen = HashSet::new();
        seen.insert(seen.len());
        seen.insert(seen.len());
        assert!(seen.remove(&(seen.len() - 1)));
        assert!(HashSet::contains(&seen, &0) && HashSet::is_subset(&seen, &HashSet::from([0, 1])));
        assert_eq!(Some(&mut seen).into_iter().flat_map(HashSet::drain).sum::<usize>(), 0);
        assert!(seen.is_empty());
    }
}
