//! Finds what a group is waiting for at each moment: the next thing that must happen before its
//! slowest connected server can apply another entry.

use super::exchange::last_carried;
use course::{SortedMap, SortedSet};
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use trace::{Entries as _, Event, EventKind, Fact, Role, Server};

/// The stages of an entry, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Wait {
    /// No connected server leads.
    Leader,
    /// No request with the entry is on its way to the follower.
    Request,
    /// A request with the entry has no reply yet.
    Reply,
    /// The follower has refused the last request.
    Match,
    /// A majority has the entry, but nothing shows that the leader has committed it.
    Commit,
    /// The follower has not been told that the entry is committed.
    Notice,
    /// The server can know that the entry is committed, but its service has not received it.
    Apply,
}

/// A period in which the group waits for one thing. Without a leader, the numbers are 0.
#[derive(Debug, Clone, Copy)]
pub(super) struct Spell<'t> {
    pub wait: Wait,
    pub leader: usize,
    /// The server that lacks the entry, or has not committed or applied it.
    pub server: usize,
    pub index: u64,
    pub from: &'t Event,
    pub until: &'t Event,
}

#[derive(Default)]
pub(super) struct Waits<'t> {
    pub spells: Vec<Spell<'t>>,
    /// For each finished command: the time from `start` until all connected servers had applied it.
    pub commands: Vec<Range<Duration>>,
    /// When the slowest server last applied something, had nothing to apply, or got a new leader.
    pub last_progress: Duration,
    is_waiting: bool,
    /// The last leader, and its term.
    leadership: Option<(usize, u64)>,
    /// The index that all connected servers have applied.
    applied_by_all: u64,
    /// The term and the time of each command that is not finished, by its index.
    started: BTreeMap<u64, (u64, Duration)>,
    /// The receiver and the last entry of each open call that carries entries or a snapshot.
    open_calls: SortedMap<u64, (usize, u64)>,
    refusing: SortedSet<usize>,
    /// The servers for which the events show what their services have received.
    observed: SortedSet<usize>,
}

impl<'t> Spell<'t> {
    fn without_leader(event: &'t Event) -> Spell<'t> {
        Spell { wait: Wait::Leader, leader: 0, server: 0, index: 0, from: event, until: event }
    }

    /// The length of the part that follows this time.
    pub(crate) fn length_after(&self, since: Duration) -> Duration {
        self.until.at.saturating_sub(self.from.at.max(since))
    }
}

pub(super) fn is_present(server: &Server) -> bool {
    server.is_up && server.is_connected
}

impl<'t> Waits<'t> {
    pub(super) fn new(observed: SortedSet<usize>, beginning: Duration) -> Waits<'t> {
        Waits { observed, last_progress: beginning, ..Waits::default() }
    }

