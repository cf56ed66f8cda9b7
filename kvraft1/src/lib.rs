//! The key/value service of Lab 2, replicated with [`rsm`]: Lab 4. It is available as long as a
//! majority of its servers can communicate. Section numbers refer to the Raft paper.
//!
//! # The path of a request (part 4B; `clerk`, `group`, `server`)
//!
//! A [`Clerk`] asks one server after another until the leader has executed its request. The
//! leader's handler submits the request as a command, and replies when it has been applied.
//!
//! # Doubt (part 4B; `group`)
//!
//! Versions make a repeated put harmless, so the table of requests in section 8 is not needed. But
//! there is a new reason for doubt: a server that has lost its leadership replies that it does not
//! lead, although the command may be in the log, and be committed by the next leader.
//!
//! # Snapshots (part 4C, section 7; `machine`)
//!
//! A snapshot contains the keys with their values and versions, and nothing else.

#![forbid(unsafe_code)]

mod clerk;
mod group;
mod machine;
pub mod message;
mod server;

pub use rsm::{Raft, ServerId};

pub use crate::clerk::Clerk;
pub use crate::group::Group;
pub use crate::server::KvServer;

#[cfg(test)]
mod steps;
