//! The cluster that the graded tests of parts 4B and 4C run on, and the scenarios that they share.
//! The clients, and the check of their history, are those of Lab 2 (`kvsrv1_tests`).

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

mod cluster;
mod scenario;

pub use ::clients::{ELECTION_TIMEOUT, NetworkMode, SOON};
pub use cluster::{Cluster, hunt};
pub use scenario::{Scenario, speed};
