//! A thread that is woken without a reason looks at the state and waits again. So it is safe to
//! wake each thread that could have work at all.

// ---- raft/src/raft.rs
impl Raft {
    /// Wakes the threads that may decide differently now than when they last looked. No other rule
    /// wakes a thread. The ticker depends on the role. A replicator depends on the role, the log
    /// and its peer's `Progress`. The applier (part 2B) depends on the commit index.
    fn wake(&self, _before: &StateDigest, state: &State) {
        self.shared.ticker.notify_all();
        if state.last_applied < state.commit_index {
            self.shared.applier.notify_all();
        }
        if state.is_leader() {
            for replicator in &self.shared.replicators {
                replicator.notify_all();
            }
        }
    }
}
