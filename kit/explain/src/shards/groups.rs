//! What the groups of a sharded service could do when a run failed, and what they did last.

use super::Chain;
use crate::gaps::Gaps;
use course::{SortedSet, sorted};
use std::ops::Range;
use std::time::Duration;
use trace::file::Trace;
use trace::{Event, EventKind, Role, ShardFact};
use viewer::{Move, RunEnding, Shards};

/// Correct groups move a shard in far less time, even if they have to elect leaders first.
pub(super) const LONG_WAIT: Duration = Duration::from_secs(5);

pub(super) struct Groups<'t> {
    /// The end of the period in which the groups are judged. It lasts for [`LONG_WAIT`].
    pub now: Duration,
    trace: &'t Trace,
    /// The servers and the shards at the failure.
    ending: RunEnding,
    /// The open moves at the failure, the oldest first.
    moves: Vec<Move>,
    /// The events of the period.
    recent: &'t [Event],
    /// The events before the failure in which a server comes or goes.
    faults: Vec<&'t Event>,
    gaps: Gaps<'t>,
}

fn goes_away(event: &Event) -> bool {
    matches!(event.what, EventKind::Crashed { .. } | EventKind::Disconnected { .. })
}

impl<'t> Groups<'t> {
    pub(super) fn at(trace: &'t Trace, now: Duration) -> Groups<'t> {
        let ending = RunEnding::without_events(trace, now);
        let is_fault = |event: &&Event| {
            goes_away(event)
                || matches!(event.what, EventKind::Started { .. } | EventKind::Connected { .. })
        };
        let faults = trace.events.iter().take_while(|event| event.at < now).filter(is_fault);
        let mut moves = ending.shards.open_moves();
        sorted::sort_by_key(&mut moves, |open| (open.configuration, open.since));
        let faults = faults.collect();
        let gaps = Gaps::of(trace, &trace.events);
        let mut groups = Groups { now, trace, ending, moves, recent: &[], faults, gaps };
        groups.judge_period(now);
        groups
    }

    /// Returns the times until which the groups may have been able to work, the latest first. Some
    /// tests give a move its time, and then shut its groups down.
    pub(super) fn ends_of_periods(&self) -> Vec<Duration> {
        let mut ends = vec![self.now];
        ends.extend(
            self.faults.iter().rev().filter(|event| goes_away(event)).map(|event| event.at),
        );
        ends.dedup();
        ends
    }

    pub(super) fn judge_period(&mut self, end: Duration) {
        let events = &self.trace.events;
        let first = events.partition_point(|event| event.at < end.saturating_sub(LONG_WAIT));
        self.recent = &events[first..events.partition_point(|event| event.at < end).max(first)];
        self.now = end;
    }

    pub(super) fn shards(&self) -> &Shards {
        &self.ending.shards
    }

    pub(super) fn moves(&self) -> &[Move] {
        &self.moves
    }

    /// Returns the open moves of the configurations that a group has adopted, and that it is in.
    pub(super) fn moves_of(&self, group: u64) -> Vec<Move> {
        let own = self.moves.iter().filter(|open| [open.from, open.to].contains(&group));
        own.filter(|open| open.configuration <= self.shards().adopted(group)).cloned().collect()
    }

    /// Returns a move whose shards a group still keeps. A solution need not delete shards, or
    /// report that. So the move counts only if others were deleted, or if the group still calls its
    /// receiver. The receiver's own calls may belong to a later move.
    pub(super) fn awaited_deletion(&self, group: u64) -> Option<Move> {
        let reports_deletions = self.trace.events.iter().any(|event| {
            matches!(event.what, EventKind::Sharded { did: ShardFact::Deleted { .. }, .. })
        });
        let still_calls = |kept: &Move| {
            let last = self.last_request(kept.from, kept.to);
            last.is_some_and(|last| last + LONG_WAIT > self.now)
        };
        let mut kept = self.shards().undeleted_moves(group).into_iter();
        kept.find(|kept| reports_deletions || still_calls(kept))
    }

    pub(super) fn names(&self, group: u64) -> Vec<String> {
        self.servers(group).map(|server| self.trace.header.server_name(server)).collect()
    }

    fn servers(&self, group: u64) -> Range<usize> {
        let name = group.to_string();
        let mut all = self.trace.header.all_groups().into_iter();
        all.find(|(known, _)| known.name == name).map_or(0..0, |(_, servers)| servers)
    }

    /// Whether the solution reports the shards that arrive, which is optional. If it does not, a
    /// shard is deleted or a group goes on although nothing seems to have arrived.
    pub(super) fn reports_arrivals(&self) -> bool {
        let mut installed = SortedSet::new();
        let mut deleted = SortedSet::new();
        for event in &self.trace.events {
            let EventKind::Sharded { did, .. } = &event.what else { continue };
            match *did {
                ShardFact::Installed { shard, configuration, .. } => {
                    installed.insert((shard, configuration));
                }
                ShardFact::Deleted { shard, configuration } => {
                    deleted.insert((shard, configuration));
                }
                _ => {}
            }
        }
        let mut groups = self.shards().groups().keys();
        let goes_on = groups.any(|group| self.shards().has_left_a_wait_behind(*group));
        if installed.is_empty() {
            return deleted.is_empty() && !goes_on;
        }
        // A shard that was deleted too early is still awaited.
        deleted
            .difference(&installed)
            .all(|(shard, _)| !goes_on && self.shards().is_awaited(*shard))
    }

    /// Whether the leader of each group that reports on its shards does so too. The reports of the
    /// other servers may be out of date.
    pub(super) fn leaders_report(&self) -> bool {
        let reports = self.trace.events.iter().filter_map(|event| match event.what {
            EventKind::Sharded { server, .. } => Some(server.server),
            _ => None,
        });
        let reporters: SortedSet<usize> = reports.collect();
        self.trace.header.all_groups().into_iter().all(|(_, servers)| {
            let leader = self.ending.leader(servers.clone());
            reporters.range(servers).next().is_none()
                || leader.is_none_or(|leader| reporters.contains(&leader))
        })
    }

    /// Whether the group has reported nothing new about its shards since the period began.
    pub(super) fn stands_still(&self, group: u64) -> bool {
        let last = self.shards().groups().get(&group).map_or(0, |known| known.last);
        let position = self.trace.events.partition_point(|event| event.number < last);
        self.trace.events.get(position).is_some_and(|last| last.at + LONG_WAIT <= self.now)
    }

    /// Returns the groups with which a group has unfinished moves.
    fn partners(&self, group: u64) -> Vec<u64> {
        let moves = [self.moves_of(group), self.shards().undeleted_moves(group)].concat();
        let others = moves.iter().flat_map(|it| [it.from, it.to]).filter(|it| *it != group);
        others.collect::<SortedSet<u64>>().into_iter().collect()
    }

    /// Whether the last move has a group that did nothing in the period, although it could, and was
    /// then shut down for good. The other group may have gone on since, but the move cannot end.
    pub(super) fn has_lost_its_partner(&self, chain: &Chain) -> bool {
        let is_gone = |server: usize| {
            let is_its = |event: &&&Event| event.what.server() == Some(server);
            let last = self.faults.iter().rfind(is_its);
            last.is_some_and(|last| goes_away(last) && last.at >= self.now)
        };
        let is_lost = |group: &u64| self.stands_still(*group) && self.servers(*group).all(is_gone);
        let last_groups = chain.last_groups();
        chain.moves.len() > 1
            && last_groups.iter().any(is_lost)
            && last_groups.iter().all(|group| self.can_work(*group))
    }

    /// Whether a majority of the group is up and connected during the whole period.
    pub(super) fn is_present(&self, group: u64) -> bool {
        self.has_majority(self.servers(group))
    }

    /// Whether the test lets a group work: a majority of it is there, and also of the controllers
    /// and of every group that it depends on.
    pub(super) fn can_work(&self, group: u64) -> bool {
        let mut needed = vec![group];
        let mut next = 0;
        while let Some(group) = needed.get(next) {
            let mut partners = self.partners(*group);
            partners.retain(|partner| !needed.contains(partner));
            needed.extend(partners);
            next += 1;
        }
        let mut all = self.trace.header.all_groups().into_iter();
        all.all(|(known, servers)| {
            known.name.parse().is_ok_and(|group| !needed.contains(&group))
                || self.has_majority(servers)
        })
    }

    /// Whether most of these servers are up and connected during the whole period.
    fn has_majority(&self, servers: Range<usize>) -> bool {
        let is_there = |server: &usize| {
            let mut is_up = true;
            let mut is_connected = true;
            let earlier = self.faults.iter().take_while(|event| event.at < self.now);
            for event in earlier.filter(|event| event.what.server() == Some(*server)) {
                match event.what {
                    _ if event.at + LONG_WAIT > self.now => return false,
                    EventKind::Started { .. } | EventKind::Crashed { .. } => {
                        is_up = !goes_away(event)
                    }
                    _ => is_connected = !goes_away(event),
                }
            }
            is_up && is_connected
        };
        servers.clone().filter(is_there).count() > servers.len() / 2
    }

    /// Returns the one of these servers that has led their latest term, even if it is down now.
    fn last_leader(&self, mut servers: Range<usize>) -> Option<usize> {
        let all = &self.ending.servers;
        let latest = all[servers.clone()].iter().map(|server| server.term).max()?;
        servers.find(|server| all[*server].role == Role::Leader && all[*server].term == latest)
    }

    /// Returns the name and the term of the group's leader, if it cannot commit its entries.
    pub(super) fn idle_leader(&self, group: u64) -> Option<(String, u64)> {
        let leader = self.last_leader(self.servers(group))?;
        let name = self.trace.header.server_name(leader);
        let term = self.ending.servers[leader].term;
        self.ending.lacks_entry_of_own_term(leader).then_some((name, term))
    }

    /// Whether the latest configuration gives the group no shard.
    pub(super) fn has_left(&self, group: u64) -> bool {
        (0..self.shards().count()).all(|shard| self.shards().owner(shard) != group)
    }

    /// Whether the group has sent nothing to other groups or to the controllers in the period.
    pub(super) fn is_silent(&self, group: u64) -> bool {
        let servers = self.servers(group);
        self.gaps.complete_since(self.now) + LONG_WAIT <= self.now
            && !self.recent.iter().filter_map(|event| event.what.call()).any(|call| {
                call.sender().is_some_and(|from| servers.contains(&from.server))
                    && call.to.is_some_and(|to| !servers.contains(&to))
            })
    }

    /// Whether one group of a move has sent a request to the other one in the period.
    pub(super) fn has_exchange(&self, open: &Move) -> bool {
        self.silent_since(open) + LONG_WAIT > self.now
    }

    /// Returns the time of the last request between the groups of a move, or else of its last step.
    /// If events are missing after that, returns the time from which none is.
    pub(super) fn silent_since(&self, open: &Move) -> Duration {
        let requests =
            [self.last_request(open.from, open.to), self.last_request(open.to, open.from)];
        requests
            .into_iter()
            .flatten()
            .fold(open.since.max(self.gaps.complete_since(self.now)), Duration::max)
    }

    /// Returns when one group last sent a request to another one, before the end of the period.
    fn last_request(&self, sender: u64, receiver: u64) -> Option<Duration> {
        let senders = self.servers(sender);
        let receivers = self.servers(receiver);
        let is_request = |event: &&Event| {
            let EventKind::Sent { call, .. } = &event.what else { return false };
            call.sender().is_some_and(|from| senders.contains(&from.server))
                && call.to.is_some_and(|to| receivers.contains(&to))
        };
        Some(self.trace.events.iter().rfind(|it| it.at < self.now && is_request(it))?.at)
    }
}
