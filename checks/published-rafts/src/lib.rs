//! An adapter that puts published Raft libraries, unchanged, behind the interface of Lab 2.
//!
//! The check `published-rafts` uses this folder in place of `raft` in a copy of the tree. The
//! variable `PUBLISHED_RAFT` names the library, so that both libraries share one build.
//!
//! The libraries contain only Raft's rules. The adapter adds the threads (`server`), the messages
//! with their facts (`message`), and the saved state (`store`).

#![forbid(unsafe_code)]

mod library;
mod message;
mod server;
mod store;
mod types;

pub use bytes::Bytes;

pub use crate::server::Raft;
pub use crate::types::{ApplyMsg, Index, ServerId, Term};
