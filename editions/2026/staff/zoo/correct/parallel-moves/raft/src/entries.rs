//! The entries after the snapshot, and their encoding.

use crate::message::Entry;
use crate::types::Term;

pub struct Log {
    /// The last index that the snapshot covers.
    base: u64,
    base_term: Term,
    entries: Vec<Entry>,
    /// The entries, encoded one after the other.
    encoded: Vec<u8>,
    /// Where each entry begins in `encoded`.
    offsets: Vec<usize>,
}

impl Log {
    pub fn after(base: u64, base_term: Term) -> Log {
        Log { base, base_term, entries: Vec::new(), encoded: Vec::new(), offsets: Vec::new() }
    }

    pub fn base(&self) -> u64 {
        self.base
    }

    pub fn base_term(&self) -> Term {
        self.base_term
    }

    pub fn last(&self) -> u64 {
        self.base + self.entries.len() as u64
    }

    pub fn last_term(&self) -> Term {
        self.entries.last().map_or(self.base_term, |entry| entry.term)
    }

    pub fn encoded(&self) -> &[u8] {
        &self.encoded
    }

    /// `None` before the snapshot's last entry, and beyond the log.
    pub fn term_at(&self, index: u64) -> Option<Term> {
        match index.checked_sub(self.base)? {
            0 => Some(self.base_term),
            place => self.entries.get(place as usize - 1).map(|entry| entry.term),
        }
    }

    /// The entries after `index`, which lies between `base` and `last`.
    pub fn entries_after(&self, index: u64) -> &[Entry] {
        &self.entries[(index - self.base) as usize..]
    }

    /// The first index after the snapshot whose term is at least `term`.
    pub fn first_of(&self, term: Term) -> u64 {
        self.base + 1 + self.entries.partition_point(|entry| entry.term < term) as u64
    }

    /// The last index with this term.
    pub fn last_of(&self, term: Term) -> Option<u64> {
        let index = self.base + self.entries.partition_point(|entry| entry.term <= term) as u64;
        (self.term_at(index) == Some(term)).then_some(index)
    }

    pub fn push(&mut self, entry: Entry) {
        self.offsets.push(self.encoded.len());
        self.encoded.extend(labgob::encode(&entry));
        self.entries.push(entry);
    }

    /// Removes the entries from `index` on, if there are any.
    pub fn truncate(&mut self, index: u64) {
        let kept = (index - self.base - 1) as usize;
        if let Some(&offset) = self.offsets.get(kept) {
            self.encoded.truncate(offset);
            self.offsets.truncate(kept);
            self.entries.truncate(kept);
        }
    }

    /// Begins the log after this entry. Later entries stay only if the log contains it.
    pub fn rebase(&mut self, index: u64, term: Term) {
        let mut rest = Log::after(index, term);
        if self.term_at(index) == Some(term) {
            for entry in self.entries_after(index) {
                rest.push(entry.clone());
            }
        }
        *self = rest;
    }
}
