//! The channels of a select, under simulation.

use super::super::simulated::{SelectSide, earlier_deadline, has_deadline_passed};
use super::selected::ClaimedOperation;
use crate::runtime::Sim;
use crate::sim::engine::{WaitKey, WaitToken, WakeReason};

/// The channel sides that a select is waiting for.
#[derive(Clone)]
pub(super) struct SelectOperations<'a> {
    /// The operations by index. `None` if the operation was removed.
    operations: Vec<Option<Operation<'a>>>,
    /// If several are ready, takes the first one instead of a random one.
    is_biased: bool,
}

#[derive(Clone, Copy)]
enum Operation<'a> {
    On(&'a dyn SelectSide),
    /// A receive from `never`.
    Never,
}

// SAFETY: a `SelectSide` moves messages within their channel, but never reads or drops one, and
// only messages could be bound to a thread.
unsafe impl Send for SelectOperations<'_> {}
// SAFETY: as above.
unsafe impl Sync for SelectOperations<'_> {}

impl<'a> SelectOperations<'a> {
    pub(super) fn new(biased: bool) -> SelectOperations<'a> {
        SelectOperations { operations: Vec::new(), is_biased: biased }
    }

    pub(super) fn add(&mut self, side: &'a dyn SelectSide) -> usize {
        self.operations.push(Some(Operation::On(side)));
        self.operations.len() - 1
    }

    pub(super) fn add_never(&mut self) -> usize {
        self.operations.push(Some(Operation::Never));
        self.operations.len() - 1
    }

    /// Returns false if no operation has this index.
    pub(super) fn remove(&mut self, index: usize) -> bool {
        self.operations.get_mut(index).and_then(Option::take).is_some()
    }

    fn active(&self) -> impl Iterator<Item = (usize, &'a dyn SelectSide)> {
        self.operations.iter().enumerate().filter_map(|(index, operation)| match (*operation)? {
            Operation::On(side) => Some((index, side)),
            Operation::Never => None,
        })
    }

    /// The keys to wait for, without duplicates: a channel may be listed twice, but a wake-up
    /// removes only one entry from its queue.
    fn keys(&self, key: impl Fn(&dyn SelectSide) -> WaitKey) -> Vec<WaitKey> {
        let mut keys = Vec::new();
        for (_, side) in self.active() {
            let key = key(side);
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys
    }

    /// The earliest time at which a channel becomes ready by itself, or the deadline.
    fn earliest_timer(&self, deadline: Option<u64>) -> Option<u64> {
        earlier_deadline(deadline, self.active().filter_map(|(_, side)| side.deadline()).min())
    }

    /// Returns a matching side. If there are several, returns a random one, or the first one if the
    /// select is biased.
    fn pick_one(
        &self,
        sim: Sim,
        fits: impl Fn(&dyn SelectSide) -> bool,
    ) -> Option<(usize, &'a dyn SelectSide)> {
        let mut fitting = self.active().filter(|(_, side)| fits(*side));
        let first = fitting.next()?;
        if self.is_biased {
            return Some(first);
        }
        // Usually only one side fits, and an empty list does not allocate.
        let others: Vec<_> = fitting.collect();
        Some(sim.choose_below(others.len() + 1).checked_sub(1).map_or(first, |at| others[at]))
    }

    /// Chooses a ready side. `last` is the thread's previous wait for these sides.
    pub(super) fn ready(&self, sim: Sim, last: Option<WaitToken>) -> Option<ClaimedOperation<'a>> {
        if let Some(last) = last
            && let Some((index, side)) = self.pick_one(sim, |side| side.was_woken_by_partner(last))
        {
            return Some(ClaimedOperation::new(sim, index, side, last));
        }
        let (index, side) = self.pick_one(sim, |side| side.is_ready(sim))?;
        Some(ClaimedOperation::new(sim, index, side, sim.next_wait_token()))
    }

    /// Waits until a side is ready, or until the deadline.
    pub(super) fn choose(&self, sim: Sim, deadline: Option<u64>) -> Option<ClaimedOperation<'a>> {
        let keys = self.keys(|side| side.wait_key());
        loop {
            self.active().for_each(|(_, side)| side.announce_waiter(sim));
            let token = sim.next_wait_token();
            let woken = sim.wait(&keys, self.earliest_timer(deadline));
            let chosen = self.ready(sim, Some(token));
            self.forward_wake_ups(sim, woken, chosen.as_ref());
            if chosen.is_some()
                || (woken == WakeReason::TimedOut && has_deadline_passed(sim, deadline))
            {
                return chosen;
            }
        }
    }

    /// If this thread was woken for an operation that it did not choose, wakes another thread for
    /// that operation.
    fn forward_wake_ups(&self, sim: Sim, woken: WakeReason, chosen: Option<&ClaimedOperation<'_>>) {
        let (WakeReason::By(key), Some(chosen)) = (woken, chosen) else { return };
        let mut left =
            self.active().filter(|(_, side)| side.wait_key() == key && key != chosen.key());
        if left.any(|(_, side)| side.is_ready(sim)) {
            sim.wake_one(key);
        }
    }

    /// Like [`choose`](SelectOperations::choose), but only reports which side is ready, and
    /// completes nothing.
    pub(super) fn watch(&self, sim: Sim, deadline: Option<u64>) -> Option<usize> {
        let keys = self.keys(|side| side.watch_readiness());
        loop {
            if let Some((index, _)) = self.pick_one(sim, |side| side.is_ready(sim)) {
                return Some(index);
            }
            if has_deadline_passed(sim, deadline) {
                return None;
            }
            sim.wait(&keys, self.earliest_timer(deadline));
        }
    }
}
