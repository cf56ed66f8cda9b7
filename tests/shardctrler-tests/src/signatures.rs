//! Everything in `shardctrler` that the tests use. If this file compiles, all tests of 4A compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use shardctrler::{Clerk, Config, Gid, Raft, SHARDS, ServerId, ShardCtrler};
use std::collections::BTreeMap;
use std::fmt::{Debug, Display};
use std::sync::Arc;

type New = fn(Vec<ClientEnd>, ServerId, Arc<Persister>) -> ShardCtrler;

const _: New = ShardCtrler::new; // `ShardCtrler::new(peers, me, persister)`.
const _: fn(&ShardCtrler) -> ShardCtrler = ShardCtrler::clone; // A handle on one server.
const _: fn(&ShardCtrler, &mut Server) = ShardCtrler::serve; // Registers all handlers.
const _: fn(&ShardCtrler) -> &Raft = ShardCtrler::raft; // The Raft under the server.
const _: fn(&ShardCtrler) = ShardCtrler::kill; // Ends the server and its Raft.
const _: fn(ShardCtrler) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share it.

const _: fn(&Raft) -> (u64, bool) = |it| (it.state().0.0, it.state().1); // `pub use rsm::Raft;`
const _: fn(usize) -> ServerId = ServerId; // `pub use rsm::ServerId;`

type Groups = BTreeMap<Gid, Vec<String>>; // The names of each group's servers.

const _: fn(Vec<ClientEnd>) -> Clerk = Clerk::new; // A clerk knows an end to every server.
const _: fn(&mut Clerk, Groups) = Clerk::join; // Adds groups.
const _: fn(&mut Clerk, &[Gid]) = Clerk::leave; // Removes groups.
const _: fn(&mut Clerk, usize, Gid) = Clerk::move_shard; // Gives a shard to a group.
const _: fn(&mut Clerk, Option<u64>) -> Config = Clerk::query; // `None`: the newest.
const _: fn(Clerk) -> Box<dyn Send> = |it| Box::new(it); // A `Clerk` is `Send`.

// A configuration: its number, the group of each shard, the names of each group's servers.
const _: fn(Config) -> (u64, [Gid; SHARDS], Groups) = |it| (it.number, it.shards, it.groups);
const _: fn(u64) -> Gid = Gid; // The number of a group.
const _: () = is_config::<Config>(); // `Config` is `Clone`, `Debug`, `PartialEq` and `Send`.
const _: () = is_gid::<Gid>(); // `Gid` is `Copy`, `Debug`, `Display` and `Ord`.

const fn is_config<T: Clone + Debug + PartialEq + Send>() {}
const fn is_gid<T: Copy + Debug + Display + Ord>() {}
