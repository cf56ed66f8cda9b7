//! The cluster that the graded tests of the key/value service (Lab 3) run on, and the scenarios
//! that parts 3A and 3B share.
//!
//! A [`Cluster`] is a few servers on a simulated network, each with a disk (`Persister`).
//! [`Client`]s read and write keys over their own links, while a scenario partitions the servers,
//! shuts them down and starts them again:
//!
//! ```no_run
//! use kvraft_tests::Cluster;
//!
//! let cluster = Cluster::reliable(5);
//! let mut client = cluster.make_client(0, cluster.servers());
//! client.put("1", "13");
//! let (majority, minority) = cluster.make_partition();
//! cluster.partition(&majority, &minority);
//! client.check("1", "13");
//! let held = cluster.finish();
//! ```
//!
//! The package `clients` contains the parts that the clusters of all services share: starts and
//! crashes, partitions, clients whose operations are recorded, and the check of the whole history.
//!
//! The steps and numbers come from the course. Where the course's own harness has a bug, a comment
//! describes the fix. The scenarios are in `tests/`, one file per part. Scenarios that differ only
//! in their parameters share a [`Scenario`].

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

pub mod beyond;
mod cluster;
mod hunt;
mod scenario;

pub use ::clients::{Client, ClientLinks, ELECTION_TIMEOUT, NetworkMode, element};
pub use cluster::Cluster;
pub use hunt::hunt;
pub use scenario::{Scenario, speed};
