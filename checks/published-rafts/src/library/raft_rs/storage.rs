//! Lets raft-rs read the store.

use raft_rs::eraftpb as proto;
use raft_rs::{GetEntriesContext, RaftState, Result, Storage, StorageError};

use super::convert;
use crate::store::Store;

pub struct Disk {
    pub store: Store,
    pub servers: usize,
}

impl Storage for Disk {
    /// The commit index is not saved, as in figure 2. It starts again at the snapshot.
    fn initial_state(&self) -> Result<RaftState> {
        let ballot = self.store.ballot();
        let hard_state = proto::HardState {
            term: ballot.term,
            vote: ballot.voted_for.map_or(raft_rs::INVALID_ID, convert::node_id),
            commit: self.store.snapshot().last.index,
            ..Default::default()
        };
        Ok(RaftState::new(hard_state, convert::all_voters(self.servers)))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_bytes: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<proto::Entry>> {
        if low < self.store.first_index() {
            return Err(StorageError::Compacted.into());
        }
        let entry_at = |index| convert::entry_to_library(index, self.store.entry(index));
        let mut entries = (low..high).map(entry_at).collect();
        raft_rs::util::limit_size(&mut entries, max_bytes.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        let covered = self.store.snapshot().last;
        match index {
            _ if index < covered.index => Err(StorageError::Compacted.into()),
            _ if index == covered.index => Ok(covered.term),
            _ if index <= self.store.last_index() => Ok(self.store.entry(index).term),
            _ => Err(StorageError::Unavailable.into()),
        }
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.store.first_index())
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.store.last_index())
    }

    fn snapshot(&self, _requested_index: u64, _to: u64) -> Result<proto::Snapshot> {
        Ok(convert::snapshot_to_library(self.store.snapshot(), self.servers))
    }
}
