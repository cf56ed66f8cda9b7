//! The scheduler: which thread runs next, chosen from the seed by a policy.

use super::options::Policy;
use super::trace::{ObjectNumber, Op};
use crate::seed::mix;
use crate::thread_info::ThreadInfo;
use crate::wait::Site;

mod operation;
mod uniform_walk;

pub(crate) use operation::Operation;
use uniform_walk::{Burst, UniformWalk};

/// The maximum number of consecutive scheduling points at which a runnable thread may be passed
/// over; after that, chance and priorities are overruled. Threads that spin, or take turns, while
/// they wait for another thread must not starve it.
pub(super) const STARVATION_LIMIT: u32 = 1000;

/// The number of points over which PCT spreads its changes if the length of the run is unknown.
const DEFAULT_EXPECTED_POINTS: u64 = 100_000;

/// A separate stream of random numbers (SplitMix64).
#[derive(Debug)]
pub(super) struct SplitMix {
    seed: u64,
    draw_count: u64,
}

impl SplitMix {
    pub(super) fn new(seed: u64, stream: &str) -> SplitMix {
        let seed = stream.bytes().fold(seed, |seed, byte| mix(seed, byte.into()));
        SplitMix { seed, draw_count: 0 }
    }

    #[inline]
    fn next(&mut self) -> u64 {
        self.draw_count += 1;
        mix(self.seed, self.draw_count)
    }

    /// A number from 0 up to, but not including, `limit`.
    #[inline]
    pub(super) fn below(&mut self, limit: usize) -> usize {
        // The upper half of the product: as uniform as 64 bits allow, without a division.
        ((u128::from(self.next()) * limit as u128) >> 64) as usize
    }
}

/// The priority of a thread under PCT, or of its pending operation under POS. The highest goes
/// first.
type Priority = u64;

/// Higher than all random priorities.
const HIGHEST_PRIORITY: Priority = Priority::MAX;

/// The scheduler's state for a thread.
#[derive(Debug, Clone, Copy)]
pub(super) struct SchedulerEntry {
    priority: Priority,
    /// The operation that the thread performs when it runs next.
    next_operation: Operation,
    burst: Burst,
}

/// Chooses threads. Its choices depend only on its own random stream.
pub(super) struct Scheduler {
    rng: SplitMix,
    policy: Policy,
    /// `preemption`, scaled to the range of 64-bit numbers.
    preemption_threshold: u64,
    /// The points at which PCT lowers the running thread's priority, in reverse order.
    priority_change_points: Vec<u64>,
    /// The lowest priority so far: a thread that steps back gets an even lower one.
    lowest_priority: Priority,
    /// The number of scheduling points since the last time that no other thread could run, that the
    /// policy was overruled, or that a priority was lowered.
    contended_points: u32,
    /// POS and SURW are overruled for the next choice: any thread may run.
    is_overruled: bool,
    walk: UniformWalk,
}

impl Scheduler {
    pub(super) fn new(seed: u64, policy: Option<Policy>, expected_points: u64) -> Scheduler {
        let mut rng = SplitMix::new(seed, "schedule");
        let drawn = Scheduler::draw_policy(&mut rng);
        let policy = policy.unwrap_or(drawn);
        let length =
            if expected_points == 0 { DEFAULT_EXPECTED_POINTS } else { expected_points } as usize;
        let (mut changes, mut threshold, mut one_in) = (Vec::new(), 0, 1);
        match policy {
            // The conversion saturates, so a probability of 1 becomes the largest number.
            Policy::Random { preemption } => threshold = (preemption * u64::MAX as f64) as u64,
            Policy::Pct { depth } => {
                changes.extend((1..depth).map(|_| rng.below(length) as u64));
                changes.sort_unstable_by(|a, b| b.cmp(a));
            }
            Policy::Pos => {}
            Policy::Surw { one_in: so_many } => one_in = so_many,
        }
        let (lowest, walk) = (Priority::MAX / 2, UniformWalk::new(rng.seed, one_in));
        Scheduler {
            rng,
            policy,
            preemption_threshold: threshold,
            priority_change_points: changes,
            lowest_priority: lowest,
            contended_points: 0,
            is_overruled: false,
            walk,
        }
    }

