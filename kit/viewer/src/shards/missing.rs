//! The shards that are not where they belong, and why.

use super::{ShardState, Shards};
use crate::words::{seconds, shard_list};
use std::time::Duration;

/// Why a shard is not where it belongs. It moves `from` one group `to` another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Absence {
    /// The old owner is still in this configuration.
    OldOwnerBehind {
        from: u64,
        to: u64,
        configuration: u64,
    },
    /// The old owner has adopted this configuration, but has not given the shard up.
    NotGivenUp {
        from: u64,
        to: u64,
        configuration: u64,
    },
    OnTheWay {
        from: u64,
        to: u64,
    },
    /// The new owner is still in this configuration.
    NewOwnerBehind {
        from: u64,
        to: u64,
        configuration: u64,
    },
    NoContents {
        to: u64,
    },
}

/// Shards that are missing for the same reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingShards {
    pub shards: Vec<usize>,
    pub absence: Absence,
    pub since: Duration,
    /// The configuration that moves them.
    pub moved_in: u64,
}

impl Shards {
    /// Returns the shards that nobody serves, and those that a group is waiting for while another
    /// group still serves them.
    pub fn missing_shards(&self) -> Vec<MissingShards> {
        let mut all: Vec<MissingShards> = Vec::new();
        for missing in (0..self.count()).filter_map(|shard| self.missing_shard(shard)) {
            let is_alike = |known: &&mut MissingShards| {
                known.absence == missing.absence && seconds(known.since) == seconds(missing.since)
            };
            match all.iter_mut().find(is_alike) {
                Some(known) => known.shards.extend(missing.shards),
                None => all.push(missing),
            }
        }
        all
    }

    /// Returns one sentence for each of the [`missing_shards`](Shards::missing_shards).
    pub fn missing(&self) -> Vec<String> {
        self.missing_shards().iter().map(MissingShards::text).collect()
    }

    fn missing_shard(&self, shard: usize) -> Option<MissingShards> {
        let serves = self.group_with_state(shard, ShardState::Serves);
        let keeps = self.group_with_state(shard, ShardState::Keeps);
        let waits = self.group_with_state(shard, ShardState::Waits);
        let adopted = |group| self.groups.get(&group).map_or(0, |known| known.configuration);
        let (absence, status) = match (serves, keeps, waits) {
            (Some((from, _)), _, Some((to, waits))) => {
                let configuration = adopted(from);
                if configuration < waits.configuration {
                    (Absence::OldOwnerBehind { from, to, configuration }, waits)
                } else {
                    (Absence::NotGivenUp { from, to, configuration }, waits)
                }
            }
            (None, Some((from, kept)), Some((to, waits))) => {
                let later = if kept.since > waits.since { kept } else { waits };
                (Absence::OnTheWay { from, to }, later)
            }
            (None, Some((from, kept)), None) if self.owner(shard) != 0 => {
                let to = self.owner(shard);
                (Absence::NewOwnerBehind { from, to, configuration: adopted(to) }, kept)
            }
            (None, None, Some((to, waits))) => (Absence::NoContents { to }, waits),
            _ => return None,
        };
        let moved_in = status.configuration;
        Some(MissingShards { shards: vec![shard], absence, since: status.since, moved_in })
    }

    /// Returns the moves that a group has not finished in its configuration: each shard that it
    /// waits for or still keeps, with the other group of that move.
    pub fn open_moves(&self, group: u64) -> Vec<(usize, u64)> {
        let Some(known) = self.groups.get(&group) else { return Vec::new() };
        let owner = |shard: usize, number| self.owners.get(&number)?.get(shard).copied();
        let current =
            known.shards.iter().filter(|(_, held)| held.configuration == known.configuration);
        let moves = current.filter_map(|(shard, held)| match held.hold {
            ShardState::Waits => Some((*shard, owner(*shard, held.configuration.checked_sub(1)?)?)),
            ShardState::Keeps => Some((*shard, owner(*shard, held.configuration)?)),
            _ => None,
        });
        moves.filter(|(_, other)| *other != 0).collect()
    }

    pub fn is_awaited(&self, shard: usize) -> bool {
        self.group_with_state(shard, ShardState::Waits).is_some()
    }

    /// Whether a group still waits for a shard that an earlier configuration than its own gave it.
    pub fn has_left_a_wait_behind(&self, group: u64) -> bool {
        self.groups.get(&group).is_some_and(|known| {
            let mut waits = known.shards.values().filter(|held| held.hold == ShardState::Waits);
            waits.any(|held| held.configuration < known.configuration)
        })
    }
}

impl MissingShards {
    fn text(&self) -> String {
        let (noun, them, they_have) = match self.shards.len() {
            1 => ("shard", "it", "it has"),
            _ => ("shards", "them", "they have"),
        };
        let shards = format!("{noun} {}", shard_list(&self.shards));
        let since = seconds(self.since);
        match self.absence {
            Absence::OldOwnerBehind { from, to, configuration } => format!(
                "{to} is waiting for {shards}, but {from} is still in configuration \
                 {configuration} and owns {them} there"
            ),
            Absence::NotGivenUp { from, to, configuration } => format!(
                "{to} is waiting for {shards}, but {from}, also in configuration {configuration}, \
                 has not reported giving {them} up"
            ),
            Absence::OnTheWay { from, to } => format!(
                "no group serves {shards}: {they_have} been on the way from {from} to {to} since \
                 {since}"
            ),
            Absence::NewOwnerBehind { from, to, configuration } => format!(
                "no group serves {shards}: {from} gave {them} up at {since}, but the new owner, \
                 {to}, is still in configuration {configuration}"
            ),
            Absence::NoContents { to } => format!(
                "no group serves {shards}: {to} has been waiting since {since}, but no group has \
                 the contents"
            ),
        }
    }
}
