//! Clues to why a rule was broken, or why something did not happen in time: no leader, or no
//! agreement. The test knows only the result, but the events show more.
//!
//! A clue states what the messages show, and lists the mistakes that fit the messages, or none. It
//! uses the terms of figures 2 and 13, because each solution has its own functions and threads.

use crate::{Evidence, Finding, sentence};
use course::{Cause, CauseId, CauseKind, ClueId};
use rules::NeedlessElections;
use std::time::Duration;
use trace::file::{Header, Trace};
use trace::{Call, Event, EventKind, FactKind, Role};
use viewer::ClusterState;
use viewer::gaps::complete_from;

mod broken_rules;
mod conflicts;
mod elections;
mod entries;
mod history;
mod members;
mod snapshot_terms;
mod snapshots;

pub(crate) use members::is_only_member;

/// A shorter standstill does not count.
const MIN_STANDSTILL: Duration = Duration::from_millis(500);

/// Returns the choices that fit, in order.
fn fitting<T>(choices: impl IntoIterator<Item = (bool, T)>) -> Vec<T> {
    choices.into_iter().filter_map(|(fits, choice)| fits.then_some(choice)).collect()
}

/// Something that happens again and again.
#[derive(Debug, Clone, Copy)]
struct Repeats {
    since: Duration,
    last: Duration,
    count: usize,
}

impl Repeats {
    /// After a reply, a leader's threads may still send a few messages that they had prepared.
    const FEW: usize = 5;

    /// A leader that answers each reply with a request may send this many in almost no time.
    const MANY: usize = 500;

    fn none_since(since: Duration) -> Repeats {
        Repeats { since, last: since, count: 0 }
    }

    fn add(&mut self, at: Duration) {
        (self.count, self.last) = (self.count + 1, at);
    }

    fn is_standstill(self) -> bool {
        let lasts = self.last.saturating_sub(self.since) >= MIN_STANDSTILL;
        self.count >= if lasts { Repeats::FEW } else { Repeats::MANY }
    }
}

/// A leader and a follower.
type LeaderAndFollower = (usize, usize);

fn leader_and_follower(call: &Call) -> Option<LeaderAndFollower> {
    Some((call.sender()?.server, call.to?))
}

/// Returns the clues of a run, the most helpful first.
pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    let Some(trace) = evidence.trace else { return Vec::new() };
    let thread = evidence.run.failed_at.as_ref().map_or("", |failed_at| &failed_at.thread);
    clues(trace, &evidence.run.failure_cause(), thread)
}

/// A panic gets a clue about the server of the thread that failed, which the events do not name.
fn clues(trace: &Trace, cause: &Cause, thread: &str) -> Vec<Finding> {
    let is_failure = |event: &Event| matches!(event.what, EventKind::Violated { .. });
    let Some(end) = trace.events.iter().position(is_failure) else { return Vec::new() };
    let (events, header) = (&trace.events[..=end], &trace.header);
    // A lock that is held during a call explains on its own what is stuck.
    let holds_lock = cause.suspects.iter().any(|id| id == ClueId::LockHeldInCall.as_str());
    let mut clues: Vec<Finding> = snapshot_terms::clue(events, header).into_iter().collect();
    // A clue says what happened between the events of the evidence, which a gap would hide.
    let (evidence, complete_from) = (viewer::evidence::of(events), complete_from(events));
    let spans_gap =
        complete_from > 0 && evidence.iter().any(|it| *it < events[complete_from].number);
    match cause.kind {
        CauseKind::OpenTask => clues.clear(),
        _ if spans_gap => {}
        CauseKind::BrokenRule => clues.extend(broken_rules::clue(events, cause, header)),
        CauseKind::Panic => clues.extend(history::before_panic(events, cause, thread, header)),
        _ if holds_lock || !evidence.is_empty() => {}
        // These clues compare terms and logs, which are independent in each group.
        _ if !header.groups.is_empty() => {}
        _ => clues.extend(standstill(trace, end, cause)),
    }
    clues
}

