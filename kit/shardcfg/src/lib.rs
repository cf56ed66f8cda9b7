//! The configurations of Lab 5: which group owns which shard. Your code and the tests both use this
//! crate, and grading uses the original.
//!
//! ```
//! use shardcfg::{Config, FIRST_GROUP, shard_of};
//!
//! let first = Config::default().join([(FIRST_GROUP, vec!["G1.0".to_owned()])]).unwrap();
//! let second = first.join([(2, vec!["G2.0".to_owned()])]).unwrap();
//! assert_eq!((second.number, second.shards[0], second.shards[shard_of("k0")]), (2, 2, 1));
//! assert_eq!(Config::from_text(&second.to_text()), Some(second));
//! ```

#![forbid(unsafe_code)]

use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

// Cargo compiles this crate again if another tree has built it (.cargo/config.toml).
const _: Option<&str> = option_env!("RAFTLAB_TREE");

/// The number of shards.
pub const SHARDS: usize = 12;

/// The number of a group of servers. No group has the number 0.
pub type Gid = u64;

/// This group starts with all shards, in configuration 1. Every other group starts with none.
pub const FIRST_GROUP: Gid = 1;

const NO_GROUP: Gid = 0;

/// Returns the shard of a key: its 32-bit FNV-1a hash, modulo the number of shards.
#[must_use]
pub fn shard_of(key: &str) -> usize {
    let add = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(16_777_619);
    key.bytes().fold(2_166_136_261, add) as usize % SHARDS
}

/// A configuration. The default has number 0 and no groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// Each change adds 1.
    pub number: u64,
    /// The group that owns each shard, or 0.
    pub shards: [Gid; SHARDS],
    /// The names of each group's servers.
    pub groups: BTreeMap<Gid, Vec<String>>,
}

impl Config {
    /// Returns the next configuration, in which these groups have joined. `None` if one of them is
    /// present already.
    #[must_use]
    pub fn join(&self, groups: impl IntoIterator<Item = (Gid, Vec<String>)>) -> Option<Config> {
        let mut next = self.next();
        for (gid, servers) in groups {
            if gid == NO_GROUP || next.groups.insert(gid, servers).is_some() {
                return None;
            }
        }
        next.balance();
        Some(next)
    }

    /// Returns the next configuration, in which these groups have left. `None` if one of them is
    /// absent.
    #[must_use]
    pub fn leave(&self, gids: impl IntoIterator<Item = Gid>) -> Option<Config> {
        let mut next = self.next();
        for gid in gids {
            next.groups.remove(&gid)?;
        }
        next.balance();
        Some(next)
    }

    /// Returns the next configuration, in which one shard has moved. `None` if the group is absent,
    /// or owns the shard already.
    #[must_use]
    pub fn move_shard(&self, shard: usize, gid: Gid) -> Option<Config> {
        let mut next = self.next();
        next.shards[shard] = gid;
        (self.groups.contains_key(&gid) && self.shards[shard] != gid).then_some(next)
    }

    /// The names of the servers of the group that owns this shard. Empty if no group does.
    #[must_use]
    pub fn servers_of(&self, shard: usize) -> &[String] {
        self.groups.get(&self.shards[shard]).map_or(&[], Vec::as_slice)
    }

    /// Equal configurations have equal texts.
    #[must_use]
    pub fn to_text(&self) -> String {
        serde_json::to_string(self).expect("a configuration has only numbers and names")
    }

    /// Reads what [`Config::to_text`] has written.
    #[must_use]
    pub fn from_text(text: &str) -> Option<Config> {
        serde_json::from_str(text).ok()
    }

    fn next(&self) -> Config {
        Config { number: self.number + 1, ..self.clone() }
    }

    /// Gives each shard without an owner to the emptiest group. Then moves shards there from the
    /// fullest group, while that has at least two more.
    fn balance(&mut self) {
        for shard in 0..SHARDS {
            if !self.groups.contains_key(&self.shards[shard]) {
                self.shards[shard] = self.emptiest().unwrap_or(NO_GROUP);
            }
        }
        while let Some((from, to)) = self.fullest().zip(self.emptiest())
            && self.count(from) > self.count(to) + 1
            && let Some(owner) = self.shards.iter_mut().find(|owner| **owner == from)
        {
            *owner = to;
        }
    }

    fn emptiest(&self) -> Option<Gid> {
        self.groups.keys().copied().min_by_key(|gid| self.count(*gid))
    }

    fn fullest(&self) -> Option<Gid> {
        self.groups.keys().copied().min_by_key(|gid| Reverse(self.count(*gid)))
    }

    fn count(&self, gid: Gid) -> usize {
        self.shards.iter().filter(|owner| **owner == gid).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn joined(gids: std::ops::RangeInclusive<Gid>) -> Config {
        let join = |config: Config, gid| config.join([(gid, Vec::new())]).expect("a new group");
        gids.fold(Config::default(), join)
    }

    #[test]
    fn shards_are_divided_as_at_mit() {
        assert_eq!(joined(1..=5).shards, [4, 3, 4, 5, 2, 2, 3, 3, 4, 5, 1, 1]);
        assert_eq!(shard_of("k0"), 10);
    }

    #[test]
    fn impossible_changes_are_refused() {
        let config = joined(1..=2);
        assert_eq!([config.join([(2, Vec::new())]), config.leave([3])], [None, None]);
        assert_eq!([config.move_shard(0, 2), config.move_shard(0, 3)], [None, None]);
        assert_eq!(config.leave([1, 2]).map(|it| it.shards), Some([NO_GROUP; SHARDS]));
    }
}
