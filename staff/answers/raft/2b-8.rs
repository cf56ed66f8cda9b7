//! The follower says where its conflicting term begins. If the leader has entries of that term, the
//! logs agree up to the last of them. If not, it skips the whole term.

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

// ---- raft/src/replication.rs, assumes: State::next_after_conflict, State::conflict_at
