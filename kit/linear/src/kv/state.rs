//! The search state of one key, and the pruning rules for values that grow by appends.
//!
//! The value is either a visible one (see [`super::visible_values`]) or [`INVISIBLE`]. `INVISIBLE`
//! stands for all values that no read can observe, whatever is appended to them. This is exact,
//! because no values are compared by a hash.
//!
//! Four rules keep the search from trying orders that cannot work. Each rule considers the reads
//! that are not yet placed. The tests compare the verdicts with those of searches without the
//! rules.
//!
//! 1. **Invisible.** If no read's value begins with the current value, no read can come before the
//!    next put. So it no longer matters which value it is.
//! 2. **Must extend.** The value of a read extends the value of the last put before it. A put is a
//!    possible source of the read if it was called before the read returned, and if its value is a
//!    prefix of the read's value. If all possible sources are placed, the read's value must extend
//!    the current value.
//! 3. **Exhausted.** Some values can be reached only by appends of certain strings: no put leads to
//!    them or past them, and no append jumps over them. Once these appends are placed and the
//!    current value does not extend such a value, the value is out of reach. So are all reads whose
//!    values extend it.
//! 4. **Greedy.** At an invisible value, an append that leads to no value with readers can be
//!    placed immediately. So can a put if no read's value begins with its value. In any order of
//!    the remaining operations, no read comes between such an operation and the next put, so the
//!    operation can be moved to the front. If it is pending, it is dropped.

use super::layout::{INVISIBLE, Layout, SearchOperation};
use super::visible_values::INITIAL_VALUE;
use crate::index_set::IndexSet;
use crate::search_state::{Placement, SearchState};
use crate::sole_writers::Writers;
use crate::timeline::Interval;

/// The state of one key after the operations placed so far.
pub(crate) struct KvState {
    layout: Layout,
    /// The current value.
    current_value: u32,
    /// The value before each placed operation.
    previous_values: Vec<u32>,
    /// The reads that are not yet placed.
    unplaced_reads: IndexSet,
    /// For each read, the number of unplaced puts that could precede it (rule 2). It never reaches
    /// zero if there were many.
    source_counts: Vec<u32>,
    /// The unplaced reads without such a put. Their values must extend the current value.
    must_extend: IndexSet,
    /// For each value, the number of unplaced appends that lead to it (rule 3).
    appends_left: Vec<u32>,
}

impl KvState {
    /// Creates the state before a search, with nothing placed or counted.
    pub(crate) fn new(layout: Layout) -> KvState {
        KvState {
            layout,
            current_value: INITIAL_VALUE,
            previous_values: Vec::new(),
            unplaced_reads: IndexSet::new(0),
            source_counts: Vec::new(),
            must_extend: IndexSet::new(0),
            appends_left: Vec::new(),
        }
    }

    /// Returns the value, or [`INVISIBLE`] if no unplaced read can observe it any more (rule 1).
    fn visible_or_invisible(&self, value: u32) -> u32 {
        if value != INVISIBLE && self.has_readers(value) { value } else { INVISIBLE }
    }

    /// Whether the value of an unplaced read is this value or extends it.
    fn has_readers(&self, value: u32) -> bool {
        self.unplaced_reads.has_member_in(self.layout.reads_extending(value))
    }

    /// Returns the value after appending a string to the current one.
    fn value_after_append(&self, text: u32) -> u32 {
        match self.current_value {
            INVISIBLE => INVISIBLE,
            value => self.layout.visible.after_append(value, text).unwrap_or(INVISIBLE),
        }
    }

    /// Whether all reads that must extend the current value can extend `next` instead (rule 2).
    fn can_extend(&self, next: u32) -> bool {
        self.must_extend.is_empty()
            || next != INVISIBLE
                && self.must_extend.is_subset_of_range(self.layout.reads_extending(next))
    }

    /// Whether no read can observe the effect of this operation if it is placed at an invisible
    /// value (rule 4).
    fn is_unobservable(&self, operation: usize) -> bool {
        match self.layout.operations[operation] {
            SearchOperation::Get { .. } | SearchOperation::NoOp => false,
            SearchOperation::Put { value } => self.visible_or_invisible(value) == INVISIBLE,
            SearchOperation::Append { text } => !self
                .layout
                .append_targets
                .list(text)
                .iter()
                .any(|&target| self.has_readers(target)),
        }
    }

