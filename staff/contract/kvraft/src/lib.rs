//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use std::cell::Cell;
use std::sync::Arc;

pub use rsm::{Raft, ServerId};

#[derive(Clone)]
pub struct KvServer(Raft);

impl KvServer {
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> KvServer {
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
    pub fn new(servers: Vec<ClientEnd>) -> Clerk {
        unimplemented!()
    }

    pub fn get(&mut self, key: &str) -> String {
        unimplemented!()
    }

    pub fn put(&mut self, key: &str, value: &str) {}

    pub fn append(&mut self, key: &str, value: &str) {}
}
