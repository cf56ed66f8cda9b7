//! The rules for a step's changes of the log and the snapshot. Each entry that a step removes or
//! adds needs a reason, so a design may do in several steps what the paper does in one.

use crate::ground_truth::GroundTruth;
use crate::incarnation::Change;
use crate::server::{Server, has_entry};
use crate::{Blame, Fault};
use std::iter::successors;
use trace::states::{State, StateLog, Variable};
use trace::{Append, Entries as _, EntryTerms, Role};

pub(crate) fn check(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    if change.step.is_mixed {
        return None;
    }
    snapshot_index(server, truth, change)
        .or_else(|| removed(server, change))
        .or_else(|| added(server, change))
        .or_else(|| snapshot_bytes(server, change))
}

fn snapshot_index(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let (index, term) = after.log.start();
    let old = before.log.snapshot_index;
    if before.log.start() == (index, term) {
        return None;
    }
    if index < old {
        let fault = Fault::new("snapshot-goes-back", Blame::Decision(Variable::SnapshotIndex));
        return Some(fault.number("from", old).number("to", index));
    }
    let own_term = before.log.term_at(index);
    if server.snapshots_received.contains(&(index, term)) {
        // Rules 6 and 7 of InstallSnapshot: the entries after the snapshot may stay only if the log
        // has the snapshot's last entry.
        let keeps = own_term != Some(term) && after.log.last() > index;
        let fault = Fault::new("snapshot-keeps-entries", Blame::Decision(Variable::Log));
        return keeps.then(|| fault.number("index", index).log("log", &before.log));
    }
    let fault = |id| Fault::new(id, Blame::Value(Variable::SnapshotIndex)).number("index", index);
    let taken = &server.snapshots_taken;
    // The index must be one that the service has named, unless the test records none, or the
    // service numbers its commands differently.
    let may_be_taken = taken.is_empty() || taken.contains(&index) || truth.may_renumber;
    // The server's own entry shows the right term only if the server has committed it.
    let true_term = own_term.filter(|_| index <= after.commit).or(truth.committed_term(index));
    match true_term {
        Some(own) if own != term => {
            Some(fault("snapshot-term").number("term", term).number("entry_term", own))
        }
        Some(_) if own_term == Some(term) && may_be_taken => None,
        _ => Some(fault("snapshot-from-nowhere")),
    }
}

/// Returns the first index after the snapshot at which two logs differ.
fn first_change(before: &StateLog, after: &StateLog) -> u64 {
    let end = before.last().min(after.last()).saturating_add(1);
    let first = before.first_difference(after).unwrap_or(end);
    first.max(after.snapshot_index.saturating_add(1))
}

/// A request that conflicts at its previous entry may remove that entry and all after it.
fn removed(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let first = first_change(&before.log, &after.log);
    let (index, term) = after.log.start();
    let removes_nothing = first > before.log.last();
    // Rule 7 of InstallSnapshot discards a log that lacks the snapshot's last entry.
    let may_discard_log = !has_entry(before, index, term);
    if removes_nothing || may_discard_log {
        return None;
    }
    let appends = server.appends_during(change);
    let conflicts = |append: &Append| {
        append.term == after.term
            && before.log.first_difference(append).is_some_and(|conflict| conflict <= first)
    };
    if appends.iter().any(conflicts) {
        return None;
    }
    let id = match appends.first() {
        _ if index > before.log.snapshot_index => "snapshot-drops-entries",
        Some(append) if append.term < after.term => return Some(stale(append, after)),
        Some(_) => "removes-without-conflict",
        None => "removes-unasked",
    };
    let fault = Fault::new(id, Blame::Decision(Variable::Log)).number("first", first);
    Some(fault.log("before", &before.log).log("after", &after.log))
}

