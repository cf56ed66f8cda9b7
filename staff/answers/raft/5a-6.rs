//! A `Progress` is all that a replicator needs to send the log. The server does not count yet,
//! because the majorities go by the members.

// ---- raft/src/members.rs
impl State {
    /// Whether a server that is to join has everything that is committed. Begins to send it the
    /// log, if we do not yet.
    fn has_caught_up(&mut self, joining: ServerId, now: Instant) -> bool {
        if joining == self.me {
            return true;
        }
        let next = self.log.last().next();
        let Role::Leader { followers } = &mut self.role else { return false };
        let progress = followers.entry(joining).or_insert_with(|| Progress::new(next, now));
        progress.matched >= self.commit_index
    }
}

// ---- raft/src/progress.rs, assumes: Progress, Progress::new