    /// Decides whether an operation that changes the value to `next` can be placed.
    fn can_place_write(&self, operation: usize, next: u32) -> Placement {
        if !self.layout.prunes {
            return Placement::Yes;
        }
        if !self.can_extend(next) {
            return Placement::No;
        }
        let is_pending = self.layout.is_pending[operation];
        if (self.current_value == INVISIBLE || is_pending) && self.is_unobservable(operation) {
            return if is_pending { Placement::No } else { Placement::Greedily };
        }
        Placement::Yes
    }

    /// Places an append. Returns `false` if that exhausts a value which a read needs (rule 3).
    fn place_append(&mut self, text: u32, next: u32) -> bool {
        self.current_value = self.visible_or_invisible(next);
        let mut is_exhausted = false;
        for &target in self.layout.append_targets.list(text) {
            let supply = &mut self.appends_left[target as usize];
            *supply -= 1;
            is_exhausted |= *supply == 0
                && self.layout.prunes
                && self.layout.is_exhaustible[target as usize]
                && (self.current_value == INVISIBLE
                    || !self.layout.visible.is_prefix_of(target, self.current_value))
                && self.has_readers(target);
        }
        !is_exhausted
    }

    /// Places a put. Returns `false` if a read would have to extend another value (rule 2).
    fn place_put(&mut self, operation: usize, next: u32) -> bool {
        for &read in self.layout.dependent_reads.list(operation as u32) {
            let read = read as usize;
            self.source_counts[read] -= 1;
            if self.source_counts[read] == 0 && self.unplaced_reads.contains(read) {
                self.must_extend.insert(read);
            }
        }
        let can_extend = !self.layout.prunes || self.can_extend(next);
        self.current_value = self.visible_or_invisible(next);
        can_extend
    }
}

impl SearchState for KvState {
    type Value = u32;

    fn writers(&self, times: &[Interval]) -> Option<Writers> {
        self.layout.writers(times)
    }

    fn begin(&mut self, times: &[Interval]) {
        (self.source_counts, self.appends_left) = self.layout.prepare_pruning(times);
        self.unplaced_reads = IndexSet::new(self.source_counts.len());
        self.must_extend = IndexSet::new(self.source_counts.len());
        for (read, &count) in self.source_counts.iter().enumerate() {
            self.unplaced_reads.insert(read);
            if count == 0 {
                self.must_extend.insert(read);
            }
        }
        self.current_value = self.visible_or_invisible(INITIAL_VALUE);
    }

    fn is_droppable(&self, operation: usize) -> bool {
        self.layout.prunes && self.is_unobservable(operation)
    }

    fn can_place(&self, operation: usize) -> Placement {
        match self.layout.operations[operation] {
            SearchOperation::Get { value, .. } if value != self.current_value => Placement::No,
            SearchOperation::Get { .. } | SearchOperation::NoOp => Placement::Greedily,
            SearchOperation::Put { value } => self.can_place_write(operation, value),
            SearchOperation::Append { text } => {
                self.can_place_write(operation, self.value_after_append(text))
            }
        }
    }

    fn place(&mut self, operation: usize) -> bool {
        self.previous_values.push(self.current_value);
        let is_placed = match self.layout.operations[operation] {
            SearchOperation::NoOp => true,
            SearchOperation::Get { read, .. } => {
                self.unplaced_reads.remove(read as usize);
                self.must_extend.remove(read as usize);
                self.current_value = self.visible_or_invisible(self.current_value);
                true
            }
            SearchOperation::Put { value } => self.place_put(operation, value),
            SearchOperation::Append { text } => {
                self.place_append(text, self.value_after_append(text))
            }
        };
        if !is_placed {
            self.undo(operation);
        }
        is_placed
    }

    fn undo(&mut self, operation: usize) {
        match self.layout.operations[operation] {
            SearchOperation::NoOp => {}
            SearchOperation::Get { read, .. } => {
                self.unplaced_reads.insert(read as usize);
                if self.source_counts[read as usize] == 0 {
                    self.must_extend.insert(read as usize);
                }
            }
            SearchOperation::Put { .. } => {
                for &read in self.layout.dependent_reads.list(operation as u32) {
                    let read = read as usize;
                    if self.source_counts[read] == 0 {
                        self.must_extend.remove(read);
                    }
                    self.source_counts[read] += 1;
                }
            }
            SearchOperation::Append { text } => {
                for &target in self.layout.append_targets.list(text) {
                    self.appends_left[target as usize] += 1;
                }
            }
        }
        self.current_value = self.previous_values.pop().expect("an operation was placed");
    }

    fn value(&self) -> &u32 {
        &self.current_value
    }
}
