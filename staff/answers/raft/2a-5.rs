//! Each call has its own thread, so a silent peer delays no other. The reply is passed on with the
//! term of its request, because the election may be over when it arrives.

// ---- raft/src/election.rs, from the reference: Raft::ask_for_votes
