//! The server that the graded tests of Lab 2 run on, and the clients that Labs 2, 4 and 5 share.
//!
//! A [`Client`] wraps a student's clerk, and records its operations in a [`History`]. At the end of
//! a test, some order of these operations must explain every value, version and status.
//!
//! If messages may be lost, the tests put only at versions that a key has had. A put at a later
//! version could be done by an attempt that arrives after its clerk has returned.

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

mod client;
mod history;
mod hunt;
mod key_steps;
mod keys;
mod locks;
mod racers;
mod server;
mod task;

pub use client::Client;
pub use clients::NetworkMode;
pub use history::History;
pub use hunt::hunt;
pub use key_steps::{KeyClients, KeySteps, hold_instead_of_copying};
pub use keys::Keys;
pub use locks::Holders;
pub use racers::Racers;
pub use server::{LoneServer, StoreService};
pub use task::Task;
