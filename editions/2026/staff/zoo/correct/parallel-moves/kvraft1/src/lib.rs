//! The key/value service of Lab 2, on Raft.

#![forbid(unsafe_code)]

mod clerk;
mod message;
mod server;

pub use rsm::{Raft, ServerId};

pub use crate::clerk::Clerk;
pub use crate::server::KvServer;
