//! The state machine: every configuration there has been, and the last request of each clerk. It
//! knows neither threads nor Raft. Each server has one, and since all apply the same commands in
//! the same order, all are equal.

use std::collections::BTreeMap;

use labgob::DecodeError;
use rsm::{ClientId, RequestId, Sequence, StateMachine};
use serde::{Deserialize, Serialize};

use crate::config::{Config, Gid, SHARDS};
use crate::message::{Command, Join, Leave, Move, Query};
use crate::rebalance::rebalance;

/// The state of the controller.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct History {
    /// All configurations, the one of number n at n. There is always number 0.
    configs: Vec<Config>,
    // FROM 4A: what else must be remembered, so that `apply` makes each change once
    /// The last change of each clerk that was applied. One number each is enough: a clerk makes its
    /// next request only when this one is answered.
    last_applied: BTreeMap<ClientId, Sequence>,
}

impl StateMachine for History {
    type Command = Command;
    /// For a query: the configuration that it asks for. For a change: the newest configuration.
    type Answer = Config;

    fn apply(&mut self, command: Command) -> Config {
        // TASK 4A: for a change, make the next configuration from a copy of the newest one; for a
        //   query, look up the configuration that it asks for
        let number = match command {
            Command::Join(Join { request, groups }) => {
                self.change(request, |next| join(next, groups));
                None
            }
            Command::Leave(Leave { request, gids }) => {
                self.change(request, |next| next.groups.retain(|gid, _| !gids.contains(gid)));
                None
            }
            Command::Move(Move { request, shard, gid }) => {
                self.change(request, |next| move_shard(next, shard, gid));
                None
            }
            Command::Query(Query { number }) => number,
        };
        self.config(number).clone()
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        *self = labgob::decode(snapshot)?;
        Ok(())
    }
}

impl History {
    /// A history with only the first configuration, which has no groups.
    pub(crate) fn new() -> History {
        History {
            configs: vec![Config::default()],
            // FROM 4A: the first value of what you remember about requests
            last_applied: BTreeMap::new(),
        }
    }

    // FROM 4A
    /// The configuration of this number; the newest if that is `None`, or not there yet.
    fn config(&self, number: Option<u64>) -> &Config {
        let newest = self.configs.len() - 1;
        let number = number.and_then(|number| usize::try_from(number).ok()).unwrap_or(newest);
        &self.configs[number.min(newest)]
    }

    // FROM 4A
    /// Makes the next configuration from the newest one, unless this request was applied before or
    /// changes nothing. If groups joined or left, the shards are rebalanced.
    fn change(&mut self, request: RequestId, change: impl FnOnce(&mut Config)) {
        let last = self.last_applied.entry(request.client).or_default();
        if request.sequence <= *last {
            return;
        }
        *last = request.sequence;

        let newest = self.config(None);
        let mut next = newest.clone();
        change(&mut next);
        if next.groups != newest.groups {
            next.shards = rebalance(next.shards, &next.groups);
        }
        if next != *newest {
            next.number += 1;
            self.configs.push(next);
        }
    }
}

// FROM 4A
/// Adds the groups that can be added: those that do not exist yet, and have a valid number and
/// servers.
fn join(config: &mut Config, groups: BTreeMap<Gid, Vec<String>>) {
    for (gid, servers) in groups {
        if gid != Gid::NONE && !servers.is_empty() {
            config.groups.entry(gid).or_insert(servers);
        }
    }
}

// FROM 4A
/// Gives the shard to the group, if there are both.
fn move_shard(config: &mut Config, shard: usize, gid: Gid) {
    if shard < SHARDS && config.groups.contains_key(&gid) {
        config.shards[shard] = gid;
    }
}

#[cfg(test)]
mod tests;
