//! The rules for what a server leaves undone. It may do a thing in a later step, or on another
//! thread, so a duty counts only if it stays open for a long time, or after many messages.

use crate::ground_truth::GroundTruth;
use crate::incarnation::Change;
use crate::server::{Found, Reply, Server};
use crate::{Blame, Fault};
use course::{SortedMap, SortedSet};
use trace::states::{State, Variable};
use trace::{Append, Entries as _, Fact, Role};

/// A late thread waits at most 30 ms at one point, and a slow disk takes 10 ms.
const SECONDS_FOR_A_REPLY: f64 = 0.25;

/// A design may look at its commit index only when a heartbeat is due.
const SECONDS_FOR_A_COMMIT: f64 = 0.5;

/// A peer is stuck after this many replies without an effect, if they take this long.
const USELESS_REPLIES: (usize, f64) = (6, 0.5);

/// A leader that answers each reply with a request may send this many in almost no time.
const MANY_USELESS_REPLIES: usize = 200;

#[derive(Debug, Default)]
pub(crate) struct Duties<'r> {
    open: Vec<Duty<'r>>,
    /// The term and the voter of each vote that a step has handled.
    counted_votes: SortedSet<(u64, usize)>,
    /// For each variable of a peer: the replies in a row that have not moved it.
    useless_replies: SortedMap<Variable, UselessReplies<'r>>,
}

#[derive(Debug)]
struct UselessReplies<'r> {
    first: Change<'r>,
    /// The last call that had been sent by then. A pipeline may ignore the replies to all of these.
    last_call: u64,
    count: usize,
}

/// A step that handles a reply.
#[derive(Debug, Clone, Copy)]
struct Handling<'r> {
    change: Change<'r>,
    reply: Reply<'r>,
    /// The last call that the server has sent.
    last_call: u64,
}

#[derive(Debug)]
struct Duty<'r> {
    /// The step from which it is due.
    change: Change<'r>,
    task: Task,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Task {
    AdoptTerm(u64),
    /// With this many votes of so many members.
    Lead(u64, u64),
    Commit(u64),
}

/// Returns a fault if a candidate that has long had its majority stands again. A server without
/// peers causes no event in between, at which the duty could be found overdue.
pub(crate) fn abandoned<'r>(
    server: &Server<'r>,
    truth: &GroundTruth,
    change: Change,
) -> Option<Found<'r>> {
    if change.after.role != Role::Candidate || change.after.term == change.before.term {
        return None;
    }
    let overdue = server.duties.overdue(change.step.at, truth);
    overdue.filter(|found| found.fault.blame == Blame::Missing(Variable::Role))
}

/// Updates the duties after a step. Returns a fault if a peer is stuck.
pub(crate) fn on_step<'r>(
    server: &mut Server<'r>,
    truth: &GroundTruth,
    change: Change<'r>,
) -> Option<Found<'r>> {
    let state = change.after;
    let reply = change.step.handles.and_then(|event| server.replies.get(&event)).copied();
    let reply = reply.filter(|reply| reply.request.term() == state.term);
    let duties = &mut server.duties;
    duties.open.retain(|duty| duty.is_open_in(state));
    if let Some(Reply { from, fact: Fact::Vote { granted: true, .. }, .. }) = reply {
        duties.counted_votes.insert((state.term, from));
    }
    let later = reply.map(|reply| reply.fact.term()).filter(|term| *term > state.term);
    let tasks = [
        // A server that was removed may be in a later term.
        later.filter(|_| !truth.members.may_change()).map(Task::AdoptTerm),
        duties.election_won(server.me, truth, state),
        committable(server.me, truth, state),
    ];
    for task in tasks.into_iter().flatten() {
        let duty = Duty { change, task };
        if duty.is_open_in(state) && duties.open.iter().all(|open| open.task != task) {
            duties.open.push(duty);
        }
    }
    if state.role != Role::Leader {
        duties.useless_replies.clear();
        return None;
    }
    let reply = reply.filter(|_| later.is_none())?;
    duties.on_reply(Handling { change, reply, last_call: server.last_call }, truth)
}

/// Returns the last entry that the leader's own matchIndex lets it commit.
fn committable(me: usize, truth: &GroundTruth, state: &State) -> Option<Task> {
    let indexes = state.matched.iter().map(|(_, index)| *index).chain([state.log.last()]);
    // Figure 2's last rule for leaders: a majority has the entry, and it is of the current term.
    let is_ready = |index: &u64| {
        let has = |peer| peer == me || state.match_of(peer).is_some_and(|own| own >= *index);
        *index > state.commit
            && state.log.term_at(*index) == Some(state.term)
            && truth.is_majority(state, has) == Some(true)
    };
    indexes.filter(is_ready).max().map(Task::Commit)
}

impl Duty<'_> {
    fn is_open_in(&self, state: &State) -> bool {
        state.term == self.change.after.term
            && state.members == self.change.after.members
            && match self.task {
                Task::AdoptTerm(_) => state.role != Role::Follower,
                Task::Lead(..) => state.role == Role::Candidate,
                Task::Commit(index) => state.role == Role::Leader && state.commit < index,
            }
    }

    fn fault(&self) -> Fault {
        let state = self.change.after;
        match self.task {
            Task::AdoptTerm(later) => {
                Fault::new("reply-term-ignored", Blame::Missing(Variable::Term))
                    .number("later", later)
            }
            Task::Lead(count, of) => {
                Fault::new("majority-does-not-lead", Blame::Missing(Variable::Role))
                    .number("count", count)
                    .number("of", of)
            }
            Task::Commit(index) => Fault::new("commit-stays", Blame::Missing(Variable::Commit))
                .number("index", index)
                .number("commit", state.commit),
        }
        .number("term", state.term)
    }
}

