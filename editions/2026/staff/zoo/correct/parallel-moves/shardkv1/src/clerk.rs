//! The client of the service. It queries the configuration before every attempt.

use std::collections::BTreeMap;
use std::thread;

use kvsrv1::{KvClerk, PutError};
use labrpc::Rpc;
use rsm::Servers;
use shardcfg::shard_of;

use crate::message::{Get, Put, WrongGroup};
use crate::{MakeEnd, PAUSE, ShardCtrler, connect};

/// A client of the service. It makes one request at a time, and retries until it has an answer.
pub struct Clerk {
    controller: ShardCtrler,
    make_end: MakeEnd,
    /// Each group that was asked, by the names of its servers.
    groups: BTreeMap<Vec<String>, Servers>,
}

impl Clerk {
    /// Takes a controller with which to read the configuration. Sends nothing.
    pub fn new(controller: ShardCtrler, make_end: MakeEnd) -> Clerk {
        Clerk { controller, make_end, groups: BTreeMap::new() }
    }

    /// Repeats the request until the key's owner answers. Also returns whether there is doubt.
    fn insist<T>(
        &mut self,
        key: &str,
        request: &impl Rpc<Reply = Option<Result<T, WrongGroup>>>,
    ) -> (T, bool) {
        let mut doubt = false;
        loop {
            let names = self.controller.query().servers_of(shard_of(key)).to_vec();
            let group =
                self.groups.entry(names).or_insert_with_key(|names| connect(&self.make_end, names));
            if let Some(Ok(answer)) = group.ask_noting_doubt(request, |reply| reply, &mut doubt) {
                return (answer, doubt);
            }
            thread::sleep(PAUSE);
        }
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> Option<(String, u64)> {
        self.insist(key, &Get(key.to_owned())).0
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError> {
        let put = kvsrv1::Put { key: key.to_owned(), value: value.to_owned(), version };
        let (result, doubt) = self.insist(key, &Put(put));
        result.map_err(|error| error.given_doubt(doubt))
    }
}
