//! The bookkeeping of a *frugal* search, which places as few pending operations as it can.
//!
//! A trial of [`crate::shrink`] makes most writes pending. If they write only a few values, as in
//! Jepsen's tests, a plain search tries every subset of them. But no operation has to wait for a
//! pending one, and none has to be placed. So a frugal search follows three rules:
//!
//! 1. Of several pending operations with the same effect (*twins*), it tries only the one that was
//!    called first. That one can stand in for any of the others.
//! 2. It does not follow a pending operation with one that would lead to the same value without
//!    it. The search state applies this rule ([`SearchState::become_frugal`]).
//! 3. A dead end is still a dead end if more pending operations have been used up on the way.
//!
//! If there is an order, consider those with the fewest pending operations. Rules 2 and 3 exclude
//! none of them, because any order that they exclude can be shortened. Rule 1 leaves at least one.
//!
//! [`SearchState::become_frugal`]: crate::search_state::SearchState::become_frugal

use crate::timeline::Timeline;
use std::collections::BTreeMap;

#[cfg(all(test, feature = "files"))]
mod tests;

/// A set of operations, with one bit for each.
type Bits = Vec<u64>;

pub(crate) struct Frugal<Value> {
    /// For each operation, the twin that was called next.
    next_twins: Vec<Option<usize>>,
    placed_returned: Bits,
    placed_pending: Bits,
    /// For each set of placed operations that returned, the values and the sets of placed pending
    /// operations that were dead ends.
    dead_ends: BTreeMap<Bits, BTreeMap<Value, Vec<Bits>>>,
    dead_end_count: usize,
}

impl<Value: Clone + Ord> Frugal<Value> {
    /// Leaves only the first of each group of twins on the timeline.
    pub(crate) fn new(twins: Vec<Vec<usize>>, timeline: &mut Timeline) -> Self {
        let count = timeline.times.len();
        let mut next_twins = vec![None; count];
        for mut group in twins {
            group.sort_by_key(|&operation| timeline.times[operation].call);
            for pair in group.windows(2) {
                next_twins[pair[0]] = Some(pair[1]);
                timeline.remove(pair[1]);
            }
        }
        Frugal {
            next_twins,
            placed_returned: vec![0; count.div_ceil(64)],
            placed_pending: vec![0; count.div_ceil(64)],
            dead_ends: BTreeMap::new(),
            dead_end_count: 0,
        }
    }

    /// Notes that an operation was placed, which makes its next twin a candidate.
    pub(crate) fn place(&mut self, operation: usize, timeline: &mut Timeline) {
        self.toggle(operation, timeline);
        if let Some(twin) = self.next_twins[operation] {
            timeline.put_back(twin);
        }
    }

    pub(crate) fn undo(&mut self, operation: usize, timeline: &mut Timeline) {
        self.toggle(operation, timeline);
        if let Some(twin) = self.next_twins[operation] {
            timeline.remove(twin);
        }
    }

    fn toggle(&mut self, operation: usize, timeline: &Timeline) {
        let placed = match timeline.times[operation].is_pending() {
            true => &mut self.placed_pending,
            false => &mut self.placed_returned,
        };
        placed[operation / 64] ^= 1 << (operation % 64);
    }

    pub(crate) fn dead_end_count(&self) -> usize {
        self.dead_end_count
    }

    pub(crate) fn is_known_dead_end(&self, value: &Value) -> bool {
        let known = self.dead_ends.get(&self.placed_returned).and_then(|it| it.get(value));
        known.is_some_and(|sets| sets.iter().any(|set| is_subset(set, &self.placed_pending)))
    }

    pub(crate) fn remember_dead_end(&mut self, value: &Value) {
        let by_value = self.dead_ends.entry(self.placed_returned.clone()).or_default();
        let sets = by_value.entry(value.clone()).or_default();
        self.dead_end_count -= sets.len();
        // The new dead end implies these, and every look-up would have to go through them.
        sets.retain(|set| !is_subset(&self.placed_pending, set));
        sets.push(self.placed_pending.clone());
        self.dead_end_count += sets.len();
    }
}

fn is_subset(part: &[u64], whole: &[u64]) -> bool {
    part.iter().zip(whole).all(|(part, whole)| part & !whole == 0)
}
