//! The RPCs of a group. A reply of `None` means WrongLeader.

use kvsrv1::{PutError, Table};
use labrpc::Rpc;
use serde::{Deserialize, Serialize};

/// The group does not serve the key's shard, and has not executed this attempt.
#[derive(Serialize, Deserialize)]
pub struct WrongGroup;

/// The request belongs to a change that is over.
#[derive(Serialize, Deserialize)]
pub struct Stale;

#[derive(Serialize, Deserialize)]
pub struct Get(pub String);

#[derive(Serialize, Deserialize)]
pub struct Put(pub kvsrv1::Put);

#[derive(Serialize, Deserialize)]
pub struct Freeze {
    pub shard: usize,
    pub number: u64,
}

#[derive(Serialize, Deserialize)]
pub struct Install {
    pub shard: usize,
    pub number: u64,
    pub keys: Table,
}

#[derive(Serialize, Deserialize)]
pub struct Delete {
    pub shard: usize,
    pub number: u64,
}

pub type GetAnswer = Result<Option<(String, u64)>, WrongGroup>;
pub type PutAnswer = Result<Result<(), PutError>, WrongGroup>;
/// The shard's keys, or `None` if it has already moved.
pub type FreezeAnswer = Result<Option<Table>, Stale>;

impl Rpc for Get {
    const NAME: &'static str = "Shard.Get";
    type Reply = Option<GetAnswer>;
}

impl Rpc for Put {
    const NAME: &'static str = "Shard.Put";
    type Reply = Option<PutAnswer>;
}

impl Rpc for Freeze {
    const NAME: &'static str = "Shard.Freeze";
    type Reply = Option<FreezeAnswer>;
}

impl Rpc for Install {
    const NAME: &'static str = "Shard.Install";
    type Reply = Option<Result<(), Stale>>;
}

impl Rpc for Delete {
    const NAME: &'static str = "Shard.Delete";
    type Reply = Option<Result<(), Stale>>;
}
