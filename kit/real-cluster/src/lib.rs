//! Your Raft on real machines: the key/value service over TCP, with real disks.
//!
//! | program            | what it does                                                        |
//! |--------------------|---------------------------------------------------------------------|
//! | `raftlab-server`   | one server of a cluster                                             |
//! | `raftlab-client`   | reads and writes keys, and measures how fast the cluster is         |
//! | `raftlab-cluster`  | starts a cluster on this machine, for play and for fault injection  |
//!
//! The lab crates run here unchanged. [`labrpc::tcp`] carries their calls, and [`labdisk::open`]
//! stores what they save. A [`Config`] describes the cluster, and a [`service::Service`] contains
//! what differs between the editions.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]
#![cfg_attr(windows, allow(unused, reason = "the programs only say that they need WSL2"))]

mod admin;
pub mod bench;
pub mod chaos;
mod clerk;
mod client;
pub mod command_line;
mod config;
mod first_leader_filter;
mod interceptor;
pub mod local_cluster;
mod members;
mod membership_change;
mod membership_fallback;
mod pre_vote;
pub mod program;
pub mod prompt;
mod rejoin;
pub mod request;
mod server;
pub mod service;
pub mod status_screen;
#[cfg(feature = "tls")]
mod tls;

pub use admin::{Status, Statuses};
pub use clerk::Clerk;
pub use client::ClusterClient;
pub use config::{Config, ServerEntry, TlsFiles};
pub use server::run;
