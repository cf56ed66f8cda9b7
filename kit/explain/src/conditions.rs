//! What must have happened in a run for a mistake to explain its failure. A mistake in restoring
//! the state, for example, needs a restart. If the events cannot tell, a condition may hold.

use crate::Evidence;
use crate::clues::{is_only_member, leader};
use course::{CauseKind, SortedMap, SortedSet};
use serde::Deserialize;
use std::time::Duration;
use trace::file::Header;
use trace::{Call, Entries as _, Event, EventKind, Fact};
use viewer::ClusterState;
use viewer::gaps::is_whole;

/// What happened within this time before a failure happened at the end of the run.
const END: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Condition {
    /// A server restarted.
    Restart,
    /// A server had a snapshot.
    Snapshot,
    /// A leader sent a snapshot.
    SentSnapshot,
    /// A server reached term 2.
    SecondTerm,
    GrantedVote,
    RefusedVote,
    /// A server refused an AppendEntries.
    RefusedEntries,

    /// The term of no connected server rose at the end.
    StillTerms,
    /// A server has peers, but none was asked for its vote at the end.
    NoVoteRequest,
    /// A server led at the end.
    Leader,
    /// No server led throughout the end.
    NoLastingLeader,
    /// The failure is not a standstill of a single member.
    Peers,

    /// The group had a single member at some time.
    OneMember,
    /// The test names the members.
    Members,
    /// The test asked for other members.
    Change,
    /// The test asked to remove a member.
    Removal,
    /// The last request to change the members was refused.
    RefusedJoiner,
    /// The log of a server that the test asked for is empty.
    EmptyJoiner,
}

/// The conditions that the events of a run refute.
#[derive(Debug, Default)]
pub(crate) struct Refuted(SortedSet<Condition>);

impl Refuted {
    pub(crate) fn by(evidence: &Evidence<'_>) -> Refuted {
        let Some(trace) = evidence.trace else { return Refuted::default() };
        let is_failure = |event: &Event| matches!(event.what, EventKind::Violated { .. });
        let end = trace.events.iter().position(is_failure);
        let events = end.map(|end| &trace.events[..=end]).filter(|events| is_whole(events));
        let Some(events) = events else { return Refuted::default() };
        let mut summary = Summary::default();
        for event in events {
            summary.see(event, &trace.header);
        }
        let kind = evidence.run.failure_cause().kind;
        let mut known = summary.of_servers(kind);
        if !summary.lacks_facts {
            known.extend(summary.of_messages());
            if trace.header.groups.is_empty() {
                known.extend(summary.of_end(events, &trace.header, kind));
            }
        }
        let refuted = known.into_iter().filter(|(_, holds)| !holds);
        Refuted(refuted.map(|(condition, _)| condition).collect())
    }

    pub(crate) fn any_of(&self, conditions: &[Condition]) -> bool {
        conditions.iter().any(|condition| self.0.contains(condition))
    }
}

/// What happened in a run.
#[derive(Default)]
struct Summary {
    /// The conditions that a single event shows.
    seen: SortedSet<Condition>,
    started: SortedSet<usize>,
    has_clients: bool,
    /// Whether a message inside a group does not say what it means.
    lacks_facts: bool,
    /// Each set of members that the test asked for, starting with the founders.
    asked: Vec<Vec<usize>>,
    is_last_change_refused: bool,
    last_vote_request: Option<Duration>,
    last_heartbeat: Option<Duration>,
}

impl Summary {
    fn see(&mut self, event: &Event, header: &Header) {
        match &event.what {
            EventKind::Started { server } => {
                let is_first = self.started.insert(server.server);
                self.note(!is_first, Condition::Restart);
            }
            EventKind::TookSnapshot { .. } | EventKind::Saved { snapshot_bytes: 1.., .. } => {
                self.note(true, Condition::Snapshot);
            }
            EventKind::Said { term, .. } => self.note(*term > 1, Condition::SecondTerm),
            EventKind::Called { .. } => self.has_clients = true,
            EventKind::AskedMembers { members, .. } if self.asked.last() != Some(members) => {
                self.asked.push(members.clone());
            }
            EventKind::AnsweredMembers { entry, .. } => {
                self.is_last_change_refused = entry.is_none();
            }
            EventKind::Sent { call, .. } => self.see_request(call, event.at, header),
            EventKind::Answered { call, fact, .. } if call.fact.is_some() => match fact {
                Some(Fact::Vote { granted, .. }) => {
                    self.note(*granted, Condition::GrantedVote);
                    self.note(!granted, Condition::RefusedVote);
                }
                Some(Fact::Appended { matched, .. }) => {
                    self.note(!matched, Condition::RefusedEntries);
                }
                Some(_) => {}
                None => self.lacks_facts = true,
            },
            _ => {}
        }
    }

