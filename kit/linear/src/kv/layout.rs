//! The data of a key that does not change during a search: the numbers of its values and of the
//! appended strings. When a search starts, [`Layout::prepare_pruning`] also numbers the reads and
//! computes the counts that the pruning rules of [`super::state`] need.

use super::history::Effect;
use super::visible_values::{INITIAL_VALUE, InternedTexts, VisibleValues};
use crate::packed_lists::{PackedLists, count_smaller};
use crate::sole_writers::{Writer, Writers, starts_with_isolated_write};
use crate::timeline::{Interval, NEVER};
use crate::trie::{Position, Trie};
use std::ops::Range;

/// The sources of a read are counted only up to this number of puts. Rule 2 never applies to a read
/// with more.
const MAX_COUNTED_SOURCES: i64 = 16;

/// Rule 3 never applies to the values that a string leads to if there are more than this.
const MAX_APPEND_TARGETS: usize = 16;

/// Stands for all values that no read can observe.
pub(crate) const INVISIBLE: u32 = u32::MAX;

/// Stands for a number of puts that is too large to count. It never reaches zero.
const UNCOUNTED: u32 = u32::MAX;

/// An operation as the search sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SearchOperation {
    /// Reads this value, which may be invisible. `read` is the number of the read.
    Get { value: u32, read: u32 },
    /// Puts this value, which may be invisible.
    Put { value: u32 },
    /// Appends the string with this number ([`InternedTexts`]).
    Append { text: u32 },
    /// Changes nothing, because it appends an empty string.
    NoOp,
}

/// The fields after `prunes` are computed when a search starts.
#[derive(Default)]
pub(crate) struct Layout {
    pub operations: Vec<SearchOperation>,
    /// The number of different strings that are appended.
    text_count: usize,
    pub visible: VisibleValues,
    pub prunes: bool,
    pub is_pending: Vec<bool>,
    /// For each value, and for the end of the values, the number of reads of smaller values. Reads
    /// are numbered in the order of their values.
    reads_before: Vec<u32>,
    /// For each string, the values that appending it leads to.
    pub append_targets: PackedLists<u32>,
    /// For each value, whether it can be exhausted (rule 3).
    pub is_exhaustible: Vec<bool>,
    /// For each put, the reads that count it among their sources (rule 2).
    pub dependent_reads: PackedLists<u32>,
}

impl Layout {
    /// Creates the layout for a search among operations with these effects. `values` are the values
    /// that were read from the key. Nothing is counted yet.
    pub(crate) fn new(values: &Trie, effects: &[Effect<&[u8]>], prunes: bool) -> Layout {
        let appended = effects.iter().filter_map(|effect| match effect {
            Effect::Append(text) if !text.is_empty() => Some(*text),
            _ => None,
        });
        let (texts, text_positions) = InternedTexts::new(appended);
        let position = |effect: &Effect<&[u8]>| match effect {
            Effect::Get(position) => Some(*position),
            Effect::Put(value) => values.find(value),
            Effect::Append(_) => None,
        };
        let positions: Vec<Option<Position>> = effects.iter().map(position).collect();
        let visible = VisibleValues::new(values, &texts, positions.iter().flatten().copied());
        let mut text_positions = text_positions.into_iter();
        let kind = |(effect, position): (&Effect<&[u8]>, Option<Position>)| {
            let value =
                position.and_then(|position| visible.value_at(position)).unwrap_or(INVISIBLE);
            match effect {
                Effect::Get(_) => SearchOperation::Get { value, read: 0 },
                Effect::Put(_) => SearchOperation::Put { value },
                Effect::Append([]) => SearchOperation::NoOp,
                Effect::Append(_) => {
                    let position = text_positions.next().expect("each text has a position");
                    SearchOperation::Append { text: texts.number(position) }
                }
            }
        };
        let operations = effects.iter().zip(positions).map(kind).collect();
        Layout { operations, text_count: texts.ends.len(), visible, prunes, ..Layout::default() }
    }

    /// Finds the operations that could have made each value: a put, or an append to another value.
    /// Returns `None` if an append of an empty string has returned, because it may be placed
    /// anywhere.
    pub(crate) fn writers(&self, times: &[Interval]) -> Option<Writers> {
        let is_put =
            |operation: usize| matches!(self.operations[operation], SearchOperation::Put { .. });
        let start = (!starts_with_isolated_write(times, is_put)).then_some(INITIAL_VALUE);
        let mut writers = Writers::new(self.visible.count(), start, self.operations.len());
        let mut appends = vec![Writer::Nobody; self.text_count];
        for (operation, kind) in (0..).zip(&self.operations) {
            match *kind {
                SearchOperation::Get { value: INVISIBLE, .. } => return None,
                SearchOperation::Get { value, .. } => {
                    writers.observed_values[operation as usize] = Some(value)
                }
                SearchOperation::Put { value: INVISIBLE } => {}
                SearchOperation::Put { value } => {
                    writers.by_value[value as usize].add(Writer::single(operation))
                }
                SearchOperation::Append { text } => {
                    appends[text as usize].add(Writer::single(operation))
                }
                SearchOperation::NoOp if times[operation as usize].is_pending() => {}
                SearchOperation::NoOp => return None,
            }
        }
        for (from, step) in self.visible.append_edges() {
            writers.by_value[step.to as usize].add(appends[step.text as usize].requiring(from));
        }
        Some(writers)
    }

