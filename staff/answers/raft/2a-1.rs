//! The shortest timeout lasts three heartbeats, so a lost one starts no election. Each reset draws
//! a new timeout, so servers that have split the vote do not split it again.

// ---- raft/src/timing.rs, from the reference: HEARTBEAT_INTERVAL, SHORTEST_ELECTION_TIMEOUT

// ---- raft/src/timing.rs, from the reference: LONGEST_ELECTION_TIMEOUT

// ---- raft/src/election.rs
impl State {
    /// Sets a new election deadline, at random so that split votes are rare (5.2).
    pub(crate) fn reset_election_timer(&mut self, now: Instant) {
        use crate::timing::{LONGEST_ELECTION_TIMEOUT, SHORTEST_ELECTION_TIMEOUT};

        let timeout = rand::random_range(SHORTEST_ELECTION_TIMEOUT..LONGEST_ELECTION_TIMEOUT);
        self.election_deadline = now + timeout;
    }
}
