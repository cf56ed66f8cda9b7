//! Presents the events of a test to people: the state of each server, the causes of each event, and
//! a line of text for each event.
//!
//! The module `cluster` is the only place that knows what an event shows about a server. The
//! failure report, the columns of `lab log` and the picture in the browser all use it. The crate
//! `invariants` checks the rules of the paper, and `explain` finds out why a run failed.
//!
//! - [`RunEnding`] shows how a failed run ended: the servers, and the last events that matter.
//! - [`Entry`] and [`Columns`] form the log in columns, one per server.
//! - [`Picture`] turns a test into a page for the browser.
//! - The module `words` describes an event in one line: `S4 -> S0  RequestVote t5, last entry 3
//!   (t2)`.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod cluster;
mod columns;
mod copies;
mod ending;
pub mod entry;
pub mod evidence;
pub mod gaps;
mod parting;
mod picture;
mod shard_action;
mod shards;
pub mod steps;
mod stored;
#[cfg(test)]
mod tests;
mod views;
pub mod words;

pub use cluster::{ClusterState, EventEffects};
pub use columns::Columns;
pub use ending::{EventLine, FailureFocus, RunEnding};
pub use entry::Entry;
pub use gaps::missing_events;
pub use parting::parting;
pub use picture::{Commentary, PAGE_BYTES, PASSING_FILE, Picture, diagnosis};
pub use shards::{Move, Shards, Stage, shard_of};
pub use trace::{Role, Server};
pub use views::{StepNotes, as_viewed};
