//! Decides without a search if every value has one writer. This takes time n log n, however many
//! operations are concurrent or pending.
//!
//! A search has to guess the order of concurrent writes. But if only one operation could have made
//! a value that was read, the read identifies that operation. Gibbons and Korach (1997) showed this
//! for registers. Here a value may also be made from another one, by an append or a
//! compare-and-set.
//!
//! # Why it is correct
//!
//! A value is *needed* if a read returned it, if a compare-and-set that returned has set it, or if
//! a needed value is made from it. Suppose that only one operation could have made each needed
//! value. Then in every order:
//!
//! - A needed value exists once, from its writer to the next write.
//! - If a value is made from another one, its writer comes right after the reads of the other
//!   value. So a value that was written whole, or existed at the start, forms a *block* with all
//!   values made from it. No other operation comes in between. The order within a block is fixed,
//!   except for the reads of one value. They can be ordered by their calls, since a read called
//!   earlier never has to come later.
//! - A write on which no needed value depends is a block by itself. If it is pending, it is
//!   omitted.
//!
//! So only the order of the blocks is open. Let `first_return` be the earliest return in a block,
//! and `last_call` the latest call. Block B has to come before block A if and only if
//! `first_return(B) < last_call(A)`. If the blocks have an order, no two of them have to come
//! before each other, so `last_call(B) <= first_return(A)`. Adding both inequalities shows that B
//! has the smaller sum of `first_return` and `last_call`. So **sorting the blocks by their sums
//! gives an order, if there is one**. The block of the initial value comes first, whatever its sum.
//!
//! The order found is then checked operation by operation. So a history that is called linearizable
//! has an order, even if the argument above were wrong. The tests compare the decisions with those
//! of a search that tries every order (`tests/oracle`).

use crate::timeline::{Interval, NEVER};

/// The operation that could have made a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Writer {
    /// The value never existed.
    Nobody,
    /// The value existed at the start, and never again.
    Start,
    /// Only this operation could have made the value. If `from` is `Some`, it needs that value.
    One { operation: u32, from: Option<u32> },
    /// More than one operation could have made the value, or one operation in more than one way.
    Several,
}

impl Writer {
    /// Returns the writer for an operation that works with any previous value.
    pub(crate) fn single(operation: u32) -> Writer {
        Writer::One { operation, from: None }
    }

    /// Adds another possible writer.
    pub(crate) fn add(&mut self, other: Writer) {
        *self = if *self == Writer::Nobody { other } else { Writer::Several };
    }

    /// Restricts the writer to making the value from this one.
    pub(crate) fn requiring(self, value: u32) -> Writer {
        match self {
            Writer::One { operation, .. } => Writer::One { operation, from: Some(value) },
            other => other,
        }
    }
}

/// The operations that made the values of a partition, as far as the values alone determine them.
pub(crate) struct Writers {
    /// The writer of each value.
    pub by_value: Vec<Writer>,
    /// For each operation, the value that is known to exist when it takes effect or right after it:
    /// the value that a read returned, or that a successful compare-and-set wrote.
    pub observed_values: Vec<Option<u32>>,
}

impl Writers {
    /// Creates the writers before any operation is added. `start` is the value that exists at the
    /// start.
    pub(crate) fn new(values: usize, start: Option<u32>, operations: usize) -> Writers {
        let mut by_value = vec![Writer::Nobody; values];
        if let Some(start) = start {
            by_value[start as usize] = Writer::Start;
        }
        Writers { by_value, observed_values: vec![None; operations] }
    }
}