    /// Counts what the pruning rules need. Returns the number of sources of each read, and for each
    /// value the number of appends that lead to it.
    pub(crate) fn prepare_pruning(&mut self, times: &[Interval]) -> (Vec<u32>, Vec<u32>) {
        self.is_pending = times.iter().map(|times| times.is_pending()).collect();
        let steps = self.visible.append_edges();
        let mut targets: Vec<(u32, u32)> = steps.map(|(_, step)| (step.text, step.to)).collect();
        targets.sort_unstable();
        targets.dedup();
        self.append_targets = PackedLists::new(self.text_count, targets);
        self.reads_before = self.number_reads();
        self.is_exhaustible = self.exhaustible_values();
        let mut supply = vec![0; self.visible.count()];
        for kind in &self.operations {
            if let SearchOperation::Append { text } = *kind {
                self.append_targets
                    .list(text)
                    .iter()
                    .for_each(|&target| supply[target as usize] += 1);
            }
        }
        (self.count_sources(times), supply)
    }

    /// Numbers the reads in the order of their values, and returns [`Layout::reads_before`].
    fn number_reads(&mut self) -> Vec<u32> {
        let values = self.operations.iter().filter_map(|kind| match kind {
            SearchOperation::Get { value, .. } => Some(*value),
            _ => None,
        });
        let before = count_smaller(self.visible.count(), values);
        let mut next = before.clone();
        for kind in &mut self.operations {
            if let SearchOperation::Get { value, read } = kind {
                *read = next[*value as usize];
                next[*value as usize] += 1;
            }
        }
        before
    }

    /// Returns the reads of this value, and of those that extend it.
    pub(crate) fn reads_extending(&self, value: u32) -> Range<usize> {
        let before = |value: u32| self.reads_before[value as usize] as usize;
        before(value)..before(self.visible.subtree_end(value))
    }

    /// Returns the puts of visible values, each with its value.
    fn puts(&self) -> impl Iterator<Item = (u32, u32)> {
        (0..).zip(&self.operations).filter_map(|(put, kind)| match *kind {
            SearchOperation::Put { value } if value != INVISIBLE => Some((put, value)),
            _ => None,
        })
    }

    /// Returns for each value whether it can be exhausted: only appends reach it, and only appends
    /// of strings that lead to few values.
    fn exhaustible_values(&self) -> Vec<bool> {
        let visible = &self.visible;
        let mut exhaustible: Vec<bool> =
            visible.jumped_over().iter().map(|jumped| !jumped).collect();
        for text in 0..self.text_count as u32 {
            let targets = self.append_targets.list(text);
            if targets.len() > MAX_APPEND_TARGETS {
                targets.iter().for_each(|&target| exhaustible[target as usize] = false);
            }
        }
        let puts = count_smaller(visible.count(), self.puts().map(|(_, value)| value));
        for value in 0..visible.count() {
            let end = visible.subtree_end(value as u32) as usize;
            exhaustible[value] &= puts[value] == puts[end];
        }
        exhaustible
    }

    /// For each read, counts the puts that could precede it. Also sets the dependents of each put.
    fn count_sources(&mut self, times: &[Interval]) -> Vec<u32> {
        let count = self.reads_extending(INITIAL_VALUE).end;
        let mut returned = vec![NEVER; count];
        for (times, kind) in times.iter().zip(&self.operations) {
            if let SearchOperation::Get { read, .. } = kind {
                returned[*read as usize] = times.returned;
            }
        }
        // The number of puts whose value is a prefix of the read's, as the change from the previous
        // read.
        let mut changes = vec![0; count + 1];
        for (_, value) in self.puts() {
            let reads = self.reads_extending(value);
            changes[reads.start] += 1;
            changes[reads.end] -= 1;
        }
        let mut puts = 0;
        let has_few = |&read: &usize| {
            puts += changes[read];
            puts <= MAX_COUNTED_SOURCES
        };
        let countable: Vec<usize> = (0..count).filter(has_few).collect();
        let mut sources = vec![UNCOUNTED; count];
        countable.iter().for_each(|&read| sources[read] = 0);
        let mut dependents = Vec::new();
        for (put, value) in self.puts() {
            let reads = self.reads_extending(value);
            let start = countable.partition_point(|&read| read < reads.start);
            for &read in countable[start..].iter().take_while(|&&read| read < reads.end) {
                if times[put as usize].call <= returned[read] {
                    sources[read] += 1;
                    dependents.push((put, read as u32));
                }
            }
        }
        self.dependent_reads = PackedLists::new(self.operations.len(), dependents);
        sources
    }
}