    /// Mostly high probabilities, because preempting at unexpected points finds bugs. One seed in
    /// five runs under PCT, which finds bugs that need one thread to be held back for a long time.
    fn draw_policy(rng: &mut SplitMix) -> Policy {
        const PREEMPTION: [f64; 8] = [0.02, 0.1, 0.3, 0.3, 0.6, 0.6, 1.0, 1.0];
        if rng.below(5) == 0 {
            Policy::Pct { depth: 1 + rng.below(3) as u32 }
        } else {
            Policy::Random { preemption: PREEMPTION[rng.below(PREEMPTION.len())] }
        }
    }

    pub(super) fn policy(&self) -> Policy {
        self.policy
    }

    /// The priority of a new thread. Under PCT, it is random, but higher than that of any thread
    /// that has stepped back.
    pub(super) fn new_entry(&mut self, info: &ThreadInfo) -> SchedulerEntry {
        let priority = match self.policy {
            Policy::Random { .. } | Policy::Surw { .. } => 0,
            Policy::Pct { .. } => self.draw_priority(),
            Policy::Pos => HIGHEST_PRIORITY,
        };
        let burst = match self.policy {
            Policy::Surw { .. } => self.walk.first_burst(&info.name.root),
            _ => Burst::default(),
        };
        SchedulerEntry { priority, next_operation: Operation::THREAD_START, burst }
    }

    fn draw_priority(&mut self) -> Priority {
        self.rng.next() | (1 << 63)
    }

    /// Under POS each operation has its own priority. An operation that concerns no other thread
    /// may as well run immediately.
    fn priority_of(&mut self, operation: Operation) -> Priority {
        if operation.is_thread_local() { HIGHEST_PRIORITY } else { self.draw_priority() }
    }

    /// Does the policy choose by the threads' next operations?
    #[inline(always)]
    pub(super) fn looks_ahead(&self) -> bool {
        matches!(self.policy, Policy::Pos | Policy::Surw { .. })
    }

    /// Called when the running thread has reached this operation, on this source line, if the
    /// policy [`looks_ahead`](Scheduler::looks_ahead).
    #[inline(never)]
    pub(super) fn announce_operation(
        &mut self,
        entry: &mut SchedulerEntry,
        next: Operation,
        site: Site,
    ) {
        entry.next_operation = next;
        match self.policy {
            Policy::Random { .. } | Policy::Pct { .. } => {}
            Policy::Pos => entry.priority = self.priority_of(next),
            Policy::Surw { .. } => self.walk.announce_operation(&mut entry.burst, next, site),
        }
    }

    /// Called when the running thread starts to wait, in the middle of its operation.
    #[inline]
    pub(super) fn on_wait(&mut self, entry: &mut SchedulerEntry) {
        if matches!(self.policy, Policy::Surw { .. }) && !entry.next_operation.acquires_lock() {
            self.walk.on_wait(&mut entry.burst, entry.next_operation);
        }
    }

    /// Called when the running thread is about to wait, and will lock this mutex after the wait.
    pub(super) fn announce_lock_after_wait(
        &mut self,
        entry: &mut SchedulerEntry,
        mutex: ObjectNumber,
    ) {
        entry.next_operation = Operation::on(Op::Lock, mutex);
        if matches!(self.policy, Policy::Surw { .. }) {
            self.walk.on_wait(&mut entry.burst, entry.next_operation);
        }
    }

    /// Called when a thread's wait or lateness is over. The thread starts the interrupted operation
    /// again.
    #[inline]
    pub(super) fn on_wake(&mut self, entry: &mut SchedulerEntry) {
        match self.policy {
            Policy::Random { .. } | Policy::Pct { .. } => {}
            Policy::Pos => entry.priority = self.priority_of(entry.next_operation),
            Policy::Surw { .. } => self.walk.clear_intended_thread(),
        }
    }

