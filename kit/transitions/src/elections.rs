//! The rules for a step's changes of currentTerm, votedFor, the role and the election timer.

use crate::ground_truth::GroundTruth;
use crate::group::candidates_end;
use crate::incarnation::Change;
use crate::server::Server;
use crate::{Blame, Fault, Value};
use trace::states::{State, Variable};
use trace::{Entries as _, Fact, Role};

/// A leader that a majority has answered within this time has no reason to stand again.
const RECENT_SECONDS: f64 = 0.15;

pub(crate) fn check(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    let Change { before, after, step } = change;
    if after.term < before.term {
        let fault = Fault::new("term-goes-back", Blame::Decision(Variable::Term));
        return Some(fault.number("from", before.term).number("to", after.term));
    }
    // A mixed step may be a part of a transition, or several. A new leader still needs its votes.
    if step.is_mixed {
        return new_leader(server, truth, change).filter(|_| before.role != Role::Leader);
    }
    let term = match after.term > before.term {
        true if adopts(server, change) => adopted_term(server, change),
        true => own_term(server, truth, change),
        false => second_vote(server, change),
    };
    term.or_else(|| new_vote(server, change))
        .or_else(|| new_leader(server, truth, change))
        .or_else(|| reset_by_refusal(server, change))
}

/// Whether a step's later term comes from a message, and not from an election of its own.
fn adopts(server: &Server, change: Change) -> bool {
    let Change { before, after, .. } = change;
    let handles_new_term =
        server.message_of(change).is_some_and(|message| message.term() == after.term);
    let has_seen_new_term = server.terms_seen.contains(&after.term);
    // An election adds one to the server's term, or to a term that the same step has adopted.
    let may_be_own_election =
        after.term == before.term + 1 || server.terms_seen.contains(&(after.term - 1));
    // Some views show a candidate as a follower, but a candidate has voted for itself.
    let is_follower = after.role == Role::Follower && after.vote != Some(server.me);
    // A message that is not in the paper may contain any term, which the kit cannot read.
    let may_have_unseen_term = server.has_other_messages;
    handles_new_term
        || (has_seen_new_term && (is_follower || !may_be_own_election))
        || (may_have_unseen_term && is_follower)
}

fn adopted_term(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    if after.role != Role::Follower {
        let fault = Fault::new("later-term-keeps-role", Blame::Missing(Variable::Role));
        return Some(fault.number("term", after.term));
    }
    let vote = after.vote.filter(|_| after.vote == before.vote)?;
    let requests = server.requests_during(change);
    let mut from_peer = requests.iter().filter(|request| request.from == vote);
    // votedFor may keep its value if the same peer earns the vote again, or leads the new term.
    let is_new_vote = from_peer.any(|request| {
        request.fact.term() == after.term
            && candidates_end(request.fact).is_none_or(|end| is_up_to_date(end, before))
    });
    let fault = Fault::new("later-term-keeps-vote", Blame::Missing(Variable::Vote));
    (!is_new_vote).then(|| fault.number("term", after.term).number("old", before.term).peer(vote))
}

/// Checks a step that raises the term without a message, and so must start an election (5.2).
fn own_term(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    let Change { before, after, step } = change;
    let fault = |id, blame| Some(Fault::new(id, blame).number("term", after.term));
    let has_answered_recently = |peer| {
        peer == server.me || server.has_answered_since(before.term, peer, step.at - RECENT_SECONDS)
    };
    let leads_active_majority = before.role == Role::Leader
        && truth.is_majority(before, has_answered_recently) == Some(true);
    match (after.role, after.vote == Some(server.me)) {
        // A message of the solution's own may have asked for the election.
        _ if leads_active_majority && !server.has_other_messages => {
            fault("leader-stands", Blame::Decision(Variable::Term))
        }
        (Role::Follower, false) => fault("term-from-nowhere", Blame::Value(Variable::Term)),
        (_, false) => fault("no-own-vote", Blame::Missing(Variable::Vote)),
        (Role::Follower, true) if truth.shows_candidates => {
            fault("stands-as-follower", Blame::Missing(Variable::Role))
        }
        (_, true) => None,
    }
}