    pub(super) fn current(&self) -> Option<&Spell<'t>> {
        self.spells.last().filter(|_| self.is_waiting)
    }

    /// `servers` are all servers of the run, after this event.
    pub(super) fn see(&mut self, event: &'t Event, servers: &[Server], group: Range<usize>) {
        let leads = |it: &usize| is_present(&servers[*it]) && servers[*it].role == Role::Leader;
        let leader = group.clone().filter(leads).max_by_key(|it| servers[*it].term);
        let leadership = leader.map(|leader| (leader, servers[leader].term));
        if leadership.is_some() && leadership != self.leadership {
            self.leadership = leadership;
            self.last_progress = event.at;
            self.open_calls = SortedMap::new();
            self.refusing = SortedSet::new();
        }
        self.record(event);
        let named = self.leadership.map_or(&[][..], |(leader, _)| &servers[leader].members);
        let members: Vec<usize> =
            group.filter(|it| named.is_empty() || named.contains(it)).collect();
        let group = Group { servers, members };
        let spell = match leader {
            _ if !group.has_majority(|server| is_present(&servers[server])) => None,
            Some(leader) => self.under_leader(leader, &group, event),
            None => Some(Spell::without_leader(event)),
        };
        self.continue_with(spell, event);
    }

    fn record(&mut self, event: &Event) {
        match &event.what {
            EventKind::Took { index, term, .. } => {
                self.started.insert(*index, (*term, event.at));
            }
            EventKind::Applied { server, .. } | EventKind::AppliedSnapshot { server, .. } => {
                self.observed.insert(server.server);
            }
            _ => {}
        }
        let Some(call) = event.what.call() else { return };
        let Some((to, request)) = call.to.zip(call.fact.as_ref()) else { return };
        if call.sender().map(|sender| (sender.server, request.term())) != self.leadership {
            return;
        }
        match &event.what {
            EventKind::Sent { .. } => {
                if let Some(last) = last_carried(request) {
                    self.open_calls.insert(call.number, (to, last));
                }
            }
            EventKind::Failed { .. } => {
                self.open_calls.remove(&call.number);
            }
            EventKind::Delivered { fact, .. } => {
                self.open_calls.remove(&call.number);
                if matches!(fact, Some(Fact::Appended { matched: false, .. })) {
                    self.refusing.insert(to);
                } else {
                    self.refusing.remove(&to);
                }
            }
            _ => {}
        }
    }

    fn continue_with(&mut self, next: Option<Spell<'t>>, event: &'t Event) {
        let subject = |spell: &Spell| (spell.wait, spell.leader, spell.server, spell.index);
        match self.spells.last_mut().filter(|_| self.is_waiting) {
            Some(current) => current.until = event,
            None => self.last_progress = event.at,
        }
        if self.current().map(subject) != next.as_ref().map(subject) {
            self.spells.extend(next);
        }
        self.is_waiting = next.is_some();
    }

    /// If the events do not show what a service receives, it counts as having all that it can have.
    fn applied(&self, server: usize, group: &Group<'_>) -> u64 {
        let Server { applied, commit, .. } = group.servers[server];
        if self.observed.contains(&server) { applied } else { commit }
    }

    fn under_leader(
        &mut self,
        leader: usize,
        group: &Group,
        event: &'t Event,
    ) -> Option<Spell<'t>> {
        let slowest = group.present().min_by_key(|it| (self.applied(*it, group), *it != leader))?;
        let applied = self.applied(slowest, group);
        self.finish_commands(applied, &group.servers[leader], event.at);
        if applied >= self.last_expected(leader, group) {
            return None;
        }
        let (wait, server, index) = self.next_stage(leader, slowest, applied + 1, group)?;
        Some(Spell { wait, leader, server, index, from: event, until: event })
    }

    fn finish_commands(&mut self, applied: u64, leader: &Server, now: Duration) {
        if std::mem::replace(&mut self.applied_by_all, applied) < applied {
            self.last_progress = now;
        }
        while let Some(first) = self.started.first_entry().filter(|it| *it.key() <= applied) {
            let (index, (term, start)) = first.remove_entry();
            if leader.log.term_at(index) == Some(term) {
                self.commands.push(start..now);
            }
        }
    }

    /// The last index that the services should receive. A leader may add entries of its own, which
    /// they never get, so its log counts only if nothing better is known.
    fn last_expected(&self, leader: usize, group: &Group<'_>) -> u64 {
        let Server { term, log, .. } = &group.servers[leader];
        if !self.observed.contains(&leader) {
            return log.last();
        }
        let started = self.started.iter().rfind(|(_, (of, _))| of == term);
        let applied = group.present().map(|server| group.servers[server].applied);
        applied.chain(started.map(|(index, _)| *index)).max().unwrap_or(0)
    }

    /// Returns what must happen next so that `server` can apply this index, on which server, and to
    /// which entry.
    fn next_stage(
        &self,
        leader: usize,
        server: usize,
        index: u64,
        group: &Group<'_>,
    ) -> Option<(Wait, usize, u64)> {
        let Server { term, log, commit, matched, .. } = &group.servers[leader];
        if group.servers[server].commit >= index {
            return Some((Wait::Apply, server, index));
        }
        if *commit >= index {
            let has_entry = matched[server] >= index && !self.refusing.contains(&server);
            let wait = if has_entry { Wait::Notice } else { self.replication(server, index) };
            return Some((wait, server, index));
        }
        // A leader commits earlier entries only together with one of its own term (5.4.2).
        let index = log.runs_from(index).find(|run| run.term == *term)?.first.max(index);
        let has_entry = |server: usize| server == leader || matched[server] >= index;
        if group.has_majority(has_entry) {
            return Some((Wait::Commit, leader, index));
        }
        let follower = group.present().find(|server| !has_entry(*server))?;
        Some((self.replication(follower, index), follower, index))
    }

    fn replication(&self, follower: usize, index: u64) -> Wait {
        if self.refusing.contains(&follower) {
            Wait::Match
        } else if self.open_calls.values().any(|(to, last)| *to == follower && *last >= index) {
            Wait::Reply
        } else {
            Wait::Request
        }
    }
}

struct Group<'s> {
    servers: &'s [Server],
    members: Vec<usize>,
}

impl Group<'_> {
    fn present(&self) -> impl Iterator<Item = usize> {
        self.members.iter().copied().filter(|server| is_present(&self.servers[*server]))
    }

    fn has_majority(&self, counts: impl Fn(usize) -> bool) -> bool {
        self.members.iter().filter(|server| counts(**server)).count() * 2 > self.members.len()
    }
}
