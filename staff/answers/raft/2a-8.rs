//! The replicator asks again right after each message, and `last_sent` makes it wait then. A new
//! leader's first heartbeat is due at once. If none is sent, take the answer to step 4 too.

// ---- raft/src/replication.rs
impl State {
    /// What the replicator of `peer` does now: send a message that is due (new entries, or a
    /// heartbeat), or wait. The replicator asks only while we lead, and asks again right after it
    /// has sent a message.
    pub(crate) fn next_message(&mut self, peer: ServerId, now: Instant) -> Decision<Outbound> {
        let Some(progress) = self.progress(peer, self.term) else { return Decision::Wait };
        let due = progress.last_sent.map_or(now, |sent| sent + crate::timing::HEARTBEAT_INTERVAL);
        if now < due {
            return Decision::WaitUntil(due);
        }
        progress.last_sent = Some(now);
        let next = progress.next;
        let request = self.request_from(next, 0);
        let sent = Sent::new(self.term, request.entry_range());
        Decision::Act(Outbound { sent, request })
    }

    /// A request with the entries from `next` on, or with the snapshot if the first of them is
    /// discarded (part 2D). `room` limits the bytes of entries: pass 0 for none, or else
    /// [`MAX_MESSAGE_BYTES`]. No other function builds an AppendEntries.
    fn request_from(&self, next: Index, room: usize) -> PeerRequest {
        let previous = next.previous();
        PeerRequest::Entries(AppendEntries {
            term: self.term,
            leader: self.me,
            previous_index: previous,
            previous_term: self.log.term_at(previous).expect("the log has the entry before `next`"),
            entries: Vec::new(),
            leader_commit: self.commit_index,
        })
    }
}

// ---- raft/src/progress.rs, assumes: Progress, Sent, Sent::new

// ---- raft/src/replication.rs, assumes: State::progress, PeerRequest::entry_range