    /// Called when a thread has ended.
    pub(super) fn on_thread_end(&mut self, entry: &mut SchedulerEntry) {
        if matches!(self.policy, Policy::Surw { .. }) {
            self.walk.end_burst(&mut entry.burst);
        }
    }

    /// May another thread run instead of the running one at this point?
    #[inline(always)]
    pub(super) fn decide_preemption(&mut self, point: u64, running: &mut SchedulerEntry) -> bool {
        self.contended_points += 1;
        let impatient = self.contended_points > STARVATION_LIMIT;
        match self.policy {
            Policy::Random { .. } => {
                if impatient {
                    self.contended_points = 0;
                }
                impatient
                    || self.preemption_threshold > 0 && self.rng.next() <= self.preemption_threshold
            }
            Policy::Pct { .. } => {
                if self.priority_change_points.pop_if(|change| *change <= point).is_some()
                    || impatient
                {
                    self.demote(running);
                }
                true
            }
            Policy::Pos | Policy::Surw { .. } => {
                if impatient {
                    self.contended_points = 0;
                    self.is_overruled = true;
                }
                impatient || !running.next_operation.is_thread_local()
            }
        }
    }

    /// Ranks a thread below all others, because it lets them go first.
    pub(super) fn demote(&mut self, thread: &mut SchedulerEntry) {
        self.lowest_priority -= 1;
        thread.priority = self.lowest_priority;
        self.walk.clear_intended_thread();
        self.contended_points = 0;
    }

    /// Chooses the next thread from the runnable ones. There is at least one.
    #[inline]
    pub(super) fn choose(&mut self, runnable: &[u32], threads: &mut [SchedulerEntry]) -> usize {
        match self.policy {
            Policy::Random { .. } => self.choose_below(runnable.len()),
            Policy::Pct { .. } => index_of_highest_priority(runnable, threads),
            Policy::Pos => {
                let overdue = std::mem::take(&mut self.is_overruled);
                let chosen = if overdue {
                    self.choose_below(runnable.len())
                } else {
                    index_of_highest_priority(runnable, threads)
                };
                self.redraw_conflicting_priorities(chosen, runnable, threads);
                chosen
            }
            Policy::Surw { .. } if std::mem::take(&mut self.is_overruled) => {
                self.choose_below(runnable.len())
            }
            Policy::Surw { .. } => self.walk.choose(runnable, threads, &mut self.rng),
        }
    }

    /// The chosen thread performs its operation, and all pending operations that conflict with it
    /// get new priorities. So the order of two operations says nothing about the order of the next
    /// two.
    fn redraw_conflicting_priorities(
        &mut self,
        chosen: usize,
        runnable: &[u32],
        threads: &mut [SchedulerEntry],
    ) {
        let done = threads[runnable[chosen] as usize].next_operation;
        for (at, thread) in runnable.iter().enumerate() {
            let entry = &mut threads[*thread as usize];
            if at != chosen && entry.next_operation.conflicts_with(done) {
                entry.priority = self.draw_priority();
            }
        }
    }

    /// Called when no other thread could run, so none is being starved.
    #[inline]
    pub(super) fn reset_starvation_count(&mut self) {
        self.contended_points = 0;
    }

    #[inline]
    pub(super) fn choose_below(&mut self, count: usize) -> usize {
        if count == 1 { 0 } else { self.rng.below(count) }
    }
}

/// The index of the thread with the highest priority.
#[inline]
fn index_of_highest_priority(runnable: &[u32], threads: &[SchedulerEntry]) -> usize {
    let rank = |at: &usize| threads[runnable[*at] as usize].priority;
    (0..runnable.len()).max_by_key(rank).expect("a runnable thread")
}
