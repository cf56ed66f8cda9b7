//! In the sorted list, a majority has reached the index that is a quorum away from the end. If that
//! entry is of an earlier term, so are all before it, and counting commits nothing.

// ---- raft/src/replication.rs
impl State {
    /// The leader's commit rule (figure 2, last rule for leaders): if a majority has an entry from
    /// the leader's own term, that entry and all entries before it are committed. An entry from an
    /// earlier term is not committed by counting: it may still be overwritten even when a majority
    /// has it (5.4.2, figure 8).
    pub(crate) fn advance_commit(&mut self) {
        let Role::Leader { followers } = &self.role else { return };
        let mut reached: Vec<Index> = followers.values().map(|peer| peer.matched).collect();
        reached.push(self.log.last());
        reached.sort_unstable();
        let on_majority = reached[reached.len() - crate::quorum::quorum(reached.len())];
        if on_majority > self.commit_index && self.log.has(on_majority, self.term) {
            self.commit_index = on_majority;
        }
    }
}

// ---- raft/src/invariants.rs, at the task in check
assert!(
    after.commit_index >= before.commit_index,
    "the commit index never goes back: {before:?} -> {after:?}"
);
assert!(
    after.last_applied <= after.commit_index && after.commit_index <= after.last,
    "last applied <= commit index <= last index: {after:?}"
);
assert!(
    before.role != RoleName::Leader || !same_term || after.last >= before.last,
    "a leader only appends to its log: {before:?} -> {after:?}"
);

// ---- raft/src/progress.rs, assumes: Progress
