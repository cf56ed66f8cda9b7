//! Many short lists in one allocation (compressed sparse rows).

/// A list of items for each number below a limit.
#[derive(Default)]
pub(crate) struct PackedLists<T> {
    starts: Vec<u32>,
    items: Vec<T>,
}

impl<T: Copy> PackedLists<T> {
    /// Creates the lists from pairs of a number and an item of its list. The items keep their
    /// order.
    pub(crate) fn new(bound: usize, mut pairs: Vec<(u32, T)>) -> PackedLists<T> {
        pairs.sort_by_key(|&(owner, _)| owner);
        let starts = count_smaller(bound, pairs.iter().map(|&(owner, _)| owner));
        PackedLists { starts, items: pairs.into_iter().map(|(_, item)| item).collect() }
    }

    pub(crate) fn list(&self, owner: u32) -> &[T] {
        let owner = owner as usize;
        &self.items[self.starts[owner] as usize..self.starts[owner + 1] as usize]
    }
}

/// Returns for each number up to `bound` how many of these numbers are smaller.
pub(crate) fn count_smaller(bound: usize, numbers: impl Iterator<Item = u32>) -> Vec<u32> {
    let mut counts = vec![0; bound + 1];
    numbers.for_each(|number| counts[number as usize + 1] += 1);
    for number in 0..bound {
        counts[number + 1] += counts[number];
    }
    counts
}
