//! The service's only RPC, which is also the command in its log.

use labrpc::Rpc;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The random number that identifies the clerk.
    pub clerk: u64,
    /// The clerk counts its requests from 1. A retry keeps the number.
    pub sequence: u64,
    pub key: String,
    pub action: Action,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Action {
    Get,
    Put(String),
    Append(String),
}

impl Rpc for Request {
    const NAME: &'static str = "KVServer.Request";
    /// The value for a get, an empty string for a write, or `None` to ask another server.
    type Reply = Option<String>;
}
