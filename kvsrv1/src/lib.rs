//! A key/value server with versioned writes, and a lock on top of it: Lab 2.
//!
//! # Versions (part 2A; `store`, `server`)
//!
//! Each key has a value and a version, which counts its writes. A put names the version that it
//! expects, and takes effect only if the key has that version. So a put that arrives twice is done
//! only once, and the server need not remember anything about its clients.
//!
//! # Doubt (part 2A; `clerk`)
//!
//! A [`Clerk`] repeats its request until an answer comes. If a repeated put is refused, its first
//! attempt may have been done, and only the reply lost. The clerk cannot know, and says
//! [`PutError::Maybe`].
//!
//! # The lock (part 2B; `lock`)
//!
//! A [`Lock`] is a key whose value names its holder. Of several puts with the same version, only
//! one takes effect, so only one client gets the lock.

#![forbid(unsafe_code)]

mod clerk;
mod lock;
pub mod message;
mod server;
mod store;

pub use crate::clerk::{Clerk, KvClerk};
pub use crate::lock::Lock;
pub use crate::message::PutError;
pub use crate::server::KvServer;
pub use crate::store::Store;

#[cfg(test)]
mod steps;
