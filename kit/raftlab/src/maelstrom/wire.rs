//! The messages of Maelstrom's protocol. Each is a line of JSON with a sender, a receiver and a
//! body. A reply contains the number of the message that it answers.

use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Message {
    /// The name of the sender.
    pub src: String,
    /// The name of the receiver.
    pub dest: String,
    pub body: Body,
}

/// The body of a message. Unknown fields are ignored.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Body {
    /// The type of the message, with its fields.
    #[serde(flatten)]
    pub content: Payload,
    /// The number that the sender gave the message. Only messages that expect a reply have one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub msg_id: Option<u64>,
    /// The number of the message that this one answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_reply_to: Option<u64>,
}

/// The types of messages in the lin-kv workload.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Payload {
    /// The first message to a node. It contains the names of all nodes.
    Init {
        /// The name of the receiving node.
        node_id: String,
        /// The names of all nodes, in the same order for each node.
        node_ids: Vec<String>,
    },
    InitOk,
    Read {
        /// The key, which may be any JSON value.
        key: Value,
    },
    ReadOk {
        /// The value of the key.
        value: Value,
    },
    Write {
        key: Value,
        /// The new value of the key.
        value: Value,
    },
    WriteOk,
    /// Writes a key if its value is `from`.
    Cas {
        key: Value,
        from: Value,
        to: Value,
        /// Whether to write the key even if it does not exist.
        #[serde(default)]
        create_if_not_exists: bool,
    },
    /// The reply to a successful `Cas`.
    CasOk,
    /// The reply to a request that failed, or whose result is unknown (`code`).
    Error {
        /// One of [Maelstrom's error codes](code).
        code: u32,
        /// A human-readable description of the error.
        #[serde(default)]
        text: String,
    },
    /// A call from the Raft of one node to that of another.
    Raftlab {
        rpc: String,
        /// The encoded request.
        data: Vec<u8>,
    },
    RaftlabOk {
        /// The encoded reply.
        data: Vec<u8>,
    },
    /// Any other type of message.
    #[serde(other)]
    Unknown,
}

/// The error codes of Maelstrom that this node uses. After a definite error, the request has not
/// taken effect and never will.
pub mod code {
    /// The request may or may not take effect. Indefinite.
    pub const TIMEOUT: u32 = 0;
    /// The node does not know this type of request. Definite.
    pub const NOT_SUPPORTED: u32 = 10;
    /// There is no leader at the moment. Definite.
    pub const TEMPORARILY_UNAVAILABLE: u32 = 11;
    /// The key does not exist. Definite.
    pub const KEY_DOES_NOT_EXIST: u32 = 20;
    /// The value of the key is not `from`. Definite.
    pub const PRECONDITION_FAILED: u32 = 22;
}

#[cfg(test)]
mod tests;
