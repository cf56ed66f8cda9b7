//! What the groups of a sharded service have reported about their shards: the configuration of each
//! group, who serves each shard, and which shards are being moved.
//!
//! Each server reports what it applies, in order, and again after a restart. The first server that
//! reports an action shows what its group has done. The other reports say nothing new.

use crate::words::shard_list;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;
use trace::file::Header;
use trace::{Event, EventKind, ShardFact};

mod moves;

pub use moves::{Move, Stage};

/// All groups that have shards, and all shards.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Shards {
    /// For each server: the number of its group, if the group has shards.
    group_of: Vec<Option<u64>>,
    groups: BTreeMap<u64, Holdings>,
    /// The owner of each shard, by the number of the configuration.
    owners: BTreeMap<u64, Vec<u64>>,
    /// When a group first reported each configuration.
    first_adopted: BTreeMap<u64, Duration>,
    /// When a group first reported each state of a shard in a configuration, in this order.
    first_reported: BTreeMap<(u64, ShardState, usize, u64), Duration>,
}

/// The state of one group.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Holdings {
    pub configuration: u64,
    /// The event that reported this configuration.
    pub(crate) event: u64,
    /// The last event that reported anything new about the group.
    pub last: u64,
    shards: BTreeMap<usize, ShardStatus>,
}

/// The state of a shard in a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ShardStatus {
    pub hold: ShardState,
    /// The configuration that caused this state.
    pub configuration: u64,
    pub since: Duration,
    /// The event that reported this state.
    pub event: u64,
}

/// The states of a shard in a group, in the order in which they follow each other within one
/// configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ShardState {
    /// The group owns the shard, but the contents are elsewhere.
    Waits,
    /// The group has the shard, and should be serving it. (Only its writes show whether it does.)
    Serves,
    /// The group has given the shard up, and has not reported deleting the contents.
    Keeps,
    /// The group has deleted what it gave up.
    Deleted,
}

/// Returns the shard of a key, as the handout of the run's edition computes it, or `None` if the
/// service has no shards. Only in the edition of 2026 do the names of groups begin with `G`.
pub fn shard_of(header: &Header, key: &str) -> Option<usize> {
    let [_, .., group] = header.groups.as_slice() else { return None };
    if !group.name.starts_with('G') {
        return Some(key.bytes().next().map_or(0, usize::from) % 10);
    }
    let add = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(16_777_619);
    Some(key.bytes().fold(2_166_136_261, add) as usize % 12)
}

impl Shards {
    /// Creates the shards of a trace, before its first event.
    pub(crate) fn new(header: &Header) -> Shards {
        // The name of the shard controller is not a number.
        let groups = header.groups.iter().map(|group| (group.name.parse().ok(), group.servers));
        let group_of: Vec<Option<u64>> =
            groups.flat_map(|(number, servers)| vec![number; servers]).collect();
        let known = group_of.iter().flatten().map(|group| (*group, Holdings::default()));
        Shards { groups: known.collect(), group_of, ..Shards::default() }
    }

    /// Handles the next event. Returns whether a group has done something that no other server of
    /// the group has reported before.
    pub(crate) fn see(&mut self, event: &Event) -> bool {
        let EventKind::Sharded { server, did } = &event.what else { return false };
        let Some(group) = self.group_of(server.server) else { return false };
        let (shard, configuration, hold) = match *did {
            ShardFact::Configured { configuration, ref owners } => {
                return self.on_configured(group, configuration, owners, event);
            }
            ShardFact::Wrote { shard, configuration, .. }
            | ShardFact::Installed { shard, configuration, .. } => {
                (shard, configuration, ShardState::Serves)
            }
            ShardFact::GaveUp { shard, configuration, .. } => {
                (shard, configuration, ShardState::Keeps)
            }
            ShardFact::Deleted { shard, configuration } => {
                (shard, configuration, ShardState::Deleted)
            }
        };
        self.first_reported.entry((group, hold, shard, configuration)).or_insert(event.at);
        self.groups.entry(group).or_default().record_state(shard, configuration, hold, event)
    }

