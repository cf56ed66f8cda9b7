//! A snapshot replaces the entries that changed the members, so it must bring the last members that
//! it covers. A log that has the snapshot's last entry knows them already.

// ---- raft/src/message.rs, at the task in InstallSnapshot
/// The members after that entry, by the index of the entry that changed them last.
pub configurations: Configurations,

// ---- raft/src/log.rs
impl Log {
    /// Discards the log up to and including `snapshot_index`, whose entry becomes the sentinel
    /// (part 2D).
    pub(crate) fn compact(&mut self, snapshot_index: Index) {
        self.entries.drain(..snapshot_index - self.snapshot_index);
        self.entries[0].command = Bytes::new();
        self.snapshot_index = snapshot_index;
        // Of the changes that the snapshot covers, only the last one still counts.
        if let Some((&latest, _)) = self.configurations.range(..=snapshot_index).next_back() {
            self.configurations.retain(|&index, _| index >= latest);
        }
    }
}

// ---- raft/src/snapshot.rs, from the reference: State::snapshot_request

// ---- raft/src/snapshot.rs
impl State {
    /// The receiver's rules of InstallSnapshot (figure 13), for a snapshot in one piece.
    pub(crate) fn on_install_snapshot(
        &mut self,
        request: InstallSnapshot,
        now: Instant,
    ) -> InstallSnapshotReply {
        let index = request.last_included_index;
        let term = request.last_included_term;
        if self.accept_leader(request.leader, request.term, now) && index > self.commit_index {
            if self.log.has(index, term) {
                self.log.compact(index);
            } else {
                self.log = Log::after(index, term);
                self.log.configure(request.configurations);
            }
            self.snapshot = request.snapshot;
            self.commit_index = index;
        }
        InstallSnapshotReply { term: self.term }
    }
}

// ---- raft/src/steps/part_2d.rs, at the task in offer
configurations: [].into(),

// ---- raft/src/log.rs, assumes: Log, Log::configure, Log::configurations

// ---- raft/src/snapshot.rs, assumes: State::snapshot_request
