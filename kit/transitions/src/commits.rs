//! The rules for a step's changes of matchIndex, nextIndex, commitIndex and lastApplied.

use crate::ground_truth::GroundTruth;
use crate::incarnation::Change;
use crate::logs::wrong_entries;
use crate::server::{Server, has_all, has_entry};
use crate::{Blame, Fault};
use trace::states::{State, Variable};
use trace::{Append, Entries as _, Role};

pub(crate) fn check<'r>(
    server: &Server<'r>,
    truth: &GroundTruth,
    change: Change<'r>,
) -> Option<Fault> {
    if change.step.is_mixed {
        let has_led = change.before.role == Role::Leader && change.before.term == change.after.term;
        return commit_index(server, truth, change).filter(|_| has_led);
    }
    match_index(server, truth, change)
        .or_else(|| next_index(server, change))
        .or_else(|| commit_index(server, truth, change))
        .or_else(|| last_applied(change))
}

/// Whether a peer has a leader's log up to an index: it has said so, or it is true anyway.
fn peer_has(server: &Server, truth: &GroundTruth, state: &State, peer: usize, index: u64) -> bool {
    server.may_know_match(state, peer, index)
        || state.log.term_at(index).is_some_and(|term| truth.has(peer, index, term))
}

/// Finds a matchIndex that claims an entry which the peer does not have. The leader could then
/// commit that entry without a majority (5.3).
fn match_index<'r>(server: &Server<'r>, truth: &GroundTruth, change: Change<'r>) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let is_wrong = |&&(peer, index): &&(usize, u64)| {
        let is_new = before.term != after.term || before.match_of(peer) != Some(index);
        // Figure 2 starts matchIndex at 0. A start within the leader's snapshot does no harm,
        // because those entries are committed already.
        let is_harmless_start =
            before.match_of(peer).is_none() && index <= after.log.snapshot_index;
        // The leader's log has no term for a compacted entry, so use the committed entry's term.
        let has_compacted_entry =
            index < after.log.snapshot_index && truth.has_committed_entry(peer, index);
        let is_true = has_compacted_entry || peer_has(server, truth, after, peer, index);
        // A new leader may correct its first values before it sends its first AppendEntries.
        let is_used = || {
            let used = server.history.state_in_use(change);
            used.is_some_and(|used| used.match_of(peer) == Some(index))
        };
        peer != server.me && is_new && !is_harmless_start && !is_true && is_used()
    };
    let (peer, index) = *after.matched.iter().find(is_wrong)?;
    let fault = Fault::new("match-too-high", Blame::Value(Variable::Match(peer))).peer(peer);
    let acknowledged = server.acknowledged(after.term, peer);
    Some(
        fault
            .number("index", index)
            .number("acknowledged", acknowledged)
            .number("term", after.term),
    )
}

fn next_index<'r>(server: &Server<'r>, change: Change<'r>) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let last = after.log.last();
    let is_wrong = |&&(peer, index): &&(usize, u64)| {
        let is_new = before.next_of(peer) != Some(index);
        // nextIndex names an entry of the log, or the place just after the last one.
        let is_in_range = (1..=last.saturating_add(1)).contains(&index);
        let is_used = || {
            let used = server.history.state_in_use(change);
            used.is_some_and(|used| used.next_of(peer) == Some(index))
        };
        peer != server.me && is_new && !is_in_range && is_used()
    };
    let (peer, index) = *after.next.iter().find(is_wrong)?;
    let fault = Fault::new("next-outside-log", Blame::Value(Variable::Next(peer))).peer(peer);
    Some(fault.number("index", index).number("last", last))
}

fn commit_index(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    if after.commit < before.commit {
        // Rule 5 of AppendEntries sets commitIndex to min(leaderCommit, index of last new entry).
        // Read literally, it lowers commitIndex if the request ends before that index.
        let is_literal =
            |append: &Append| append.commit > before.commit && append.last() == after.commit;
        let fault = Fault::new("commit-goes-back", Blame::Value(Variable::Commit));
        let fault = fault.number("from", before.commit).number("to", after.commit);
        return (!server.appends_during(change).iter().any(is_literal)).then_some(fault);
    }
    // A snapshot contains only committed entries, so commitIndex may always rise to its index.
    if after.commit <= before.commit.max(after.log.snapshot_index) {
        return None;
    }
    let has_led = before.role == Role::Leader && before.term == after.term;
    match after.role == Role::Leader || has_led {
        true => leaders_commit(server, truth, change),
        // If the entry really is committed, it does not matter how a follower has learned that.
        false if truth.is_committed(after, after.commit) => None,
        false if completes_majority(server, truth, after) => None,
        false => followers_commit(server, change),
    }
}

