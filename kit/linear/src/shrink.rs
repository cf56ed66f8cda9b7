//! Shrinks an illegal history to a few operations that are illegal by themselves (the witness).
//!
//! Removing a write may make a legal history illegal. So the search *relaxes* operations instead:
//! it removes reads, and lets writes take effect at any time, or never. It may also end the history
//! at some moment. Operations that had not returned by then become pending. Relaxing can make an
//! illegal history legal, but never the reverse. So if the relaxed history is illegal, the whole
//! history is.
//!
//! Every search here remembers its dead ends in full. A witness is therefore illegal even if a hash
//! collision misled the first search.

use crate::limits::Limits;
use crate::partition::{OrderingProblem, Partition};
use crate::search::SearchStatus;
use crate::sole_writers::Decision;
use crate::timeline::{Interval, NEVER};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Witness {
    /// The operations in the order of their calls.
    pub operations: Vec<usize>,
    /// The moment at which the history ends. A write called later is omitted. All other writes
    /// outside the witness may take effect at any time.
    pub until: u64,
    /// Whether a search with an exact memo has confirmed that the operations are illegal. If not,
    /// the steps did not suffice.
    pub is_confirmed: bool,
}

impl Witness {
    fn is_small(&self) -> bool {
        self.operations.len() <= SMALL_WITNESS
    }

    /// Returns the better of two witnesses, or this one if they are equally good.
    fn or_better(self, other: Witness) -> Witness {
        std::cmp::min_by_key(self, other, |it| (!it.is_confirmed, it.operations.len()))
    }
}

/// A number of operations that a person can look through.
const SMALL_WITNESS: usize = 12;

/// The steps of the first attempt on the whole history. They suffice for about a hundred trials
/// that rarely go back.
const FIRST_STEPS_PER_OPERATION: u64 = 256;

/// The step limit of a trial, so that no trial uses up the steps of the others. Most trials that
/// find an order find it immediately. Without pruning the rest would take forever.
const STEPS_PER_TRIAL: u64 = 1 << 15;
const STEPS_PER_PRUNING_TRIAL: u64 = 1 << 22;

/// The number of dead ends that a trial may remember. Each takes one bit per operation, because
/// they are remembered in full.
const DEAD_ENDS_PER_TRIAL: usize = 1 << 14;

/// Returns a few operations that cannot be ordered, usually including the operation `stuck`.
/// Returns all operations if the steps run out.
pub(crate) fn shrink<P: Partition>(partition: &P, stuck: usize, limits: &Limits<'_>) -> Witness {
    let half = limits.report_steps / 2;
    let may_decide = limits.may_skip_search();
    let shrinker = |until, steps_left| Shrinker { partition, stuck, until, steps_left, may_decide };
    let returned = partition.times(stuck).returned;
    // Without pruning, the writes after the stuck operation make trials expensive and witnesses
    // large. So the whole history gets all its steps only if the cut one has no small witness.
    let first_steps = match P::CAN_PRUNE || returned == NEVER {
        true => half,
        false => half.min(FIRST_STEPS_PER_OPERATION * partition.len() as u64),
    };
    let mut first = shrinker(NEVER, first_steps);
    let mut whole = first.shrink();
    let was_interrupted = first.steps_left == 0 && first_steps < half;
    if returned == NEVER || whole.is_small() && !was_interrupted {
        return whole;
    }
    let mut second = shrinker(returned, half);
    let cut = second.shrink();
    if was_interrupted && !(cut.is_confirmed && cut.is_small()) {
        let steps_left = half - first_steps + second.steps_left;
        whole = whole.or_better(shrinker(NEVER, steps_left.min(half)).shrink());
    }
    whole.or_better(cut)
}

struct Shrinker<'a, P> {
    partition: &'a P,
    stuck: usize,
    until: u64,
    steps_left: u64,
    may_decide: bool,
}

impl<P: Partition> Shrinker<'_, P> {
    fn shrink(&mut self) -> Witness {
        let mut kept = self.window_around_stuck();
        kept.sort_by_key(|&operation| (self.partition.times(operation).call, operation));
        if !self.is_illegal(&kept) {
            // Later operations are needed too, or the steps did not suffice.
            let operations = (0..self.partition.len()).collect();
            return Witness { operations, until: NEVER, is_confirmed: false };
        }
        let until = self.until;
        let operations = self.remove_chunks(kept);
        Witness { operations, until, is_confirmed: true }
    }

    /// Returns the last operations called before the stuck one returned: at most four times as many
    /// as it takes to be illegal.
    fn window_around_stuck(&mut self) -> Vec<usize> {
        let deadline = self.partition.times(self.stuck).returned;
        let call = |operation: usize| self.partition.times(operation).call;
        let (mut before, mut after): (Vec<usize>, Vec<usize>) = (0..self.partition.len())
            .filter(|&operation| operation != self.stuck && call(operation) <= self.until)
            .partition(|&operation| call(operation) <= deadline);
        before.sort_by_key(|&operation| std::cmp::Reverse(call(operation)));
        after.sort_by_key(|&operation| call(operation));
        let order = [vec![self.stuck], before, after].concat();
        let counts = std::iter::successors(Some(4), |count| Some(count * 4));
        for count in counts.take_while(|&count| count < order.len()) {
            if self.is_illegal(&order[..count]) {
                return order[..count].to_vec();
            }
        }
        order
    }

    /// Removes pieces of decreasing size, as long as the remaining operations are illegal.
    fn remove_chunks(&mut self, mut kept: Vec<usize>) -> Vec<usize> {
        let mut size = kept.len().div_ceil(2);
        while size > 0 && self.steps_left > 0 {
            let (count, mut start) = (kept.len(), 0);
            while start < kept.len() && self.steps_left > 0 {
                let end = (start + size).min(kept.len());
                let rest = [&kept[..start], &kept[end..]].concat();
                if !rest.is_empty() && self.is_illegal(&rest) {
                    kept = rest;
                } else {
                    start = end;
                }
            }
            if size > 1 || kept.len() == count {
                size /= 2;
            }
        }
        kept
    }

    /// Whether these operations cannot be ordered, even if all others are relaxed.
    fn is_illegal(&mut self, kept: &[usize]) -> bool {
        if self.steps_left == 0 {
            return false;
        }
        let mut is_kept = vec![false; self.partition.len()];
        kept.iter().for_each(|&operation| is_kept[operation] = true);
        let relaxed = |operation| {
            let own = self.partition.times(operation);
            let times = if is_kept[operation] {
                own.as_known_at(self.until)
            } else {
                Interval::UNCONSTRAINED
            };
            let constrains_nothing = self.partition.is_read_only(operation) && times.is_pending();
            (own.call <= self.until && !constrains_nothing).then_some((operation, times))
        };
        let operations = (0..self.partition.len()).filter_map(relaxed);
        let question = OrderingProblem::for_operations(self.partition, operations, true);
        // Preparing a search counts as work, too.
        let mut took = question.times.len() as u64;
        let decided = if self.may_decide { question.decide_without_search() } else { None };
        let steps = if P::CAN_PRUNE { STEPS_PER_PRUNING_TRIAL } else { STEPS_PER_TRIAL };
        let is_illegal = match decided {
            Some(decision) => decision == Decision::NoOrder,
            None => {
                let mut search = question.search(true).frugal();
                let progress = search.run(self.steps_left.min(steps), DEAD_ENDS_PER_TRIAL);
                took = took.max(search.steps);
                progress == SearchStatus::Exhausted
            }
        };
        self.steps_left = self.steps_left.saturating_sub(took);
        is_illegal
    }
}
