//! The RPC between a clerk and a server. Its request goes into the log unchanged.

use kvsrv1::message::{Get, GetAnswer, Put, PutAnswer};
use labrpc::Rpc;
use serde::{Deserialize, Serialize};

/// A request of Lab 2, for the likely leader.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// Changes nothing. Its place in the log decides which puts it sees.
    Get(Get),
    /// Changes a key, if its version fits.
    Put(Put),
}

/// The result of applying a [`Request`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    /// The answer to a get.
    Get(GetAnswer),
    /// The answer to a put.
    Put(PutAnswer),
}

/// The reply of a replicated server.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Reply<T> {
    /// The request was committed and applied.
    Applied(T),
    /// This server does not lead, or has stopped leading. The request may still be applied.
    WrongLeader,
}

impl<T> From<Option<T>> for Reply<T> {
    /// Takes the result of `Rsm::submit`.
    fn from(submitted: Option<T>) -> Reply<T> {
        submitted.map_or(Reply::WrongLeader, Reply::Applied)
    }
}

impl Rpc for Request {
    const NAME: &'static str = "KVServer.Request";
    type Reply = Reply<Answer>;
}
