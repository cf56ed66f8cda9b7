//! The RPCs that clerks send to groups, and groups to each other, and the commands that a server
//! makes from them.

use labrpc::{Fact, Rpc};
use rsm::RequestId;
use serde::{Deserialize, Serialize};
use shardctrler::Config;

use crate::shard::Shard;

/// Reads a key: sent by a clerk to the likely leader of the group that has the key's shard.
///
/// The receiver replies with the key's value at some moment between the request and the reply, or
/// says where to ask instead.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Get {
    /// The request that this is, or is a retry of.
    pub request: RequestId,
    /// The key.
    pub key: String,
}

/// The reply to [`Get`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum GetReply {
    /// The key's value.
    Value(String),
    /// The key has never been written (the course's `ErrNoKey`).
    NoKey,
    /// This group does not serve the key's shard, or not yet (the course's `ErrWrongGroup`): check
    /// the newest configuration.
    WrongGroup,
    /// This server is not the leader, or lost leadership before the request was applied (the
    /// course's `ErrWrongLeader`): try another.
    WrongLeader,
}

/// Writes a key: sent by a clerk to the likely leader of the group that has the key's shard.
///
/// The receiver replies when the write is applied. That happens once, no matter how often the clerk
/// retries, and no matter which groups it asks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PutAppend {
    /// The request that this is, or is a retry of.
    pub request: RequestId,
    /// Put or append.
    pub action: Action,
    /// The key.
    pub key: String,
    /// The new value, or the addition to the old one.
    pub value: String,
}

/// How a value is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Replace the old value.
    Put,
    /// Append to the old value, which is empty if the key was never written.
    Append,
}

/// The reply to [`PutAppend`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PutAppendReply {
    /// The write is applied.
    Done,
    /// This group does not serve the key's shard, or not yet: check the newest configuration.
    WrongGroup,
    /// This server is not the leader, or lost leadership before the request was applied: try
    /// another. The write may still be applied.
    WrongLeader,
}

/// Hands a shard on: sent by the leader of the group that had it to the group that has it from this
/// configuration on, until that has answered [`Installed`](InstallReply::Installed).
///
/// The receiver takes the contents if its group waits for them, and replies when it has them. The
/// message may come twice, or late: then they are there already, and nothing changes. A shard that
/// the receiver's group does not get in its configuration, or of a later configuration, is refused.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Install {
    /// The number of the configuration that moves the shard.
    pub configuration: u64,
    /// The shard.
    pub shard: usize,
    /// What it holds.
    pub contents: Shard,
}

/// The reply to [`Install`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum InstallReply {
    /// The receiver's group has the contents for good, so the sender's group may delete them.
    Installed,
    /// Not yet: the group is in an earlier configuration, or this server is not the leader. Try
    /// another server, or later.
    NotYet,
}

/// What a server puts into its group's log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Command {
    /// A clerk's request. Its index in the log determines which writes it sees, and whether the
    /// group has the shard.
    Get(Get),
    /// A clerk's request.
    PutAppend(PutAppend),
    /// Enter the next configuration.
    Configure(Config),
    /// A shard has arrived.
    Install(Install),
    /// The new group has the shard, so it can be deleted here.
    Delete {
        /// The configuration that moved the shard.
        configuration: u64,
        /// The shard.
        shard: usize,
    },
    /// Changes nothing. A leader begins with this command, because entries from earlier terms are
    /// committed only together with a command of its own term (5.4.2).
    Nothing,
}

impl Rpc for Get {
    const NAME: &'static str = "ShardKV.Get";
    type Reply = GetReply;
}

impl Rpc for PutAppend {
    const NAME: &'static str = "ShardKV.PutAppend";
    type Reply = PutAppendReply;
}

impl Rpc for Install {
    const NAME: &'static str = "ShardKV.Install";
    type Reply = InstallReply;

    // A server sends it, and it carries nothing of Raft's.
    fn fact(&self) -> Option<Fact> {
        Some(Fact::Other)
    }

    fn reply_fact(_reply: &InstallReply) -> Option<Fact> {
        Some(Fact::Other)
    }
}
