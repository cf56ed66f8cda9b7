//! Replaces `labrpc` when `make grade` compiles a submission. A submission can make calls over the
//! network that it is given, but not over the machine's.

#![forbid(unsafe_code)]

pub use labrpc::{ClientEnd, EntryTerms, Fact, Network, Rpc, Server, ShardFact, ShardRecorder, view};
