//! What one incarnation has been told so far, and what it has promised.

use crate::duties::Duties;
use crate::incarnation::{Change, IncarnationHistory};
use crate::waits::Waits;
use crate::{Departure, Fault};
use course::{SortedMap, SortedSet, sorted};
use trace::states::State;
use trace::{Append, Entries as _, Fact};

/// A request that has arrived.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Request<'r> {
    /// The number of its event.
    pub(crate) arrived: u64,
    /// The number that its answer names.
    pub(crate) arrival: u64,
    pub(crate) answered: Option<u64>,
    pub(crate) from: usize,
    pub(crate) fact: &'r Fact,
}

/// A reply that was delivered.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Reply<'r> {
    /// The number of its call.
    pub(crate) call: u64,
    pub(crate) from: usize,
    pub(crate) request: &'r Fact,
    pub(crate) fact: &'r Fact,
}

/// A fault, and where it is.
#[derive(Debug)]
pub(crate) struct Found<'r> {
    pub(crate) fault: Fault,
    pub(crate) change: Option<Change<'r>>,
    /// The message that was handled, if that is not the step's.
    pub(crate) handles: Option<u64>,
}

#[derive(Debug)]
pub(crate) struct Server<'r> {
    /// Its number in the group.
    pub(crate) me: usize,
    pub(crate) history: &'r IncarnationHistory<'r>,
    /// The state after its last step.
    pub(crate) state: &'r State,
    /// The latest state that can be on its disk.
    pub(crate) saved: &'r State,
    /// The numbers of the events in which it has saved.
    pub(crate) saves: Vec<u64>,
    /// The requests that it may still be handling.
    pub(crate) requests: Vec<Request<'r>>,
    /// The replies, by the numbers of their events.
    pub(crate) replies: SortedMap<u64, Reply<'r>>,
    pub(crate) terms_seen: SortedSet<u64>,
    /// Whether it has received a message of the solution's own, which may contain any term.
    pub(crate) has_other_messages: bool,
    /// The number of the last call that it has sent.
    pub(crate) last_call: u64,
    /// The index and the term of each snapshot that a leader has sent, whole or in part.
    pub(crate) snapshots_received: SortedSet<(u64, u64)>,
    /// Those that it has answered as installed, each with the event in which the request arrived.
    pub(crate) snapshots_confirmed: SortedMap<(u64, u64), u64>,
    /// The indexes of the snapshots that its service has taken, if the test records that.
    pub(crate) snapshots_taken: SortedSet<u64>,
    /// The term and the voter of each vote that it has received.
    pub(crate) votes: SortedSet<(u64, usize)>,
    /// For each term and peer: the last entry that the peer has acknowledged, and when it answered.
    acknowledged: SortedMap<(u64, usize), (u64, f64)>,
    /// For each term and peer: the state in that term which the peer's messages may have told.
    pub(crate) heard: SortedMap<(u64, usize), &'r State>,
    /// The highest commit index that the sender of any message had.
    pub(crate) commit_heard: u64,
    /// The term and the index of each command that it has accepted from the test.
    pub(crate) commands: SortedSet<(u64, u64)>,
    /// The index and the term of the last entry that an accepted request has committed.
    pub(crate) commit_told: Option<(u64, u64)>,
    /// The last index that its service has received.
    pub(crate) delivered: u64,
    /// How many requests in a row it has refused although it had their previous entries.
    pub(crate) needless_refusals: usize,
    pub(crate) promises: Promises,
    pub(crate) duties: Duties<'r>,
    pub(crate) waits: Waits,
}

/// What must survive a crash, because a message has relied on it.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Promises {
    pub(crate) term: u64,
    /// The term and the candidate.
    pub(crate) vote: Option<(u64, usize)>,
    /// The index and the term of an entry, and the event that has acknowledged it.
    pub(crate) entry: Option<(u64, u64, u64)>,
}

