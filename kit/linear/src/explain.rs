//! Explains why a partition has no order, in a form that a person can check.

use crate::limits::Limits;
use crate::partition::{OrderingProblem, Partition};
use crate::report;
use crate::shrink::shrink;
use crate::sole_writers::{Decision, Writers, decide};
use crate::timeline::{Interval, NEVER};
use crate::verdict::Violation;
use std::collections::BTreeSet;

/// The step limit of the search for a longer prefix.
const STEPS_TO_EXTEND: u64 = 1_000_000;

/// The maximum number of dead ends that this search remembers.
const MAX_REMEMBERED_DEAD_ENDS: usize = 1 << 16;

/// Explains why there is no order, given the longest prefix of one that was found.
pub(crate) fn explain<P: Partition>(
    partition: &P,
    longest: Vec<usize>,
    limits: &Limits<'_>,
) -> Violation {
    let prefix = longest_orderable_prefix(partition, limits)
        .unwrap_or_else(|| extend_prefix(partition, longest, limits));
    let stuck = first_returned_unplaced(partition, &prefix);
    let witness = shrink(partition, stuck, limits);
    let reason = partition.explain_stuck(&prefix, stuck);
    let report = report::format_report(partition, &witness, stuck, &reason);
    let numbers = |operations: Vec<usize>| {
        operations.into_iter().map(|operation| partition.index_in_history(operation)).collect()
    };
    Violation {
        key: partition.key().to_owned(),
        operations: partition.len(),
        prefix: numbers(prefix),
        stuck: partition.index_in_history(stuck),
        reason,
        is_confirmed: witness.is_confirmed,
        witness: numbers(witness.operations),
        report,
    }
}

/// Returns an order of all operations that returned before the first one that cannot be placed.
/// Returns `None` if this cannot be decided without a search.
///
/// If a history has an order, every earlier part of it has one too. A binary search therefore finds
/// the first moment at which no order exists any more. For each moment that it tries, it considers
/// the operations that had returned by then. An operation that is the only writer of a value in the
/// whole history is also the only one in every part.
fn longest_orderable_prefix<P: Partition>(
    partition: &P,
    limits: &Limits<'_>,
) -> Option<Vec<usize>> {
    let rounds = u64::from(partition.len().ilog2() + 1);
    if !limits.may_skip_search() || partition.len() as u64 * rounds > limits.report_steps {
        return None;
    }
    let question = OrderingProblem::for_partition(partition, limits.prunes);
    let mut returns: Vec<u64> = question.times.iter().map(|times| times.returned).collect();
    returns.retain(|&returned| returned != NEVER);
    returns.sort_unstable();
    returns.dedup();
    let writers = question.writers()?;
    let mut order = Vec::new();
    // An order exists at every return before `from`, and at none from `to` on.
    let (mut from, mut to) = (0, returns.len());
    while from < to {
        let middle = from.midpoint(to);
        match decide_until(&question.times, &writers, returns[middle])? {
            Decision::Order(found) => (order, from) = (found, middle + 1),
            Decision::NoOrder => to = middle,
        }
    }
    Some(order.into_iter().map(|operation| operation as usize).collect())
}

/// Decides whether the operations that had returned by `moment` have an order. Operations called
/// later count as pending. This changes nothing, because no read that had returned can have seen
/// their effect.
fn decide_until(times: &[Interval], writers: &Writers, moment: u64) -> Option<Decision> {
    let times: Vec<Interval> = times.iter().map(|times| times.as_known_at(moment)).collect();
    let observed_values = |(&observed_values, times): (&Option<u32>, &Interval)| {
        observed_values.filter(|_| !times.is_pending())
    };
    let observed_values = writers.observed_values.iter().zip(&times).map(observed_values).collect();
    decide(&times, &Writers { by_value: writers.by_value.clone(), observed_values })
}

/// Extends a prefix until no operation can be placed. It does not prune, because a search that
/// prunes stops long before the operation that does not fit.
fn extend_prefix<P: Partition>(
    partition: &P,
    longest: Vec<usize>,
    limits: &Limits<'_>,
) -> Vec<usize> {
    if !P::CAN_PRUNE || limits.report_steps == 0 {
        return longest;
    }
    let mut search = OrderingProblem::for_partition(partition, false).search(false);
    search.place_prefix(&longest);
    search.run(STEPS_TO_EXTEND.min(limits.report_steps), MAX_REMEMBERED_DEAD_ENDS);
    search.longest_order()
}

/// Returns the operation that returned first among those that are not in the order.
fn first_returned_unplaced<P: Partition>(partition: &P, order: &[usize]) -> usize {
    let placed: BTreeSet<usize> = order.iter().copied().collect();
    (0..partition.len())
        .filter(|operation| !placed.contains(operation))
        .min_by_key(|&operation| partition.times(operation).returned)
        .expect("at least one operation is not in the order")
}
