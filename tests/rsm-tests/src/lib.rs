//! The service that the tests of the replicated state machine (part 3R) run, and its checks.
//!
//! The service's state is a `Journal`: the numbers of all applied commands, in order. The answer to
//! a command is its position in the journal, so each answer can be compared with all servers'
//! journals at the end.
//!
//! The tests submit commands as a service's handlers do: from many threads at once, which wait for
//! their answers ([`Submits`]). The scenarios are in `tests/part_3r.rs`.

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

mod hunt;
mod journal;
mod probe;
mod replicas;
mod witness;

pub use clients::NetworkMode;
pub use hunt::hunt;
pub use replicas::{Replicas, Submits};
