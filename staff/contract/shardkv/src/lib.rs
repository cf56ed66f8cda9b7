//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use labdisk::Persister;
use labrpc::{ClientEnd, Server, ShardRecorder};
use shardctrler::Gid;
use std::cell::Cell;
use std::sync::Arc;

pub use rsm::{Raft, ServerId};

pub type MakeEnd = Arc<dyn Fn(&str) -> ClientEnd + Send + Sync>;

pub fn shard_of(key: &str) -> usize {
    unimplemented!()
}

pub struct Setup {
    pub peers: Vec<ClientEnd>,
    pub me: ServerId,
    pub persister: Arc<Persister>,
    pub max_raft_state: Option<usize>,
    pub gid: Gid,
    pub controllers: Vec<ClientEnd>,
    pub make_end: MakeEnd,
    pub recorder: ShardRecorder,
}

#[derive(Clone)]
pub struct ShardKv(Raft);

impl ShardKv {
    pub fn new(setup: Setup) -> ShardKv {
        unimplemented!()
    }

    pub fn status(&self) -> String {
        unimplemented!()
    }

    pub fn serve(&self, server: &mut Server) {}

    pub fn raft(&self) -> &Raft {
        unimplemented!()
    }

    pub fn kill(&self) {}
}

pub struct Clerk(Cell<u8>);

impl Clerk {
    pub fn new(controllers: Vec<ClientEnd>, make_end: MakeEnd) -> Clerk {
        unimplemented!()
    }

    pub fn get(&mut self, key: &str) -> String {
        unimplemented!()
    }

    pub fn put(&mut self, key: &str, value: &str) {}

    pub fn append(&mut self, key: &str, value: &str) {}
}
