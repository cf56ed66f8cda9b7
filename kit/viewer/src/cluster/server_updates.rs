//! What each event shows about the server that acts in it.

use super::MAX_TERM_OR_INDEX;
use trace::{Append, Entries, EventKind, Fact, Role, Server};

/// Called when the server with the number `own` sends this request.
pub(super) fn on_request_sent(it: &mut Server, fact: &Fact, own: usize, to: Option<usize>) {
    let term = fact.term();
    // A thread may send late what its server decided in an earlier term, or as a candidate.
    let is_elected = it.vote == Some(own) && it.role != Role::Candidate;
    let is_late = matches!(fact, Fact::RequestVote { .. }) && is_elected;
    if term < it.term || term == it.term && is_late || matches!(fact, Fact::Other) {
        return;
    }
    it.observe_term(term);
    let previous = match (Append::of(fact), fact) {
        (Some(append), _) => {
            it.become_leader();
            it.log.merge(&append);
            it.commit = it.commit.max(append.commit);
            append.previous_index
        }
        (_, Fact::InstallSnapshot { last_index, .. }) => {
            it.become_leader();
            *last_index
        }
        (_, Fact::RequestVote { last_index, last_term, .. }) => {
            (it.role, it.vote) = (Role::Candidate, Some(own));
            record_log_end(it, *last_index, *last_term);
            return;
        }
        _ => return,
    };
    if let Some(next) = to.and_then(|peer| it.next.get_mut(peer)) {
        *next = previous + 1;
    }
}

/// Called when a request for votes shows that the candidate's log ends with this entry.
fn record_log_end(it: &mut Server, index: u64, term: u64) {
    if it.log.term_at(index) == Some(term) {
        it.log.truncate_after(index);
    } else if index > 0 {
        it.log.truncate_after(index - 1);
        it.log.push(index, term);
    }
}

/// Called when the server gives this reply to this request. `first` is the first server of its
/// group. Returns whether the server has accepted the request as a leader's.
pub(super) fn on_reply_sent(it: &mut Server, request: &Fact, reply: &Fact, first: usize) -> bool {
    // A refusal may contain a lower term, which then means nothing.
    let accepts =
        matches!(reply, Fact::Vote { granted: true, .. } | Fact::Appended { matched: true, .. });
    it.observe_term(if accepts { request.term().max(reply.term()) } else { reply.term() });
    if request.term() < it.term {
        return false;
    }
    match (request, reply) {
        (Fact::RequestVote { candidate, .. }, Fact::Vote { granted: true, .. }) => {
            let candidate = usize::try_from(*candidate).ok();
            it.vote = candidate.and_then(|candidate| first.checked_add(candidate));
            return false;
        }
        (Fact::AppendEntries { .. }, Fact::Appended { matched, .. }) => {
            if let Some(append) = Append::of(request).filter(|_| *matched) {
                it.log.merge(&append);
                it.commit = it.commit.max(append.commit.min(append.last()));
            }
        }
        (Fact::InstallSnapshot { last_index, last_term, .. }, Fact::Installed { .. }) => {
            // The entries after the snapshot's last entry stay if that entry is in the log.
            if *last_index > it.snapshot && it.log.term_at(*last_index) != Some(*last_term) {
                it.log.start_at(*last_index, *last_term);
            }
        }
        _ => return false,
    }
    it.role = Role::Follower;
    true
}

/// Called when the server has refused this request in the request's own term, because it lacks the
/// previous entry. It may refuse an entry below its commit index although it has that entry.
///
/// `shown` is the end of the last request that the server accepted. If the server has lost an entry
/// beyond it, nothing shows that it still has the entries in between, so the log ends there.
pub(super) fn on_missing_previous_entry(it: &mut Server, request: &Fact, shown: Option<u64>) {
    let Some(Append { previous_index, previous_term, .. }) = Append::of(request) else { return };
    if it.log.term_at(previous_index) != Some(previous_term) {
        return;
    }
    match shown.filter(|shown| (it.log.first()..previous_index).contains(shown)) {
        Some(shown) if previous_index >= it.commit.max(it.snapshot.saturating_add(1)) => {
            it.log.truncate_after(shown);
        }
        _ if previous_index > it.commit => it.log.truncate_after(previous_index - 1),
        _ => {}
    }
}

/// Called when a reply says that a peer has everything that this request brought.
pub(super) fn on_acknowledged(it: &mut Server, request: &Fact, peer: usize) {
    let index = match (Append::of(request), request) {
        (Some(append), _) => append.last(),
        (_, Fact::InstallSnapshot { last_index, .. }) => *last_index,
        _ => return,
    };
    if let Some(matched) = it.matched.get_mut(peer) {
        *matched = index.max(*matched);
    }
}

/// Called when the server does something on its own.
pub(super) fn on_local_event(it: &mut Server, what: &EventKind) {
    match *what {
        EventKind::Crashed { .. } => it.is_up = false,
        EventKind::Saved { state_bytes, snapshot_bytes, .. } => {
            it.saved = (state_bytes, snapshot_bytes);
        }
        EventKind::Took { index, term, .. }
            if index.max(term) <= MAX_TERM_OR_INDEX && term >= it.term =>
        {
            it.observe_term(term);
            it.become_leader();
            if index > it.log.last() {
                it.log.push(index, term);
            }
        }
        EventKind::Applied { index, .. } => (it.commit, it.applied) = (it.commit.max(index), index),
        EventKind::Restored { index, .. } | EventKind::AppliedSnapshot { index, .. } => {
            (it.commit, it.applied, it.snapshot) = (it.commit.max(index), index, index);
        }
        EventKind::TookSnapshot { index, .. } => it.snapshot = index,
        EventKind::Said { term, leads, .. } if term >= it.term => {
            it.observe_term(term);
            match (leads, it.role) {
                (true, _) => it.become_leader(),
                (false, Role::Leader) => it.role = Role::Follower,
                _ => {}
            }
        }
        _ => {}
    }
}