    fn see_request(&mut self, call: &Call, at: Duration, header: &Header) {
        let Some(fact) = &call.fact else {
            self.lacks_facts = self.lacks_facts || is_inside_group(call, header);
            return;
        };
        self.note(fact.term() > 1, Condition::SecondTerm);
        match fact {
            Fact::RequestVote { .. } => self.last_vote_request = Some(at),
            Fact::AppendEntries { .. } => self.last_heartbeat = Some(at),
            Fact::InstallSnapshot { .. } => {
                self.seen.extend([Condition::Snapshot, Condition::SentSnapshot]);
            }
            _ => {}
        }
    }

    fn note(&mut self, holds: bool, condition: Condition) {
        self.seen.extend(holds.then_some(condition));
    }

    fn with_truth(&self, condition: Condition) -> (Condition, bool) {
        (condition, self.seen.contains(&condition))
    }

    /// Decides the conditions that need no facts on messages.
    fn of_servers(&self, kind: CauseKind) -> Vec<(Condition, bool)> {
        // A service's first snapshot shows only when it is saved, which a hang or a panic prevents.
        let may_hide_snapshot =
            self.has_clients && !matches!(kind, CauseKind::Check | CauseKind::BrokenRule);
        let removes = |pair: &[Vec<usize>]| pair[0].iter().any(|old| !pair[1].contains(old));
        vec![
            self.with_truth(Condition::Restart),
            (Condition::Snapshot, self.seen.contains(&Condition::Snapshot) || may_hide_snapshot),
            (Condition::Members, !self.asked.is_empty()),
            (Condition::Change, self.asked.len() > 1),
            (Condition::Removal, self.asked.windows(2).any(removes)),
            (Condition::RefusedJoiner, self.is_last_change_refused),
        ]
    }

    fn of_messages(&self) -> [(Condition, bool); 5] {
        let conditions = [
            Condition::SentSnapshot,
            Condition::SecondTerm,
            Condition::GrantedVote,
            Condition::RefusedVote,
            Condition::RefusedEntries,
        ];
        conditions.map(|condition| self.with_truth(condition))
    }

    /// Decides the conditions on how a single group ended.
    fn of_end(&self, events: &[Event], header: &Header, kind: CauseKind) -> Vec<(Condition, bool)> {
        let mut cluster = ClusterState::new(header);
        let mut last_rise = SortedMap::new();
        for event in events {
            for (server, before) in cluster.see(event).changed {
                if cluster.servers[server].term > before.term {
                    last_rise.insert(server, event.at);
                }
            }
        }
        let now = events.last().map_or(Duration::ZERO, |event| event.at);
        let is_recent = |at: Duration| now.saturating_sub(at) < END;
        let servers = &cluster.servers;
        let terms_rose =
            last_rise.iter().any(|(server, at)| servers[*server].is_connected && is_recent(*at));
        let has_leader = leader(&cluster).is_some();
        let is_alone = (0..servers.len()).any(|server| is_only_member(server, &cluster));
        let was_alone = self.asked.iter().any(|members| members.len() == 1);
        let is_empty =
            |server: &usize| servers.get(*server).is_some_and(|known| known.log.last() == 0);
        vec![
            (Condition::StillTerms, !terms_rose),
            (Condition::NoVoteRequest, !is_alone && !self.last_vote_request.is_some_and(is_recent)),
            (Condition::Leader, has_leader || self.last_heartbeat.is_some_and(is_recent)),
            (Condition::NoLastingLeader, !has_leader || terms_rose),
            (Condition::Peers, !(is_alone && kind == CauseKind::Check)),
            (Condition::OneMember, is_alone || was_alone),
            (Condition::EmptyJoiner, self.asked.iter().flatten().any(is_empty)),
        ]
    }
}

fn is_inside_group(call: &Call, header: &Header) -> bool {
    let (Some(from), Some(to)) = (call.sender(), call.to) else { return false };
    let mut groups = header.all_groups().into_iter();
    groups.any(|(_, servers)| servers.contains(&from.server) && servers.contains(&to))
}

#[cfg(test)]
mod tests;
