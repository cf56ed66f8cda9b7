//! Finds the causes of what groups do with their shards, including the messages between groups.

use super::ClusterState;
use crate::shards::ShardState;
use trace::{Event, EventKind, ShardFact};

impl ClusterState {
    /// Notes a message from one group to another.
    pub(super) fn record_group_message(&mut self, event: &Event) {
        let (told, by) = match &event.what {
            EventKind::Arrived { call, at_server, .. } => {
                (Some(at_server.server), call.sender().map(|sender| sender.server))
            }
            EventKind::Delivered { call, .. } => {
                (call.sender().map(|sender| sender.server), call.to)
            }
            _ => return,
        };
        if let (Some(told), Some(by)) = (told, by)
            && let (Some(told), Some(by)) = (self.first.get(told), self.first.get(by))
            && told != by
        {
            self.told.insert((*told, *by), event.number);
        }
    }

    /// Returns the numbers of the events that made a server do this with its shards.
    pub(super) fn causes_of_move(&self, server: usize, did: &ShardFact) -> Vec<u64> {
        let Some(group) = self.shards.group_of(server) else { return Vec::new() };
        let known = &self.shards.groups()[&group];
        let group_with_state = |shard, hold| {
            let group_with_state = self.shards.group_with_state(shard, hold);
            group_with_state.map_or((0, 0), |(group, held)| (group, held.event))
        };
        match did {
            // All shards that had to move before this have moved.
            ShardFact::Configured { .. } => vec![known.last, self.last_controller_message(server)],
            ShardFact::GaveUp { .. } => vec![known.event],
            ShardFact::Installed { shard, .. } => {
                let (from, kept) = group_with_state(*shard, ShardState::Keeps);
                vec![known.event, kept, self.last_message(group, from)]
            }
            ShardFact::Deleted { shard, .. } => {
                let (to, served) = group_with_state(*shard, ShardState::Serves);
                vec![served, self.last_message(group, to)]
            }
            ShardFact::Wrote { shard, .. } => {
                let held = known.held(*shard).map_or(0, |held| held.event);
                vec![self.since[server].commit, held]
            }
        }
    }

    /// Returns the number of the event that made a server send a request to another group: the last
    /// thing that its own group did with its shards.
    pub(super) fn cause_of_request_to_group(&self, server: usize, to: Option<usize>) -> u64 {
        let Some(group) = self.shards.group_of(server) else { return 0 };
        let to = to.and_then(|to| self.shards.group_of(to));
        if to.is_some_and(|to| to != group) { self.shards.groups()[&group].last } else { 0 }
    }

    /// Returns the numbers of the events that explain why nobody serves some shards: what was last
    /// done with them, and what the two groups last told each other.
    pub(super) fn causes_of_missing(&self) -> Vec<u64> {
        let mut causes = Vec::new();
        for shard in 0..self.shards.count() {
            let Some((to, waits)) = self.shards.group_with_state(shard, ShardState::Waits) else {
                continue;
            };
            causes.push(waits.event);
            let has = [ShardState::Keeps, ShardState::Serves]
                .map(|hold| self.shards.group_with_state(shard, hold));
            for (from, held) in has.into_iter().flatten() {
                causes.extend([
                    held.event,
                    self.last_message(to, from),
                    self.last_message(from, to),
                ]);
            }
        }
        causes
    }

    /// Returns the event in which one group was last told something by the other.
    fn last_message(&self, group: u64, by: u64) -> u64 {
        let first = |group| self.shards.first_server(group).unwrap_or(usize::MAX);
        self.told.get(&(first(group), first(by))).copied().unwrap_or_default()
    }

    fn last_controller_message(&self, server: usize) -> u64 {
        let is_by_controller = |((told, by), _): &(&(usize, usize), &u64)| {
            *told == self.first[server] && self.shards.group_of(*by).is_none()
        };
        let told = self.told.iter().filter(is_by_controller);
        told.map(|(_, event)| *event).max().unwrap_or_default()
    }
}
