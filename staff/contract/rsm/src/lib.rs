//! The least that satisfies `signatures.rs`: no other item, trait or conversion.

#![allow(dead_code, unused_variables, missing_docs)]

use labdisk::Persister;
use labgob::DecodeError;
use labrpc::{ClientEnd, Rpc, Server};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::rc::Rc;
use std::sync::{Arc, Mutex};

pub use raft::{Raft, ServerId};

pub trait StateMachine: Send + 'static {
    type Command: Serialize + DeserializeOwned;
    type Answer: Send + 'static;

    fn apply(&mut self, command: Self::Command) -> Self::Answer;
    fn snapshot(&self) -> Vec<u8>;
    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError>;
}

pub struct Rsm<M>(Arc<Mutex<M>>);

impl<M> Clone for Rsm<M> {
    fn clone(&self) -> Rsm<M> {
        unimplemented!()
    }
}

impl<M: StateMachine> Rsm<M> {
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
        machine: M,
    ) -> Rsm<M> {
        unimplemented!()
    }

    pub fn submit(&self, command: M::Command) -> Option<M::Answer> {
        unimplemented!()
    }

    pub fn look<T>(&self, look: fn(&M) -> T) -> T {
        unimplemented!()
    }

    pub fn serve(&self, server: &mut Server) {}

    pub fn raft(&self) -> &Raft {
        unimplemented!()
    }

    pub fn kill(&self) {}
}

pub struct Servers(Rc<u8>);

impl Servers {
    pub fn new(ends: Vec<ClientEnd>) -> Servers {
        unimplemented!()
    }

    pub fn ask<R: Rpc, T>(&mut self, request: &R, answer: fn(R::Reply) -> Option<T>) -> Option<T> {
        unimplemented!()
    }
}
