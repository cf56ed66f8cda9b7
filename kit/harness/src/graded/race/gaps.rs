//! Finds the pauses of a run that have the shape of a race.

use super::changes;
use crate::accesses::Access;
use course::{ActionKind, SortedMap, sorted};
use labrt::sim::Choices;
use std::cmp::Reverse;

/// How many gaps between the same two lines are examined. If a helper takes all locks, most gaps
/// have the same lines.
const MAX_GAPS_PER_PAIR: usize = 60;

/// How many accesses of other threads are described.
const MAX_INTRUDERS: usize = 4;

/// A thread has released a lock or was spawned. Without waiting for anything, it goes on to lock,
/// send or save. But it is paused first, and another thread uses that lock, channel or disk.
///
/// The numbers are indexes of accesses, except those of choices.
pub(super) struct Gap {
    /// Where the thread took the lock that it released.
    pub(super) locked: Option<usize>,
    pub(super) start: usize,
    pub(super) intruders: Vec<usize>,
    pub(super) end: usize,
    /// The choices that paused the thread.
    pub(super) pauses: Vec<usize>,
    /// The first choice after the gap.
    pub(super) later_choices: usize,
}

impl Gap {
    pub(super) fn accesses(&self) -> impl Iterator<Item = usize> {
        self.intruders.iter().copied().chain(self.locked).chain([self.start, self.end])
    }
}

/// Returns the gaps of a run, the last one first.
pub(super) fn suspects(accesses: &[Access], choices: &Choices) -> Vec<Gap> {
    // For each thread: its spawn and its unlocks, since it last waited.
    let mut starts: SortedMap<u64, Vec<usize>> = SortedMap::new();
    let mut gaps = Vec::new();
    for (index, access) in accesses.iter().enumerate() {
        match access.kind {
            ActionKind::Wait => _ = starts.remove(&access.thread),
            ActionKind::Spawn => _ = starts.insert(access.object as u64, vec![index]),
            ActionKind::Unlock => starts.entry(access.thread).or_default().push(index),
            ActionKind::Lock | ActionKind::Send | ActionKind::Save => {
                let Some(starts) = starts.get(&access.thread) else { continue };
                let same_lock = starts.iter().rfind(|it| accesses[**it].object == access.object);
                let start = same_lock.or(starts.last());
                gaps.extend(start.and_then(|start| between(accesses, choices, *start, index)));
            }
        }
    }
    sorted::sort_by_key(&mut gaps, |gap| Reverse(gap.end));
    let mut counts: SortedMap<_, usize> = SortedMap::new();
    gaps.retain(|gap| {
        let pair = [gap.locked.unwrap_or(gap.start), gap.end].map(|it| accesses[it].site);
        let count = counts.entry(pair).or_default();
        *count += 1;
        *count <= MAX_GAPS_PER_PAIR
    });
    gaps
}

fn between(accesses: &[Access], choices: &Choices, start: usize, end: usize) -> Option<Gap> {
    let first = &accesses[start];
    let last = &accesses[end];
    let pauses = last.position.pauses_since(first.position, choices);
    // A send or a save under a later lock belongs to that critical section.
    let is_own_lock = |it: &Access| it.thread == last.thread && it.kind == ActionKind::Lock;
    if pauses.is_empty()
        || last.kind != ActionKind::Lock && accesses[start..end].iter().any(is_own_lock)
    {
        return None;
    }
    let conflicts = |index: &usize| {
        let other = &accesses[*index];
        other.thread != last.thread && other.kind == last.kind && other.object == last.object
    };
    let rank = |index| Some((changes::rank(accesses, index)?, index));
    let mut ranked: Vec<_> = (start..end).filter(conflicts).filter_map(rank).collect();
    sorted::sort(&mut ranked);
    let intruders: Vec<usize> = ranked.iter().map(|it| it.1).take(MAX_INTRUDERS).collect();
    if intruders.is_empty() {
        return None;
    }
    let locked = match first.kind {
        ActionKind::Unlock => {
            accesses[..start].iter().rposition(|it| is_own_lock(it) && it.object == first.object)
        }
        _ => None,
    };
    Some(Gap { locked, start, intruders, end, pauses, later_choices: last.position.choices })
}
