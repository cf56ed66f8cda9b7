//! A leader cannot send entries that it has discarded, so it sends its snapshot in their place.
//! `next_message` must get its request from `request_from`, and `deliver` must send both kinds.

// ---- raft/src/replication.rs
impl State {
    /// A request with the entries from `next` on, or with the snapshot if the first of them is
    /// discarded (part 2D). `room` limits the bytes of entries: pass 0 for none, or else
    /// [`MAX_MESSAGE_BYTES`]. No other function builds an AppendEntries.
    fn request_from(&self, next: Index, room: usize) -> PeerRequest {
        if next <= self.log.snapshot_index() {
            return PeerRequest::Snapshot(self.snapshot_request());
        }
        let previous = next.previous();
        PeerRequest::Entries(AppendEntries {
            term: self.term,
            leader: self.me,
            previous_index: previous,
            previous_term: self.log.term_at(previous).expect("the log has the entry before `next`"),
            entries: self.log.entries_from(next, room),
            leader_commit: self.commit_index,
        })
    }
}

// ---- raft/src/snapshot.rs, from the reference: State::snapshot_request

// ---- raft/src/raft.rs, at the task in Raft::serve
let raft = self.clone();
server.on(move |request| raft.install_snapshot(request));

// ---- raft/src/replication.rs, assumes: PeerRequest, Raft::deliver

// ---- raft/src/log.rs, assumes: Log::entries_from
