//! The rules for a reply: one of the states that the server had since the request must fit it.

use crate::doubts::Agreement;
use crate::elections::{is_up_to_date, vote_for_short_log};
use crate::ground_truth::GroundTruth;
use crate::group::candidates_end;
use crate::incarnation::IncarnationHistory;
use crate::logs::wrong_entries;
use crate::server::{Found, Request, Server, has_all, has_entry};
use crate::{Blame, Fault, Value};
use trace::states::{State, Variable};
use trace::{Append, Entries as _, Event, Fact, Role};

/// A server may refuse a few requests that match, for example while it installs a snapshot.
const MAX_NEEDLESS_REFUSALS: usize = 5;

/// A handler may leave its timer or its commit index to another thread, which needs less than this.
const SECONDS_FOR_ANOTHER_THREAD: f64 = 0.15;

/// A request and its reply.
struct Exchange<'r> {
    request: Request<'r>,
    /// The number of the reply's event, and its time.
    answered: u64,
    at: f64,
    history: &'r IncarnationHistory<'r>,
    /// The states since the request has arrived. Never empty.
    states: Vec<&'r State>,
    /// Those in the request's term.
    current: Vec<&'r State>,
}

/// `event` is that of the reply.
pub(crate) fn check<'r>(
    server: &mut Server<'r>,
    truth: &GroundTruth,
    (event, arrival): (&Event, u64),
    reply: &Fact,
    agreement: &mut Agreement,
) -> Vec<Found<'r>> {
    let answered = event.number;
    let request = server.requests.iter().rfind(|request| request.arrival == arrival);
    let Some(&request) = request else { return Vec::new() };
    if request.fact.kind().reply() != Some(reply.kind()) || *reply == Fact::Other {
        return Vec::new();
    }
    let states = server.history.states_between(request.arrived, answered);
    let term = request.fact.term();
    let current = states.iter().copied().filter(|state| state.term == term).collect();
    let at = event.at.as_secs_f64();
    let exchange = Exchange { request, answered, at, history: server.history, states, current };
    if !exchange.current.is_empty() {
        agreement.confirm(Variable::Term);
    }
    let fault = match *reply {
        Fact::Vote { granted: true, .. } => exchange.granted(server, truth, agreement),
        Fact::Vote { granted: false, .. } => exchange.refused_vote(server, truth),
        Fact::Appended { matched: true, .. } => exchange.matched(truth),
        Fact::Appended { .. } if event.what.denies() => exchange.denied(server, truth),
        Fact::Appended { .. } => None,
        _ => exchange.follows(truth),
    };
    let blame_step = |fault: Fault| {
        let found = fault.in_step(server.history.step_handling(request.arrived, answered));
        Found { handles: Some(request.arrived), ..found }
    };
    let fault = fault.filter(|_| !server.history.may_hide_states(request.arrived, answered));
    // Check the disk only if the state had what the reply claims. A fault of the timer, the commit
    // index or the role does not contradict the reply.
    let state_backs_reply = fault.as_ref().is_none_or(|fault| {
        matches!(fault.blame, Blame::Missing(Variable::Timer | Variable::Commit | Variable::Role))
    });
    let found = fault.map(blame_step);
    let unsaved = state_backs_reply.then(|| exchange.promise(server, truth, reply)).flatten();
    found.into_iter().chain(unsaved).collect()
}

/// Whether a state's log ends as a candidate's does.
fn has_end(state: &State, end: (u64, u64)) -> bool {
    (state.log.last_term(), state.log.last()) == end
}