/// Returns the reasons why something had not happened before the event at position `end`.
fn standstill(trace: &Trace, end: usize, cause: &Cause) -> Vec<Finding> {
    let mut cluster = ClusterState::new(&trace.header);
    let mut elections = elections::Elections::default();
    let mut entries = entries::Entries::new(trace.header.servers);
    let mut conflicts = conflicts::Conflicts::default();
    let mut snapshots = snapshots::Snapshots::default();
    let mut members = members::Members::default();
    let mut needless = NeedlessElections::default();
    // What seems to be missing before a gap in the file may have happened in the gap.
    let complete_from = complete_from(&trace.events[..end]);
    for (place, event) in trace.events[..end].iter().enumerate() {
        let seen = cluster.see(event);
        // A snapshot is sent once, and any later acceptance shows that it had its effect.
        snapshots.see(event);
        if place >= complete_from {
            elections.see(event, &cluster);
            entries.see(event, &seen, &cluster);
            conflicts.see(event);
            members.see(event, &cluster);
            needless.see(event);
        }
    }
    let at = trace.events[end].at;
    let mut clues = Vec::new();
    let about_members = members.clue(at, cause, &cluster);
    clues.extend(match leader(&cluster) {
        _ if about_members.is_some() => about_members,
        // These clues count all servers as members.
        _ if !cluster.members.is_empty() => None,
        Some(leader) => (snapshots.clue(leader, &cluster))
            .or_else(|| conflicts.clue(leader, &cluster))
            .or_else(|| entries.clue(at, leader, &cluster))
            .map(|clue| with_sender(clue, leader, &trace.events[..end])),
        None => (elections.clue(at, &trace.header)).or_else(|| {
            elections.no_election(at, &cluster).filter(|_| cause.is(CauseId::NoLeader))
        }),
    });
    // Needless elections may be harmless, so they explain a standstill only if nothing else
    // does.
    if !cause.is(CauseId::NeedlessElections) {
        clues.extend(elections::needless(&needless, &trace.header));
    }
    clues
}

/// If a clue is about the leader's requests, names the thread that sent the last one. A thread
/// without a name is called after the line that started it.
fn with_sender(mut clue: Finding, leader: usize, events: &[Event]) -> Finding {
    let kind = match clue.id {
        "snapshot-sent-again" => FactKind::InstallSnapshot,
        "next-index-stuck" | "conflict-not-resolved" | "commit-index-stuck" => {
            FactKind::AppendEntries
        }
        _ => return clue,
    };
    let is_request = |event: &&Event| match &event.what {
        EventKind::Sent { call } => call.fact.as_ref().is_some_and(|fact| fact.kind() == kind),
        _ => false,
    };
    let last = events.iter().filter(is_request).rfind(|it| it.what.server() == Some(leader));
    if let Some(thread) = last.and_then(|event| event.thread.as_ref()) {
        clue.seen = sentence!("sent-by-thread", seen = clue.seen, thread);
    }
    clue
}

/// Returns the leader of the latest term, if other servers can reach it.
pub(crate) fn leader(cluster: &ClusterState) -> Option<usize> {
    let servers = &cluster.servers;
    let here = |number: &usize| servers[*number].is_up && servers[*number].is_connected;
    let latest = (0..servers.len()).filter(here).max_by_key(|number| {
        let server = &servers[*number];
        (server.term, server.role == Role::Leader)
    })?;
    (servers[latest].role == Role::Leader).then_some(latest)
}

/// Lists servers: `S0 S1 S4`.
pub(crate) fn names(servers: impl IntoIterator<Item = usize>, header: &Header) -> String {
    let names: Vec<String> = servers.into_iter().map(|server| header.server_name(server)).collect();
    names.join(" ")
}

#[cfg(test)]
mod tests;
