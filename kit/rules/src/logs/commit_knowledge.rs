//! What a server may know about commit indexes and snapshots, in all its incarnations.

#[derive(Debug, Default, Clone)]
pub(crate) struct CommitKnowledge {
    /// The last index of the snapshots that the server took or received.
    pub snapshot: u64,
    /// The highest commit index that a leader has told the server.
    pub heard: u64,
    /// The highest index that the server, as a leader, may have committed by counting.
    pub counted: u64,
    /// Whether the server may have committed alone, as the only member.
    pub is_alone: bool,
}

impl CommitKnowledge {
    /// Returns the highest index that a leader or a snapshot reported to the server as committed.
    pub(crate) fn reported_commit(&self) -> u64 {
        self.snapshot.max(self.heard)
    }

    /// Returns the highest index that the server may have committed at all.
    pub(crate) fn committed(&self) -> u64 {
        if self.is_alone { u64::MAX } else { self.reported_commit().max(self.counted) }
    }
}
