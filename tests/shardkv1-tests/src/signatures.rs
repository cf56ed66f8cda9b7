//! Everything in `shardkv1` that the tests use. If this file compiles, all its tests compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use kvsrv1::KvClerk;
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use shardcfg::{Config, Gid};
use shardkv1::{Clerk, Raft, ServerId, ShardCtrler, ShardServer};
use std::sync::Arc;

type New = fn(Gid, Vec<ClientEnd>, ServerId, Arc<Persister>, Option<usize>) -> ShardServer;
type MakeEnd = Arc<dyn Fn(&str) -> ClientEnd + Send + Sync>;

const _: New = ShardServer::new; // `ShardServer::new(gid, peers, me, persister, max_raft_state)`.
const _: fn(&ShardServer, &mut Server) = ShardServer::serve; // Registers its and Raft's handlers.
const _: fn(&ShardServer) -> &Raft = ShardServer::raft; // The Raft under the server.
const _: fn(&ShardServer) = ShardServer::kill; // Ends the server and its Raft.
const _: fn(ShardServer) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share it.

const _: fn(&Raft) -> (u64, bool) = |it| (it.state().0.0, it.state().1); // `pub use rsm::Raft;`
const _: fn(usize) -> ServerId = ServerId; // `pub use rsm::ServerId;`

const _: fn(ClientEnd, MakeEnd) -> ShardCtrler = ShardCtrler::new; // The end leads to the store.
const _: fn(&mut ShardCtrler, &Config) = ShardCtrler::init_config; // Stores configuration 1.
const _: fn(&mut ShardCtrler) -> Config = ShardCtrler::query; // The current configuration.
const _: fn(&mut ShardCtrler, &Config) = ShardCtrler::change_config_to; // Moves, then publishes.
const _: fn(&mut ShardCtrler) = ShardCtrler::init_controller; // Finishes a change that has begun.
const _: fn(ShardCtrler) -> Box<dyn Send> = |it| Box::new(it); // A `ShardCtrler` is `Send`.

const _: fn(ShardCtrler, MakeEnd) -> Clerk = Clerk::new; // It gets its own controller, to query.
const _: fn(Clerk) -> Box<dyn KvClerk + Send> = |it| Box::new(it); // It is a `KvClerk` and `Send`.