    fn on_configured(&mut self, group: u64, number: u64, owners: &[u64], event: &Event) -> bool {
        self.owners.entry(number).or_insert_with(|| owners.to_vec());
        self.first_adopted.entry(number).or_insert(event.at);
        if self.groups.get(&group).is_some_and(|known| known.configuration >= number) {
            return false;
        }
        let before = number.checked_sub(1).and_then(|before| self.owners.get(&before));
        let mut gained = Vec::new();
        for (shard, owner) in owners.iter().enumerate().filter(|(_, owner)| **owner == group) {
            let before = before.and_then(|owners| owners.get(shard)).copied();
            // A shard without an owner is empty, unless a group still has its contents.
            let has_it = match (before, self.group_with_state(shard, ShardState::Keeps)) {
                (Some(before), _) if before == *owner => continue,
                (Some(1..), _) => false,
                (_, Some((keeper, _))) => keeper == group,
                (_, None) => self.last_holder(shard, number).is_none_or(|holder| holder == group),
            };
            gained.push((shard, if has_it { ShardState::Serves } else { ShardState::Waits }));
        }
        let known = self.groups.entry(group).or_default();
        (known.configuration, known.event, known.last) = (number, event.number, event.number);
        for (shard, hold) in gained {
            known.record_state(shard, number, hold, event);
        }
        true
    }

    /// Returns the shard's last owner before this configuration, unless that group has deleted the
    /// contents. Returns `None` if no group has reported one of the configurations in between.
    fn last_holder(&self, shard: usize, configuration: u64) -> Option<u64> {
        let earlier = (0..configuration).rev();
        let mut owners = earlier.map_while(|number| self.owners.get(&number)?.get(shard).copied());
        let holder = owners.find(|owner| *owner != 0)?;
        let status = self.groups.get(&holder)?.held(shard);
        status.is_none_or(|it| it.hold != ShardState::Deleted).then_some(holder)
    }

    /// Returns the group of a server, if the group has shards.
    pub(crate) fn group_of(&self, server: usize) -> Option<u64> {
        *self.group_of.get(server)?
    }

    pub(crate) fn first_server(&self, group: u64) -> Option<usize> {
        self.group_of.iter().position(|it| *it == Some(group))
    }

    /// Returns every group that has shards, by its number.
    pub fn groups(&self) -> &BTreeMap<u64, Holdings> {
        &self.groups
    }

    pub fn has_any_group(&self) -> bool {
        !self.groups.is_empty()
    }

    /// Whether any group has reported anything.
    pub fn has_reports(&self) -> bool {
        !self.owners.is_empty()
    }

    /// Returns the number of shards, if a configuration has shown it.
    pub fn count(&self) -> usize {
        self.owners.values().next_back().map_or(0, Vec::len)
    }

    /// Returns the owner of a shard in the latest known configuration, or 0 if it has none.
    pub fn owner(&self, shard: usize) -> u64 {
        let owners = self.owners.values().next_back();
        owners.and_then(|owners| owners.get(shard)).copied().unwrap_or_default()
    }

    /// Returns the group in which the shard is in this state, and since when. If there are several,
    /// returns the latest one.
    pub(crate) fn group_with_state(
        &self,
        shard: usize,
        hold: ShardState,
    ) -> Option<(u64, ShardStatus)> {
        let held = |(group, known): (&u64, &Holdings)| Some((*group, known.held(shard)?));
        let has = |(_, held): &(u64, ShardStatus)| held.hold == hold;
        self.groups.iter().filter_map(held).filter(has).max_by_key(|(_, held)| held.configuration)
    }
}

impl Holdings {
    /// Returns the state of a shard in this group, if the group has ever reported or owned the
    /// shard.
    pub(crate) fn held(&self, shard: usize) -> Option<ShardStatus> {
        self.shards.get(&shard).copied()
    }

    /// Notes what was reported. Returns whether it is new.
    fn record_state(
        &mut self,
        shard: usize,
        configuration: u64,
        hold: ShardState,
        event: &Event,
    ) -> bool {
        let is_new = self.held(shard).is_none_or(|known| {
            (configuration, hold) > (known.configuration, known.hold) && hold != known.hold
        });
        if is_new {
            let (since, event) = (event.at, event.number);
            self.last = event;
            self.shards.insert(shard, ShardStatus { hold, configuration, since, event });
        }
        is_new
    }
}

/// Displayed as `configuration 7, has 0 1 2, waits for 3, gave up 4 (no deletion reported)`. A
/// group may delete a shard without reporting it, so the text does not claim that it keeps one.
impl fmt::Display for Holdings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "configuration {}", self.configuration)?;
        let has = |hold| self.shards.iter().filter(move |(_, held)| held.hold == hold);
        let holds = [
            (ShardState::Serves, "has", ""),
            (ShardState::Waits, "waits for", ""),
            (ShardState::Keeps, "gave up", " (no deletion reported)"),
        ];
        for (hold, verb, remark) in holds {
            if has(hold).next().is_some() {
                let shards = shard_list(has(hold).map(|(shard, _)| shard));
                write!(formatter, ", {verb} {shards}{remark}")?;
            }
        }
        Ok(())
    }
}