impl<'r> Exchange<'r> {
    fn first(&self) -> &'r State {
        self.states[0]
    }

    fn last(&self) -> &'r State {
        self.states[self.states.len() - 1]
    }

    fn term(&self) -> u64 {
        self.request.fact.term()
    }

    /// Returns the fault of a server that says yes, but was never in the request's term.
    fn other_term(&self) -> Fault {
        let own = self.last().term;
        let fault = match own < self.term() {
            true => Fault::new("request-term-ignored", Blame::Missing(Variable::Term)),
            false => Fault::new("stale-request-accepted", Blame::Reply(Variable::Term)),
        };
        fault.number("asked", self.term()).number("term", own)
    }

    fn granted(
        &self,
        server: &Server,
        truth: &GroundTruth,
        agreement: &mut Agreement,
    ) -> Option<Fault> {
        let peer = self.request.from;
        let Some(first) = self.current.first() else { return Some(self.other_term()) };
        if !self.current.iter().any(|state| state.vote == Some(peer)) {
            let fault = match first.vote {
                None => Fault::new("vote-not-noted", Blame::Missing(Variable::Vote)),
                Some(other) => Fault::new("grants-second-vote", Blame::Reply(Variable::Vote))
                    .with("other", Value::Server(other)),
            };
            return Some(fault.peer(peer).number("term", self.term()));
        }
        agreement.confirm(Variable::Vote);
        let end = candidates_end(self.request.fact)?;
        // A vote that the server had cast before this request is only repeated, not decided again.
        let is_repeated = (self.first().term, self.first().vote) == (self.term(), Some(peer));
        if is_repeated || peer == server.me {
            return None;
        }
        if !self.states.iter().any(|state| is_up_to_date(end, state)) {
            return Some(vote_for_short_log(end, first, peer, Blame::Reply(Variable::Log)));
        }
        self.timer("vote-keeps-timer", truth)
    }

    /// A server that has a leader may ignore a candidate (6), but then it keeps its own term. Of
    /// two servers with equal logs, one may have priority, but not each over the other.
    fn refused_vote(&self, server: &Server, truth: &GroundTruth) -> Option<Fault> {
        let end = candidates_end(self.request.fact)?;
        // Another message may have brought the term, after this request was ignored.
        let step = self.history.step_handling(self.request.arrived, self.answered)?;
        let has_adopted = step.before.term < self.term() && step.after.term == self.term();
        let is_free = |state: &&State| state.vote.is_none() && is_up_to_date(end, state);
        let has_changed_once = self.states.len() == 2;
        let could_grant = has_adopted && has_changed_once && self.current.iter().all(is_free);
        // This records the refusal, so it must run only if the other conditions hold.
        let may_have_priority =
            || has_end(self.last(), end) && !truth.is_refusal_mutual(server.me, self.request.from);
        let is_needless = could_grant && !truth.members.may_change() && !may_have_priority();
        let fault = Fault::new("vote-refused", Blame::Reply(Variable::Vote));
        is_needless.then(|| {
            let (index, term) = (self.last().log.last(), self.last().log.last_term());
            fault.peer(self.request.from).number("own_index", index).number("own_term", term)
        })
    }

    fn matched(&self, truth: &GroundTruth) -> Option<Fault> {
        let append = Append::of(self.request.fact)?;
        let Some(last) = self.current.last() else { return Some(self.other_term()) };
        if !self.current.iter().any(|state| has_all(state, &append)) {
            return Some(wrong_entries(&append, self.first(), last));
        }
        // A follower may wait for the next request before it commits the entries of this one.
        let commit = append.commit.min(append.previous_index);
        let is_behind = |state: &State| state.commit.max(state.log.snapshot_index) < commit;
        let stays_behind = || {
            let later = self.history.changes_after(self.answered);
            let mut behind = later.take_while(|change| is_behind(change.after));
            behind.any(|change| self.is_long_after(change.step.at, truth))
        };
        if self.states.iter().all(|state| is_behind(state)) && stays_behind() {
            let fault = Fault::new("commit-not-adopted", Blame::Missing(Variable::Commit));
            return Some(fault.number("index", commit).number("commit", last.commit));
        }
        self.follows(truth)
    }

    fn denied(&self, server: &mut Server, truth: &GroundTruth) -> Option<Fault> {
        let append = Append::of(self.request.fact)?;
        let index = append.previous_index;
        let has_previous = |state: &&State| state.log.term_at(index) == Some(append.previous_term);
        // `Append` reads the term at index 0 as 0. A server may refuse any other term there.
        let is_term_as_sent = matches!(self.request.fact, Fact::AppendEntries { previous_term, .. }
            if *previous_term == append.previous_term);
        let is_needless = is_term_as_sent
            && self.last().term == append.term
            && self.states.iter().all(has_previous);
        server.needless_refusals += usize::from(is_needless);
        let fault = Fault::new("matching-entries-refused", Blame::Reply(Variable::Log));
        let fault = fault.number("index", index).number("term", append.previous_term);
        // To deny an entry that the server has acknowledged is wrong even the first time.
        let is_promised =
            server.promises.entry.is_some_and(|(last, ..)| (1..=last).contains(&index));
        let is_wrong = is_promised || server.needless_refusals > MAX_NEEDLESS_REFUSALS;
        (is_needless && is_wrong)
            .then(|| fault.log("log", &self.last().log))
            .or_else(|| self.follows(truth))
    }

    /// A request of a leader makes a server its follower, unless the request is stale.
    fn follows(&self, truth: &GroundTruth) -> Option<Fault> {
        if self.last().term < self.term() {
            return Some(self.other_term());
        }
        if self.last().term > self.term() {
            return None;
        }
        if self.current.iter().all(|state| state.role == Role::Candidate) {
            let fault = Fault::new("candidate-ignores-leader", Blame::Missing(Variable::Role));
            return Some(fault.number("term", self.term()).peer(self.request.from));
        }
        self.timer("leader-keeps-timer", truth).filter(|_| self.last().role == Role::Follower)
    }

    /// Whether a step comes too late to be the work of another thread on this request.
    fn is_long_after(&self, at: f64, truth: &GroundTruth) -> bool {
        at > self.at + SECONDS_FOR_ANOTHER_THREAD && !truth.was_stalled(self.at, at)
    }

    /// A design may reset its timer much later, for example when it elapses and a flag is set. So
    /// the reset is missing only if the timer stays until the server stands for election.
    fn timer(&self, id: &'static str, truth: &GroundTruth) -> Option<Fault> {
        let timer = self.first().timer?;
        if self.states.iter().any(|state| state.timer != Some(timer)) {
            return None;
        }
        let mut later = self.history.changes_after(self.answered);
        let next = later
            .find(|change| change.after.timer != Some(timer) || change.after.term > self.term())?;
        let stands = next.after.role == Role::Candidate && self.is_long_after(next.step.at, truth);
        stands.then(|| Fault::new(id, Blame::Missing(Variable::Timer)).peer(self.request.from))
    }

    /// Records what the reply promises, and checks that it can be on the disk.
    fn promise(
        &self,
        server: &mut Server<'r>,
        truth: &GroundTruth,
        reply: &Fact,
    ) -> Option<Found<'r>> {
        let term = self.term();
        let saved = server.saved;
        let unsaved = match (reply, Append::of(self.request.fact)) {
            (Fact::Vote { granted: true, .. }, _) => {
                let vote = self.request.from;
                server.promises.vote = server.promises.vote.max(Some((term, vote)));
                ((saved.term, saved.vote) != (term, Some(vote))).then_some(Variable::Vote)
            }
            (Fact::Appended { matched: true, .. }, Some(append)) => {
                server.needless_refusals = 0;
                let commit = append.commit.min(append.last());
                server.commit_told = server
                    .commit_told
                    .max(self.last().log.term_at(commit).map(|term| (commit, term)));
                let (index, entry_term) = (append.last(), append.last_term());
                let known = server.promises.entry;
                let is_more_up_to_date =
                    known.is_none_or(|(known, term, _)| (entry_term, index) > (term, known));
                if is_more_up_to_date {
                    server.promises.entry = Some((index, entry_term, self.answered));
                }
                let log = (!has_entry(saved, index, entry_term)).then_some(Variable::Log);
                log.or((saved.term < term).then_some(Variable::Term))
            }
            _ => None,
        };
        server.promises.term = server.promises.term.max(reply.term().min(self.last().term));
        // Once a later term is on the disk, the vote or the entries may have been replaced.
        let variable = unsaved.filter(|_| truth.persistence && saved.term <= term)?;
        Some(super::outputs::unsaved(server, variable, self.answered))
    }
}
