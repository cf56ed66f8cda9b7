//! The rules for a step that a panic has ended, such as a failed assertion of the solution.
//!
//! # Why a correct Raft is not accused
//!
//! The assertion itself may be wrong, and may be anywhere in the step. So any variable may still
//! have its old value, the log may lack some new entries, and nothing need be saved or answered.
//! A fault therefore counts only if both of these hold:
//!
//! - It is about a value that the step has written, and not about one that it has left.
//! - No later assignment to another variable could justify that value. Each function below says
//!   which assignments it rules out.
//!
//! This assumes that a step does not write a forbidden value and then take it back. If a step
//! raises commitIndex too far, panics, and would have lowered it in the next line, it is blamed.

use crate::ground_truth::GroundTruth;
use crate::incarnation::Change;
use crate::server::Server;
use crate::{Departure, Fault, commits, elections, logs};
use trace::{Entries as _, Fact, Role};

/// Returns the departures of the step that a panic has ended after this event, if there is one.
pub(crate) fn check(server: &Server, truth: &GroundTruth, event: u64) -> Vec<Departure> {
    let is_due = |change: &Change| change.step.until == event && event < server.history.crashed;
    let Some(change) = server.history.cut_short.filter(is_due) else { return Vec::new() };
    let faults = [
        elections::check(server, truth, change).filter(|it| stays_in_election(it, server, change)),
        logs::check(server, truth, change).filter(|it| stays_in_log(it, server, change)),
        commits::check(server, truth, change).filter(|it| stays_in_indexes(it, server, change)),
    ];
    let departure = |fault: Fault| Departure {
        is_cut_short: true,
        state: change.after.clone(),
        last_state: Some(change.after.clone()),
        ..server.departure(fault.in_step(change), event, change.step.at)
    };
    faults.into_iter().flatten().map(departure).collect()
}

/// Whether the step has no later term left to adopt, which would justify nearly any change.
fn has_final_term(server: &Server, change: Change) -> bool {
    server.terms_seen.iter().all(|term| *term <= change.after.term)
}

/// Returns the paper's message that the step handles, unless its term may still change.
fn message<'r>(server: &Server<'r>, change: Change) -> Option<&'r Fact> {
    server.message_of(change).filter(|fact| **fact != Fact::Other && has_final_term(server, change))
}

/// A server that stands for election may change its vote before its term. A leader may change its
/// term before its role.
fn stays_in_election(fault: &Fault, server: &Server, change: Change) -> bool {
    let Change { before, after, .. } = change;
    match fault.id {
        "term-goes-back" => true,
        "second-vote" | "vote-cleared" | "vote-unasked" | "vote-for-short-log" => {
            let is_written = after.vote != before.vote && after.vote != Some(server.me);
            is_written && message(server, change).is_some()
        }
        "leads-without-majority" => before.role != Role::Leader,
        _ => false,
    }
}

/// Half a snapshot shifts all entries, and a winner may append before it changes its role. Neither
/// happens in the handler of AppendEntries. That handler may overwrite entries one by one, but has
/// finished with that once the log grows.
fn stays_in_log(fault: &Fault, server: &Server, change: Change) -> bool {
    let Change { before, after, .. } = change;
    let is_append = matches!(message(server, change), Some(Fact::AppendEntries { .. }))
        && before.log.start() == after.log.start();
    match fault.id {
        "snapshot-goes-back" => true,
        "removes-without-conflict" | "stale-request-changes-log" | "previous-entry-lacking" => {
            is_append
        }
        "wrong-entries" => is_append && after.log.last() > before.log.last(),
        _ => false,
    }
}

/// A winner may still have the indexes of an earlier term, and any server may move an index before
/// it appends the entries. But a leader appends none for a reply, and a follower's faults below
/// depend only on the request and on entries that it cannot bring.
fn stays_in_indexes(fault: &Fault, server: &Server, change: Change) -> bool {
    let Change { before, after, .. } = change;
    let leads = [before.role, after.role] == [Role::Leader; 2] && before.term == after.term;
    let message = message(server, change);
    match fault.id {
        "commit-goes-back" | "applied-goes-back" => true,
        "commits-minority" | "commits-earlier-term" => leads && has_final_term(server, change),
        "match-too-high" | "next-outside-log" | "commits-beyond-log" => {
            leads && matches!(message, Some(Fact::Appended { .. } | Fact::Installed { .. }))
        }
        "commits-too-far" | "commits-without-match" => {
            matches!(message, Some(Fact::AppendEntries { .. }))
        }
        _ => false,
    }
}
