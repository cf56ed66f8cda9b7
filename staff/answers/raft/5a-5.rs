//! A leader that has left goes on for one election timeout, so that its heartbeats tell the others
//! of the commit. A server that has left keeps its timer running, because it may join again.

// ---- raft/src/members.rs, from the reference: State::has_left

// ---- raft/src/election.rs
impl State {
    /// What the ticker does now: start an election at the deadline (5.2), or wait for it.
    pub(crate) fn tick(&mut self, now: Instant) -> Decision<TickAction> {
        if self.is_leader() && !self.has_left() {
            // Once we have left, the deadline stops moving, and we step down when it passes.
            self.reset_election_timer(now);
            return Decision::WaitUntil(now + crate::timing::HEARTBEAT_INTERVAL);
        }
        if now < self.election_deadline {
            return Decision::WaitUntil(self.election_deadline);
        }
        if self.is_leader() {
            self.become_follower(now);
            return Decision::Act(TickAction::SteppedDown);
        }
        if self.has_left() {
            self.reset_election_timer(now);
            return Decision::WaitUntil(self.election_deadline);
        }
        Decision::Act(TickAction::Election(self.start_election(now)))
    }
}

// ---- raft/src/members.rs, assumes: State::is_member

// ---- raft/src/log.rs, assumes: Log::configured_at
