//! `partition` gives every worker the same answer, so all values of a key reach one reduce task.
//! Empty lists are published too, so that a missing file is always an error.

// ---- mr/src/worker.rs, from the reference: map
