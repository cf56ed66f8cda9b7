//! Late threads: which threads are late, how often and for how long, and which are late now.
//!
//! In a simulated world, runnable threads always run before the clock moves. So in a race between a
//! local hand-off (spawning a thread, notifying a condvar) and a message, the message would never
//! win. Lateness lets it win.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;

use super::engine::TaskId;
use super::gaps::{Gap, GapPauses};
use super::options::{LateKind, LatenessSettings};
use super::schedule::SplitMix;
use super::stalls::{Stall, Stalls};

/// A lock counts as just released for this many nanoseconds.
pub(crate) const RELOCK_WINDOW_NANOS: u64 = 20_000;

/// The shortest and the longest lateness, in nanoseconds.
const MODERATE_DELAY_NANOS: (u64, u64) = (20_000, 10_000_000);
const SEVERE_DELAY_NANOS: (u64, u64) = (20_000, 30_000_000);
const SEVERE_RELOCK_DELAY_NANOS: (u64, u64) = (500_000, 30_000_000);

/// What a thread is doing when it may be late.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LateOccasion {
    /// The thread begins.
    Spawned,
    /// The thread's wait is over.
    Woken,
    /// The thread retakes a lock that it has just released.
    Relock,
    /// The thread passes a scheduling point.
    Point,
}

/// How often a thread is late on each [`LateOccasion`]: one time in this many, or never (0).
type Odds = [u32; 4];

fn odds(kind: LateKind, severe: bool) -> Odds {
    match kind {
        LateKind::Off => [0, 0, 0, 0],
        LateKind::Spawned => [2, 0, 0, 0],
        LateKind::Woken => [4, 4, 0, 0],
        LateKind::Relock => [0, 0, if severe { 1 } else { 2 }, 0],
        LateKind::Points => [0, 0, 0, 50],
        LateKind::Mixed => [4, 10, 2, 200],
    }
}

/// Decides which threads are late. It has its own random stream, so that lateness does not change a
/// seed's other draws.
pub(super) struct LateThreads {
    kind: LateKind,
    odds: Odds,
    /// No thread may be late, whatever the test asks for.
    is_ruled_out: bool,
    /// The shortest and the longest lateness, in nanoseconds.
    delay_range: (u64, u64),
    /// Set if threads are always late when they retake a lock that they have just released: the
    /// shortest and the longest lateness.
    forced_relock_delays: Option<(u64, u64)>,
    stalls: Stalls,
    gap_pauses: Option<GapPauses>,
    rng: SplitMix,
    /// The number of scheduling points until a thread is late again. It is drawn in advance,
    /// because rolling a die at each point would cost too much.
    points_until_delay: u64,
    /// The threads that are late now: until when, their number, and their task.
    late: BinaryHeap<Reverse<(u64, u64, TaskId)>>,
    /// Whether a thread has been later than the seed alone can make it.
    pub(super) has_stalled: bool,
}

impl LateThreads {
    pub(super) fn new(seed: u64, lateness: Option<LatenessSettings>) -> LateThreads {
        let mut rng = SplitMix::new(seed, "lateness");
        let none = LatenessSettings { kind: Some(LateKind::Off), severe: false };
        let LatenessSettings { kind, severe } = lateness.unwrap_or(none);
        let is_ruled_out = kind == Some(LateKind::Off);
        let drawn = LateThreads::draw_kind(&mut rng, severe);
        let kind = kind.unwrap_or(drawn);
        let lengths = match (kind, severe) {
            (_, false) => MODERATE_DELAY_NANOS,
            (LateKind::Relock, true) => SEVERE_RELOCK_DELAY_NANOS,
            (_, true) => SEVERE_DELAY_NANOS,
        };
        let odds = odds(kind, severe);
        let points_left = LateThreads::draw_points_until_delay(&mut rng, odds);
        let late = BinaryHeap::new();
        LateThreads {
            kind,
            odds,
            is_ruled_out,
            delay_range: lengths,
            forced_relock_delays: None,
            stalls: Stalls::default(),
            gap_pauses: None,
            rng,
            points_until_delay: points_left,
            late,
            has_stalled: false,
        }
    }

    /// One kind per seed: each kind finds bugs that the others miss, and together they interfere
    /// with each other.
    fn draw_kind(rng: &mut SplitMix, severe: bool) -> LateKind {
        use LateKind::{Mixed, Off, Points, Relock, Spawned, Woken};
        const KINDS: [LateKind; 8] = [Off, Off, Off, Spawned, Woken, Relock, Points, Mixed];
        const SEVERE_KINDS: [LateKind; 8] =
            [Off, Off, Spawned, Woken, Relock, Relock, Points, Mixed];
        let kinds = if severe { SEVERE_KINDS } else { KINDS };
        kinds[rng.below(kinds.len())]
    }

    /// Draws a gap that is on average as long as the odds say.
    fn draw_points_until_delay(rng: &mut SplitMix, odds: Odds) -> u64 {
        rng.below((2 * odds[LateOccasion::Point as usize] as usize).saturating_sub(1)) as u64
    }

