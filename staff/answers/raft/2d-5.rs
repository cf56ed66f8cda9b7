//! If our log has the snapshot's last entry, the entries after it stay, because the leader may have
//! counted them. For the leader, a reply means the same as a match up to that entry.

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
            }
            self.snapshot = request.snapshot;
            self.commit_index = index;
        }
        InstallSnapshotReply { term: self.term }
    }

    /// Judges a peer's reply to InstallSnapshot, or that there is none.
    pub(crate) fn on_snapshot_reply(
        &mut self,
        peer: ServerId,
        sent: &Sent,
        reply: Option<InstallSnapshotReply>,
        now: Instant,
    ) {
        use crate::message::{AppendEntriesReply, AppendOutcome};

        let outcome = AppendOutcome::Matched;
        let matched = reply.map(|reply| AppendEntriesReply { term: reply.term, outcome });
        self.on_append_reply(peer, sent, matched, now);
    }
}
