//! A vote counts only in the election that asked for it. The votes are a set, so a repeated reply
//! counts once.

// ---- raft/src/election.rs, from the reference: State::on_vote_reply

// ---- raft/src/election.rs
impl State {
    /// A candidate with the votes of a majority becomes the leader of its term (5.2). It does not
    /// know the others' logs yet, and assumes that they end as its own (nextIndex of figure 2). It
    /// appends no no-op entry (8): indexes belong to the service's commands.
    fn lead_if_elected(&mut self, now: Instant) {
        let Role::Candidate { votes } = &self.role else { return };
        if votes.len() < quorum(self.servers) {
            return;
        }
        info!("leads term {}", self.term);
        let next = self.log.last().next();
        let peers = self.me.others(self.servers);
        let followers = peers.map(|peer| (peer, Progress::new(next, now))).collect();
        self.role = Role::Leader { followers };
    }
}

// ---- raft/src/progress.rs, assumes: Progress, Progress::new
