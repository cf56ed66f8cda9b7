//! Everything in `shardkv` that the tests use. If this file compiles, all tests of 4B compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use harness::Boot;
use labrpc::{ClientEnd, Server, ShardRecorder};
use shardctrler_tests::Gid;
use shardkv::{Clerk, MakeEnd, Raft, ServerId, Setup, ShardKv, shard_of};
use std::sync::Arc;

type Ends = fn(Arc<dyn Fn(&str) -> ClientEnd + Send + Sync>) -> MakeEnd;

const _: Ends = |make_end| make_end; // Makes an end to the server of a name.
const _: fn(Setup) -> ShardKv = ShardKv::new; // The fields of `Setup` are below.
const _: fn(&ShardKv) -> ShardKv = ShardKv::clone; // A `ShardKv` is a handle on one server.
const _: fn(&ShardKv, &mut Server) = ShardKv::serve; // Registers its handlers and its Raft's.
const _: fn(&ShardKv) -> &Raft = ShardKv::raft; // The Raft under the server.
const _: fn(&ShardKv) -> String = ShardKv::status; // A line for failure reports.
const _: fn(&ShardKv) = ShardKv::kill; // Ends the server and its Raft.
const _: fn(ShardKv) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share it.

const _: fn(&Raft) -> (u64, bool) = |it| (it.state().0.0, it.state().1); // `pub use rsm::Raft;`
const _: fn(usize) -> ServerId = ServerId; // `pub use rsm::ServerId;`

const _: fn(&str) -> usize = shard_of; // The shard of a key.

const _: fn(Vec<ClientEnd>, MakeEnd) -> Clerk = Clerk::new; // An end to every controller.
const _: fn(&mut Clerk, &str) -> String = Clerk::get; // The key's value, empty if there is none.
const _: fn(&mut Clerk, &str, &str) = Clerk::put; // Gives the key this value.
const _: fn(&mut Clerk, &str, &str) = Clerk::append; // Adds to the end of the key's value.
const _: fn(Clerk) -> Box<dyn Send> = |it| Box::new(it); // A `Clerk` is `Send`.

const _: fn(Boot, MakeEnd, ShardRecorder) -> Setup = |boot, make_end, recorder| Setup {
    peers: Vec::<ClientEnd>::new(),
    me: ServerId(0),
    persister: boot.persister, // An `Arc<Persister>`.
    max_raft_state: None::<usize>,
    gid: Gid(1),
    controllers: Vec::<ClientEnd>::new(),
    make_end,
    recorder,
};
