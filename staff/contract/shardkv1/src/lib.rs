//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use std::sync::Arc;

use kvsrv1::{KvClerk, PutError};
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use shardcfg::{Config, Gid};

pub use rsm::{Raft, ServerId};

type MakeEnd = Arc<dyn Fn(&str) -> ClientEnd + Send + Sync>;

pub struct ShardServer {}

impl ShardServer {
    pub fn new(
        gid: Gid,
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> ShardServer {
        unimplemented!()
    }

    pub fn serve(&self, server: &mut Server) {
        unimplemented!()
    }

    pub fn raft(&self) -> &Raft {
        unimplemented!()
    }

    pub fn kill(&self) {
        unimplemented!()
    }
}

pub struct ShardCtrler(std::cell::Cell<u8>);

impl ShardCtrler {
    pub fn new(store: ClientEnd, make_end: MakeEnd) -> ShardCtrler {
        unimplemented!()
    }

    pub fn init_config(&mut self, first: &Config) {
        unimplemented!()
    }

    pub fn query(&mut self) -> Config {
        unimplemented!()
    }

    pub fn change_config_to(&mut self, new: &Config) {
        unimplemented!()
    }

    pub fn init_controller(&mut self) {
        unimplemented!()
    }
}

pub struct Clerk(std::cell::Cell<u8>);

impl Clerk {
    pub fn new(controller: ShardCtrler, make_end: MakeEnd) -> Clerk {
        unimplemented!()
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> Option<(String, u64)> {
        unimplemented!()
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError> {
        unimplemented!()
    }
}
