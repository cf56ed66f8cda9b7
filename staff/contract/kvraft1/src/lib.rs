//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use std::sync::Arc;

use kvsrv1::{KvClerk, PutError};
use labdisk::Persister;
use labrpc::{ClientEnd, Server};

pub use rsm::{Raft, ServerId};

pub struct KvServer {}

impl KvServer {
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> KvServer {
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

pub struct Clerk(std::cell::Cell<u8>);

impl Clerk {
    pub fn new(servers: Vec<ClientEnd>) -> Clerk {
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
