//! The log, its snapshot, and how much of them is committed and applied.

use bytes::Bytes;

use crate::message::Entry;
use crate::switch;
use crate::types::{ApplyMsg, Index};

#[derive(Default)]
pub struct RaftLog {
    pub snap: Bytes,
    pub snap_index: u64,
    pub snap_term: u64,
    pub ents: Vec<Entry>,
    pub committed: u64,
    pub applied: u64,
    /// Whether there are changes to save.
    pub unstable: bool,
}

impl RaftLog {
    pub fn last_index(&self) -> u64 {
        self.snap_index + self.ents.len() as u64
    }

    pub fn last_term(&self) -> u64 {
        match self.ents.last() {
            Some(ent) => ent.term,
            None => switch::pick("empty-log-has-term-zero", self.snap_term, 0),
        }
    }

    /// Returns `None` for an index that is compacted or beyond the log.
    pub fn term(&self, index: u64) -> Option<u64> {
        match index.checked_sub(self.snap_index)? {
            0 => Some(self.snap_term),
            n => self.ents.get(n as usize - 1).map(|ent| ent.term),
        }
    }

    /// The entries after `low`, up to and including `high`.
    pub fn slice(&self, low: u64, high: u64) -> &[Entry] {
        &self.ents[(low - self.snap_index) as usize..(high - self.snap_index) as usize]
    }

    /// Goes back from `index` past all entries that are later than `term`.
    pub fn skip_later_terms(&self, index: u64, term: u64) -> u64 {
        let mut index = index.min(self.last_index());
        while index > 0 && self.term(index).is_some_and(|own| own > term) {
            index -= 1;
        }
        index
    }

    /// Stores the entries that follow `prev`, from the first one that we lack.
    pub fn accept(&mut self, prev: u64, ents: &[Entry]) {
        let lacking = (prev + 1..)
            .zip(ents)
            .position(|(index, ent)| index > self.snap_index && self.term(index) != Some(ent.term));
        let Some(known) = lacking else { return };
        self.ents.truncate((prev + known as u64 - self.snap_index) as usize);
        self.ents.extend_from_slice(&ents[switch::pick("overlap-appended-again", known, 0)..]);
        self.unstable = true;
    }

    pub fn compact(&mut self, index: u64, snap: Bytes) {
        if index > self.snap_index || (index < self.snap_index && switch::on("compacts-twice")) {
            let term = self.term(index).expect("the log has what the service has applied");
            self.restore(index, term, snap);
        }
    }

    pub fn restore(&mut self, index: u64, term: u64, snap: Bytes) {
        if self.term(index) == Some(term) {
            self.ents.drain(..(index - self.snap_index) as usize);
        } else {
            self.ents.clear();
        }
        self.snap = snap;
        self.snap_index = index;
        self.snap_term = term;
        self.committed = self.committed.max(index);
        self.unstable = true;
    }

    /// Returns what the service should get next, and counts it as applied.
    pub fn take_committed(&mut self) -> Vec<ApplyMsg> {
        let mut batch = Vec::new();
        if self.applied < self.snap_index {
            self.applied = self.snap_index;
            batch.push(ApplyMsg::Snapshot {
                index: Index(self.applied),
                snapshot: self.snap.clone(),
            });
        }
        for (index, ent) in (self.applied + 1..).zip(self.slice(self.applied, self.committed)) {
            batch.push(ApplyMsg::Command { index: Index(index), command: ent.command.clone() });
        }
        self.applied = self.committed;
        batch
    }
}