impl<'r> Server<'r> {
    pub(crate) fn new(me: usize, history: &'r IncarnationHistory<'r>) -> Server<'r> {
        Server {
            me,
            history,
            state: history.start,
            saved: history.start,
            saves: Vec::new(),
            requests: Vec::new(),
            replies: SortedMap::new(),
            terms_seen: SortedSet::new(),
            has_other_messages: false,
            last_call: 0,
            snapshots_received: SortedSet::new(),
            snapshots_confirmed: SortedMap::new(),
            snapshots_taken: SortedSet::new(),
            votes: SortedSet::new(),
            acknowledged: SortedMap::new(),
            heard: SortedMap::new(),
            commit_heard: 0,
            commands: SortedSet::new(),
            commit_told: None,
            delivered: 0,
            needless_refusals: 0,
            promises: Promises::default(),
            duties: Duties::default(),
            waits: Waits::default(),
        }
    }

    pub(crate) fn on_request(&mut self, request: Request<'r>) {
        // A step that began before an answer may end a little after it.
        const EVENTS_IN_A_STEP: u64 = 500;
        let is_old = |answered: u64| answered + EVENTS_IN_A_STEP < request.arrived;
        let current =
            self.history.steps.partition_point(|change| change.step.until < request.arrived);
        let began = self.history.steps.get(current).map_or(u64::MAX, |change| change.step.after);
        let is_over = |answered: u64| is_old(answered) && answered < began;
        self.requests.retain(|request| !request.answered.is_some_and(is_over));
        self.on_message(request.fact);
        if let Fact::InstallSnapshot { last_index, last_term, .. } = *request.fact {
            self.snapshots_received.insert((last_index, last_term));
        }
        self.requests.push(request);
    }

    /// `event` is that of the answer.
    pub(crate) fn on_answer(&mut self, event: u64, arrival: u64, answer: Option<&Fact>) {
        let request = self.requests.iter_mut().rfind(|request| request.arrival == arrival);
        let Some(request) = request else { return };
        request.answered = Some(event);
        if let Fact::InstallSnapshot { term, last_index, last_term, .. } = *request.fact
            && answer.is_some_and(|answer| *answer == Fact::Installed { term })
        {
            self.snapshots_confirmed.insert((last_index, last_term), request.arrived);
        }
    }

    pub(crate) fn on_reply(&mut self, event: u64, at: f64, reply: Reply<'r>) {
        self.on_message(reply.fact);
        self.replies.insert(event, reply);
        let term = reply.request.term();
        if let Fact::Vote { granted: true, .. } = reply.fact {
            self.votes.insert((term, reply.from));
        } else if let Some(index) = reply.acknowledged() {
            let known = self.acknowledged.entry((term, reply.from)).or_default();
            *known = (known.0.max(index), at);
        }
    }

    fn on_message(&mut self, fact: &Fact) {
        self.terms_seen.insert(fact.term());
        self.has_other_messages |= *fact == Fact::Other;
    }

    /// Returns the last entry that a peer has acknowledged in a term.
    pub(crate) fn acknowledged(&self, term: u64, peer: usize) -> u64 {
        self.acknowledged.get(&(term, peer)).map_or(0, |known| known.0)
    }

    /// Whether a leader in this state may have heard that a peer has its log up to an index. Any
    /// message can tell that, also a refusal.
    pub(crate) fn may_know_match(&self, state: &State, peer: usize, index: u64) -> bool {
        let heard = self.heard.get(&(state.term, peer)).zip(state.log.term_at(index));
        self.acknowledged(state.term, peer) >= index
            || heard.is_some_and(|(theirs, term)| has_entry(theirs, index, term))
    }

    /// Whether a peer has acknowledged anything in a term, at this time or later.
    pub(crate) fn has_answered_since(&self, term: u64, peer: usize, at: f64) -> bool {
        self.acknowledged.get(&(term, peer)).is_some_and(|known| known.1 >= at)
    }

    /// Returns the requests that were waiting for an answer during a step, its own first.
    pub(crate) fn requests_during(&self, change: Change) -> Vec<Request<'r>> {
        let is_open = |request: &Request| {
            request.answered.is_none_or(|answered| answered > change.step.after)
                || Some(request.arrived) == change.step.handles
        };
        let mut requests: Vec<Request> = self.requests.iter().copied().filter(is_open).collect();
        sorted::sort_by_key(&mut requests, |request| Some(request.arrived) != change.step.handles);
        requests
    }

    /// Like [`requests_during`](Server::requests_during), but only AppendEntries.
    pub(crate) fn appends_during(&self, change: Change) -> Vec<Append<'r>> {
        let requests = self.requests_during(change).into_iter();
        requests.filter_map(|request| Append::of(request.fact)).collect()
    }

    /// Returns the request or the reply that a step handles, and nothing else.
    pub(crate) fn message_of(&self, change: Change) -> Option<&'r Fact> {
        let event = change.step.handles.filter(|_| !change.step.is_mixed)?;
        let request = self.requests.iter().find(|request| request.arrived == event);
        request.map(|request| request.fact).or_else(|| Some(self.replies.get(&event)?.fact))
    }

    /// Completes a fault that was found at this time.
    pub(crate) fn departure(&self, found: Found, event: u64, at: f64) -> Departure {
        let Found { fault, change, handles } = found;
        let server = self.history.incarnation.server;
        let owned =
            |change: Change| (change.step.clone(), change.before.clone(), change.after.clone());
        Departure {
            server,
            first_of_group: server - self.me,
            at: change.map_or(at, |change| change.step.at),
            fault,
            step: change.map(owned),
            is_cut_short: false,
            handles: handles.or_else(|| change?.step.handles),
            shown: event..=event,
            state: self.state.clone(),
            last_state: Some(self.history.last_state().clone()),
        }
    }
}

impl Reply<'_> {
    /// Returns the last entry that the peer says it has, if it has accepted the request.
    pub(crate) fn acknowledged(&self) -> Option<u64> {
        match (self.request, self.fact) {
            (request, Fact::Appended { matched: true, .. }) => Some(Append::of(request)?.last()),
            (Fact::InstallSnapshot { term, last_index, .. }, reply) => {
                (reply.term() <= *term).then_some(*last_index)
            }
            _ => None,
        }
    }
}

impl Fault {
    /// Blames a step, or none.
    pub(crate) fn in_step<'r>(self, change: impl Into<Option<Change<'r>>>) -> Found<'r> {
        Found { fault: self, change: change.into(), handles: None }
    }
}

/// Whether a state has an entry, in its log or under its snapshot.
pub(crate) fn has_entry(state: &State, index: u64, term: u64) -> bool {
    index < state.log.snapshot_index || state.log.term_at(index) == Some(term)
}

/// Whether a state has the previous entry of a request, and all its entries.
pub(crate) fn has_all(state: &State, append: &Append) -> bool {
    state.log.last() >= append.last() && state.log.first_difference(append).is_none()
}
