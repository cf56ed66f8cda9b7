//! The client's side: a clerk follows a key's shard from group to group.

use std::thread;
use std::time::Duration;

use kvraft1::message::{Answer, Request};
use kvsrv1::KvClerk;
use kvsrv1::message::{Get, GetAnswer, Put, PutAnswer};
use shardcfg::{Config, shard_of};

use crate::MakeEnd;
use crate::controller::ShardCtrler;
use crate::groups::Groups;
use crate::message::{Outcome, UseKey};

// FROM 5A
/// The pause while a shard is moving, or its group has no leader.
const PAUSE: Duration = Duration::from_millis(20);

/// Reads and writes keys for one client, one request at a time.
pub struct Clerk {
    /// Used only to read the current configuration.
    controller: ShardCtrler,
    /// The configuration that was read last. It may be outdated. At first it has number 0, and no
    /// group owns any shard.
    config: Config,
    groups: Groups,
}

impl Clerk {
    /// Creates a clerk. It sends nothing until it is used.
    #[must_use]
    pub fn new(controller: ShardCtrler, make_end: MakeEnd) -> Clerk {
        Clerk { controller, config: Config::default(), groups: Groups::new(make_end) }
    }

    /// Returns the answer to a request for this shard, and whether an earlier attempt is in doubt.
    fn ask(&mut self, shard: usize, request: &UseKey) -> (Answer, bool) {
        // TASK 5A: ask the shard's owner; if it refuses or is silent, read the configuration again;
        //   doubt lasts for the whole request, whichever group answers in the end
        let mut is_in_doubt = false;
        loop {
            let group = self.groups.owner(&self.config, shard);
            if let Some(Outcome::Answered(answer)) = group.ask(request, &mut is_in_doubt) {
                return (answer, is_in_doubt);
            }
            let current = self.controller.query();
            if current.number == self.config.number {
                thread::sleep(PAUSE);
            }
            self.config = current;
        }
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> GetAnswer {
        let get = Get { key: key.to_owned() };
        let (answer, _) = self.ask(shard_of(key), &UseKey(Request::Get(get)));
        let Answer::Get(answer) = answer else { panic!("a get got the answer {answer:?}") };
        answer
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutAnswer {
        let put = Put { key: key.to_owned(), value: value.to_owned(), version };
        let (answer, is_in_doubt) = self.ask(shard_of(key), &UseKey(Request::Put(put)));
        let Answer::Put(answer) = answer else { panic!("a put got the answer {answer:?}") };
        answer.map_err(|error| error.for_caller(is_in_doubt))
    }
}
