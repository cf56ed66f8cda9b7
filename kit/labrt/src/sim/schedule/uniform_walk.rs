//! The selectively uniform random walk (SURW; Zhao, Wolff, Mathur and Roychoudhury, ASPLOS 2025).
//!
//! If the scheduler chooses threads in proportion to the number of operations they have left, all
//! interleavings are equally likely. (If all threads were equally likely, a thread that does little
//! would nearly always finish first.) This holds for the operations of interest; a thread about to
//! perform any other operation may run at any time.
//!
//! The paper counts operations per thread, and takes the counts from an earlier run. Here threads
//! come and go by the thousand, or never end, and a run must depend only on its seed. So the unit
//! is a *burst*: what a thread does from the end of one wait to the next (not counting waits for
//! locks). The expected length of a burst is the mean of those that started at the same source line
//! earlier in the run.

use super::operation::Operation;
use super::{SchedulerEntry, SplitMix};
use crate::seed::mix;
use crate::wait::Site;

/// The number of hash values for source lines.
const LINE_BUCKETS: usize = 256;

/// Weights are multiples of this fraction of an operation, because means are not integers.
const WEIGHT_SCALE: u64 = 16;

/// A thread in the middle of a burst.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Burst {
    /// The source line where the burst began.
    start_line: u8,
    /// The source line where the thread is now.
    line: u8,
    /// The number of operations of interest in the burst, including the pending one.
    operations: u32,
    /// The pending operation is of interest.
    is_pending_of_interest: bool,
}

/// The completed bursts that began at one source line.
#[derive(Debug, Clone, Copy, Default)]
struct BurstStatistics {
    count: u64,
    operations: u64,
}

/// The statistics of the walk, and whose turn it is.
pub(super) struct UniformWalk {
    seed: u64,
    /// One object in this many is of interest.
    one_in: u32,
    bursts: Vec<BurstStatistics>,
    /// The thread that performs the next operation of interest, once drawn.
    intended_thread: Option<u32>,
}

impl UniformWalk {
    pub(super) fn new(seed: u64, one_in: u32) -> UniformWalk {
        UniformWalk {
            seed,
            one_in,
            bursts: vec![BurstStatistics::default(); LINE_BUCKETS],
            intended_thread: None,
        }
    }

    fn is_of_interest(&self, operation: Operation) -> bool {
        let chosen = || mix(self.seed, operation.object()).is_multiple_of(self.one_in.into());
        !operation.is_thread_local() && (self.one_in == 1 || chosen())
    }

    /// The first burst of a thread with this name.
    pub(super) fn first_burst(&mut self, name: &str) -> Burst {
        self.clear_intended_thread();
        let began = name.bytes().fold(0, |name, byte| mix(name, byte.into())) as u8;
        Burst { start_line: began, line: began, ..Burst::default() }
    }

    /// Draws the next turn again, because the candidates have changed or a thread has passed up its
    /// turn.
    pub(super) fn clear_intended_thread(&mut self) {
        self.intended_thread = None;
    }

    /// Called when the thread has reached its next operation.
    pub(super) fn announce_operation(&mut self, burst: &mut Burst, next: Operation, site: Site) {
        if burst.is_pending_of_interest {
            // The last operation is done.
            self.intended_thread = None;
        }
        burst.line = mix(site.line().into(), site.column().into()) as u8;
        burst.is_pending_of_interest = self.is_of_interest(next);
        burst.operations += u32::from(burst.is_pending_of_interest);
    }

    /// Called when the thread is about to wait. A new burst begins when the wait is over, with this
    /// operation.
    pub(super) fn on_wait(&mut self, burst: &mut Burst, next: Operation) {
        self.end_burst(burst);
        burst.start_line = burst.line;
        burst.is_pending_of_interest = self.is_of_interest(next);
        burst.operations = burst.is_pending_of_interest.into();
    }

    /// Ignores bursts without an operation of interest: the thread may just have been about to
    /// wait.
    pub(super) fn end_burst(&mut self, burst: &mut Burst) {
        if burst.operations > 0 {
            let bursts = &mut self.bursts[usize::from(burst.start_line)];
            bursts.count += 1;
            bursts.operations += u64::from(burst.operations);
        }
    }

    /// The expected rest of a burst. If the burst is already as long as usual, that is only its
    /// pending operation, or nothing.
    fn weight(&self, burst: Burst) -> u64 {
        let BurstStatistics { count, operations } = self.bursts[usize::from(burst.start_line)];
        let expected = (WEIGHT_SCALE * operations).checked_div(count).unwrap_or(WEIGHT_SCALE);
        let pending = WEIGHT_SCALE * u64::from(burst.is_pending_of_interest);
        (expected + pending).saturating_sub(WEIGHT_SCALE * u64::from(burst.operations)).max(pending)
    }

    /// Chooses one of these threads. Among those with a pending operation of interest, only the one
    /// whose turn it is may run.
    pub(super) fn choose(
        &mut self,
        runnable: &[u32],
        threads: &[SchedulerEntry],
        rng: &mut SplitMix,
    ) -> usize {
        let burst = |thread: &u32| threads[*thread as usize].burst;
        let intended = self.intended_thread.filter(|intended| runnable.contains(intended));
        let intended = intended.or_else(|| self.draw_by_weight(runnable, burst, rng));
        let may_run =
            |thread: &u32| Some(*thread) == intended || !burst(thread).is_pending_of_interest;
        let count = runnable.iter().filter(|thread| may_run(thread)).count();
        let mut places = (0..runnable.len()).filter(|at| may_run(&runnable[*at]));
        let chosen = places.nth(rng.below(count)).expect("the index is below the count");
        let is_done =
            Some(runnable[chosen]) == intended && burst(&runnable[chosen]).is_pending_of_interest;
        self.intended_thread = intended.filter(|_| !is_done);
        chosen
    }

    /// Draws a thread in proportion to its weight. Returns `None` if all weights are zero.
    fn draw_by_weight(
        &self,
        runnable: &[u32],
        burst: impl Fn(&u32) -> Burst,
        rng: &mut SplitMix,
    ) -> Option<u32> {
        let all: u64 = runnable.iter().map(|thread| self.weight(burst(thread))).sum();
        if all == 0 {
            return None;
        }
        let mut left = rng.below(all as usize) as u64;
        let is_drawn = |thread: &&u32| {
            let weight = self.weight(burst(thread));
            let drawn = left < weight;
            left = left.saturating_sub(weight);
            drawn
        };
        runnable.iter().find(is_drawn).copied()
    }
}
