//! The candidate resets its timer, so that another election follows if this one has no winner. The
//! request names the end of its log, which each voter compares with its own.

// ---- raft/src/election.rs, from the reference: State::start_election
