//! The lock is held from `Raft::start` until the handler is registered, so the applier cannot get
//! to the command first. It is released before the wait, because the applier needs it.

// ---- rsm/src/server.rs
impl<M: StateMachine> Rsm<M> {
    /// Appends the command to the log, waits until it is applied here, and returns its answer.
    ///
    /// Returns `None` if this server is not the leader, or no longer is. Then it is unknown whether
    /// the command will be applied.
    ///
    /// # Panics
    /// If the encoded command is longer than 64 MiB.
    pub fn submit(&self, command: M::Command) -> Option<M::Answer> {
        let submission = Submission(rand::random());
        let encoded = labgob::encode(&Logged { submission, command });
        let mut state = self.shared.state.lock();
        let (index, _term) = self.shared.raft.start(encoded)?;
        let answer = state.pending.register(index, submission);
        drop(state);
        answer.recv().ok()
    }
}

// ---- rsm/src/pending.rs, from the reference: Pending::register

// ---- rsm/src/pending.rs, assumes: Pending, Handler, Pending::new

// ---- rsm/src/server.rs, assumes: State
