//! A hash set, as in `std::collections::hash_set`.

use std::borrow::Borrow;
use std::collections::{TryReserveError, hash_set as real};
use std::fmt;
use std::hash::{BuildHasher, Hash};
use std::ops::{BitAnd, BitOr, BitXor, Deref, DerefMut, Sub};

use serde::{Deserialize, Serialize};

use crate::hash::RandomState;
pub use std::collections::hash_set::*;

/// `std`'s set, with an iteration order that comes from the run's seed. It has all methods of
/// `std`'s set.
#[derive(Clone, Serialize, Deserialize)]
#[serde(transparent)]
#[serde(bound(serialize = "real::HashSet<T, S>: Serialize"))]
#[serde(bound(deserialize = "real::HashSet<T, S>: Deserialize<'de>"))]
pub struct HashSet<T, S = RandomState>(real::HashSet<T, S>);

impl<T> HashSet<T> {
    /// Creates an empty set.
    #[must_use]
    pub fn new() -> HashSet<T> {
        HashSet::default()
    }

    /// Creates an empty set with room for `capacity` values.
    #[must_use]
    pub fn with_capacity(capacity: usize) -> HashSet<T> {
        HashSet::with_capacity_and_hasher(capacity, RandomState::new())
    }
}

impl<T, S> HashSet<T, S> {
    /// Creates an empty set that uses this hasher.
    #[must_use]
    pub const fn with_hasher(hasher: S) -> HashSet<T, S> {
        HashSet(real::HashSet::with_hasher(hasher))
    }

    /// Creates an empty set that uses this hasher, with room for `capacity` values.
    #[must_use]
    pub fn with_capacity_and_hasher(capacity: usize, hasher: S) -> HashSet<T, S> {
        HashSet(real::HashSet::with_capacity_and_hasher(capacity, hasher))
    }

    forward! {
        /// The number of values that fit without allocating.
        fn capacity(self: &Self) -> usize;
        /// The number of values.
        fn len(self: &Self) -> usize;
        /// Is the set empty?
        fn is_empty(self: &Self) -> bool;
        /// The set's hasher.
        fn hasher(self: &Self) -> &S;
        /// Iterates over the values.
        fn iter(self: &Self) -> Iter<'_, T>;
        /// Removes all values.
        fn clear(self: &mut Self);
        /// Removes all values, and iterates over them.
        fn drain(self: &mut Self) -> Drain<'_, T>;
        /// Removes the values for which `keep` returns false.
        fn retain<F>(self: &mut Self, keep: F) where [F: FnMut(&T) -> bool];
        /// An iterator that removes and returns the values for which `take` returns true.
        fn extract_if<F>(self: &mut Self, take: F) -> ExtractIf<'_, T, F>
            where [F: FnMut(&T) -> bool];
    }
}

