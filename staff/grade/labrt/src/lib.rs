//! Replaces `labrt` when `make grade` compiles a submission. It leaves out the modules with which
//! the tests run a world, because code could use them to find out how it is being tested.

#![forbid(unsafe_code)]

pub use labrt::{channel, rand, select, sync, thread, time};
