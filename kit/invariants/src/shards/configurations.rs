//! The owner of each shard, by the number of the configuration.
//!
//! *A group takes all configurations in order*: it goes from each configuration to the next, and
//! never back. A test does not fail because of this rule alone, because a correct service that
//! hands a shard directly to its next owner may skip the configurations in between. But a group
//! that skips a configuration may miss a move. If the test fails for another reason, that is a
//! likely cause. Other rules compare two groups in one configuration only if both adopted all
//! configurations in order.
//!
//! *A configuration is the same for all*: two servers that report the same number report the same
//! owners. The shard controller is linearizable, so it has only one configuration with each number.
//! The order of events does not matter.

use super::shard_report::{Shard, ShardReport, group};
use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use course::SortedMap;

/// The configurations that the servers have reported.
#[derive(Debug, Default)]
pub(super) struct Configurations {
    /// The owners of the shards in each configuration, and the first report of them.
    owners: SortedMap<u64, (Vec<u64>, Actor)>,
    /// For each group: the configurations that one of its servers has adopted.
    adopted: SortedMap<u64, SortedMap<u64, Actor>>,
    /// For each group: the last configuration up to which it adopted all configurations in order.
    /// What a server reports after its crash does not count.
    adopted_in_order: SortedMap<u64, u64>,
    /// For each server: the last configuration that its current incarnation has adopted.
    pub(super) last: SortedMap<usize, (u64, Actor)>,
    /// The first time that a group went back or skipped a configuration: a likely cause if the test
    /// fails.
    pub(super) out_of_order: Option<BrokenInvariant>,
}

/// A report about a shard, and the configurations that are known so far.
#[derive(Clone, Copy)]
pub(super) struct Report<'a> {
    pub(super) current: ShardReport<'a>,
    pub(super) shard: Shard,
    pub(super) configurations: &'a Configurations,
}

impl Configurations {
    /// Returns the group that owns a shard: 0 for none, or `None` if the owner is unknown.
    pub(super) fn owner(&self, shard: Shard) -> Option<u64> {
        if shard.configuration == 0 {
            return Some(0);
        }
        self.owners.get(&shard.configuration)?.0.get(shard.number).copied()
    }

    /// Whether some group owns the shard in each configuration between its own and `other`, so that
    /// its contents pass from one group to the next.
    pub(super) fn is_always_owned_until(&self, shard: Shard, other: u64) -> bool {
        let (from, to) = (shard.configuration.min(other), shard.configuration.max(other));
        let owner = |configuration| self.owner(Shard { configuration, ..shard });
        (from..=to).all(|configuration| owner(configuration).is_some_and(|owner| owner != 0))
    }

    /// Whether a group has adopted every configuration before this one.
    pub(super) fn adopted_all_before(&self, gid: u64, configuration: u64) -> bool {
        self.adopted_in_order.get(&gid).copied().unwrap_or(0).saturating_add(1) >= configuration
    }

    /// Returns the latest configuration below this one that a group has adopted, and when.
    fn latest(&self, gid: u64, below: u64) -> Option<(&u64, &Actor)> {
        self.adopted.get(&gid)?.range(..below).next_back()
    }

    /// Returns the configuration that a group had before it adopted this one, or 0 if none is
    /// known.
    pub(super) fn before(&self, gid: u64, configuration: u64) -> u64 {
        self.latest(gid, configuration).map_or(0, |(before, _)| *before)
    }

    /// Called when a server has adopted a configuration.
    pub(super) fn on_configured(
        &mut self,
        current: ShardReport<'_>,
        number: u64,
        owners: &[u64],
    ) -> Option<BrokenInvariant> {
        let mut problem = None;
        if current.now.is_up {
            let adopted_in_order = self.adopted_in_order.entry(current.gid).or_default();
            *adopted_in_order += u64::from(adopted_in_order.checked_add(1) == Some(number));
            let strays = self
                .check_not_backwards(current, number)
                .or_else(|| self.check_none_skipped(current, number));
            self.out_of_order = self.out_of_order.take().or(strays);
            problem = self.check_same_as_first(current, number, owners);
        }
        let adopted = self.adopted.entry(current.gid).or_default();
        adopted.entry(number).or_insert(current.now);
        problem
    }

    fn check_not_backwards(
        &mut self,
        current: ShardReport<'_>,
        number: u64,
    ) -> Option<BrokenInvariant> {
        let now = (number, current.now);
        let (before, earlier) = self.last.insert(current.now.by.server, now)?;
        if number >= before {
            return None;
        }
        let (name, at) = (current.name(), current.now.at);
        let what = format!(
            "{name} adopted configuration {number} at {at}, but had already adopted {before} at {}",
            earlier.at
        );
        Some(BrokenInvariant::of(CauseId::NextConfiguration, what, [earlier.at, at]))
    }

    fn check_none_skipped(&self, current: ShardReport<'_>, number: u64) -> Option<BrokenInvariant> {
        let (name, at, gid) = (current.name(), current.now.at, current.gid);
        let latest = self.latest(gid, number);
        let before = number.checked_sub(1).filter(|before| *before > 0)?;
        let had_been = match latest {
            Some((latest, _)) if *latest == before => return None,
            Some((latest, earlier)) => format!("its latest was {latest}, at {}", earlier.at),
            None => "it had reported none".to_owned(),
        };
        let what = format!(
            "{name} adopted configuration {number} at {at}, but no server of group {gid} had \
             reported {before}: {had_been}"
        );
        let earlier = latest.map(|(_, earlier)| earlier.at);
        Some(BrokenInvariant::of(CauseId::NextConfiguration, what, earlier.into_iter().chain([at])))
    }

    fn check_same_as_first(
        &mut self,
        current: ShardReport<'_>,
        number: u64,
        owners: &[u64],
    ) -> Option<BrokenInvariant> {
        let told = || (owners.to_vec(), current.now);
        let (first, earlier) = self.owners.entry(number).or_insert_with(told);
        if first == owners {
            return None;
        }
        let differing = (0..).find(|shard| first.get(*shard) != owners.get(*shard))?;
        let owner = |owners: &[u64]| group(owners.get(differing).copied().unwrap_or(0));
        let (name, at, owner_now) = (current.name(), current.now.at, owner(owners));
        let (other, before, owner) = (current.name_of(*earlier), earlier.at, owner(first));
        let what = format!(
            "{name} adopted configuration {number} at {at} with {owner_now} as the owner of shard \
             {differing}, but {other} had adopted it at {before} with {owner}"
        );
        Some(BrokenInvariant::of(CauseId::SameConfiguration, what, [earlier.at]))
    }
}
