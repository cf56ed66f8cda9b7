//! A hash map, as in `std::collections::hash_map`.

use std::borrow::Borrow;
use std::collections::{TryReserveError, hash_map as real};
use std::fmt;
use std::hash::{BuildHasher, Hash};
use std::ops::{Deref, DerefMut, Index};

use serde::{Deserialize, Serialize};

pub use crate::hash::RandomState;
pub use std::collections::hash_map::*;

/// `std`'s map, with an iteration order that comes from the run's seed. It has all methods of
/// `std`'s map.
#[derive(Clone, Serialize, Deserialize)]
#[serde(transparent)]
#[serde(bound(serialize = "real::HashMap<K, V, S>: Serialize"))]
#[serde(bound(deserialize = "real::HashMap<K, V, S>: Deserialize<'de>"))]
pub struct HashMap<K, V, S = RandomState>(real::HashMap<K, V, S>);

impl<K, V> HashMap<K, V> {
    /// Creates an empty map.
    #[must_use]
    pub fn new() -> HashMap<K, V> {
        HashMap::default()
    }

    /// Creates an empty map with room for `capacity` entries.
    #[must_use]
    pub fn with_capacity(capacity: usize) -> HashMap<K, V> {
        HashMap::with_capacity_and_hasher(capacity, RandomState::new())
    }
}

impl<K, V, S> HashMap<K, V, S> {
    /// Creates an empty map that uses this hasher.
    #[must_use]
    pub const fn with_hasher(hash_builder: S) -> HashMap<K, V, S> {
        HashMap(real::HashMap::with_hasher(hash_builder))
    }

    /// Creates an empty map that uses this hasher, with room for `capacity` entries.
    #[must_use]
    pub fn with_capacity_and_hasher(capacity: usize, hash_builder: S) -> HashMap<K, V, S> {
        HashMap(real::HashMap::with_capacity_and_hasher(capacity, hash_builder))
    }

    forward! {
        /// The number of entries that fit without allocating.
        fn capacity(self: &Self) -> usize;
        /// The number of entries.
        fn len(self: &Self) -> usize;
        /// Is the map empty?
        fn is_empty(self: &Self) -> bool;
        /// The map's hasher.
        fn hasher(self: &Self) -> &S;
        /// Iterates over the entries.
        fn iter(self: &Self) -> Iter<'_, K, V>;
        /// Iterates over the entries, with mutable values.
        fn iter_mut(self: &mut Self) -> IterMut<'_, K, V>;
        /// Iterates over the keys.
        fn keys(self: &Self) -> Keys<'_, K, V>;
        /// Iterates over the values.
        fn values(self: &Self) -> Values<'_, K, V>;
        /// Iterates over mutable references to the values.
        fn values_mut(self: &mut Self) -> ValuesMut<'_, K, V>;
        /// Consumes the map and returns its keys.
        fn into_keys(self: Self) -> IntoKeys<K, V>;
        /// Consumes the map and returns its values.
        fn into_values(self: Self) -> IntoValues<K, V>;
        /// Removes all entries.
        fn clear(self: &mut Self);
        /// Removes all entries, and iterates over them.
        fn drain(self: &mut Self) -> Drain<'_, K, V>;
        /// Removes the entries for which `keep` returns false.
        fn retain<F>(self: &mut Self, keep: F) where [F: FnMut(&K, &mut V) -> bool];
        /// An iterator that removes and returns the entries for which `take` returns true.
        fn extract_if<F>(self: &mut Self, take: F) -> ExtractIf<'_, K, V, F>
            where [F: FnMut(&K, &mut V) -> bool];
    }
}

