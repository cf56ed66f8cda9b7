//! A key/value service that handles more requests the more servers it has: Lab 4B, on top of
//! [`rsm`] and [`shardctrler`].
//!
//! In a Raft cluster, every server does all the work, so more servers make a service safer, not
//! faster. This service therefore divides its keys into shards ([`shard_of`]), and the shards among
//! several groups of servers. Each group has its own Raft, and serves its shards as `kvraft` serves
//! all keys. The shard controller decides which group has which shard, in numbered configurations.
//!
//! # What a client sees (`clerk`)
//!
//! A [`Clerk`] has [`get`](Clerk::get), [`put`](Clerk::put) and [`append`](Clerk::append), and the
//! service is linearizable, no matter which groups join and leave in the meantime. A clerk sends
//! each request to the group that has the key's shard in the newest configuration that the clerk
//! knows. If that group does not serve the shard, it says so, and the clerk asks the controller and
//! retries.
//!
//! # The state of a group (`group`, `shard`)
//!
//! All servers of a group are in the same configuration and have the same shards, because only
//! commands in the group's log change either. So all servers agree whether a request comes before
//! or after the moment when the group loses a shard.
//!
//! # How shards move (`migration`, `leader`)
//!
//! Each group enters one configuration after another, and skips none. A shard that it loses goes to
//! the group that has it next. No matter what crashes on the way, and how late messages arrive:
//!
//! - At most one group serves a shard at a time. The old group has stopped before the new one
//!   begins.
//! - No write is lost. The old group keeps the contents until the new group has stored them safely;
//!   then the old group deletes them.
//! - No write is executed twice. The record of the clerks' requests moves with the shard, so that a
//!   retry is recognized wherever it arrives.
//! - Shards that do not move are served all the time. A shard that has arrived is served even if
//!   others are still missing. A group that is down holds up only its own shards.
//!
//! When the last group leaves, it keeps the contents for the next group that joins. A shard begins
//! empty only if no group has had it.
//!
//! # What is left out
//!
//! - Shards in pieces: each moves in one message, and is one command. So none can move that has
//!   more than 64 MiB.
//! - Groups whose servers change.
//! - What `kvraft` leaves out, too: sessions that expire, leader hints, reads without a log entry.

#![forbid(unsafe_code)]

mod clerk;
mod group;
mod leader;
pub mod message;
mod migration;
mod server;
mod shard;
#[cfg(test)]
mod testing;

pub use rsm::{Persister, Raft, ServerId};
pub use shardctrler::Gid;

pub use crate::clerk::Clerk;
pub use crate::server::{MakeEnd, Setup, ShardKv};
pub use crate::shard::{Shard, shard_of};

#[cfg(test)]
mod steps;
