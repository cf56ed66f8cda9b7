//! The moves of shards that have begun, and have not ended. The configuration that orders a move
//! names its sender and its receiver. The groups' reports only say how far it has come.

use super::{ShardState, Shards};
use crate::words::{seconds, shard_list};
use std::time::Duration;

/// How far a move has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// The sender has not adopted the move's configuration.
    SenderBehind,
    /// The sender has adopted it, but has not given the shards up.
    NotGivenUp,
    /// The sender has given them up, but the receiver has not adopted the configuration.
    ReceiverBehind,
    OnTheWay,
    /// The sender has deleted them before they arrived.
    Lost,
    /// They have arrived, and the sender has not reported deleting them.
    NotDeleted,
}

/// Shards that one configuration moves between two groups, and that have come equally far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Move {
    pub shards: Vec<usize>,
    pub configuration: u64,
    /// The last owner before that configuration.
    pub from: u64,
    pub to: u64,
    pub stage: Stage,
    /// When the move last made progress.
    pub since: Duration,
}

impl Move {
    /// Returns the group that must first catch up with the move's configuration, if one must.
    pub fn lagging_group(&self) -> Option<u64> {
        match self.stage {
            Stage::SenderBehind => Some(self.from),
            Stage::ReceiverBehind => Some(self.to),
            _ => None,
        }
    }
}

impl Shards {
    /// Returns the first move of each shard that has not arrived. Later moves wait for that one.
    pub fn open_moves(&self) -> Vec<Move> {
        let first_open = |shard| self.moves_of(shard).find(|it| it.stage != Stage::NotDeleted);
        let mut open: Vec<Move> = (0..self.count()).filter_map(first_open).collect();
        open.retain(|it| self.adopted(it.from).max(self.adopted(it.to)) >= it.configuration);
        joined(open)
    }

    /// Returns the moves of a group's present configuration that lack only its deletion.
    pub fn undeleted_moves(&self, group: u64) -> Vec<Move> {
        let all = (0..self.count()).flat_map(|shard| self.moves_of(shard));
        let own = all.filter(|it| it.from == group && it.configuration == self.adopted(group));
        joined(own.filter(|it| it.stage == Stage::NotDeleted).collect())
    }

    /// Returns the latest configuration that a group has adopted.
    pub fn adopted(&self, group: u64) -> u64 {
        self.groups.get(&group).map_or(0, |known| known.configuration)
    }

    /// Returns one sentence for each of the [`open_moves`](Shards::open_moves).
    pub fn missing(&self) -> Vec<String> {
        self.open_moves().iter().map(|open| self.text(open)).collect()
    }

    /// Returns the unfinished moves of a shard, the oldest first.
    fn moves_of(&self, shard: usize) -> impl Iterator<Item = Move> {
        let mut holder = 0;
        let mut previous = 0;
        self.owners.iter().filter_map(move |(number, owners)| {
            // Nobody knows who had the shard in a configuration that no group has reported.
            if number.saturating_sub(1) != std::mem::replace(&mut previous, *number) {
                holder = 0;
            }
            let to = owners.get(shard).copied().filter(|owner| *owner != 0)?;
            let from = std::mem::replace(&mut holder, to);
            (from != 0 && from != to).then(|| self.unfinished(shard, *number, from, to))?
        })
    }

    fn unfinished(&self, shard: usize, configuration: u64, from: u64, to: u64) -> Option<Move> {
        let report = |group, state, first| {
            let all = (group, state, shard, first)..=(group, state, shard, configuration);
            self.first_reported.range(all).next().map(|(_, at)| *at)
        };
        let first = self.first_configuration_without(from, shard, configuration);
        let released = report(from, ShardState::Keeps, first);
        let deleted = report(from, ShardState::Deleted, first);
        let arrived = report(to, ShardState::Serves, configuration);
        // A solution need not report an arrival, but it shows one when it goes on with the shard.
        let status = self.groups.get(&to)?.held(shard);
        let status = status.filter(|status| status.configuration >= configuration);
        let has_arrived =
            arrived.is_some() || status.is_some_and(|it| it.hold != ShardState::Waits);
        let stage = match (released, deleted) {
            (Some(_), None) if has_arrived => Stage::NotDeleted,
            _ if has_arrived => return None,
            (None, None) if self.adopted(from) < configuration => Stage::SenderBehind,
            (None, None) => Stage::NotGivenUp,
            _ if self.adopted(to) < configuration => Stage::ReceiverBehind,
            (_, Some(_)) => Stage::Lost,
            (_, None) => Stage::OnTheWay,
        };
        let begun = self.first_adopted.get(&configuration).copied();
        let awaited = status.filter(|_| !has_arrived).map(|status| status.since);
        let since = [begun, released, awaited, arrived].into_iter().max()??;
        Some(Move { shards: vec![shard], configuration, from, to, stage, since })
    }

    /// A shard may have had no owner for some configurations before it moves on in `until`.
    fn first_configuration_without(&self, group: u64, shard: usize, until: u64) -> u64 {
        let earlier = self.owners.range(..until).rev();
        let without = earlier.take_while(|(_, owners)| owners.get(shard) != Some(&group));
        without.last().map_or(until, |(number, _)| *number)
    }

    pub fn is_awaited(&self, shard: usize) -> bool {
        self.group_with_state(shard, ShardState::Waits).is_some()
    }

    pub fn waits_for_any_shard(&self, group: u64) -> bool {
        let known = self.groups.get(&group);
        known.is_some_and(|known| known.shards.values().any(|it| it.hold == ShardState::Waits))
    }

    /// Whether a group still waits for a shard that an earlier configuration than its own gave it.
    pub fn has_left_a_wait_behind(&self, group: u64) -> bool {
        self.groups.get(&group).is_some_and(|known| {
            let mut waits = known.shards.values().filter(|held| held.hold == ShardState::Waits);
            waits.any(|held| held.configuration < known.configuration)
        })
    }

    fn text(&self, open: &Move) -> String {
        let Move { configuration, from, to, .. } = *open;
        let noun = if open.shards.len() == 1 { "shard" } else { "shards" };
        let state = match (open.lagging_group(), open.stage) {
            (Some(group), _) => format!("{group} is in configuration {}", self.adopted(group)),
            (_, Stage::NotGivenUp) => format!("{from} has reported no handover"),
            (_, Stage::Lost) => format!("{from} has deleted the contents"),
            _ => format!("on the way since {}", seconds(open.since)),
        };
        let shards = shard_list(&open.shards);
        format!("configuration {configuration} moves {noun} {shards} from {from} to {to}: {state}")
    }
}

/// Joins the moves that differ only in their shards and their times.
fn joined(moves: Vec<Move>) -> Vec<Move> {
    let key = |it: &Move| (it.configuration, it.from, it.to, it.stage);
    let mut all: Vec<Move> = Vec::new();
    for one in moves {
        match all.iter_mut().find(|known| key(known) == key(&one)) {
            Some(known) => {
                known.shards.extend(one.shards);
                known.since = known.since.max(one.since);
            }
            None => all.push(one),
        }
    }
    all
}
