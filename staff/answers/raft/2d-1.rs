//! Positions count from the sentinel, and `term_at` returns `None` before it. A request may begin
//! inside our snapshot: those entries are committed, so they match, and `merge` skips them.

// ---- raft/src/log.rs
impl Log {
    /// The entry at `index`.
    ///
    /// # Panics
    /// If the log does not have the entry. The sentinel does not count as an entry.
    pub(crate) fn entry(&self, index: Index) -> &Entry {
        assert!(index > self.snapshot_index, "the log has no entry at index {index}");
        &self.entries[index - self.snapshot_index]
    }

    /// Merges the entries that a leader sent after `previous` (rules 3 and 4 of AppendEntries in
    /// figure 2). From the first conflicting entry on (same index, different term), ours are
    /// truncated and replaced. Entries that the log or the snapshot already has are skipped, so a
    /// late or repeated message drops nothing.
    pub(crate) fn merge(&mut self, previous: Index, entries: Vec<Entry>) {
        let mut index = previous;
        for entry in entries {
            index = index.next();
            if index <= self.snapshot_index || self.has(index, entry.term) {
                continue;
            }
            if index <= self.last() {
                self.truncate(index);
            }
            self.append(entry);
        }
    }
}

// ---- raft/src/replication.rs
impl State {
    /// The nextIndex after a conflict at `previous` (fast backup, end of 5.3): after our last entry
    /// of the term that the follower has there, if we have that term; else the follower's first
    /// entry of it. So a conflict costs one message for each term, not for each entry. The result
    /// is at most `previous`.
    fn next_after_conflict(&self, previous: Index, conflict: &Conflict) -> Index {
        let mut index = previous;
        while conflict.term.is_some() && index >= conflict.first_index {
            if self.log.term_at(index) == conflict.term {
                return index.next().min(previous);
            }
            index = index.previous();
        }
        conflict.first_index.min(previous)
    }

    /// Appends the leader's entries if our log has the entry before them (rules 2 to 4), and
    /// commits up to min(leaderCommit, index of last new entry) (rule 5).
    fn append_after(&mut self, request: AppendEntries) -> AppendOutcome {
        let previous = request.previous_index;
        // What the snapshot covers is committed, so it equals the leader's.
        let is_covered = previous < self.log.snapshot_index();
        if !is_covered && !self.log.has(previous, request.previous_term) {
            return AppendOutcome::Conflict(self.conflict_at(previous));
        }
        let last_new = previous + request.entries.len();
        self.log.merge(previous, request.entries);
        self.commit_index = self.commit_index.max(request.leader_commit.min(last_new));
        AppendOutcome::Matched
    }

    /// What our log has at `index` instead of the leader's entry.
    fn conflict_at(&self, index: Index) -> Conflict {
        let term = self.log.term_at(index);
        if term.is_none() {
            return Conflict { term, first_index: self.log.last().next() };
        }
        let mut first_index = index;
        while self.log.term_at(first_index.previous()) == term {
            first_index = first_index.previous();
        }
        Conflict { term, first_index }
    }
}

// ---- raft/src/log.rs, assumes: Log::truncate
