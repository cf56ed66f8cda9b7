//! The message confirms our log only up to its last entry, so we commit no further than that. A
//! late message must not lower the commit index either.

// ---- raft/src/replication.rs
impl State {
    /// Appends the leader's entries if our log has the entry before them (rules 2 to 4), and
    /// commits up to min(leaderCommit, index of last new entry) (rule 5).
    fn append_after(&mut self, request: AppendEntries) -> AppendOutcome {
        let previous = request.previous_index;
        if !self.log.has(previous, request.previous_term) {
            return AppendOutcome::Conflict(self.conflict_at(previous));
        }
        let last_new = previous + request.entries.len();
        self.log.merge(previous, request.entries);
        self.commit_index = self.commit_index.max(request.leader_commit.min(last_new));
        AppendOutcome::Matched
    }

    /// What our log has at `index` instead of the leader's entry.
    fn conflict_at(&self, index: Index) -> Conflict {
        let first_index = index.min(self.log.last().next());
        Conflict { term: self.log.term_at(index), first_index }
    }
}
