//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use labrpc::{ClientEnd, Server};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PutError {
    NoKey,
    Version,
    Maybe,
}

pub trait KvClerk {
    fn get(&mut self, key: &str) -> Option<(String, u64)>;

    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError>;
}

#[derive(Clone)]
pub struct KvServer {}

impl KvServer {
    pub fn new() -> KvServer {
        unimplemented!()
    }

    pub fn serve(&self, server: &mut Server) {
        unimplemented!()
    }
}

pub struct Clerk(std::cell::Cell<u8>);

impl Clerk {
    pub fn new(server: ClientEnd) -> Clerk {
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

pub struct Lock(std::cell::Cell<u8>);

impl Lock {
    pub fn new(name: &str) -> Lock {
        unimplemented!()
    }

    pub fn acquire(&mut self, clerk: &mut dyn KvClerk) {
        unimplemented!()
    }

    pub fn release(&mut self, clerk: &mut dyn KvClerk) {
        unimplemented!()
    }
}
