//! `std::collections::HashMap`, and how it hashes.

use std::collections::hash_map::{self, Entry, HashMap};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, RandomState};

fn numbers() -> HashMap<&'static str, u32> {
    HashMap::from([("one", 1), ("two", 2)])
}

cases! {
    fn entries_are_put_in_found_and_removed() {
        let mut map = HashMap::new();
        assert_eq!((map.insert("one", 0), map.insert("one", 1)), (None, Some(0)));
        *map.entry("two").or_default() += 2;
        assert!(matches!(map.entry("one"), Entry::Occupied(_)));
        assert_eq!(map, numbers());
        assert_eq!((map["one"], map.get("two"), map.get("three")), (1, Some(&2), None));
    }

    fn a_map_is_made_of_entries() {
        let mut map: HashMap<_, _> = [("one", 1)].into_iter().collect();
        map.extend([("two", 2)]);
        map.extend(&numbers());
        assert_eq!(map.clone(), numbers());
        assert_eq!(format!("{:?}", HashMap::from([(1, 2)])), "{1: 2}");
    }

    fn a_map_is_walked() {
        let (mut map, mut text) = (numbers(), String::new());
        for (key, number) in &mut map {
            *number += key.len() as u32;
        }
        for (key, number) in &map {
            text.push_str(&format!("{key} {number}, "));
        }
        assert!(text == "one 4, two 5, " || text == "two 5, one 4, ");
        assert_eq!(map.clone().into_keys().map(str::len).sum::<usize>(), 6);
        assert_eq!(map.clone().into_values().sum::<u32>(), map.values().sum());
        assert_eq!(Vec::from_iter(map).len(), 2);
    }

    fn a_method_is_a_function() {
        let maps = [numbers(), HashMap::new()];
        assert_eq!(maps.iter().map(HashMap::len).collect::<Vec<_>>(), [2, 0]);
        assert_eq!(maps.iter().flat_map(HashMap::values).sum::<u32>(), 3);
        assert!(maps.last().is_some_and(HashMap::is_empty));
    }

    fn a_map_has_room() {
        assert!(HashMap::<u8, u8>::with_capacity(10).capacity() >= 10);
        let mut map = HashMap::with_capacity_and_hasher(10, RandomState::new());
        map.insert(1, 1);
        map.shrink_to_fit();
        assert!(map.capacity() < 10);
    }

    fn another_hasher_can_be_asked_for() {
        type Fixed = BuildHasherDefault<DefaultHasher>;
        const NONE: HashMap<u8, u8, Fixed> = HashMap::with_hasher(Fixed::new());
        let mut map = NONE;
        map.extend([(1, 2)]);
        assert_eq!(map.hasher().hash_one(7), Fixed::new().hash_one(7));
    }

    /// The chance of a false alarm is 2^-64.
    fn each_state_hashes_in_a_way_of_its_own() {
        let (one, other) = (hash_map::RandomState::new(), RandomState::default());
        assert_eq!(one.hash_one("text"), one.clone().hash_one("text"));
        assert_ne!(one.hash_one("text"), other.hash_one("text"));
    }

    fn an_argument_may_read_the_map_that_is_changed() {
        let mut next = HashMap::from([(1, 5)]);
        next.insert(1, next[&1] + 1);
        next.reserve(next.len());
        *next.entry(next.len() + 1).or_default() += 7;
        assert_eq!(next.remove(&next.len()), Some(7));
        assert_eq!(next, HashMap::from([(1, 6)]));
    }

    fn methods_are_functions() {
        let mut maps = [HashMap::from([(1, 2)]), HashMap::from([(3, 4)])];
        maps.iter_mut().flat_map(HashMap::values_mut).for_each(|value| *value += 1);
        assert_eq!(HashMap::get::<i32>(&maps[1], &3), Some(&5));
        assert_eq!(HashMap::get_disjoint_mut(&mut maps[0], [&1, &2]), [Some(&mut 3), None]);
        maps.iter_mut().for_each(HashMap::clear);
        assert!(maps.iter().all(HashMap::is_empty));
    }
}
