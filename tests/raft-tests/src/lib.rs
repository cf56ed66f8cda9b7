//! The cluster that the graded Raft tests (Labs 2 and 5) run on.
//!
//! A [`Cluster`] is a few Raft servers on a simulated network, each with a disk (`Persister`) and a
//! service on top that applies what Raft hands over. A scenario disconnects, crashes and restarts
//! servers, gives them commands, and checks what they agree on:
//!
//! ```no_run
//! use raft_tests::{Cluster, Retry};
//!
//! let cluster = Cluster::reliable(3);
//! let leader = cluster.check_one_leader();
//! cluster.disconnect(leader);
//! cluster.agree_on(101, 2, Retry::No);
//! let figures = cluster.finish();
//! ```
//!
//! The steps and numbers come from the course. Where the course's own harness has a bug, a comment
//! describes the fix. The scenarios are in `tests/`, one file or folder per part.

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

mod agreement;
mod applier;
pub mod beyond;
mod cluster;
mod election_timers;
mod faults;
mod host;
mod hunt;
mod leaders;
mod members;
mod node;
pub mod promises;
mod protocol_counts;
mod services;
mod shared_watcher;
mod value;

pub use agreement::Retry;
pub use cluster::Cluster;
pub use election_timers::{ElectionTimers, Gap, Since};
pub use harness::{NetworkMode, Promise, Slow};
pub use hunt::{MemberFunctions, hunt, hunt_members};
pub use members::Members;
pub use protocol_counts::ProtocolCounts;
pub use services::{Service, Snapshots};
pub use value::Value;

use labrt::time::Duration;

/// The time that the tests allow for an election.
pub const ELECTION_TIMEOUT: Duration = Duration::from_millis(1000);

/// A service that takes snapshots takes one just before every multiple of this index: at 9, 19, 29
/// and so on.
pub const SNAPSHOT_INTERVAL: u64 = 10;
