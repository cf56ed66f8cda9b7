//! Ordered collections and sorting that compile quickly.
//!
//! The compiler generates dozens of functions for each pair of types in a `BTreeMap`, and for each
//! call of `sort`. They would be most of the machine code of the rules, and every student would
//! wait for them.
//!
//! These collections are vectors, so an insertion or removal moves all later elements. Use them if
//! there are few keys, or if the keys come nearly in order, as terms and the numbers of events do.
//! Otherwise, use a `BTreeMap`.

mod map;
mod set;
#[cfg(test)]
mod tests;

pub use map::SortedMap;
pub use set::SortedSet;

use std::cmp::Ordering;
use std::ops::{Bound, Range, RangeBounds};

/// Like `slice::sort`.
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, T::cmp);
}

/// Like `slice::sort_by_key`.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |one, other| key(one).cmp(&key(other)));
}

/// Like `slice::sort_by`.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let swaps = swaps_that_sort(items.len(), &|one, other| compare(&items[one], &items[other]));
    for (place, other) in swaps.into_iter().enumerate() {
        items.swap(place, other);
    }
}

/// For each place in turn, the place whose element must be swapped into it.
fn swaps_that_sort(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|one, other| compare(*one, *other));
    let mut place_of: Vec<usize> = (0..length).collect();
    let mut element_at = place_of.clone();
    for (place, source) in sources.iter_mut().enumerate() {
        *source = place_of[*source];
        place_of[element_at[place]] = *source;
        element_at.swap(place, *source);
    }
    sources
}

/// The places of the sorted items whose keys are in a range.
fn places_of<T, K: Ord>(items: &[T], key: fn(&T) -> &K, keys: impl RangeBounds<K>) -> Range<usize> {
    let start = items.partition_point(|item| match keys.start_bound() {
        Bound::Included(first) => key(item) < first,
        Bound::Excluded(before) => key(item) <= before,
        Bound::Unbounded => false,
    });
    start..start + items[start..].partition_point(|item| keys.contains(key(item)))
}
