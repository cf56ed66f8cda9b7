//! Finds the gaps of a run that have the shape of a race.

use super::changes;
use crate::accesses::Access;
use course::{ActionKind, SortedMap, SortedSet, sorted};
use labrt::sim::Choices;
use labrt::watch::{ExtraPause, GapEnd, GapKind};
use std::cmp::Reverse;
use std::time::Duration;

/// How many gaps between the same two lines are examined. If a helper takes all locks, most gaps
/// have the same lines.
const MAX_GAPS_PER_PAIR: usize = 60;

/// How many accesses of other threads are considered for the report.
const MAX_INTRUDERS: usize = 12;

/// How far a search among the accesses around one goes, so that a long run stays cheap.
const MAX_NEARBY: usize = 2000;

/// A pause that is moved ends within this time of the original, at up to this many earlier times.
const MOMENT: Duration = Duration::from_millis(1);
const MAX_ENDS_IN_MOMENT: usize = 4;

/// A thread has released a lock, used an atomic, sent or notified, or was spawned. Without waiting
/// for anything but an answer, it goes on to its next operation. But first,
/// another thread does something that conflicts with one of the two operations.
///
/// The numbers are indexes of accesses, except those of choices.
pub(super) struct Gap {
    /// Where the first operation began: for an unlock, where the thread took that lock.
    pub(super) first: Option<usize>,
    pub(super) start: usize,
    pub(super) intruders: Vec<usize>,
    pub(super) end: usize,
    /// The choices that paused the thread. There are none if it only had to wait for its turn.
    pub(super) pauses: Vec<usize>,
    /// The first choice after the gap.
    pub(super) later_choices: usize,
    /// The gap with the same end that begins one operation earlier, if that used another object.
    pub(super) wider: Option<Box<Gap>>,
}

impl Gap {
    /// Pauses that come before the first of the two operations instead. They end about when this
    /// one does, or right after another thread's access.
    pub(super) fn earlier_pauses(&self, accesses: &[Access]) -> Vec<ExtraPause> {
        let Some(index) = self.first else { return Vec::new() };
        let first = &accesses[index];
        let previous = accesses[..index].iter().rfind(|it| it.thread == first.thread);
        let mut after = first.position;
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
        let pause = |until| Some(ExtraPause { after, site: first.site?, until });
        ends.into_iter().filter_map(pause).collect()
    }

    pub(super) fn kind_in(&self, accesses: &[Access]) -> GapKind {
        let end = accesses[self.end].site.map_or(GapEnd::Save, GapEnd::At);
        GapKind { end, starts_thread: self.first.is_none() }
    }

    pub(super) fn length_in(&self, accesses: &[Access]) -> Duration {
        accesses[self.end].at - accesses[self.start].at
    }

    pub(super) fn accesses(&self) -> Vec<usize> {
        let own = self.intruders.iter().copied().chain(self.first).chain([self.start, self.end]);
        own.chain(self.wider.iter().flat_map(|wider| wider.accesses())).collect()
    }
}

/// Returns the gaps of a run, the one with the last pause first. Those without a pause follow.
pub(super) fn suspects(accesses: &[Access], choices: &Choices) -> Vec<Gap> {
    // For each thread: the accesses at which a gap may begin, since it last waited.
    let mut starts: SortedMap<u64, Vec<usize>> = SortedMap::new();
    let mut gaps = Vec::new();
    for (index, access) in accesses.iter().enumerate() {
        use ActionKind::{Change, Load, Notify, Send, Spawn, Store, Unlock, Wait};
        match access.kind {
            Wait => _ = starts.remove(&access.thread),
            Spawn => _ = starts.insert(access.object as u64, vec![index]),
            Change => {}
            _ if access.is_atomic() && !is_contended(accesses, index) => {}
            kind => {
                let starts = starts.entry(access.thread).or_default();
                if !matches!(kind, Unlock | Notify) {
                    gaps.extend(ending_at(accesses, choices, starts, index));
                }
                if matches!(kind, Unlock | Notify | Send | Load | Store) {
                    starts.push(index);
                }
            }
        }
    }
    // One pause may lie in several gaps. The likeliest uses one object twice, or is the shortest.
    sorted::sort_by_key(&mut gaps, |gap| {
        let has_two_objects = !accesses[gap.start].has_object_of(&accesses[gap.end]);
        let last_pause = gap.pauses.last().copied();
        (
            Reverse(last_pause),
            Reverse(last_pause.is_none().then_some(gap.end)),
            has_two_objects,
            gap.end,
        )
    });
    let mut counts: SortedMap<_, usize> = SortedMap::new();
    gaps.retain(|gap| {
        let pair = [gap.first.unwrap_or(gap.start), gap.end].map(|it| accesses[it].site);
        let count = counts.entry(pair).or_default();
        *count += 1;
        *count <= MAX_GAPS_PER_PAIR
    });
    gaps
}

/// Describes the only pause of a run, whatever the other threads have done meanwhile.
pub(super) fn around(accesses: &[Access], choices: &Choices, pause: usize) -> Option<Gap> {
    let is_paused = |it: &Access| it.position.is_paused_by(pause, choices);
    let is_shown = |it: &Access| is_paused(it) && it.kind != ActionKind::Wait;
    let end = accesses.iter().position(|it| is_shown(it) && it.position.choices > pause)?;
    let is_parent =
        |it: &Access| it.kind == ActionKind::Spawn && it.object as u64 == accesses[end].thread;
    let start = accesses[..end].iter().rposition(|it| is_shown(it) || is_parent(it))?;
    let first = first_of(accesses, start);
    let intruders = intruders(accesses, first, start, end);
    let later_choices = accesses[end].position.choices;
    Some(Gap { first, start, intruders, end, pauses: vec![pause], later_choices, wider: None })
}

