//! The state machine of the model, and its planted bugs.

use super::SHARDS;
use std::collections::{BTreeMap, BTreeSet};
use trace::ShardFact;

/// A planted bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mistake {
    None,
    /// The owner of a shard is not checked again when a write is applied.
    ChecksOnArrival,
    /// A shard's contents are handed over before the group has stopped serving the shard.
    GivesTooEarly,
    /// The record of earlier requests does not move with the shard.
    LeavesRequests,
    /// The contents of a shard are installed every time they arrive.
    InstallsAgain,
    /// Contents that were given up are deleted immediately.
    DeletesAtOnce,
    /// One of the writes does not arrive.
    LosesWrite,
}

/// An entry in a group's log.
#[derive(Debug, Clone)]
pub(super) enum Entry {
    Configure(u64),
    Write { client: usize, sequence: u64, shard: usize },
    Install { shard: usize, configuration: u64, contents: Contents },
    Delete { shard: usize, configuration: u64 },
}

#[derive(Debug, Clone, Default)]
pub(super) struct Contents {
    writes: Vec<(usize, u64)>,
    /// The requests that are known to have been applied.
    done: BTreeSet<(usize, u64)>,
}

/// The state of one server.
#[derive(Debug, Clone)]
pub(super) struct Machine {
    gid: u64,
    mistake: Mistake,
    configuration: u64,
    shards: Vec<Contents>,
    /// The shards whose contents are missing.
    waiting: BTreeSet<usize>,
    /// The configuration in which each shard was installed.
    installed: BTreeMap<usize, u64>,
    /// Contents that were given up and are not deleted yet.
    given_up: BTreeMap<(usize, u64), Contents>,
}

impl Machine {
    pub(super) fn new(gid: u64, mistake: Mistake) -> Machine {
        Machine {
            gid,
            mistake,
            configuration: 0,
            shards: vec![Contents::default(); SHARDS],
            waiting: BTreeSet::new(),
            installed: BTreeMap::new(),
            given_up: BTreeMap::new(),
        }
    }

    pub(super) fn serves(&self, shard: usize, owners: &[Vec<u64>]) -> bool {
        let owner = owners[self.configuration as usize][shard];
        owner == self.gid && !self.waiting.contains(&shard)
    }

    pub(super) fn has_done(&self, client: usize, sequence: u64, shard: usize) -> bool {
        self.shards[shard].done.contains(&(client, sequence))
    }

    /// Returns the next configuration, if there is one and no contents are missing.
    pub(super) fn next_configuration(&self, newest: u64) -> Option<u64> {
        let next = self.configuration + 1;
        (self.waiting.is_empty() && next <= newest).then_some(next)
    }

    pub(super) fn waits_for(&self) -> Option<(usize, u64)> {
        self.waiting.first().map(|shard| (*shard, self.configuration))
    }

    pub(super) fn has_installed(&self, shard: usize) -> Option<u64> {
        self.installed.get(&shard).copied()
    }

    /// Returns the contents of a shard, for the group that owns it from this configuration on.
    pub(super) fn give(&self, shard: usize, configuration: u64) -> Option<Contents> {
        let mut contents = self.given_up.get(&(shard, configuration)).cloned();
        if self.mistake == Mistake::GivesTooEarly && self.configuration + 1 == configuration {
            contents = Some(self.shards[shard].clone());
        }
        let mut contents = contents?;
        match self.mistake {
            Mistake::LeavesRequests => contents.done.clear(),
            Mistake::LosesWrite => drop(contents.writes.pop()),
            _ => {}
        }
        Some(contents)
    }

    /// Applies an entry of the log, and returns the reports about it.
    pub(super) fn apply(&mut self, entry: &Entry, owners: &[Vec<u64>]) -> Vec<ShardFact> {
        match entry {
            Entry::Configure(next) => self.configure(*next, owners),
            Entry::Write { client, sequence, shard } => {
                let (client, sequence, shard) = (*client, *sequence, *shard);
                let checks = self.mistake != Mistake::ChecksOnArrival;
                if checks && !self.serves(shard, owners)
                    || !self.shards[shard].done.insert((client, sequence))
                {
                    return Vec::new();
                }
                self.shards[shard].writes.push((client, sequence));
                let (configuration, client) = (self.configuration, client as u64);
                vec![ShardFact::Wrote { shard, configuration, client, sequence }]
            }
            Entry::Install { shard, configuration, contents } => {
                let (shard, configuration) = (*shard, *configuration);
                let again = self.mistake == Mistake::InstallsAgain;
                if configuration != self.configuration || !self.waiting.remove(&shard) && !again {
                    return Vec::new();
                }
                self.installed.insert(shard, configuration);
                self.shards[shard] = contents.clone();
                vec![ShardFact::Installed { shard, configuration, digest: digest(contents) }]
            }
            Entry::Delete { shard, configuration } => {
                let (shard, configuration) = (*shard, *configuration);
                let had = self.given_up.remove(&(shard, configuration));
                had.map(|_| ShardFact::Deleted { shard, configuration }).into_iter().collect()
            }
        }
    }

    fn configure(&mut self, next: u64, owners: &[Vec<u64>]) -> Vec<ShardFact> {
        if !self.waiting.is_empty() || next != self.configuration + 1 {
            return Vec::new();
        }
        let (before, after) = (&owners[self.configuration as usize], &owners[next as usize]);
        self.configuration = next;
        let mut did = vec![ShardFact::Configured { configuration: next, owners: after.clone() }];
        for shard in 0..SHARDS {
            let (had, has) = (before[shard] == self.gid, after[shard] == self.gid);
            if had && !has {
                let contents = std::mem::take(&mut self.shards[shard]);
                let digest = digest(&contents);
                did.push(ShardFact::GaveUp { shard, configuration: next, digest });
                if self.mistake == Mistake::DeletesAtOnce {
                    did.push(ShardFact::Deleted { shard, configuration: next });
                }
                self.given_up.insert((shard, next), contents);
            }
            if has && !had && before[shard] != 0 {
                self.waiting.insert(shard);
            }
        }
        did
    }
}

fn digest(contents: &Contents) -> u64 {
    let writes = contents.writes.iter().enumerate();
    ShardFact::digest_of(writes.map(|(place, write)| (place.to_string(), format!("{write:?}"))))
}
