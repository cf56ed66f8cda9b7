//! Another leader may have put its own command at the index where a handler waits. Only the
//! `Submission` tells the two apart. Dropping the handler closes its channel, so its submit
//! returns.

// ---- rsm/src/server.rs
impl<M: StateMachine> Shared<M> {
    /// Applies the committed command at `index`, which is an encoded [`Logged`]. Raft delivers each
    /// index once and in order, so nothing here needs to remember or check the last index.
    fn apply(&self, index: Index, encoded: &Bytes) {
        let logged: Logged<M::Command> = labgob::decode(encoded).unwrap_or_else(|error| {
            panic!("{} cannot decode the command at {index}: {error}", self.me)
        });
        let mut state = self.state.lock();
        let answer = state.machine.apply(logged.command);
        state.pending.complete(index, logged.submission, answer);
    }
}

// ---- rsm/src/pending.rs, from the reference: Pending::complete

// ---- rsm/src/pending.rs, assumes: Pending, Handler

// ---- rsm/src/server.rs, assumes: State
