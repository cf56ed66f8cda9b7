//! What the groups of a sharded service could do when a run failed, and what they did last.

use course::SortedSet;
use std::ops::Range;
use std::time::Duration;
use trace::file::AnnotatedTrace;
use trace::{Event, EventKind, Role, ShardFact};
use viewer::{RunEnding, Shards, words};

/// Correct groups move a shard in far less time, even if they have to elect leaders first.
pub(super) const LONG_WAIT: Duration = Duration::from_secs(5);

pub(super) struct Groups<'t> {
    /// The end of the period in which the groups are judged. It lasts for [`LONG_WAIT`].
    pub now: Duration,
    trace: &'t AnnotatedTrace,
    /// The servers and the shards at the failure.
    ending: RunEnding,
    /// The events of the period.
    recent: &'t [Event],
    /// The events before the failure in which a server comes or goes.
    faults: Vec<&'t Event>,
}

fn goes_away(event: &Event) -> bool {
    matches!(event.what, EventKind::Crashed { .. } | EventKind::Disconnected { .. })
}

impl<'t> Groups<'t> {
    pub(super) fn at(trace: &'t AnnotatedTrace, now: Duration) -> Groups<'t> {
        let ending = RunEnding::without_events(trace, now);
        let is_fault = |event: &&Event| {
            goes_away(event)
                || matches!(event.what, EventKind::Started { .. } | EventKind::Connected { .. })
        };
        let faults = trace.events.iter().take_while(|event| event.at < now).filter(is_fault);
        Groups { now, trace, ending, recent: &[], faults: faults.collect() }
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

    pub(super) fn configuration(&self, group: u64) -> u64 {
        self.shards().groups().get(&group).map_or(0, |known| known.configuration)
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
    pub(super) fn partners(&self, group: u64) -> Vec<u64> {
        let moves = self.shards().open_moves(group).into_iter();
        moves.map(|(_, other)| other).collect::<SortedSet<u64>>().into_iter().collect()
    }

    /// Returns the partners of a group that did nothing in the period, and were then shut down for
    /// good. The group may have moved on since, but it cannot finish its moves.
    pub(super) fn lost_partners(&self, group: u64) -> Vec<u64> {
        let is_gone = |server: usize| {
            let is_its = |event: &&&Event| event.what.server() == Some(server);
            self.faults
                .iter()
                .rfind(is_its)
                .is_some_and(|last| goes_away(last) && last.at >= self.now)
        };
        let mut partners = self.partners(group);
        partners
            .retain(|partner| self.stands_still(*partner) && self.servers(*partner).all(is_gone));
        partners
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
        !self.recent.iter().filter_map(|event| event.what.call()).any(|call| {
            call.sender().is_some_and(|from| servers.contains(&from.server))
                && call.to.is_some_and(|to| !servers.contains(&to))
        })
    }

    /// Describes the last answered request between two groups, if the period has one. Prefers
    /// the answer of a leader, because the others only send the caller on.
    pub(super) fn last_exchange(&self, one: u64, other: u64) -> Option<String> {
        let both = [self.servers(one), self.servers(other)];
        let side = |server: usize| both.iter().position(|servers| servers.contains(&server));
        let leaders = both.clone().map(|servers| self.last_leader(servers));
        let answers = self.recent.iter().filter_map(|event| match &event.what {
            EventKind::Answered { call, by, .. }
                if side(call.sender()?.server)? != side(by.server)? =>
            {
                Some((leaders.contains(&Some(by.server)), event))
            }
            _ => None,
        });
        let (_, last) = answers.max_by_key(|(is_by_leader, _)| *is_by_leader)?;
        Some(
            words::exchange(last, self.trace)
                .unwrap_or_else(|| words::line(last, &self.trace.header)),
        )
    }
}
