//! A snapshot does not say which command was applied at which index. So the handlers that it covers
//! get no answer, and their clients try again.

// ---- rsm/src/server.rs
impl<M: StateMachine> Shared<M> {
    /// Replaces the state with another server's snapshot. Cancels the handlers whose index the
    /// snapshot covers: it is unknown whether their commands were applied.
    fn install(&self, index: Index, snapshot: &[u8]) {
        let mut state = self.state.lock();
        state.machine.restore(snapshot).expect("another server has encoded the snapshot");
        state.pending.cancel_until(index);
    }
}

// ---- rsm/src/pending.rs, from the reference: Pending::cancel_until

// ---- rsm/src/pending.rs, assumes: Pending

// ---- rsm/src/server.rs, assumes: State
