//! The scheduler: which thread runs next, chosen from the seed by one of four policies.

use super::options::Policy;
use super::trace::{ObjectNumber, Op};
use crate::seed::mix;
use crate::thread_info::ThreadInfo;
use crate::wait::Site;

mod operation;
mod walk;

pub(crate) use operation::Operation;
use walk::{Burst, Walk};

/// The maximum number of consecutive scheduling points at which a runnable thread may be passed
/// over; after that, dice and priorities are overruled. Threads that spin, or take turns, while
/// they wait for another thread must not starve it.
pub(super) const PATIENCE: u32 = 1000;

/// The number of points over which PCT spreads its changes if the length of the run is unknown.
const UNKNOWN_LENGTH: u64 = 100_000;

/// A separate stream of random numbers (SplitMix64).
#[derive(Debug)]
pub(super) struct Dice {
    seed: u64,
    drawn: u64,
}

impl Dice {
    pub(super) fn new(seed: u64, stream: &str) -> Dice {
        let seed = stream.bytes().fold(seed, |seed, byte| mix(seed, byte.into()));
        Dice { seed, drawn: 0 }
    }

    #[inline]
    fn next(&mut self) -> u64 {
        self.drawn += 1;
        mix(self.seed, self.drawn)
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
const AT_ONCE: Priority = Priority::MAX;

/// The scheduler's state for a thread.
#[derive(Debug, Clone, Copy)]
pub(super) struct Standing {
    priority: Priority,
    /// The operation that the thread performs when it runs next.
    next: Operation,
    burst: Burst,
}

/// Chooses threads. Its choices depend only on its own random stream.
pub(super) struct Scheduler {
    dice: Dice,
    policy: Policy,
    /// `preemption`, scaled to the range of 64-bit numbers.
    threshold: u64,
    /// The points at which PCT lowers the running thread's priority, in reverse order.
    changes: Vec<u64>,
    /// The lowest priority so far: a thread that steps back gets an even lower one.
    lowest: Priority,
    /// The number of scheduling points since the last time that no other thread could run, that the
    /// policy was overruled, or that a priority was lowered.
    in_a_row: u32,
    /// POS and SURW are overruled for the next choice: any thread may run.
    overdue: bool,
    walk: Walk,
}

impl Scheduler {
    pub(super) fn new(seed: u64, policy: Option<Policy>, expected_points: u64) -> Scheduler {
        let mut dice = Dice::new(seed, "schedule");
        let drawn = Scheduler::draw_policy(&mut dice);
        let policy = policy.unwrap_or(drawn);
        let length = if expected_points == 0 { UNKNOWN_LENGTH } else { expected_points } as usize;
        let (mut changes, mut threshold, mut one_in) = (Vec::new(), 0, 1);
        match policy {
            // The conversion saturates, so a probability of 1 becomes the largest number.
            Policy::Random { preemption } => threshold = (preemption * u64::MAX as f64) as u64,
            Policy::Pct { depth } => {
                changes.extend((1..depth).map(|_| dice.below(length) as u64));
                changes.sort_unstable_by(|a, b| b.cmp(a));
            }
            Policy::Pos => {}
            Policy::Surw { one_in: so_many } => one_in = so_many,
        }
        let (lowest, walk) = (Priority::MAX / 2, Walk::new(dice.seed, one_in));
        Scheduler { dice, policy, threshold, changes, lowest, in_a_row: 0, overdue: false, walk }
    }

    /// Mostly high probabilities, because preempting at unexpected points finds bugs. One seed in
    /// five runs under PCT, which finds bugs that need one thread to be held back for a long time.
    fn draw_policy(dice: &mut Dice) -> Policy {
        const PREEMPTION: [f64; 8] = [0.02, 0.1, 0.3, 0.3, 0.6, 0.6, 1.0, 1.0];
        if dice.below(5) == 0 {
            Policy::Pct { depth: 1 + dice.below(3) as u32 }
        } else {
            Policy::Random { preemption: PREEMPTION[dice.below(PREEMPTION.len())] }
        }
    }

    pub(super) fn policy(&self) -> Policy {
        self.policy
    }

    /// The priority of a new thread. Under PCT, it is random, but higher than that of any thread
    /// that has stepped back.
    pub(super) fn new_standing(&mut self, info: &ThreadInfo) -> Standing {
        let priority = match self.policy {
            Policy::Random { .. } | Policy::Surw { .. } => 0,
            Policy::Pct { .. } => self.draw_priority(),
            Policy::Pos => AT_ONCE,
        };
        let burst = match self.policy {
            Policy::Surw { .. } => self.walk.first_burst(&info.name.root),
            _ => Burst::default(),
        };
        Standing { priority, next: Operation::BEGIN, burst }
    }

    fn draw_priority(&mut self) -> Priority {
        self.dice.next() | (1 << 63)
    }

    /// Under POS each operation has its own priority. An operation that concerns no other thread
    /// may as well run immediately.
    fn priority_of(&mut self, operation: Operation) -> Priority {
        if operation.is_private() { AT_ONCE } else { self.draw_priority() }
    }

    /// Does the policy choose by the threads' next operations?
    #[inline(always)]
    pub(super) fn looks_ahead(&self) -> bool {
        matches!(self.policy, Policy::Pos | Policy::Surw { .. })
    }

    /// Called when the running thread has reached this operation, on this source line, if the
    /// policy [`looks_ahead`](Scheduler::looks_ahead).
    #[inline(never)]
    pub(super) fn announce(&mut self, standing: &mut Standing, next: Operation, site: Site) {
        standing.next = next;
        match self.policy {
            Policy::Random { .. } | Policy::Pct { .. } => {}
            Policy::Pos => standing.priority = self.priority_of(next),
            Policy::Surw { .. } => self.walk.announce(&mut standing.burst, next, site),
        }
    }

    /// Called when the running thread starts to wait, in the middle of its operation.
    #[inline]
    pub(super) fn waits(&mut self, standing: &mut Standing) {
        if matches!(self.policy, Policy::Surw { .. }) && !standing.next.locks() {
            self.walk.waits(&mut standing.burst, standing.next);
        }
    }

    /// Called when the running thread is about to wait, and will lock this mutex after the wait.
    pub(super) fn locks_after_wait(&mut self, standing: &mut Standing, mutex: ObjectNumber) {
        standing.next = Operation::on(Op::Lock, mutex);
        if matches!(self.policy, Policy::Surw { .. }) {
            self.walk.waits(&mut standing.burst, standing.next);
        }
    }

    /// Called when a thread's wait or lateness is over. The thread starts the interrupted operation
    /// again.
    #[inline]
    pub(super) fn woken(&mut self, standing: &mut Standing) {
        match self.policy {
            Policy::Random { .. } | Policy::Pct { .. } => {}
            Policy::Pos => standing.priority = self.priority_of(standing.next),
            Policy::Surw { .. } => self.walk.draws_again(),
        }
    }

    /// Called when a thread has ended.
    pub(super) fn ends(&mut self, standing: &mut Standing) {
        if matches!(self.policy, Policy::Surw { .. }) {
            self.walk.ends(&mut standing.burst);
        }
    }

    /// May another thread run instead of the running one at this point?
    #[inline(always)]
    pub(super) fn preempts(&mut self, point: u64, running: &mut Standing) -> bool {
        self.in_a_row += 1;
        let impatient = self.in_a_row > PATIENCE;
        match self.policy {
            Policy::Random { .. } => {
                if impatient {
                    self.in_a_row = 0;
                }
                impatient || self.threshold > 0 && self.dice.next() <= self.threshold
            }
            Policy::Pct { .. } => {
                if self.changes.pop_if(|change| *change <= point).is_some() || impatient {
                    self.step_back(running);
                }
                true
            }
            Policy::Pos | Policy::Surw { .. } => {
                if impatient {
                    self.in_a_row = 0;
                    self.overdue = true;
                }
                impatient || !running.next.is_private()
            }
        }
    }

    /// Ranks a thread below all others, because it lets them go first.
    pub(super) fn step_back(&mut self, thread: &mut Standing) {
        self.lowest -= 1;
        thread.priority = self.lowest;
        self.walk.draws_again();
        self.in_a_row = 0;
    }

    /// Chooses the next thread from the runnable ones. There is at least one.
    #[inline]
    pub(super) fn choose(&mut self, runnable: &[u32], threads: &mut [Standing]) -> usize {
        match self.policy {
            Policy::Random { .. } => self.any_of(runnable.len()),
            Policy::Pct { .. } => highest(runnable, threads),
            Policy::Pos => {
                let overdue = std::mem::take(&mut self.overdue);
                let chosen =
                    if overdue { self.any_of(runnable.len()) } else { highest(runnable, threads) };
                self.draw_again(chosen, runnable, threads);
                chosen
            }
            Policy::Surw { .. } if std::mem::take(&mut self.overdue) => self.any_of(runnable.len()),
            Policy::Surw { .. } => self.walk.choose(runnable, threads, &mut self.dice),
        }
    }

    /// The chosen thread performs its operation, and all pending operations that conflict with it
    /// get new priorities. So the order of two operations says nothing about the order of the next
    /// two.
    fn draw_again(&mut self, chosen: usize, runnable: &[u32], threads: &mut [Standing]) {
        let done = threads[runnable[chosen] as usize].next;
        for (at, thread) in runnable.iter().enumerate() {
            let standing = &mut threads[*thread as usize];
            if at != chosen && standing.next.conflicts_with(done) {
                standing.priority = self.draw_priority();
            }
        }
    }

    /// Called when no other thread could run, so none is being starved.
    #[inline]
    pub(super) fn none_waits(&mut self) {
        self.in_a_row = 0;
    }

    #[inline]
    pub(super) fn any_of(&mut self, count: usize) -> usize {
        if count == 1 { 0 } else { self.dice.below(count) }
    }
}

/// The index of the thread with the highest priority.
#[inline]
fn highest(runnable: &[u32], threads: &[Standing]) -> usize {
    let rank = |at: &usize| threads[runnable[*at] as usize].priority;
    (0..runnable.len()).max_by_key(rank).expect("a runnable thread")
}
