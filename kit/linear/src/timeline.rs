//! The operations that are not yet placed, in the order of their calls and in the order of their
//! returns.

use crate::index_set::IndexSet;
use std::time::Duration;

/// The time of return of a pending operation.
pub(crate) const NEVER: u64 = u64::MAX;

/// The times at which an operation was called and returned. Both moments belong to its interval.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Interval {
    pub call: u64,
    /// The time of the return, or [`NEVER`] if the operation is pending.
    pub returned: u64,
}

impl Interval {
    /// The times of an operation that may take effect at any time or never.
    pub(crate) const UNCONSTRAINED: Interval = Interval { call: 0, returned: NEVER };

    /// Converts times to nanoseconds.
    pub(crate) fn new(call: Duration, returned: Option<Duration>) -> Interval {
        // 64 bits of nanoseconds cover 584 years. A later return counts as the last moment before
        // [`NEVER`].
        let nanoseconds =
            |time: Duration| u64::try_from(time.as_nanos()).unwrap_or(NEVER).min(NEVER - 1);
        Interval { call: nanoseconds(call), returned: returned.map_or(NEVER, nanoseconds) }
    }

    pub(crate) fn is_pending(self) -> bool {
        self.returned == NEVER
    }

    /// Returns the times as known at a moment. An operation that had not returned by then is
    /// pending.
    pub(crate) fn as_known_at(self, moment: u64) -> Interval {
        Interval { returned: if self.returned > moment { NEVER } else { self.returned }, ..self }
    }
}

pub(crate) struct Timeline {
    /// The times of all operations, whether placed or not.
    pub times: Vec<Interval>,
    by_call: SortedOperations,
    by_return: SortedOperations,
}

impl Timeline {
    /// Creates a timeline on which no operation is placed.
    pub(crate) fn new(times: Vec<Interval>) -> Timeline {
        let by_call = SortedOperations::new(&times, |times| times.call);
        let by_return = SortedOperations::new(&times, |times| times.returned);
        Timeline { times, by_call, by_return }
    }

    /// Returns the unplaced operation that returned first. It must be placed before all operations
    /// that were called after its return.
    pub(crate) fn first_to_return(&self) -> Option<usize> {
        self.by_return.unplaced().next().filter(|&operation| !self.times[operation].is_pending())
    }

    /// Returns the operations that may be placed next, in the order of their calls. They were
    /// called before any unplaced operation had returned.
    pub(crate) fn candidates(&self) -> impl Iterator<Item = usize> {
        let first = self.by_return.unplaced().next();
        let deadline = first.map_or(NEVER, |first| self.times[first].returned);
        self.by_call.unplaced().take_while(move |&operation| self.times[operation].call <= deadline)
    }

    /// Returns the rank of an operation by its return, from 1.
    pub(crate) fn deadline_rank(&self, operation: usize) -> u32 {
        self.by_return.ranks[operation] + 1
    }

    /// Removes an operation, because it is placed or never will be.
    pub(crate) fn remove(&mut self, operation: usize) {
        self.by_call.remove(operation);
        self.by_return.remove(operation);
    }

    pub(crate) fn put_back(&mut self, operation: usize) {
        self.by_call.put_back(operation);
        self.by_return.put_back(operation);
    }
}

/// All operations in some order, and those of them that are left.
struct SortedOperations {
    operations: Vec<u32>,
    /// The place of each operation in the order.
    ranks: Vec<u32>,
    /// The ranks of the operations that are left.
    unplaced_ranks: IndexSet,
}

impl SortedOperations {
    /// Orders the operations by a moment. Ties are broken by the operation's number.
    fn new(times: &[Interval], moment: impl Fn(&Interval) -> u64) -> SortedOperations {
        let count = u32::try_from(times.len()).expect("fewer than 2^32 operations");
        let mut operations: Vec<u32> = (0..count).collect();
        operations.sort_by_key(|&operation| moment(&times[operation as usize]));
        let (mut ranks, mut unplaced_ranks) = (vec![0; times.len()], IndexSet::new(times.len()));
        for (rank, &operation) in (0..).zip(&operations) {
            ranks[operation as usize] = rank;
            unplaced_ranks.insert(rank as usize);
        }
        SortedOperations { operations, ranks, unplaced_ranks }
    }

    fn unplaced(&self) -> impl Iterator<Item = usize> {
        let ranks = std::iter::successors(self.unplaced_ranks.first(), |&rank| {
            self.unplaced_ranks.next_from(rank + 1)
        });
        ranks.map(|rank| self.operations[rank] as usize)
    }

    fn remove(&mut self, operation: usize) {
        self.unplaced_ranks.remove(self.ranks[operation] as usize);
    }

    fn put_back(&mut self, operation: usize) {
        self.unplaced_ranks.insert(self.ranks[operation] as usize);
    }
}
