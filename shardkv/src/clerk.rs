//! The client's side: a clerk sends a request to the group that has the key's shard.

use std::collections::BTreeMap;
use std::thread;
use std::time::Duration;

use labrpc::{ClientEnd, Rpc};
use log::debug;
use rsm::{Numbering, Servers};
use shardctrler::{Config, Gid};

use crate::group::WrongGroup;
use crate::message::{Action, Get, GetReply, PutAppend, PutAppendReply};
use crate::server::MakeEnd;
use crate::shard::shard_of;

// FROM 4B
/// The pause when the group that has the shard did not execute a request, because it has no leader
/// or is waiting for the shard.
const PAUSE: Duration = Duration::from_millis(50);

/// The longest write, key and value together. It becomes a command, and a leader sends each command
/// in one piece.
const MAX_WRITE_BYTES: usize = 1024 * 1024;

/// Reads and writes keys for one client. A clerk makes one request at a time, and each call returns
/// only when a group has answered, no matter how long that takes.
///
/// To all clerks together, the service looks like a single server that never fails and executes one
/// request at a time: operations are linearizable, no matter which groups have the shards.
pub struct Clerk {
    controllers: shardctrler::Clerk,
    make_end: MakeEnd,
    /// The newest configuration that we know of.
    config: Config,
    /// Numbers our requests.
    requests: Numbering,
    // FROM 4B
    /// The groups that we have already asked.
    groups: BTreeMap<Gid, Servers>,
}

impl Clerk {
    /// Creates a clerk that asks these controllers which group has which shard.
    ///
    /// # Panics
    /// If there are no controllers.
    #[must_use]
    pub fn new(controllers: Vec<ClientEnd>, make_end: MakeEnd) -> Clerk {
        Clerk {
            controllers: shardctrler::Clerk::new(controllers),
            make_end,
            config: Config::default(),
            requests: Numbering::new(),
            // FROM 4B
            groups: BTreeMap::new(),
        }
    }

    /// The value of the key; empty if it was never written.
    pub fn get(&mut self, key: &str) -> String {
        let get = Get { request: self.requests.next_request(), key: key.to_owned() };
        self.ask(key, &get, |reply| match reply {
            GetReply::Value(value) => Some(Ok(value)),
            GetReply::NoKey => Some(Ok(String::new())),
            GetReply::WrongGroup => Some(Err(WrongGroup)),
            GetReply::WrongLeader => None,
        })
    }

    /// Sets the value of the key.
    ///
    /// # Panics
    /// If key and value together are longer than 1 MiB.
    #[track_caller]
    pub fn put(&mut self, key: &str, value: &str) {
        self.write(Action::Put, key, value);
    }

    /// Appends to the key's value. The result may exceed the length limit of a put.
    ///
    /// # Panics
    /// If key and addition together are longer than 1 MiB.
    #[track_caller]
    pub fn append(&mut self, key: &str, value: &str) {
        self.write(Action::Append, key, value);
    }

    #[track_caller]
    fn write(&mut self, action: Action, key: &str, value: &str) {
        let bytes = key.len() + value.len();
        assert!(
            bytes <= MAX_WRITE_BYTES,
            "write too long: {bytes} bytes of key and value (limit {MAX_WRITE_BYTES})"
        );
        let request = self.requests.next_request();
        let write = PutAppend { request, action, key: key.to_owned(), value: value.to_owned() };
        self.ask(key, &write, |reply| match reply {
            PutAppendReply::Done => Some(Ok(())),
            PutAppendReply::WrongGroup => Some(Err(WrongGroup)),
            PutAppendReply::WrongLeader => None,
        });
    }

    /// Asks the group that has the key's shard, again and again, until `answer` finds an answer in
    /// a reply. The request keeps its number, whichever group it goes to, so it is executed once.
    fn ask<R: Rpc, T>(
        &mut self,
        key: &str,
        request: &R,
        answer: impl Fn(R::Reply) -> Option<Result<T, WrongGroup>>,
    ) -> T {
        // TASK 4B: send the request to the group that has the key's shard; when it does not answer,
        //   or does not serve the shard, ask the controllers for the newest configuration, and try
        //   again
        loop {
            let group = self.group(shard_of(key));
            if let Some(Ok(answer)) = group.and_then(|group| group.ask(request, &answer)) {
                return answer;
            }
            let newest = self.controllers.query(None);
            if newest.number == self.config.number {
                debug!("no answer in the newest configuration, {}", newest.number);
                thread::sleep(PAUSE);
            }
            // A group that came back may have other servers.
            self.groups.retain(|gid, _| newest.groups.get(gid) == self.config.groups.get(gid));
            self.config = newest;
        }
    }

    // FROM 4B
    /// The group that has the shard, if there is one.
    fn group(&mut self, shard: usize) -> Option<&mut Servers> {
        let gid = self.config.shards[shard];
        let names = self.config.groups.get(&gid)?;
        let ends = || names.iter().map(|name| (self.make_end)(name)).collect();
        Some(self.groups.entry(gid).or_insert_with(|| Servers::new(ends())))
    }
}

#[cfg(test)]
mod tests;