impl<K: Eq + Hash, V, S: BuildHasher> HashMap<K, V, S> {
    forward! {
        /// Makes room for at least `additional` more entries.
        fn reserve(self: &mut Self, additional: usize);
        /// Like `reserve`, but returns an error if there is not enough memory.
        fn try_reserve(self: &mut Self, additional: usize) -> Result<(), TryReserveError>;
        /// Frees as much unused room as possible.
        fn shrink_to_fit(self: &mut Self);
        /// Frees unused room, but keeps a capacity of at least `min_capacity`.
        fn shrink_to(self: &mut Self, min_capacity: usize);
        /// The key's place in the map, to read, insert or change its value.
        fn entry(self: &mut Self, key: K) -> Entry<'_, K, V>;
        /// Sets the key's value, and returns the previous one.
        fn insert(self: &mut Self, key: K, value: V) -> Option<V>;
        /// Does the map contain the key?
        fn contains_key<Q>(self: &Self, key: &Q) -> bool
            where [K: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// The key's value.
        fn get<Q>(self: &Self, key: &Q) -> Option<&V>
            where [K: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// The stored key and its value.
        fn get_key_value<Q>(self: &Self, key: &Q) -> Option<(&K, &V)>
            where [K: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// A mutable reference to the key's value.
        fn get_mut<Q>(self: &mut Self, key: &Q) -> Option<&mut V>
            where [K: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// Removes the key, and returns its value.
        fn remove<Q>(self: &mut Self, key: &Q) -> Option<V>
            where [K: Borrow<Q>, Q: Hash + Eq + ?Sized];
        /// Removes the key, and returns the stored key and its value.
        fn remove_entry<Q>(self: &mut Self, key: &Q) -> Option<(K, V)>
            where [K: Borrow<Q>, Q: Hash + Eq + ?Sized];
    }

    /// Mutable references to the values of several keys.
    ///
    /// # Panics
    /// If two of the keys lead to the same value.
    pub fn get_disjoint_mut<Q, const N: usize>(&mut self, keys: [&Q; N]) -> [Option<&mut V>; N]
    where
        K: Borrow<Q>,
        Q: Hash + Eq + ?Sized,
    {
        self.0.get_disjoint_mut(keys)
    }

    /// Like [`get_disjoint_mut`](HashMap::get_disjoint_mut), but does not compare the keys.
    ///
    /// # Safety
    /// The keys must differ from each other.
    #[expect(unsafe_code, reason = "std's method is unsafe")]
    pub unsafe fn get_disjoint_unchecked_mut<Q, const N: usize>(
        &mut self,
        keys: [&Q; N],
    ) -> [Option<&mut V>; N]
    where
        K: Borrow<Q>,
        Q: Hash + Eq + ?Sized,
    {
        // SAFETY: the caller guarantees that the keys differ.
        unsafe { self.0.get_disjoint_unchecked_mut(keys) }
    }
}

impl<K, V, S> Deref for HashMap<K, V, S> {
    type Target = real::HashMap<K, V, S>;
    fn deref(&self) -> &real::HashMap<K, V, S> {
        &self.0
    }
}

impl<K, V, S> DerefMut for HashMap<K, V, S> {
    fn deref_mut(&mut self) -> &mut real::HashMap<K, V, S> {
        &mut self.0
    }
}

impl<K, V, S: Default> Default for HashMap<K, V, S> {
    fn default() -> HashMap<K, V, S> {
        HashMap::with_hasher(S::default())
    }
}

impl<K: fmt::Debug, V: fmt::Debug, S> fmt::Debug for HashMap<K, V, S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<K: Eq + Hash, V: PartialEq, S: BuildHasher> PartialEq for HashMap<K, V, S> {
    fn eq(&self, other: &HashMap<K, V, S>) -> bool {
        self.0 == other.0
    }
}

impl<K: Eq + Hash, V: Eq, S: BuildHasher> Eq for HashMap<K, V, S> {}

impl<K, Q, V, S> Index<&Q> for HashMap<K, V, S>
where
    K: Eq + Hash + Borrow<Q>,
    Q: Eq + Hash + ?Sized,
    S: BuildHasher,
{
    type Output = V;
    /// # Panics
    /// If the key is not in the map.
    fn index(&self, key: &Q) -> &V {
        &self.0[key]
    }
}

impl<K: Eq + Hash, V, const N: usize> From<[(K, V); N]> for HashMap<K, V> {
    fn from(entries: [(K, V); N]) -> HashMap<K, V> {
        HashMap::from_iter(entries)
    }
}

impl<K: Eq + Hash, V, S: BuildHasher + Default> FromIterator<(K, V)> for HashMap<K, V, S> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> HashMap<K, V, S> {
        HashMap(real::HashMap::from_iter(entries))
    }
}

impl<K: Eq + Hash, V, S: BuildHasher> Extend<(K, V)> for HashMap<K, V, S> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        self.0.extend(entries);
    }
}

impl<'a, K, V, S> Extend<(&'a K, &'a V)> for HashMap<K, V, S>
where
    K: Eq + Hash + Copy,
    V: Copy,
    S: BuildHasher,
{
    fn extend<I: IntoIterator<Item = (&'a K, &'a V)>>(&mut self, entries: I) {
        self.0.extend(entries);
    }
}

impl<K, V, S> IntoIterator for HashMap<K, V, S> {
    type Item = (K, V);
    type IntoIter = IntoIter<K, V>;
    fn into_iter(self) -> IntoIter<K, V> {
        self.0.into_iter()
    }
}

impl<'a, K, V, S> IntoIterator for &'a HashMap<K, V, S> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;
    fn into_iter(self) -> Iter<'a, K, V> {
        self.0.iter()
    }
}

impl<'a, K, V, S> IntoIterator for &'a mut HashMap<K, V, S> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;
    fn into_iter(self) -> IterMut<'a, K, V> {
        self.0.iter_mut()
    }
}
