//! The snapshot's last entry stays as the sentinel, because the next AppendEntries may refer to its
//! index and term. The service's snapshot may be older than one that a leader has just sent.

// ---- raft/src/log.rs
impl Log {
    /// Discards the log up to and including `snapshot_index`, whose entry becomes the sentinel
    /// (part 2D).
    pub(crate) fn compact(&mut self, snapshot_index: Index) {
        self.entries.drain(..snapshot_index - self.snapshot_index);
        self.entries[0].command = Bytes::new();
        self.snapshot_index = snapshot_index;
    }
}

// ---- raft/src/snapshot.rs, from the reference: State::take_snapshot
