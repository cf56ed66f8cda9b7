//! The controllers that the graded tests of Lab 4A run on.
//!
//! [`Controllers`] are three servers that run the student's shard controller. [`Client`]s change
//! and read the configuration:
//!
//! ```no_run
//! use shardctrler_tests::{Controllers, NetworkMode, group};
//!
//! let controllers = Controllers::alone(NetworkMode::Reliable);
//! let mut client = controllers.make_client(0);
//! client.join([group(1, "x y z"), group(2, "a b c")]);
//! client.leave(&[1]);
//! client.check([group(2, "a b c")]);
//! let held = controllers.finish(&mut client);
//! ```
//!
//! Every configuration that a client receives is checked immediately, against all that were seen
//! before (`configurations`). At the end, every client's operations must be consistent with them
//! (`history`).
//!
//! The 4B tests change their configurations through the same controllers and clients. They check
//! the same things, except how the controllers divide the shards: a 4B solution must not lose
//! points for a bug in 4A.
//!
//! The steps and numbers come from the course. Where the course's own tests have a bug, a comment
//! describes the fix.

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod origins;
mod signatures;

mod configurations;
mod controllers;
mod history;
mod hunt;

pub use clients::{ClientLinks, NetworkMode};
pub use controllers::{Client, Controllers, Group, group};
pub use hunt::ConfigSteps;
pub use hunt::hunt;
pub use shardctrler::{Config, Gid, SHARDS};
