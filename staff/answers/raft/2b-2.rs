//! The leader only appends. `wake` then notifies the replicators, which find the entry in the log.

// ---- raft/src/replication.rs, from the reference: State::propose
