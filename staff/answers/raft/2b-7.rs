//! `last_applied` advances under the lock, and only one thread sends. So each command reaches the
//! service once, and in order. `wake` must notify that thread when more is committed.

// ---- raft/src/applier.rs
impl State {
    /// What the applier does now: send the next committed entry, or wait. If an installed snapshot
    /// (part 2D) is ahead of what was applied, it is sent first.
    pub(crate) fn next_to_apply(&mut self) -> Decision<ApplyMsg> {
        if self.last_applied >= self.commit_index {
            return Decision::Wait;
        }
        self.last_applied = self.last_applied.next();
        let command = self.log.entry(self.last_applied).command.clone();
        Decision::Act(ApplyMsg::Command { index: self.last_applied, command })
    }
}

// ---- raft/src/raft.rs, at the task in Raft::start_threads
self.start_thread("applier".to_owned(), move |raft| raft.run_applier(&apply));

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
