//! The rules for a whole test, whose servers may form several groups. Each group has its own log,
//! so each group is judged separately.
//!
//! The stream numbers the servers consecutively, across all groups. Inside a group, messages number
//! the servers from 0, and the group's rules see those numbers. Violations then use the servers'
//! full names. Messages between groups are not part of Raft, and no Raft rule sees them. The rules
//! on shards see all groups together.

use crate::{BrokenInvariant, Options, Rules, ShardRules, Situations};
use course::Reached;
use course::{CauseId, sorted};
use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;
use trace::file::{Group, Header};
use trace::{Call, Event, EventKind, Incarnation, Party};

/// Watches the events of a test, which has one cluster or several groups.
#[derive(Debug)]
pub struct Groups {
    groups: Vec<GroupRules>,
    /// `None` if the groups have no shards.
    shards: Option<ShardRules>,
}

/// A group and its watchers.
#[derive(Debug)]
struct GroupRules {
    group: Group,
    /// The numbers of its servers in the stream.
    numbers: Range<usize>,
    rules: Rules,
    situations: Situations,
}

impl Groups {
    /// Creates the watchers for the groups of a test.
    pub fn new(header: &Header) -> Groups {
        let persistence = header.persistence;
        let member = |(group, numbers): (Group, Range<usize>)| {
            let servers = group.servers;
            let rules = Rules::new(Options { servers, persistence });
            GroupRules { group, numbers, rules, situations: Situations::new(servers) }
        };
        let shards = ShardRules::new(&header.groups);
        Groups {
            groups: header.all_groups().into_iter().map(member).collect(),
            shards: shards.has_any_group().then_some(shards),
        }
    }

    /// Handles the next event of the stream. Returns a violation if the event breaks a rule.
    pub fn see(&mut self, event: &Event) -> Option<BrokenInvariant> {
        if let [only] = &mut self.groups[..] {
            return only.see(event);
        }
        let mut concerned =
            self.groups.iter_mut().filter(|group| group.concerns_group(&event.what));
        let violation = concerned.find_map(|group| group.see(event));
        violation.or_else(|| self.shards.as_mut()?.see(event))
    }

    /// Returns the latest term that a server promised in its messages, in any of its incarnations.
    /// That term must be on its disk. Returns 0 if there is none, or if this part does not require
    /// persistence.
    pub fn promised_term(&self, server: usize) -> u64 {
        let group = self.groups.iter().find(|group| group.numbers.contains(&server));
        group.map_or(0, |group| group.rules.terms.promised(server - group.numbers.start))
    }

    /// Returns the latest term of any request between servers, or of a command that a server
    /// accepted. Returns `None` if some requests have no fact. Nothing is committed in a later
    /// term, because a leader that is not the only member sends AppendEntries before it commits.
    pub fn latest_term(&self) -> Option<u64> {
        let mut terms = self.groups.iter().map(|group| group.rules.missing_facts.latest_term());
        terms.try_fold(0, |latest, term| Some(term?.max(latest)))
    }

    /// Before a leader changes the members, it must commit its last change, or else the first entry
    /// of its term. Returns the cause and that entry's index, if the leader cannot have done so.
    ///
    /// This is as certain as the rule that a leader commits only what a majority has, because it
    /// uses the same upper bound of the leader's commit index.
    pub fn unmet_condition_for_change(&self, leader: usize, term: u64) -> Option<(CauseId, u64)> {
        let GroupRules { rules, numbers, .. } =
            self.groups.iter().find(|group| group.numbers.contains(&leader))?;
        let unmet = rules.logs.unmet_condition_for_change(leader - numbers.start, term);
        unmet.filter(|_| rules.missing_facts.is_complete() && !rules.is_broken)
    }

