//! Each majority is one of the members as the log has them last. A server counts itself only if it
//! is one of them, although it may lead or stand for election without being one.

// ---- raft/src/election.rs, from the reference: State::on_vote_reply, State::lead_if_elected

// ---- raft/src/replication.rs
impl State {
    /// The leader's commit rule (figure 2, last rule for leaders): if a majority has an entry from
    /// the leader's own term, that entry and all entries before it are committed. An entry from an
    /// earlier term is not committed by counting: it may still be overwritten even when a majority
    /// has it (5.4.2, figure 8).
    pub(crate) fn advance_commit(&mut self) {
        let Role::Leader { followers } = &self.role else { return };
        let last = self.log.last();
        let reached_by = |member| if member == self.me { last } else { followers[&member].matched };
        let mut reached: Vec<Index> = self.members().map(reached_by).collect();
        reached.sort_unstable();
        let on_majority = reached[reached.len() - crate::quorum::quorum(reached.len())];
        if on_majority > self.commit_index && self.log.has(on_majority, self.term) {
            self.commit_index = on_majority;
        }
    }
}

// ---- raft/src/view.rs, at the task in State::view
view.members = Some(self.members().map(|member| member.0).collect());

// ---- raft/src/members.rs, assumes: State::is_member

// ---- raft/src/progress.rs, assumes: Progress, Progress::new