/// Whether a write of a whole value had returned before any other operation was called. Then no
/// operation can have seen the initial value.
pub(crate) fn starts_with_isolated_write(
    times: &[Interval],
    is_whole_write: impl Fn(usize) -> bool,
) -> bool {
    let first = (0..times.len()).min_by_key(|&operation| times[operation].returned);
    first.is_some_and(|first| {
        let mut others = times.iter().enumerate().filter(|&(other, _)| other != first);
        is_whole_write(first) && others.all(|(_, other)| other.call > times[first].returned)
    })
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Decision {
    /// An order of all operations that returned, and of the pending ones that took effect.
    Order(Vec<u32>),
    NoOrder,
}

/// Decides whether there is an order. Returns `None` if a needed value has several writers.
pub(crate) fn decide(times: &[Interval], writers: &Writers) -> Option<Decision> {
    let Some(values) = NeededValues::find(writers)? else { return Some(Decision::NoOrder) };
    let places = values.operation_positions(times, writers);
    let order = sort_by_blocks(times, places);
    let is_order = respects_real_time(times, &order);
    Some(if is_order { Decision::Order(order) } else { Decision::NoOrder })
}

/// The needed values, and the place of each in a block.
struct NeededValues {
    /// For each operation, the needed value that it made.
    value_written_by: Vec<Option<u32>>,
    /// For each value, its block and the number of values before it in the block.
    value_positions: Vec<(u32, u32)>,
    block_count: u32,
}

/// Marks the absence of a value.
const NO_VALUE: u32 = u32::MAX;

/// The block of the initial value.
const INITIAL_BLOCK: u32 = 0;

impl NeededValues {
    /// Finds the needed values and their blocks. The outer `None` means that a needed value has
    /// several writers. The inner `None` means that there is no order, because a value has no
    /// writer or an operation would have to take effect twice.
    fn find(writers: &Writers) -> Option<Option<NeededValues>> {
        let mut value_written_by = vec![None; writers.observed_values.len()];
        let mut next = vec![NO_VALUE; writers.by_value.len()];
        let mut is_needed = vec![false; writers.by_value.len()];
        let mut roots = Vec::new();
        let (mut needed, mut is_possible) = (0, true);
        for &shown in writers.observed_values.iter().flatten() {
            let mut open = Some(shown);
            while let Some(value) = open.take().filter(|&value| !is_needed[value as usize]) {
                is_needed[value as usize] = true;
                needed += 1;
                match writers.by_value[value as usize] {
                    Writer::Several => return None,
                    Writer::Nobody => is_possible = false,
                    Writer::Start => roots.push((INITIAL_BLOCK, value)),
                    Writer::One { operation, from } => {
                        is_possible &=
                            value_written_by[operation as usize].replace(value).is_none();
                        match from {
                            None => roots.push((roots.len() as u32 + 1, value)),
                            Some(from) => {
                                let after = std::mem::replace(&mut next[from as usize], value);
                                is_possible &= after == NO_VALUE;
                            }
                        }
                        open = from;
                    }
                }
            }
        }
        if !is_possible {
            return Some(None);
        }
        let mut value_positions = vec![(NO_VALUE, 0); writers.by_value.len()];
        let block_count = roots.len() as u32 + 1;
        for (block, root) in roots {
            let chain = std::iter::successors(Some(root), |&value| {
                Some(next[value as usize]).filter(|&value| value != NO_VALUE)
            });
            for (place, value) in (0..).zip(chain) {
                value_positions[value as usize] = (block, place);
                needed -= 1;
            }
        }
        // The remaining values are made from each other in a cycle.
        Some((needed == 0).then_some(NeededValues {
            value_written_by,
            value_positions,
            block_count,
        }))
    }

    /// Returns the place of each operation that takes effect.
    fn operation_positions(&self, times: &[Interval], writers: &Writers) -> Vec<BlockPosition> {
        let mut blocks = self.block_count;
        let mut places = Vec::with_capacity(times.len());
        for (operation, times) in times.iter().enumerate() {
            let (value, is_read) =
                match (self.value_written_by[operation], writers.observed_values[operation]) {
                    (Some(value), _) => (Some(value), false),
                    (None, shown) => (shown, true),
                };
            let (block, step) = match value {
                Some(value) => {
                    let (block, step) = self.value_positions[value as usize];
                    (block, 2 * step + u32::from(is_read))
                }
                None if times.is_pending() => continue,
                None => {
                    blocks += 1;
                    (blocks - 1, 0)
                }
            };
            places.push(BlockPosition {
                block,
                step,
                call: times.call,
                operation: operation as u32,
            });
        }
        places
    }
}

/// An operation's place. Places are ordered by block, then by step, then by call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct BlockPosition {
    block: u32,
    /// Twice the number of earlier values in the block, plus one if the operation reads.
    step: u32,
    call: u64,
    operation: u32,
}

/// Returns the operations, with the blocks sorted by their sums.
fn sort_by_blocks(times: &[Interval], mut places: Vec<BlockPosition>) -> Vec<u32> {
    let blocks = places.iter().map(|place| place.block as usize + 1).max().unwrap_or(0);
    let mut spans = vec![(NEVER, 0); blocks];
    for place in &places {
        let (first_return, last_call) = &mut spans[place.block as usize];
        *first_return = times[place.operation as usize].returned.min(*first_return);
        *last_call = place.call.max(*last_call);
    }
    let sum = |block: usize| u128::from(spans[block].0) + u128::from(spans[block].1);
    let mut by_sum: Vec<(bool, u128, u32)> = (0..blocks)
        .map(|block| (block as u32 != INITIAL_BLOCK, sum(block), block as u32))
        .collect();
    by_sum.sort_unstable();
    let mut ranks = vec![0; blocks];
    (0..).zip(by_sum).for_each(|(rank, (.., block))| ranks[block as usize] = rank);
    places.iter_mut().for_each(|place| place.block = ranks[place.block as usize]);
    places.sort_unstable();
    places.iter().map(|place| place.operation).collect()
}

/// Whether the order respects the times: no operation returned before an earlier one was called.
fn respects_real_time(times: &[Interval], order: &[u32]) -> bool {
    let mut first_return = NEVER;
    order.iter().rev().all(|&operation| {
        let times = times[operation as usize];
        let is_in_time = times.call <= first_return;
        first_return = first_return.min(times.returned);
        is_in_time
    })
}