    /// Returns the facts that are missing from the servers' messages, for example "no fact for
    /// Raft.RequestVote". Some rules cannot be checked without them.
    pub fn missing_facts(&self) -> Vec<course::MissingFact> {
        let of_groups = || self.groups.iter().map(|group| &group.rules.missing_facts);
        let has_append_entries = of_groups().any(|facts| facts.has_seen_append_entries);
        let mut missing_facts: Vec<_> =
            of_groups().flat_map(|facts| facts.values(has_append_entries)).collect();
        sorted::sort(&mut missing_facts);
        missing_facts.dedup();
        let of_shards = self.shards.as_ref().and_then(ShardRules::missing_facts);
        missing_facts.extend(of_shards.map(course::MissingFact::Shards));
        missing_facts
    }

    /// Returns the likely cause if the test fails ([`ShardRules::suspicion`]).
    pub fn suspicion(&self) -> Option<&BrokenInvariant> {
        self.shards.as_ref()?.suspicion()
    }

    /// Returns the situations that any of the groups has reached.
    pub fn reached(&self) -> Reached {
        let reached = self.groups.iter().map(|group| group.situations.reached());
        reached.fold(Reached::default(), Reached::and)
    }
}

impl GroupRules {
    /// Messages between groups concern neither group, and a client's actions concern all groups.
    fn concerns_group(&self, what: &EventKind) -> bool {
        match (what.call(), what.server()) {
            (Some(call), _) => {
                call.to.is_some_and(|to| self.numbers.contains(&to))
                    && call.sender().is_none_or(|sender| self.numbers.contains(&sender.server))
            }
            (None, Some(server)) => self.numbers.contains(&server),
            (None, None) => true,
        }
    }

    fn see(&mut self, event: &Event) -> Option<BrokenInvariant> {
        let Event { number, at, ref what, .. } = *event;
        let event = match self.numbers.start {
            0 => Cow::Borrowed(event),
            first => {
                Cow::Owned(Event { number, at, thread: None, what: to_group_event(what, first) })
            }
        };
        self.situations.see(&event);
        let mut violation = self.rules.see(&event)?;
        violation.what = self.group.with_names(&violation.what);
        Some(violation)
    }
}

/// Returns the event as its group sees it. `first` is the number of the group's first server.
fn to_group_event(what: &EventKind, first: usize) -> EventKind {
    let mut what = what.clone();
    match &mut what {
        EventKind::Sent { call, .. }
        | EventKind::Planned { call, .. }
        | EventKind::Arrived { call, .. }
        | EventKind::Answered { call, .. }
        | EventKind::Delivered { call, .. }
        | EventKind::Failed { call, .. } => *call = Arc::new(to_group_call(call, first)),
        EventKind::AskedMembers { members, .. } => {
            members.iter_mut().for_each(|member| *member = member.wrapping_sub(first));
        }
        _ => {}
    }
    match &mut what {
        EventKind::Arrived { at_server: Incarnation { server, .. }, .. }
        | EventKind::Answered { by: Incarnation { server, .. }, .. }
        | EventKind::Started { server: Incarnation { server, .. } }
        | EventKind::Crashed { server: Incarnation { server, .. } }
        | EventKind::Connected { server }
        | EventKind::Disconnected { server }
        | EventKind::Saved { server: Incarnation { server, .. }, .. }
        | EventKind::Took { server: Incarnation { server, .. }, .. }
        | EventKind::AskedMembers { server: Incarnation { server, .. }, .. }
        | EventKind::AnsweredMembers { server: Incarnation { server, .. }, .. }
        | EventKind::Restored { server: Incarnation { server, .. }, .. }
        | EventKind::Applied { server: Incarnation { server, .. }, .. }
        | EventKind::TookSnapshot { server: Incarnation { server, .. }, .. }
        | EventKind::AppliedSnapshot { server: Incarnation { server, .. }, .. }
        | EventKind::Said { server: Incarnation { server, .. }, .. }
        | EventKind::Sharded { server: Incarnation { server, .. }, .. } => *server -= first,
        _ => {}
    }
    what
}

fn to_group_call(call: &Call, first: usize) -> Call {
    let from = call.from.map(|from| match from {
        Party::Server(it) => Party::Server(Incarnation { server: it.server - first, ..it }),
        client @ Party::Client(_) => client,
    });
    Call { from, to: call.to.map(|to| to - first), ..call.clone() }
}
