//! A replicated state machine: what every service on [`raft`] needs. Lab 3 begins with it, and the
//! replicated services of the course are all built on it.
//!
//! A service defines what its state is and how a command changes it (a [`StateMachine`]). An
//! [`Rsm`] does the rest on each server: it passes commands to Raft, applies the committed commands
//! in order, and returns each answer to the thread that submitted the command. Section numbers
//! refer to the Raft paper (extended version).
//!
//! # The path of a command (`server`, `pending`)
//!
//! A handler of the service calls [`Rsm::submit`]. That passes the command to [`Raft::start`] and
//! waits for the index that the command got. Each server has an applier, which receives the
//! committed commands in order and applies them to its state machine. When the leader's applier
//! applies the command at that index, the handler gets the answer. So no command is answered before
//! it is committed and applied, and a disconnected leader answers nothing.
//!
//! If the server is no longer the leader, the command may never be applied at that index. Then
//! [`Rsm::submit`] returns `None`, and the client tries another server.
//!
//! # Snapshots (7; `server`)
//!
//! When the saved Raft state exceeds the given size, the applier takes a snapshot of the state
//! machine and passes it to [`Raft::snapshot`].
//!
//! # Requests (8; `request`, `servers`)
//!
//! A client that gets no reply retries, although its request may have been applied and only the
//! reply lost. Unless a repeated request is harmless, as one with a version is, give each a
//! [`RequestId`], which its retries keep. [`Servers`] asks one server after another.

#![forbid(unsafe_code)]

mod pending;
mod request;
mod server;
mod servers;
mod state_machine;

pub use raft::{Persister, Raft, ServerId};

pub use crate::request::{ClientId, Numbering, RequestId, Sequence};
pub use crate::server::Rsm;
pub use crate::servers::Servers;
pub use crate::state_machine::StateMachine;

#[cfg(test)]
mod steps;