    pub(super) fn kind(&self) -> LateKind {
        self.kind
    }

    /// From now on, makes every thread that retakes a just released lock late, by a time between
    /// these two. `None` lets the seed decide.
    pub(super) fn force_relock_delays(&mut self, lengths: Option<(u64, u64)>) {
        self.forced_relock_delays = lengths.filter(|_| !self.is_ruled_out);
    }

    /// Stalls the threads of this server until this time.
    pub(super) fn stall_server(&mut self, server: Arc<str>, stall: Stall, until: u64) {
        self.stalls.0.extend((!self.is_ruled_out).then_some((server, stall, until)));
    }

    pub(super) fn end_stalls(&mut self) {
        self.stalls.0.clear();
    }

    pub(super) fn set_gap_pauses(&mut self, pauses: GapPauses) {
        self.gap_pauses = (!self.is_ruled_out).then_some(pauses);
    }

    pub(super) fn have_gap_pauses_ended(&self, now: u64) -> bool {
        self.gap_pauses.as_ref().is_some_and(|pauses| pauses.until <= now)
    }

    /// How long a thread of a server pauses in this gap, if at all.
    pub(super) fn draw_pause_in(
        &mut self,
        gap: Gap,
        server: Option<Arc<str>>,
        now: u64,
    ) -> Option<u64> {
        self.gap_pauses.as_mut()?.draw_pause(gap, server, now, &mut self.rng)
    }

    /// How late a thread of this server is because of a stall, or else by the seed's choice.
    #[inline]
    pub(super) fn draw_delay_of(
        &mut self,
        server: Option<&str>,
        occasion: LateOccasion,
        now: u64,
    ) -> Option<u64> {
        let stalled =
            server.and_then(|it| self.stalls.draw_delay(it, occasion, now, &mut self.rng));
        stalled.or_else(|| self.is_chosen_for(occasion).then(|| self.draw_delay(occasion))?)
    }

    /// From now on, no thread is late.
    pub(super) fn stop(&mut self) {
        self.end_stalls();
        self.gap_pauses = None;
        (self.odds, self.forced_relock_delays) = (odds(LateKind::Off, false), None);
    }

    /// May a thread in this world be late on this occasion?
    #[inline]
    pub(super) fn applies_to(&self, occasion: LateOccasion) -> bool {
        self.is_chosen_for(occasion) || !self.stalls.0.is_empty()
    }

    #[inline]
    fn is_chosen_for(&self, occasion: LateOccasion) -> bool {
        self.odds[occasion as usize] > 0
            || occasion == LateOccasion::Relock && self.forced_relock_delays.is_some()
    }

    /// How late the thread is on this occasion, or `None` if it is not late.
    #[inline]
    pub(super) fn draw_delay(&mut self, occasion: LateOccasion) -> Option<u64> {
        if let Some((shortest, longest)) =
            self.forced_relock_delays.filter(|_| occasion == LateOccasion::Relock)
        {
            return Some(shortest + self.rng.below((longest - shortest) as usize) as u64);
        }
        let odds = self.odds[occasion as usize];
        let late = match occasion {
            LateOccasion::Point if self.points_until_delay > 0 => {
                self.points_until_delay -= 1;
                false
            }
            LateOccasion::Point => {
                self.points_until_delay =
                    LateThreads::draw_points_until_delay(&mut self.rng, self.odds);
                true
            }
            _ => self.rng.below(odds as usize) == 0,
        };
        late.then(|| self.draw_length())
    }

    /// All orders of magnitude are equally likely: a bug may need a delay as short as a message or
    /// as long as an election.
    fn draw_length(&mut self) -> u64 {
        let (shortest, longest) = self.delay_range;
        let octaves = (longest.div_ceil(shortest)).next_power_of_two().ilog2();
        let from = shortest << self.rng.below(octaves as usize);
        let to = longest.min(2 * from);
        from + self.rng.below((to - from) as usize) as u64
    }

    pub(super) fn add(&mut self, now: u64, until: u64, number: u64, task: TaskId) {
        self.has_stalled |= until.saturating_sub(now) > SEVERE_DELAY_NANOS.1;
        self.late.push(Reverse((until, number, task)));
    }

    /// Ends all lateness by this time. Returns the threads that are late.
    pub(super) fn shorten_to(&mut self, latest: u64) -> impl Iterator<Item = TaskId> {
        let shortened = |Reverse((until, number, task))| Reverse((latest.min(until), number, task));
        self.late = self.late.drain().map(shortened).collect();
        self.late.iter().map(|Reverse((_, _, task))| *task)
    }

    /// The time at which the first late thread can run again.
    #[inline]
    pub(super) fn soonest_release(&self) -> Option<u64> {
        self.late.peek().map(|Reverse((until, ..))| *until)
    }

    pub(super) fn pop(&mut self) -> Option<TaskId> {
        self.late.pop().map(|Reverse((_, _, task))| task)
    }
}

#[cfg(test)]
mod tests;