/// Whether another thread uses the same atomic right before or after this access. Otherwise, the
/// access is no end of a gap: most are checks of a flag that `kill` sets.
fn is_contended(accesses: &[Access], index: usize) -> bool {
    let access = &accesses[index];
    let is_nearby = |it: &&Access| it.thread != access.thread || it.kind == ActionKind::Load;
    let earlier = accesses[..index].iter().rev().take(MAX_NEARBY).take_while(is_nearby);
    let later = accesses[index + 1..].iter().take(MAX_NEARBY).take_while(is_nearby);
    later.chain(earlier).any(|other| access.conflicts_with(other))
}

/// Returns the gaps from the last use of the same object, and from the last operation of all.
fn ending_at(accesses: &[Access], choices: &Choices, starts: &[usize], end: usize) -> Vec<Gap> {
    let after = &accesses[end];
    let same_object = starts.iter().rfind(|it| accesses[**it].has_object_of(after));
    let mut candidates = Vec::from_iter(same_object.into_iter().chain(starts.last()));
    candidates.dedup();
    let mut gaps = Vec::new();
    for start in candidates {
        let Some(mut gap) = between(accesses, choices, *start, end) else { continue };
        let earlier = starts.iter().rfind(|it| Some(**it) < gap.first);
        let other_object = earlier.filter(|it| {
            accesses[**it].kind != ActionKind::Spawn && !accesses[**it].has_object_of(after)
        });
        gap.wider = other_object.and_then(|it| between(accesses, choices, *it, end)).map(Box::new);
        gaps.push(gap);
    }
    gaps
}

fn between(accesses: &[Access], choices: &Choices, start: usize, end: usize) -> Option<Gap> {
    let before = &accesses[start];
    let after = &accesses[end];
    // A send or a save under a later lock belongs to that critical section.
    let is_own_lock = |it: &Access| it.thread == after.thread && it.takes_lock();
    if !after.takes_lock() && accesses[start..end].iter().any(is_own_lock) {
        return None;
    }
    let first = first_of(accesses, start);
    let intruders = intruders(accesses, first, start, end);
    if intruders.is_empty() || first.is_none() && !may_be_outdated(accesses, start, end) {
        return None;
    }
    let pauses = after.position.pauses_since(before.position, choices);
    let later_choices = after.position.choices;
    Some(Gap { first, start, intruders, end, pauses, later_choices, wider: None })
}

/// A new thread can act on outdated state only if its parent has seen that state. It can always
/// lose its turn on a disk, or on a channel that is not the way to an event loop's state.
fn may_be_outdated(accesses: &[Access], spawn: usize, end: usize) -> bool {
    let after = &accesses[end];
    let earlier = accesses[..spawn].iter().rev().take(MAX_NEARBY);
    let mut uses = earlier.chain(&accesses[spawn..end]).filter(|it| it.has_object_of(after));
    let is_output = matches!(after.kind, ActionKind::Send | ActionKind::Save)
        && !uses.any(|it| it.kind == ActionKind::Change);
    let is_by_parent = |it: &Access| it.thread == accesses[spawn].thread && it.has_object_of(after);
    is_output || accesses[..spawn].iter().rev().take(MAX_NEARBY).any(is_by_parent)
}

fn first_of(accesses: &[Access], start: usize) -> Option<usize> {
    let access = &accesses[start];
    let is_its_lock =
        |it: &Access| it.thread == access.thread && it.takes_lock() && it.object == access.object;
    match access.kind {
        ActionKind::Spawn => None,
        ActionKind::Unlock => accesses[..start].iter().rposition(is_its_lock),
        _ => Some(start),
    }
}

/// Returns what other threads have done in a gap that conflicts with its ends, the most important
/// first.
fn intruders(accesses: &[Access], first: Option<usize>, start: usize, end: usize) -> Vec<usize> {
    let after = &accesses[end];
    // What a thread has seen under one lock, or in one atomic, may be outdated at the next.
    let is_state = |it: &&Access| it.takes_lock() || it.is_atomic();
    let seen = first.map(|it| &accesses[it]).filter(|it| is_state(it) && is_state(&after));
    let conflicts = |index: &usize| {
        let other = &accesses[*index];
        (after.conflicts_with(other) || seen.is_some_and(|it| it.conflicts_with(other)))
            && !is_caused_by(accesses, start, *index)
    };
    let rank = |index: usize| {
        let is_at_same_line = accesses[index].site == after.site;
        Some((changes::rank(accesses, index)?, is_at_same_line, index))
    };
    let mut ranked: Vec<_> = (start..end).filter(conflicts).filter_map(rank).collect();
    sorted::sort(&mut ranked);
    let mut known = SortedSet::new();
    let is_new = |it: &usize| known.insert((accesses[*it].thread, accesses[*it].site));
    ranked.iter().map(|it| it.2).filter(is_new).take(MAX_INTRUDERS).collect()
}

/// Whether an event loop makes this change before it has answered the message of `start`.
fn is_caused_by(accesses: &[Access], start: usize, change: usize) -> bool {
    let is_answer =
        |it: &Access| it.thread == accesses[change].thread && it.kind == ActionKind::Send;
    accesses[start].kind == ActionKind::Send
        && accesses[change].kind == ActionKind::Change
        && !accesses[start..change].iter().any(is_answer)
}