/// Setting votedFor to the term's leader is harmless: nobody else can win that term.
fn second_vote(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let first = before.vote.filter(|_| after.vote != before.vote)?;
    let blame = Blame::Decision(Variable::Vote);
    let fault = match after.vote {
        Some(second) if is_leader(server, change, second) => return None,
        Some(second) => Fault::new("second-vote", blame).with("second", Value::Server(second)),
        None => Fault::new("vote-cleared", blame),
    };
    Some(fault.number("term", after.term).peer(first))
}

/// Whether the step may be handling a leader's request from this peer, in the step's final term.
fn is_leader(server: &Server, change: Change, peer: usize) -> bool {
    server.requests_during(change).iter().any(|request| {
        request.from == peer
            && request.fact.term() == change.after.term
            && candidates_end(request.fact).is_none()
    })
}

fn new_vote(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    let is_new = (after.term, after.vote) != (before.term, before.vote);
    let vote = after.vote.filter(|vote| is_new && *vote != server.me)?;
    if is_leader(server, change, vote) {
        return None;
    }
    let requests = server.requests_during(change);
    let own = requests.iter().filter(|request| request.from == vote);
    let own = own.filter(|request| request.fact.term() == after.term);
    let blame = Blame::Decision(Variable::Vote);
    match own.filter_map(|request| candidates_end(request.fact)).max() {
        None => Some(Fault::new("vote-unasked", blame).number("term", after.term).peer(vote)),
        Some(end) if is_up_to_date(end, before) || is_up_to_date(end, after) => None,
        Some(end) => Some(vote_for_short_log(end, before, vote, blame)),
    }
}

pub(crate) fn vote_for_short_log(end: (u64, u64), own: &State, peer: usize, blame: Blame) -> Fault {
    let (term, index) = end;
    Fault::new("vote-for-short-log", blame)
        .peer(peer)
        .number("index", index)
        .number("term", term)
        .number("own_index", own.log.last())
        .number("own_term", own.log.last_term())
}

/// Whether a log with this last term and index is at least as up to date as the state's (5.4.1).
pub(crate) fn is_up_to_date(end: (u64, u64), state: &State) -> bool {
    end >= (state.log.last_term(), state.log.last())
}

fn new_leader(server: &Server, truth: &GroundTruth, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    if after.role != Role::Leader || (before.role, before.term) == (Role::Leader, after.term) {
        return None;
    }
    let voted = |voter| voter == server.me || server.votes.contains(&(after.term, voter));
    // The step may also change the members, so a majority of the old or the new ones is enough.
    if truth.is_majority(after, voted)? || truth.is_majority(before, voted)? {
        return None;
    }
    let (count, of) = truth.count(after, voted)?;
    let fault = Fault::new("leads-without-majority", Blame::Decision(Variable::Role));
    Some(fault.number("term", after.term).number("count", count).number("of", of))
}

/// A later term may reset the timer, as in etcd. A ticker that owns the state may reset it in the
/// same step, but then the term changes too.
fn reset_by_refusal(server: &Server, change: Change) -> Option<Fault> {
    let Change { before, after, .. } = change;
    if before.changes(after) != [Variable::Timer] || after.role == Role::Leader {
        return None;
    }
    let blame = Blame::Decision(Variable::Timer);
    let message = server.message_of(change)?;
    // A handler may accept a request in one critical section, and reset the timer in the next.
    let mut states = server.history.states_between(change.step.handles?, change.step.until + 1);
    states.retain(|state| state.term == message.term());
    match *message {
        Fact::AppendEntries { term, .. } | Fact::InstallSnapshot { term, .. } => {
            let fault = Fault::new("stale-request-resets-timer", blame);
            (term < after.term && states.is_empty()).then(|| fault.number("term", after.term))
        }
        Fact::RequestVote { candidate, .. } => {
            let is_granted =
                states.iter().any(|state| state.vote == usize::try_from(candidate).ok());
            (!is_granted).then(|| Fault::new("refused-vote-resets-timer", blame))
        }
        _ => None,
    }
}
