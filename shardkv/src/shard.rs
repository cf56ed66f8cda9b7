//! What a shard holds: a part of the keys, and the last request of each clerk that wrote to them.
//! It moves from group to group as a whole.

use std::collections::BTreeMap;

use labrpc::ShardFact;
use rsm::{ClientId, Sequence};
use serde::{Deserialize, Serialize};
use shardctrler::SHARDS;

use crate::message::{Action, PutAppend};

/// The shard that this key belongs to: the course's `key2shard`.
#[must_use]
pub fn shard_of(key: &str) -> usize {
    key.bytes().next().map_or(0, usize::from) % SHARDS
}

/// The contents of a shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shard {
    values: BTreeMap<String, String>,
    // FROM 4B: what else must move with the values, to apply each write once in all groups
    /// The last write of each clerk that was applied (duplicate detection). It belongs to the
    /// shard: a clerk may send a write to one group, get no reply, and send it again to the next
    /// group that has the shard.
    last_applied: BTreeMap<ClientId, Sequence>,
}

impl Shard {
    /// The key's value, if it was ever written.
    pub(crate) fn get(&self, key: &str) -> Option<&String> {
        self.values.get(key)
    }

    /// Applies a write unless it is a duplicate, and returns whether it was applied.
    pub(crate) fn write(&mut self, write: PutAppend) -> bool {
        // TASK 4B: apply the write, unless it is a retry of one that was applied before
        let last = self.last_applied.entry(write.request.client).or_default();
        if *last >= write.request.sequence {
            return false;
        }
        *last = write.request.sequence;
        let value = self.values.entry(write.key).or_default();
        match write.action {
            Action::Put => *value = write.value,
            Action::Append => value.push_str(&write.value),
        }
        true
    }

    /// What the tests compare, when the shard moves: its keys and their values, in any order.
    pub(crate) fn digest(&self) -> u64 {
        ShardFact::digest_of(&self.values)
    }
}

#[cfg(test)]
mod tests;
