//! A server's term, vote, log and snapshot, and their place on the persister.
//!
//! Both libraries append a no-op at the start of a term, but the tests expect commands at
//! consecutive indexes. So the store also translates a library's indexes into the service's.

use std::mem;

use bytes::Bytes;
use labdisk::Persister;
use serde::{Deserialize, Serialize};

use crate::types::{ApplyMsg, Index};

const SAVED_BY_US: &str = "the persister contains what `save` wrote";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Entry {
    pub term: u64,
    /// `None` for a no-op.
    pub command: Option<Bytes>,
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Position {
    pub index: u64,
    pub term: u64,
    pub service_index: u64,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last entry that the snapshot covers.
    pub last: Position,
    pub data: Bytes,
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct Ballot {
    pub term: u64,
    pub voted_for: Option<usize>,
}

#[derive(Default)]
pub struct Store {
    ballot: Ballot,
    snapshot: Snapshot,
    entries: Vec<Entry>,
    /// The bytes of `entries`. Encoding the whole log at each save would dominate the long tests.
    encoded_entries: Vec<u8>,
    is_unsaved: bool,
    /// The last entry that the service has been given.
    applied: u64,
}

impl Store {
    pub fn load(persister: &Persister) -> Store {
        let state = persister.state();
        let mut store = Store::default();
        if state.is_empty() {
            return store;
        }
        let mut decoder = labgob::Decoder::new(&state);
        store.ballot = decoder.decode().expect(SAVED_BY_US);
        store.snapshot.last = decoder.decode().expect(SAVED_BY_US);
        store.snapshot.data = persister.snapshot();
        store.applied = store.snapshot.last.index;
        while !decoder.is_empty() {
            store.push(decoder.decode().expect(SAVED_BY_US));
        }
        store
    }

    pub fn save(&mut self, persister: &Persister) {
        if mem::take(&mut self.is_unsaved) {
            let mut state = labgob::encode(&self.ballot);
            state.extend_from_slice(&labgob::encode(&self.snapshot.last));
            state.extend_from_slice(&self.encoded_entries);
            persister.save(state, self.snapshot.data.clone());
        }
    }

    pub fn ballot(&self) -> Ballot {
        self.ballot
    }

    pub fn set_ballot(&mut self, ballot: Ballot) {
        self.is_unsaved |= ballot != self.ballot;
        self.ballot = ballot;
    }

    pub fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    pub fn first_index(&self) -> u64 {
        self.snapshot.last.index + 1
    }

    pub fn last_index(&self) -> u64 {
        self.snapshot.last.index + self.entries.len() as u64
    }

    pub fn entry(&self, index: u64) -> &Entry {
        &self.entries[self.count_up_to(index) - 1]
    }

    /// Returns the number of commands up to this index, including those in the snapshot.
    pub fn service_index(&self, index: u64) -> u64 {
        let entries = &self.entries[..self.count_up_to(index)];
        let commands = entries.iter().filter(|entry| entry.command.is_some());
        self.snapshot.last.service_index + commands.count() as u64
    }

    pub fn push(&mut self, entry: Entry) {
        self.encoded_entries.extend_from_slice(&labgob::encode(&entry));
        self.entries.push(entry);
        self.is_unsaved = true;
    }

    pub fn truncate_after(&mut self, index: u64) {
        if index < self.last_index() {
            self.set_entries(self.entries[..self.count_up_to(index)].to_vec());
        }
    }

    /// Replaces the log up to a command with the service's snapshot, unless ours is newer.
    pub fn compact(&mut self, Index(service_index): Index, data: Bytes) {
        if service_index <= self.snapshot.last.service_index {
            return;
        }
        let last = self.position_of_command(service_index);
        self.set_entries(self.entries[self.count_up_to(last.index)..].to_vec());
        self.snapshot = Snapshot { last, data };
    }

    /// Replaces the whole log with a leader's snapshot.
    pub fn install(&mut self, snapshot: Snapshot) {
        self.set_entries(Vec::new());
        self.snapshot = snapshot;
    }

    /// Returns the snapshot and the commands up to `commit` that the service has not been given.
    pub fn take_committed(&mut self, commit: u64) -> Vec<ApplyMsg> {
        let mut messages = Vec::new();
        if self.applied < self.snapshot.last.index {
            self.applied = self.snapshot.last.index;
            messages.push(self.snapshot_for_service());
        }
        while self.applied < commit {
            self.applied += 1;
            messages.extend(self.command_for_service(self.applied));
        }
        messages
    }

    fn snapshot_for_service(&self) -> ApplyMsg {
        let index = Index(self.snapshot.last.service_index);
        ApplyMsg::Snapshot { index, snapshot: self.snapshot.data.clone() }
    }

    fn command_for_service(&self, index: u64) -> Option<ApplyMsg> {
        let command = self.entry(index).command.clone()?;
        Some(ApplyMsg::Command { index: Index(self.service_index(index)), command })
    }

    fn position_of_command(&self, service_index: u64) -> Position {
        let indexes = self.first_index()..=self.last_index();
        let mut commands = indexes.filter(|&index| self.entry(index).command.is_some());
        let skipped = service_index - self.snapshot.last.service_index - 1;
        let index = commands.nth(skipped as usize).expect("the service has applied this command");
        Position { index, term: self.entry(index).term, service_index }
    }

    fn set_entries(&mut self, entries: Vec<Entry>) {
        self.encoded_entries = entries.iter().flat_map(labgob::encode).collect();
        self.entries = entries;
        self.is_unsaved = true;
    }

    /// Returns how many of `entries` are at or before this index.
    fn count_up_to(&self, index: u64) -> usize {
        (index - self.snapshot.last.index) as usize
    }
}