impl<'r> Duties<'r> {
    /// Returns a duty that has been open for too long.
    pub(crate) fn overdue(&self, now: f64, truth: &GroundTruth) -> Option<Found<'r>> {
        let is_overdue = |duty: &&Duty| {
            let since = duty.change.step.at;
            let time = match duty.task {
                Task::Commit(_) => SECONDS_FOR_A_COMMIT,
                _ => SECONDS_FOR_A_REPLY,
            };
            now > since + time && !truth.was_stalled(since, now)
        };
        self.open.iter().find(is_overdue).map(|duty| duty.fault().in_step(duty.change))
    }

    fn election_won(&self, me: usize, truth: &GroundTruth, state: &State) -> Option<Task> {
        if state.role != Role::Candidate || state.vote != Some(me) {
            return None;
        }
        let voted = |voter| voter == me || self.counted_votes.contains(&(state.term, voter));
        let (count, of) = truth.count(state, voted)?;
        (2 * count > of).then_some(Task::Lead(count, of))
    }

    /// Counts the replies in a row that should have moved the leader's nextIndex or matchIndex for
    /// a peer, and have not. Returns a fault, in the first of those steps, if there are too many.
    fn on_reply(&mut self, handling: Handling<'r>, truth: &GroundTruth) -> Option<Found<'r>> {
        match handling.reply.acknowledged() {
            None => self.on_refusal(handling, truth),
            Some(last) => self.on_acknowledgement(last, handling, truth),
        }
    }

    /// Figure 2: if AppendEntries fails because the logs differ, the leader lowers nextIndex.
    fn on_refusal(&mut self, handling: Handling<'r>, truth: &GroundTruth) -> Option<Found<'r>> {
        let Handling { change, reply, .. } = handling;
        let peer = reply.from;
        let state = change.after;
        let previous = Append::of(reply.request)?.previous_index;
        let next_index = state.next_of(peer)?;
        // A refusal may be older than what the peer has acknowledged since.
        let is_outdated = state.match_of(peer).is_some_and(|matched| matched >= previous);
        // Without the leader's term, a refusal may be meant for a leader that is out of date.
        let has_leaders_term = reply.fact.term() == state.term;
        let should_be_lower = !is_outdated && has_leaders_term && next_index > previous;
        let first = self.count_useless(Variable::Next(peer), should_be_lower, handling, truth)?;
        let fault = Fault::new("next-stays", Blame::Missing(Variable::Next(peer))).peer(peer);
        Some(fault.number("previous", previous).number("index", next_index).in_step(first))
    }

    /// Figure 2: if a peer has accepted the entries up to `last`, the leader raises matchIndex to
    /// `last`, and nextIndex beyond it.
    fn on_acknowledgement(
        &mut self,
        last: u64,
        handling: Handling<'r>,
        truth: &GroundTruth,
    ) -> Option<Found<'r>> {
        let Handling { change, reply, .. } = handling;
        let peer = reply.from;
        let state = change.after;
        let next = Variable::Next(peer);
        let matched = Variable::Match(peer);
        // A heartbeat need not move matchIndex, and a piece of a snapshot must not. So a snapshot
        // counts only once the peer really has its last entry.
        let shows_progress = match (Append::of(reply.request), reply.request) {
            (Some(append), _) => !append.entry_terms.is_empty(),
            (_, Fact::InstallSnapshot { last_term, .. }) => truth.has(peer, last, *last_term),
            _ => false,
        };
        let is_behind = |index: Option<u64>, wanted| {
            shows_progress && index.is_some_and(|index| index < wanted)
        };
        let is_next_behind = is_behind(state.next_of(peer), last.saturating_add(1));
        let is_match_behind = is_behind(state.match_of(peer), last);
        let next_stays = self.count_useless(next, is_next_behind, handling, truth);
        let match_stays =
            shows_progress.then(|| self.count_useless(matched, is_match_behind, handling, truth));
        let (first, id, variable) = match (match_stays.flatten(), next_stays) {
            (Some(first), _) => (first, "match-stays", matched),
            (None, Some(first)) => (first, "next-stays-behind", next),
            (None, None) => return None,
        };
        let fault = Fault::new(id, Blame::Missing(variable)).peer(peer);
        Some(fault.number("last", last).in_step(first))
    }

    /// Returns the first of the useless replies, if there are too many.
    fn count_useless(
        &mut self,
        variable: Variable,
        is_useless: bool,
        handling: Handling<'r>,
        truth: &GroundTruth,
    ) -> Option<Change<'r>> {
        let Handling { change, reply, last_call } = handling;
        let has_moved = change.before.changes(change.after).contains(&variable);
        // A peer whose saving thread is paused may answer the same for as long as the pause lasts.
        let since = self.useless_replies.get(&variable).map(|useless| useless.first.step.at);
        let was_stalled = since.is_some_and(|since| truth.was_stalled(since, change.step.at));
        if !is_useless || has_moved || was_stalled {
            self.useless_replies.remove(&variable);
            return None;
        }
        let first = UselessReplies { first: change, last_call, count: 1 };
        let useless = self.useless_replies.entry(variable).or_insert(first);
        useless.count += usize::from(reply.call > useless.last_call);
        let (few, seconds) = USELESS_REPLIES;
        let lasts = useless.count >= few && change.step.at >= useless.first.step.at + seconds;
        (lasts || useless.count >= MANY_USELESS_REPLIES).then_some(useless.first)
    }
}