/// An entry of an earlier term is safe if every server has it (5.4.2).
fn leaders_commit(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let index = after.commit;
    let Some(term) = after.log.term_at(index) else { return Some(beyond_log(after)) };
    // A message may have carried its sender's commitIndex, in a field that the kit cannot read.
    if index <= server.commit_heard && truth.is_committed(after, index) {
        return None;
    }
    let has_said =
        |index| move |peer| peer == server.me || server.may_know_match(after, peer, index);
    let has = has_said(index);
    if !truth.is_majority(after, has)? && !truth.is_majority(before, has)? {
        let (count, of) = truth.count(after, has)?;
        let fault = Fault::new("commits-minority", Blame::Decision(Variable::Commit));
        return Some(fault.number("index", index).number("count", count).number("of", of));
    }
    // A majority with a later entry of this term commits this one too.
    let own = after.log.runs_from(index).find(|run| run.term == after.term);
    let is_committed_indirectly = own.and_then(|own| truth.is_majority(after, has_said(own.first)));
    let (count, of) = truth.count(after, has)?;
    let fault = Fault::new("commits-earlier-term", Blame::Decision(Variable::Commit));
    let fault = fault.number("index", index).number("old", term).number("term", after.term);
    let is_on_every_server = count >= of;
    // Otherwise a later leader may still overwrite the entry, as in figure 8.
    let is_safe = term == after.term || is_committed_indirectly == Some(true) || is_on_every_server;
    (!is_safe).then_some(fault)
}

/// An entry of the present term is committed once a majority has it. Its leader has it anyway.
fn completes_majority(server: &Server, truth: &GroundTruth, state: &State) -> bool {
    let own = state.log.runs_from(state.commit).find(|run| run.term == state.term);
    let Some(own) = own.filter(|_| state.commit <= state.log.last()) else { return false };
    let index = own.first.max(state.commit);
    let has = |peer| peer == server.me || truth.has(peer, index, state.term);
    // This server and the leader make two, even if the leader's latest state lacks the entry.
    truth.count(state, has).is_some_and(|(count, members)| count.max(2) > members / 2)
}

fn followers_commit(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let index = after.commit;
    let appends = server.appends_during(change);
    // Rule 5 of AppendEntries: leaderCommit counts only up to the request's last entry.
    let allows = |append: &Append| {
        append.term == after.term
            && has_all(after, append)
            && append.commit.min(append.last()) >= index
    };
    // The service may install this snapshot later.
    let is_snapshot = server.snapshots_received.iter().any(|(last, _)| *last == index);
    // Another thread may adopt the commit index after the reply.
    let is_known = server
        .commit_told
        .is_some_and(|(told, term)| told >= index && has_entry(after, told, term));
    if is_snapshot || is_known || appends.iter().any(allows) {
        return None;
    }
    let fault = |id, blame| Fault::new(id, blame).number("index", index);
    let decision = Blame::Decision(Variable::Commit);
    Some(match appends.first().filter(|append| append.term == after.term) {
        Some(append) if !has_entry(after, append.previous_index, append.previous_term) => {
            fault("commits-without-match", decision).number("previous", append.previous_index)
        }
        Some(append) if !has_all(after, append) => wrong_entries(append, before, after),
        Some(append) => fault("commits-too-far", Blame::Value(Variable::Commit))
            .number("commit", append.commit)
            .number("last", append.last()),
        None => fault("commits-unasked", decision).number("term", after.term),
    })
}

fn beyond_log(state: &State) -> Fault {
    let fault = Fault::new("commits-beyond-log", Blame::Value(Variable::Commit));
    fault.number("index", state.commit).number("last", state.log.last())
}

fn last_applied(change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let fault = |id| Fault::new(id, Blame::Value(Variable::Applied)).number("to", after.applied);
    if after.applied < before.applied {
        return Some(fault("applied-goes-back").number("from", before.applied));
    }
    let is_ahead = after.applied > after.commit.max(after.log.snapshot_index).max(before.applied);
    is_ahead.then(|| fault("applied-beyond-commit").number("commit", after.commit))
}
