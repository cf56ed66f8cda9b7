//! The RPCs of the service. A reply of `None` means WrongLeader.

use kvsrv1::PutError;
use labrpc::Rpc;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub struct Get(pub String);

#[derive(Serialize, Deserialize)]
pub struct Put(pub kvsrv1::Put);

impl Rpc for Get {
    const NAME: &'static str = "KvRaft.Get";
    type Reply = Option<Option<(String, u64)>>;
}

impl Rpc for Put {
    const NAME: &'static str = "KvRaft.Put";
    type Reply = Option<Result<(), PutError>>;
}
