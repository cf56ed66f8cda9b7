//! Finds the pauses of a run that have the shape of a race.

use super::changes;
use crate::accesses::Access;
use course::{ActionKind, SortedMap, SortedSet, sorted};
use labrt::sim::Choices;
use labrt::watch::ExtraPause;
use std::cmp::Reverse;

/// How many gaps between the same two lines are examined. If a helper takes all locks, most gaps
/// have the same lines.
const MAX_GAPS_PER_PAIR: usize = 60;

/// How many accesses of other threads are considered for the report.
const MAX_INTRUDERS: usize = 12;

/// How many critical sections before the end of a gap are searched for its twins.
const MAX_TWINS: usize = 30;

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
    pub(super) twins: Vec<Twin>,
}

/// Another thread that is paused at the same time, after it took the same lock at the same line.
/// Without the first thread's pause, this one may lose the same race instead.
pub(super) struct Twin {
    pub(super) locked: usize,
    pub(super) pauses: Vec<usize>,
}

impl Gap {
    /// The thread's pauses after the gap. In a changed run they land at other lines, perhaps in its
    /// next gap.
    pub(super) fn later_pauses(&self, accesses: &[Access], choices: &Choices) -> Vec<usize> {
        let from = accesses[self.end].position;
        let mut end = from;
        end.choices = choices.len();
        end.pauses_since(from, choices)
    }

    /// A pause that ends when this one does, but comes before the first of the two locks.
    pub(super) fn earlier_pause(&self, accesses: &[Access]) -> Option<ExtraPause> {
        let (lock, earlier) = accesses[..=self.locked?].split_last()?;
        let previous = earlier.iter().rfind(|it| it.thread == lock.thread);
        let mut after = lock.position;
        after.points = previous.map_or(0, |it| it.position.points);
        Some(ExtraPause { after, site: lock.site?, until: accesses[self.end].at })
    }

    pub(super) fn accesses(&self) -> impl Iterator<Item = usize> {
        let twins = self.twins.iter().map(|twin| twin.locked);
        self.intruders.iter().copied().chain(twins).chain(self.locked).chain([self.start, self.end])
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
    for gap in &mut gaps {
        gap.twins = twins(accesses, choices, gap);
    }
    gaps
}

fn twins(accesses: &[Access], choices: &Choices, gap: &Gap) -> Vec<Twin> {
    let Some(own) = gap.locked.map(|locked| &accesses[locked]) else { return Vec::new() };
    let is_alike = |index: &usize| {
        let other = &accesses[*index];
        other.thread != own.thread && other.object == own.object && other.site == own.site
    };
    let twin = |locked: usize| {
        let thread = accesses[locked].thread;
        let mut later = accesses[locked..].iter().filter(|it| it.thread == thread);
        let unlock = later.find(|it| it.kind == ActionKind::Unlock)?.position;
        let mut end = unlock;
        end.choices = later.next().map_or(choices.len(), |next| next.position.choices);
        let overlaps = end.choices > accesses[gap.start].position.choices;
        overlaps.then(|| Twin { locked, pauses: end.pauses_since(unlock, choices) })
    };
    let twins = (0..gap.end).rev().filter(is_alike).take(MAX_TWINS).filter_map(twin);
    twins.filter(|twin| !twin.pauses.is_empty()).collect()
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
    Some(Gap {
        locked,
        start,
        intruders,
        end,
        pauses,
        later_choices: last.position.choices,
        twins: Vec::new(),
    })
}
