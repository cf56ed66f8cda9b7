//! Finds the pauses of a run that have the shape of a race.

use super::changes;
use crate::accesses::Access;
use course::{ActionKind, SortedMap, SortedSet, sorted};
use labrt::sim::Choices;
use labrt::watch::ExtraPause;
use std::cmp::Reverse;
use std::time::Duration;

/// How many gaps between the same two lines are examined. If a helper takes all locks, most gaps
/// have the same lines.
const MAX_GAPS_PER_PAIR: usize = 60;

/// How many accesses of other threads are considered for the report.
const MAX_INTRUDERS: usize = 12;

/// A pause that is moved ends within this time of the original, at up to this many earlier times.
const MOMENT: Duration = Duration::from_millis(1);
const MAX_ENDS_IN_MOMENT: usize = 4;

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
    /// The gap with the same end that begins one unlock earlier, if that released another lock.
    pub(super) wider: Option<Box<Gap>>,
}

impl Gap {
    /// Pauses that come before the first of the two locks instead. They end about when this one
    /// does, or right after another thread's access.
    pub(super) fn earlier_pauses(&self, accesses: &[Access]) -> Vec<ExtraPause> {
        let Some(locked) = self.locked else { return Vec::new() };
        let lock = &accesses[locked];
        let previous = accesses[..locked].iter().rfind(|it| it.thread == lock.thread);
        let mut after = lock.position;
        after.points = previous.map_or(0, |it| it.position.points);
        let end = accesses[self.end].at;
        // At the end of a stall, many threads go on at once, and their order may matter.
        let during = accesses[self.start..=self.end].iter().map(|it| it.at);
        let mut recent: Vec<Duration> = during.filter(|at| end - *at < MOMENT).collect();
        recent.dedup();
        let spread = recent.iter().step_by(recent.len().div_ceil(MAX_ENDS_IN_MOMENT));
        let just_before = spread.map(|at| at.saturating_sub(Duration::from_nanos(2)));
        let others = [end, end + MOMENT / 10, end + MOMENT, accesses[self.intruders[0]].at];
        let ends: SortedSet<Duration> = just_before.chain(others).collect();
        let pause = |until| Some(ExtraPause { after, site: lock.site?, until });
        ends.into_iter().filter_map(pause).collect()
    }

    pub(super) fn accesses(&self) -> Vec<usize> {
        let own = self.intruders.iter().copied().chain(self.locked).chain([self.start, self.end]);
        own.chain(self.wider.iter().flat_map(|wider| wider.accesses())).collect()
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
                let Some(mut gap) = start.and_then(|it| between(accesses, choices, *it, index))
                else {
                    continue;
                };
                let earlier = starts.iter().rfind(|it| Some(**it) < gap.locked);
                let other_lock = earlier.filter(|it| {
                    accesses[**it].kind == ActionKind::Unlock
                        && accesses[**it].object != access.object
                });
                gap.wider =
                    other_lock.and_then(|it| between(accesses, choices, *it, index)).map(Box::new);
                gaps.push(gap);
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
    // A new thread can act on outdated state only if its parent has seen that state.
    let is_by_parent = |it: &Access| it.thread == first.thread && it.object == last.object;
    if first.kind == ActionKind::Spawn
        && last.kind == ActionKind::Lock
        && !accesses[..start].iter().rev().any(is_by_parent)
    {
        return None;
    }
    let conflicts = |index: &usize| {
        let other = &accesses[*index];
        other.thread != last.thread && other.kind == last.kind && other.object == last.object
    };
    let rank = |index: usize| {
        let is_at_same_line = accesses[index].site == last.site;
        Some((changes::rank(accesses, index)?, is_at_same_line, index))
    };
    let mut ranked: Vec<_> = (start..end).filter(conflicts).filter_map(rank).collect();
    sorted::sort(&mut ranked);
    let mut seen = SortedSet::new();
    let is_new = |it: &usize| seen.insert((accesses[*it].thread, accesses[*it].site));
    let intruders: Vec<usize> =
        ranked.iter().map(|it| it.2).filter(is_new).take(MAX_INTRUDERS).collect();
    if intruders.is_empty() {
        return None;
    }
    let locked = match first.kind {
        ActionKind::Unlock => {
            accesses[..start].iter().rposition(|it| is_own_lock(it) && it.object == first.object)
        }
        _ => None,
    };
    let later_choices = last.position.choices;
    Some(Gap { locked, start, intruders, end, pauses, later_choices, wider: None })
}
