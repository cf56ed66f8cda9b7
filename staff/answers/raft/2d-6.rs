//! If the sentinel is beyond `last_applied`, a leader's snapshot has replaced entries that the
//! service never got. The same thread sends snapshots and commands, so they stay in order.

// ---- raft/src/applier.rs
impl State {
    /// What the applier does now: send the next committed entry, or wait. If an installed snapshot
    /// (part 2D) is ahead of what was applied, it is sent first.
    pub(crate) fn next_to_apply(&mut self) -> Decision<ApplyMsg> {
        if self.last_applied >= self.commit_index {
            return Decision::Wait;
        }
        if self.last_applied < self.log.snapshot_index() {
            self.last_applied = self.log.snapshot_index();
            return Decision::Act(ApplyMsg::Snapshot {
                index: self.last_applied,
                term: self.log.snapshot_term(),
                snapshot: self.snapshot.clone(),
            });
        }
        self.last_applied = self.last_applied.next();
        let command = self.log.entry(self.last_applied).command.clone();
        Decision::Act(ApplyMsg::Command { index: self.last_applied, command })
    }
}
