//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

pub use rsm::{Raft, ServerId};

pub const SHARDS: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Gid(pub u64);

impl fmt::Display for Gid {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        unimplemented!()
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    other: Cell<u8>,
    pub number: u64,
    pub shards: [Gid; SHARDS],
    pub groups: BTreeMap<Gid, Vec<String>>,
}

#[derive(Clone)]
pub struct ShardCtrler(Raft);

impl ShardCtrler {
    pub fn new(peers: Vec<ClientEnd>, me: ServerId, persister: Arc<Persister>) -> ShardCtrler {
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
    pub fn new(ends: Vec<ClientEnd>) -> Clerk {
        unimplemented!()
    }

    pub fn join(&mut self, groups: BTreeMap<Gid, Vec<String>>) {}

    pub fn leave(&mut self, gids: &[Gid]) {}

    pub fn move_shard(&mut self, shard: usize, gid: Gid) {}

    pub fn query(&mut self, number: Option<u64>) -> Config {
        unimplemented!()
    }
}
