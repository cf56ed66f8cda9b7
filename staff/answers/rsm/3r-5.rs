//! Only the applier changes the machine, so between two commands the state matches `index`. A
//! restarted Raft does not deliver its snapshot, so `Rsm::new` reads it from the persister.

// ---- rsm/src/server.rs
impl<M: StateMachine> Shared<M> {
    /// Takes a snapshot of the state machine, to which everything up to `index` is applied, if the
    /// saved Raft state exceeds `max` bytes.
    fn maybe_snapshot(&self, index: Index, max: usize) {
        if self.persister.state_size() > max {
            let snapshot = self.state.lock().machine.snapshot();
            self.raft.snapshot(index, snapshot);
        }
    }
}

// ---- rsm/src/server.rs, at the task in Rsm::new
let saved = persister.snapshot();
if !saved.is_empty() {
    machine.restore(&saved).expect("this server has encoded the snapshot");
}
