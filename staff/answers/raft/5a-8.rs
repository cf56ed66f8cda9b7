//! The check comes before the terms are compared, because the later term is what unseats a leader.
//! Without a leader, any candidate may get the vote: it may be a member that we do not know yet.

// ---- raft/src/members.rs
impl State {
    /// Whether to ignore a candidate, so that a removed server, which no longer hears its leader,
    /// does not unseat it (end of 6).
    pub(crate) fn must_ignore(&self, candidate: ServerId, now: Instant) -> bool {
        let timeout = crate::timing::SHORTEST_ELECTION_TIMEOUT;
        let hears_leader = self.leader_heard.is_some_and(|heard| now < heard + timeout);
        !self.is_member(candidate) && (self.is_leader() || hears_leader)
    }
}

// ---- raft/src/election.rs, from the reference: State::on_request_vote

// ---- raft/src/replication.rs, from the reference: State::accept_leader

// ---- raft/src/state.rs, assumes: State

// ---- raft/src/members.rs, assumes: State::is_member
