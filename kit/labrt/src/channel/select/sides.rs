//! The channels of a select, under simulation.

use super::super::simulated::{Side, earlier, is_over};
use super::selected::Pending;
use crate::runtime::Sim;
use crate::sim::engine::{Key, Token, Woken};

/// The channel sides that a select is waiting for.
#[derive(Clone)]
pub(super) struct Sides<'a> {
    /// The operations by index. `None` if the operation was removed.
    all: Vec<Option<Operation<'a>>>,
    /// If several are ready, takes the first one instead of a random one.
    biased: bool,
}

#[derive(Clone, Copy)]
enum Operation<'a> {
    On(&'a dyn Side),
    /// A receive from `never`.
    Never,
}

// SAFETY: a `Side` moves messages within their channel, but never reads or drops one, and only
// messages could be bound to a thread.
unsafe impl Send for Sides<'_> {}
// SAFETY: as above.
unsafe impl Sync for Sides<'_> {}

impl<'a> Sides<'a> {
    pub(super) fn new(biased: bool) -> Sides<'a> {
        Sides { all: Vec::new(), biased }
    }

    pub(super) fn add(&mut self, side: &'a dyn Side) -> usize {
        self.all.push(Some(Operation::On(side)));
        self.all.len() - 1
    }

    pub(super) fn add_never(&mut self) -> usize {
        self.all.push(Some(Operation::Never));
        self.all.len() - 1
    }

    /// Returns false if no operation has this index.
    pub(super) fn remove(&mut self, index: usize) -> bool {
        self.all.get_mut(index).and_then(Option::take).is_some()
    }

    fn present(&self) -> impl Iterator<Item = (usize, &'a dyn Side)> {
        self.all.iter().enumerate().filter_map(|(index, operation)| match (*operation)? {
            Operation::On(side) => Some((index, side)),
            Operation::Never => None,
        })
    }

    /// The keys to wait for, without duplicates: a channel may be listed twice, but a wake-up
    /// removes only one entry from its queue.
    fn keys(&self, key: impl Fn(&dyn Side) -> Key) -> Vec<Key> {
        let mut keys = Vec::new();
        for (_, side) in self.present() {
            let key = key(side);
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys
    }

    /// The earliest time at which a channel becomes ready by itself, or the deadline.
    fn alarm(&self, deadline: Option<u64>) -> Option<u64> {
        earlier(deadline, self.present().filter_map(|(_, side)| side.deadline()).min())
    }

    /// Returns a matching side. If there are several, returns a random one, or the first one if the
    /// select is biased.
    fn any(&self, sim: Sim, fits: impl Fn(&dyn Side) -> bool) -> Option<(usize, &'a dyn Side)> {
        let mut fitting = self.present().filter(|(_, side)| fits(*side));
        let first = fitting.next()?;
        if self.biased {
            return Some(first);
        }
        // Usually only one side fits, and an empty list does not allocate.
        let others: Vec<_> = fitting.collect();
        Some(sim.any_of(others.len() + 1).checked_sub(1).map_or(first, |at| others[at]))
    }

    /// Chooses a ready side. `last` is the thread's previous wait for these sides.
    pub(super) fn ready(&self, sim: Sim, last: Option<Token>) -> Option<Pending<'a>> {
        if let Some(last) = last
            && let Some((index, side)) = self.any(sim, |side| side.is_partner(last))
        {
            return Some(Pending::new(sim, index, side, last));
        }
        let (index, side) = self.any(sim, |side| side.is_ready(sim))?;
        Some(Pending::new(sim, index, side, sim.token()))
    }

    /// Waits until a side is ready, or until the deadline.
    pub(super) fn choose(&self, sim: Sim, deadline: Option<u64>) -> Option<Pending<'a>> {
        let keys = self.keys(|side| side.key());
        loop {
            self.present().for_each(|(_, side)| side.announce(sim));
            let token = sim.token();
            let woken = sim.wait(&keys, self.alarm(deadline));
            let chosen = self.ready(sim, Some(token));
            self.pass_on(sim, woken, chosen.as_ref());
            if chosen.is_some() || (woken == Woken::TimedOut && is_over(sim, deadline)) {
                return chosen;
            }
        }
    }

    /// If this thread was woken for an operation that it did not choose, wakes another thread for
    /// that operation.
    fn pass_on(&self, sim: Sim, woken: Woken, chosen: Option<&Pending<'_>>) {
        let (Woken::By(key), Some(chosen)) = (woken, chosen) else { return };
        let mut left = self.present().filter(|(_, side)| side.key() == key && key != chosen.key());
        if left.any(|(_, side)| side.is_ready(sim)) {
            sim.wake_one(key);
        }
    }

    /// Like [`choose`](Sides::choose), but only reports which side is ready, and completes nothing.
    pub(super) fn watch(&self, sim: Sim, deadline: Option<u64>) -> Option<usize> {
        let keys = self.keys(|side| side.watch());
        loop {
            if let Some((index, _)) = self.any(sim, |side| side.is_ready(sim)) {
                return Some(index);
            }
            if is_over(sim, deadline) {
                return None;
            }
            sim.wait(&keys, self.alarm(deadline));
        }
    }
}
