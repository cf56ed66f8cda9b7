//! A leader has no deadline, so its ticker sleeps until `wake` notifies it. Messages move the
//! deadline of the others, so `tick` compares it with the clock each time.

// ---- raft/src/election.rs
impl State {
    /// What the ticker does now: start an election at the deadline (5.2), or wait for it.
    pub(crate) fn tick(&mut self, now: Instant) -> Decision<TickAction> {
        if self.is_leader() {
            return Decision::Wait;
        }
        if now < self.election_deadline {
            return Decision::WaitUntil(self.election_deadline);
        }
        Decision::Act(TickAction::Election(self.start_election(now)))
    }
}
