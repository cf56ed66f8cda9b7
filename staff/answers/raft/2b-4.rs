//! Entries go out at once, unless others are in flight: then new commands collect for one later
//! message. A heartbeat carries all that the peer has not confirmed, which repairs any loss.

// ---- raft/src/replication.rs
impl State {
    /// What the replicator of `peer` does now: send a message that is due (new entries, or a
    /// heartbeat), or wait. The replicator asks only while we lead, and asks again right after it
    /// has sent a message.
    pub(crate) fn next_message(&mut self, peer: ServerId, now: Instant) -> Decision<Outbound> {
        use crate::progress::Inflight;

        let last = self.log.last();
        let Some(progress) = self.progress(peer, self.term) else { return Decision::Wait };
        let next = progress.next;
        let has_news = next <= last && progress.inflight == Inflight::Idle;
        let due = progress.last_sent.map_or(now, |sent| sent + crate::timing::HEARTBEAT_INTERVAL);
        if now < due && !has_news {
            return Decision::WaitUntil(due);
        }
        let request = self.request_from(next, MAX_MESSAGE_BYTES);
        let sent = Sent::new(self.term, request.entry_range());
        let progress = self.progress(peer, self.term).expect("we still lead");
        progress.last_sent = Some(now);
        if sent.first <= sent.last {
            progress.inflight = Inflight::Entries(sent.last);
        }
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
            entries: self.log.entries_from(next, room),
            leader_commit: self.commit_index,
        })
    }
}

// ---- raft/src/view.rs, at the task in State::view
for (peer, progress) in self.followers() {
    view.next_index.push((peer.0, progress.next.0));
    view.match_index.push((peer.0, progress.matched.0));
}

// ---- raft/src/progress.rs, assumes: Progress, Inflight, Sent, Sent::new

// ---- raft/src/replication.rs, assumes: State::progress, State::followers

// ---- raft/src/replication.rs, assumes: PeerRequest::entry_range, MAX_MESSAGE_BYTES

// ---- raft/src/log.rs, assumes: Log::entries_from
