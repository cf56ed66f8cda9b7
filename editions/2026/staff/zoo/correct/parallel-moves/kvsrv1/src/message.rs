//! The RPCs of the server.

use labrpc::Rpc;
use serde::{Deserialize, Serialize};

use crate::PutError;

/// Reads a key.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Get {
    pub key: String,
}

/// Writes a key if it has this version.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Put {
    pub key: String,
    pub value: String,
    pub version: u64,
}

impl Rpc for Get {
    const NAME: &'static str = "KvServer.Get";
    type Reply = Option<(String, u64)>;
}

impl Rpc for Put {
    const NAME: &'static str = "KvServer.Put";
    type Reply = Result<(), PutError>;
}