// The other set is the real one, so that callers can pass either kind: ours derefs to it.
impl<T: Eq + Hash, S: BuildHasher> HashSet<T, S> {
    forward! {
        /// Makes room for at least `additional` more values.
        fn reserve(self: &mut Self, additional: usize);
        /// Like `reserve`, but returns an error if there is not enough memory.
        fn try_reserve(self: &mut Self, additional: usize) -> Result<(), TryReserveError>;
        /// Frees as much unused room as possible.
        fn shrink_to_fit(self: &mut Self);
        /// Frees unused room, but keeps a capacity of at least `min_capacity`.
        fn shrink_to(self: &mut Self, min_capacity: usize);
        /// Adds the value. Returns false if the set already contains it.
        fn insert(self: &mut Self, value: T) -> bool;
        /// Adds the value, and returns the equal one that it replaces.
        fn replace(self: &mut Self, value: T) -> Option<T>;
        /// Does the set contain the value?
        fn contains<Q>(self: &Self, value: &Q) -> bool
            where [T: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// The stored value that equals this one.
        fn get<Q>(self: &Self, value: &Q) -> Option<&T>
            where [T: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// Removes the value. Returns whether the set contained it.
        fn remove<Q>(self: &mut Self, value: &Q) -> bool
            where [T: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// Removes and returns the stored value that equals this one.
        fn take<Q>(self: &mut Self, value: &Q) -> Option<T>
            where [T: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// Do the sets have no value in common?
        fn is_disjoint(self: &Self, other: &real::HashSet<T, S>) -> bool;
        /// Does `other` contain all values of this set?
        fn is_subset(self: &Self, other: &real::HashSet<T, S>) -> bool;
        /// Does this set contain all values of `other`?
        fn is_superset(self: &Self, other: &real::HashSet<T, S>) -> bool;
        /// Iterates over the values that are in this set, but not in `other`.
        fn difference<'a>(self: &'a Self, other: &'a real::HashSet<T, S>) -> Difference<'a, T, S>;
        /// Iterates over the values that are in exactly one of the sets.
        fn symmetric_difference<'a>(self: &'a Self, other: &'a real::HashSet<T, S>)
            -> SymmetricDifference<'a, T, S>;
        /// Iterates over the values that are in both sets.
        fn intersection<'a>(self: &'a Self, other: &'a real::HashSet<T, S>)
            -> Intersection<'a, T, S>;
        /// Iterates over the values that are in at least one of the sets.
        fn union<'a>(self: &'a Self, other: &'a real::HashSet<T, S>) -> Union<'a, T, S>;
    }
}

impl<T, S> Deref for HashSet<T, S> {
    type Target = real::HashSet<T, S>;
    fn deref(&self) -> &real::HashSet<T, S> {
        &self.0
    }
}

impl<T, S> DerefMut for HashSet<T, S> {
    fn deref_mut(&mut self) -> &mut real::HashSet<T, S> {
        &mut self.0
    }
}

impl<T, S: Default> Default for HashSet<T, S> {
    fn default() -> HashSet<T, S> {
        HashSet::with_hasher(S::default())
    }
}

impl<T: fmt::Debug, S> fmt::Debug for HashSet<T, S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<T: Eq + Hash, S: BuildHasher> PartialEq for HashSet<T, S> {
    fn eq(&self, other: &HashSet<T, S>) -> bool {
        self.0 == other.0
    }
}

impl<T: Eq + Hash, S: BuildHasher> Eq for HashSet<T, S> {}

/// Implements an operator for two sets.
macro_rules! operator {
    ($trait:ident, $name:ident, $operator:tt) => {
        impl<T, S> $trait<&HashSet<T, S>> for &HashSet<T, S>
        where
            T: Eq + Hash + Clone,
            S: BuildHasher + Default,
        {
            type Output = HashSet<T, S>;
            fn $name(self, other: &HashSet<T, S>) -> HashSet<T, S> {
                HashSet(&self.0 $operator &other.0)
            }
        }
    };
}

operator!(BitAnd, bitand, &);
operator!(BitOr, bitor, |);
operator!(BitXor, bitxor, ^);
operator!(Sub, sub, -);

impl<T: Eq + Hash, const N: usize> From<[T; N]> for HashSet<T> {
    fn from(values: [T; N]) -> HashSet<T> {
        HashSet::from_iter(values)
    }
}

impl<T: Eq + Hash, S: BuildHasher + Default> FromIterator<T> for HashSet<T, S> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> HashSet<T, S> {
        HashSet(real::HashSet::from_iter(values))
    }
}

impl<T: Eq + Hash, S: BuildHasher> Extend<T> for HashSet<T, S> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        self.0.extend(values);
    }
}

impl<'a, T: Eq + Hash + Copy + 'a, S: BuildHasher> Extend<&'a T> for HashSet<T, S> {
    fn extend<I: IntoIterator<Item = &'a T>>(&mut self, values: I) {
        self.0.extend(values);
    }
}

impl<T, S> IntoIterator for HashSet<T, S> {
    type Item = T;
    type IntoIter = IntoIter<T>;
    fn into_iter(self) -> IntoIter<T> {
        self.0.into_iter()
    }
}

impl<'a, T, S> IntoIterator for &'a HashSet<T, S> {
    type Item = &'a T;
    type IntoIter = Iter<'a, T>;
    fn into_iter(self) -> Iter<'a, T> {
        self.0.iter()
    }
}
