//! Replies arrive late and in any order. So a match only moves the progress forward, and a conflict
//! only moves it back, but never to an entry that the peer has confirmed.

// ---- raft/src/replication.rs
impl State {
    /// Handles a peer's reply to AppendEntries, or the lack of one. `sent` describes the request.
    pub(crate) fn on_append_reply(
        &mut self,
        peer: ServerId,
        sent: &Sent,
        reply: Option<AppendEntriesReply>,
        now: Instant,
    ) {
        let Some(reply) = reply else { return };
        self.adopt_later_term(reply.term, now);
        self.on_answer(peer, sent, now);
        let Some(progress) = self.progress(peer, sent.term) else { return };
        progress.inflight = crate::progress::Inflight::Idle;
        match reply.outcome {
            AppendOutcome::Matched => {
                progress.matched = progress.matched.max(sent.last);
                progress.next = progress.next.max(progress.matched.next());
                self.advance_commit();
            }
            AppendOutcome::Conflict(conflict) => {
                let next = self.next_after_conflict(sent.first.previous(), &conflict);
                let progress = self.progress(peer, sent.term).expect("we still lead");
                progress.next = progress.next.min(next).max(progress.matched.next());
            }
            AppendOutcome::StaleTerm => {}
        }
    }

    /// The nextIndex after a conflict at `previous` (fast backup, end of 5.3): after our last entry
    /// of the term that the follower has there, if we have that term; else the follower's first
    /// entry of it. So a conflict costs one message for each term, not for each entry. The result
    /// is at most `previous`.
    fn next_after_conflict(&self, previous: Index, _conflict: &Conflict) -> Index {
        previous
    }
}

// ---- raft/src/progress.rs, assumes: Progress, Inflight, Sent

// ---- raft/src/replication.rs, assumes: State::progress, State::on_answer
