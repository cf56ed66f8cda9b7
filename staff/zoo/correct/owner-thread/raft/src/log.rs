//! The log in memory. It begins after a base, which is index 0 or the last entry of a snapshot.

use bytes::Bytes;

use crate::message::Entry;

pub struct Log {
    base_index: u64,
    base_term: u64,
    /// The service's state at the base.
    snapshot: Bytes,
    /// The entries after the base. Their terms never decrease.
    entries: Vec<Entry>,
    /// The first position in `entries` that has changed since the last save.
    first_change: Option<usize>,
}

impl Log {
    pub fn new(base_index: u64, base_term: u64, snapshot: Bytes, entries: Vec<Entry>) -> Log {
        Log { base_index, base_term, snapshot, entries, first_change: None }
    }

    /// Returns the index and the term of the base.
    pub fn base(&self) -> (u64, u64) {
        (self.base_index, self.base_term)
    }

    pub fn snapshot(&self) -> Bytes {
        self.snapshot.clone()
    }

    /// Returns how many leading entries are as they were at the last call, or `None` if nothing has
    /// changed.
    pub fn take_first_change(&mut self) -> Option<usize> {
        self.first_change.take()
    }

    pub fn last_index(&self) -> u64 {
        self.base_index + self.entries.len() as u64
    }

    pub fn last_term(&self) -> u64 {
        self.entries.last().map_or(self.base_term, |entry| entry.term)
    }

    /// Returns the term at `index`, or `None` before the base and after the end.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.base_index {
            return Some(self.base_term);
        }
        let position = index.checked_sub(self.base_index + 1)?;
        self.entries.get(position as usize).map(|entry| entry.term)
    }

    /// Returns the entry at `index`, which must be after the base and in the log.
    pub fn entry(&self, index: u64) -> &Entry {
        &self.after(index - 1)[0]
    }

    /// Returns the entries after `index`, which must be the base or in the log.
    pub fn after(&self, index: u64) -> &[Entry] {
        &self.entries[(index - self.base_index) as usize..]
    }

    /// Returns the first index after the base whose term is `term` or later.
    pub fn start_of_term(&self, term: u64) -> u64 {
        self.base_index + 1 + self.entries.partition_point(|entry| entry.term < term) as u64
    }

    /// Returns the index of the last entry from `term`, if there is one.
    pub fn end_of_term(&self, term: u64) -> Option<u64> {
        let index = self.start_of_term(term + 1) - 1;
        (self.term_at(index) == Some(term)).then_some(index)
    }

    pub fn push(&mut self, entry: Entry) {
        let position = self.entries.len();
        self.first_change = Some(self.first_change.map_or(position, |first| first.min(position)));
        self.entries.push(entry);
    }

    /// Moves the base forward to a snapshot's last entry. The entries after it stay only if the log
    /// has that entry.
    pub fn rebase(&mut self, index: u64, term: u64, snapshot: Bytes) {
        let has_entry = self.term_at(index) == Some(term);
        let entries = if has_entry { self.after(index).to_vec() } else { Vec::new() };
        *self = Log { first_change: Some(0), ..Log::new(index, term, snapshot, entries) };
    }

    /// Adds a leader's entries after `previous`. Cuts the log only where a term differs.
    pub fn merge(&mut self, previous: u64, entries: Vec<Entry>) {
        for (index, entry) in (previous + 1..).zip(entries) {
            if index > self.base_index && self.term_at(index) != Some(entry.term) {
                self.entries.truncate((index - self.base_index - 1) as usize);
                self.push(entry);
            }
        }
    }
}
