//! A set of small numbers that finds its first, last and next member in a few word operations,
//! however many members it has. It is a hierarchical bitmap: the lowest level has one bit per
//! number, the level above has one bit per non-zero word, and so on up to a single word.

use std::ops::Range;

const WORD_BITS: usize = u64::BITS as usize;

/// A set of numbers below a limit.
pub(crate) struct IndexSet {
    /// The bitmap's levels, from the lowest up.
    levels: Vec<Vec<u64>>,
}

impl IndexSet {
    /// Creates an empty set for numbers below `bound`.
    pub(crate) fn new(bound: usize) -> IndexSet {
        let mut levels = Vec::new();
        let mut count = bound;
        loop {
            count = count.div_ceil(WORD_BITS).max(1);
            levels.push(vec![0; count]);
            if count == 1 {
                return IndexSet { levels };
            }
        }
    }

    pub(crate) fn insert(&mut self, mut number: usize) {
        for level in &mut self.levels {
            level[number / WORD_BITS] |= 1 << (number % WORD_BITS);
            number /= WORD_BITS;
        }
    }

    pub(crate) fn remove(&mut self, mut number: usize) {
        for level in &mut self.levels {
            let word = &mut level[number / WORD_BITS];
            *word &= !(1 << (number % WORD_BITS));
            if *word != 0 {
                return;
            }
            number /= WORD_BITS;
        }
    }

    pub(crate) fn contains(&self, number: usize) -> bool {
        self.levels[0][number / WORD_BITS] & (1 << (number % WORD_BITS)) != 0
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.levels.last().is_none_or(|top| top[0] == 0)
    }

    pub(crate) fn first(&self) -> Option<usize> {
        self.next_from(0)
    }

    pub(crate) fn last(&self) -> Option<usize> {
        (!self.is_empty()).then(|| {
            self.levels.iter().rev().fold(0, |word, level| {
                word * WORD_BITS + (WORD_BITS - 1 - level[word].leading_zeros() as usize)
            })
        })
    }

    /// Returns the smallest member that is at least `number`.
    pub(crate) fn next_from(&self, number: usize) -> Option<usize> {
        let mut from = number;
        for (height, level) in self.levels.iter().enumerate() {
            let word = level.get(from / WORD_BITS)? & (u64::MAX << (from % WORD_BITS));
            if word != 0 {
                let found = from / WORD_BITS * WORD_BITS + word.trailing_zeros() as usize;
                // Descend to the smallest member below this bit.
                let below = self.levels[..height].iter().rev();
                return Some(below.fold(found, |word, level| {
                    word * WORD_BITS + level[word].trailing_zeros() as usize
                }));
            }
            from = from / WORD_BITS + 1;
        }
        None
    }

    /// Whether the set has a member in this range.
    pub(crate) fn has_member_in(&self, range: Range<usize>) -> bool {
        self.next_from(range.start).is_some_and(|found| found < range.end)
    }

    /// Whether all members are in this range.
    pub(crate) fn is_subset_of_range(&self, range: Range<usize>) -> bool {
        self.first().is_none_or(|first| first >= range.start)
            && self.last().is_none_or(|last| last < range.end)
    }
}

#[cfg(test)]
mod tests;
