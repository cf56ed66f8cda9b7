//! The system that the graded tests of Lab 5 run on: a store, groups of three servers, controllers
//! and clerks. The clients, and the check of their history, are those of Lab 2 (`kvsrv1_tests`).
//!
//! A [`Deployment`] is the whole system. It can interrupt a [`Change`] at any one request of its
//! controller ([`Trouble`]), whatever messages a solution uses. Many tests do that at each request
//! in turn ([`at_each_request`]).

#![forbid(unsafe_code)]

// This module comes first, so that its errors are reported first.
#[allow(dead_code, reason = "Rust 1.88 calls a type unused if only unnamed constants use it")]
mod signatures;

mod change;
mod controller;
mod deaths;
mod deployment;
mod gates;
mod generator;
mod hunt;
mod steps;

pub use change::{Change, at_each_request};
pub use clients::{NetworkMode, SOON};
pub use controller::Controller;
pub use deployment::{Deployment, MAX_RAFT_STATE, Setup};
pub use gates::Trouble;
pub use hunt::hunt;
pub use steps::{key_in, toggled};
