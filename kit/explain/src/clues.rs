//! Clues to why a rule was broken, why nobody was elected, or why the members did not change.
//!
//! A clue states what the messages show. Only `make hint` lists the mistakes that fit it. It uses
//! the terms of figures 2 and 13, because each solution has its own functions and threads.

use crate::{Evidence, Finding};
use course::{Cause, CauseId, CauseKind, ClueId};
use invariants::NeedlessElections;
use trace::file::{Header, Trace};
use trace::{Event, EventKind, Role};
use viewer::ClusterState;
use viewer::gaps::complete_from;

mod broken_rules;
mod elections;
mod history;
mod members;
mod snapshot_terms;

pub(crate) use members::is_only_member;

/// Returns the choices that fit, in order.
fn fitting<T>(choices: impl IntoIterator<Item = (bool, T)>) -> Vec<T> {
    choices.into_iter().filter_map(|(fits, choice)| fits.then_some(choice)).collect()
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
    let mut members = members::Members::default();
    let mut needless = NeedlessElections::default();
    // What seems to be missing before a gap in the file may have happened in the gap.
    let complete_from = complete_from(&trace.events[..end]);
    for (place, event) in trace.events[..end].iter().enumerate() {
        cluster.see(event);
        if place >= complete_from {
            elections.see(event, &cluster);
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
        Some(_) => None,
        None => elections.clue(at, &trace.header),
    });
    // Needless elections may be harmless, so they explain a standstill only if nothing else
    // does.
    if !cause.is(CauseId::NeedlessElections) {
        clues.extend(elections::needless(&needless, &trace.header));
    }
    clues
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
