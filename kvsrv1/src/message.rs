//! The two RPCs between a clerk and the server.

use labrpc::Rpc;
use serde::{Deserialize, Serialize};

/// Reads a key. The reply has its value and its version, or `None` if it was never written.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Get {
    /// The key.
    pub key: String,
}

/// Writes a key, if it has this version.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Put {
    /// The key.
    pub key: String,
    /// The new value.
    pub value: String,
    /// The version that the key must have, or 0 if the key must not exist yet.
    pub version: u64,
}

/// The answer to a [`Get`].
pub type GetAnswer = Option<(String, u64)>;

/// The answer to a [`Put`].
pub type PutAnswer = Result<(), PutError>;

/// Why a put has not taken effect, or may not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PutError {
    /// The key does not exist, but the put's version is not 0. Nothing was written.
    NoKey,
    /// The key has another version. Nothing was written.
    Version,
    /// The put was done once, or not at all. Only a clerk says this, never a server.
    Maybe,
}

impl Rpc for Get {
    const NAME: &'static str = "KVServer.Get";
    type Reply = GetAnswer;
}

impl Rpc for Put {
    const NAME: &'static str = "KVServer.Put";
    type Reply = PutAnswer;
}
