//! The entries that follow the snapshot.

use serde::{Deserialize, Serialize};

use crate::message::Entry;

#[derive(Default, Serialize, Deserialize)]
pub struct Journal {
    /// The last index of the snapshot.
    pub base: u64,
    pub base_term: u64,
    pub entries: Vec<Entry>,
}

impl Journal {
    fn slot(&self, index: u64) -> usize {
        (index - self.base - 1) as usize
    }

    pub fn end(&self) -> u64 {
        self.base + self.entries.len() as u64
    }

    pub fn get(&self, index: u64) -> &Entry {
        &self.entries[self.slot(index)]
    }

    pub fn term_of(&self, index: u64) -> u64 {
        if index == self.base { self.base_term } else { self.get(index).term }
    }

    pub fn has(&self, index: u64, term: u64) -> bool {
        index <= self.end() && self.term_of(index) == term
    }

    pub fn after(&self, index: u64) -> Vec<Entry> {
        self.entries[self.slot(index + 1)..].to_vec()
    }

    pub fn cut_from(&mut self, index: u64) {
        self.entries.truncate(self.slot(index));
    }
}