/// Checks the entries that a step adds. A leader may create entries of its own term, and any other
/// entry must come from an AppendEntries of the server's term.
fn added(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let first = first_change(&before.log, &after.log);
    let adds_nothing = first > after.log.last();
    if adds_nothing {
        return None;
    }
    // One step may both win an election and append, or both append and step down.
    let leader = [after, before].into_iter().find(|state| state.role == Role::Leader);
    let are_own_entries =
        leader.is_some_and(|leader| after.log.runs_from(first).all(|run| run.term == leader.term));
    if are_own_entries {
        return None;
    }
    let appends = server.appends_during(change);
    if requests_explain(server, &appends, first, after) {
        return None;
    }
    // The step is wrong, and only the diagnosis is left to choose. A leader also appends without
    // a request, so blame a request on a leader only if its step handles a message.
    let may_blame_request = leader.is_none() || server.message_of(change).is_some();
    Some(match appends.first().filter(|_| may_blame_request) {
        Some(append) if append.term < after.term => stale(append, after),
        Some(append) => wrong_entries(append, before, after),
        None => {
            let id = if leader.is_some() { "appends-other-term" } else { "appends-as-follower" };
            let fault = Fault::new(id, Blame::Decision(Variable::Log));
            fault.number("first", first).number("term", after.term)
        }
    })
}

/// Whether a chain of requests brings all of a state's entries from index `first` on. The chain
/// begins with one of `pending`, the requests that the step may be handling.
fn requests_explain(server: &Server, pending: &[Append], first: u64, state: &State) -> bool {
    // A server may keep a request that came too early, and append it after the one before it.
    let recent = server.requests.iter().filter_map(|request| Append::of(request.fact));
    let recent: Vec<Append> = recent.collect();
    let first_end = last_brought(pending, first - 1, state);
    let ends = successors(first_end, |end| last_brought(&recent, *end, state));
    ends.last().is_some_and(|end| end >= state.log.last())
}

/// Returns the last entry that one of these requests brings to a state's log after an index.
fn last_brought(appends: &[Append], index: u64, state: &State) -> Option<u64> {
    let brings = |append: &&Append| {
        append.term == state.term
            && (append.first()..append.last()).contains(&index)
            && state.log.first_difference(*append).is_none()
    };
    appends.iter().filter(brings).map(Append::last).max()
}

fn stale(append: &Append, state: &State) -> Fault {
    let fault = Fault::new("stale-request-changes-log", Blame::Decision(Variable::Log));
    fault.number("old", append.term).number("term", state.term)
}

/// Describes what a server has made of a request of its term, if that is not what it should.
pub(crate) fn wrong_entries(append: &Append, before: &State, after: &State) -> Fault {
    if !has_entry(before, append.previous_index, append.previous_term) {
        return Fault::new("previous-entry-lacking", Blame::Reply(Variable::Log))
            .number("index", append.previous_index)
            .number("term", append.previous_term)
            .log("log", &before.log);
    }
    Fault::new("wrong-entries", Blame::Value(Variable::Log))
        .log("before", &before.log)
        .log("after", &after.log)
        .log("wanted", &merged(&before.log, append))
}

/// Returns the log after rules 3 and 4 of AppendEntries.
fn merged(log: &StateLog, append: &Append) -> StateLog {
    let conflict = log.first_difference(append).unwrap_or(u64::MAX);
    let kept = conflict.saturating_sub(1).min(log.last()).max(log.snapshot_index);
    let mut terms = EntryTerms::new();
    for run in log.runs_from(0).skip(1).filter(|run| run.first <= kept) {
        terms.push(run.term, run.last.min(kept) - run.first + 1);
    }
    for run in append.carried_runs().filter(|run| run.last > kept) {
        terms.push(run.term, run.last - kept.max(run.first - 1));
    }
    StateLog { terms, ..*log }
}

/// Only Lab 2 records the snapshots that a service takes. Their bytes differ exactly if their
/// indexes do, which is not true of other services.
fn snapshot_bytes(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let index = after.log.snapshot_index;
    let snapshot = after.snapshot?;
    let has_moved = index > before.log.snapshot_index;
    let is_same = before.snapshot == Some(snapshot);
    let is_lab_2 = !server.snapshots_taken.is_empty() || server.delivered > 0;
    let fault = match (has_moved, is_same) {
        (true, true) if is_lab_2 || snapshot.bytes() == 0 => {
            Fault::new("snapshot-stays", Blame::Missing(Variable::Snapshot))
        }
        (false, false) if is_lab_2 && before.snapshot.is_some_and(|old| old.bytes() > 0) => {
            Fault::new("snapshot-replaced", Blame::Decision(Variable::Snapshot))
        }
        _ => return None,
    };
    Some(fault.number("index", index))
}
