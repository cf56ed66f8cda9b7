//! The groups that the graded tests of Lab 4B run on.
//!
//! [`Groups`] are three groups of three servers that run the student's sharded key/value service,
//! and three shard controllers. Groups join and leave, crash and restart, while [`Client`]s read
//! and write keys:
//!
//! ```no_run
//! use shardkv_tests::{Groups, Keys, NetworkMode};
//!
//! let mut groups = Groups::new(NetworkMode::Reliable, None);
//! let mut client = groups.make_client();
//! groups.join(&[100]);
//! let keys = Keys::put(&mut client, 10, 5);
//! groups.join(&[101]);
//! groups.leave(&[100]);
//! keys.check(&mut client);
//! let held = groups.finish();
//! ```
//!
//! The package `clients` records and checks every operation of every client. `shardctrler_tests`
//! checks every configuration, as in the 4A tests. The shard rules (`invariants`) check what the
//! groups do with their shards.
//!
//! The steps and numbers come from the course. Where the course's own tests have a bug, a comment
//! describes the fix.

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

pub mod beyond;
mod groups;
mod hunt;
mod keys;

pub use clients::{Client, ClientThreads, Group, NetworkMode, Waiting};
pub use groups::{GIDS, Groups};
pub use hunt::hunt;
pub use keys::{Keys, crowd_on_any_key};
