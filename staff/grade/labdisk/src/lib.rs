//! Replaces `labdisk` when `make grade` compiles a submission. A submission can use the disk that
//! it is given, but cannot open one on the machine.

#![forbid(unsafe_code)]

pub use labdisk::{Persister, RaftState};
