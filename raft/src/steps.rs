//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p raft part_2a::step_3` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod network;
mod part_2a;
mod part_2b;
mod part_2c;
mod part_2d;
mod part_5a;

use std::time::{Duration, Instant};

use labrpc::step_test::{Case, without_panic};

use crate::log::{Entry, Log};
use crate::message::{
    AppendEntries, AppendEntriesReply, AppendOutcome, RequestVote, RequestVoteReply,
};
use crate::raft::Decision;
use crate::replication::{Outbound, PeerRequest};
use crate::state::State;
use crate::types::{Index, ServerId, Term};

/// Longer than any election timeout that passes the graded tests.
const LONG: Duration = Duration::from_secs(60);

/// Lets these tests compile if you have written your own threads, without `Raft::run_rule`. Rust
/// prefers a type's own function. This one does not run the rule.
#[allow(dead_code, reason = "the given threads have their own `run_rule`")]
trait WithoutRunRule {
    fn run_rule<T: Default>(&self, _: impl FnOnce(&mut State, Instant) -> T) -> T {
        T::default()
    }
}

impl WithoutRunRule for crate::Raft {}

/// Returns server `me` of three, a follower in `term` with an empty log.
fn follower(me: usize, term: u64) -> State {
    let mut state = State::new(ServerId(me), 3, Instant::now());
    state.term = Term(term);
    state
}

/// Returns a follower whose entries have these terms.
fn follower_with(me: usize, term: u64, terms: &[u64]) -> State {
    let mut state = follower(me, term);
    state.log = log_of(terms);
    state
}

/// Returns the server as the leader of its next term, with the same log.
fn elected(state: State) -> State {
    let last = state.log.last();
    let leader = win_election(state);
    // `make next` and `make finish` skip a test that ends with these words.
    assert!(leader.log.last() == last, "does not apply to this design: a leader appends a no-op");
    leader
}

fn win_election(mut state: State) -> State {
    let now = Instant::now();
    let term = state.start_election(now).term;
    let me = state.me;
    for voter in me.others(state.servers) {
        state.on_vote_reply(voter, term, &RequestVoteReply { term, granted: true }, now);
    }
    let case = Case::new(
        format!("{me} stands for election, and all other servers vote for it."),
        "No server becomes leader, so the cluster accepts no commands.",
    );
    case.require(state.is_leader(), "it does not lead", "it leads");
    state
}

/// Returns the request of a candidate whose last entry has this index and term.
fn vote_request(term: u64, candidate: usize, last: (u64, u64)) -> RequestVote {
    let last_log_index = Index(last.0);
    let last_log_term = Term(last.1);
    RequestVote { term: Term(term), candidate: ServerId(candidate), last_log_index, last_log_term }
}

fn grants(voter: &mut State, term: u64, candidate: usize, last: (u64, u64)) -> bool {
    voter.on_request_vote(&vote_request(term, candidate, last), Instant::now()).granted
}

fn entry(index: u64, term: u64) -> Entry {
    Entry { term: Term(term), command: format!("{index} of term {term}").into() }
}

/// Returns entries with these terms, which follow the index `previous`.
fn entries(previous: u64, terms: &[u64]) -> Vec<Entry> {
    (previous + 1..).zip(terms).map(|(index, term)| entry(index, *term)).collect()
}

fn log_of(terms: &[u64]) -> Log {
    let mut log = Log::new();
    for entry in entries(0, terms) {
        log.append(entry);
    }
    log
}

/// Returns the terms of the entries after the sentinel.
fn terms_of(log: &Log) -> Vec<u64> {
    (log.snapshot_index().0 + 1..=log.last().0).map(|at| log.entry(Index(at)).term.0).collect()
}

/// Returns the request, unless it is a snapshot.
#[allow(unreachable_patterns, clippy::match_wildcard_for_single_variants, reason = "any variants")]
fn append_entries_in(outbound: &Outbound) -> Option<AppendEntries> {
    match &outbound.request {
        PeerRequest::Entries(request) => Some(request.clone()),
        _ => None,
    }
}

/// Returns the first message of a leader without a snapshot.
fn first_request_in(outbound: &Outbound) -> AppendEntries {
    let case = Case::new(
        "A new leader, which has no snapshot, sends its first message to a peer.",
        "The peer gets a snapshot that does not exist, instead of the leader's entries.",
    );
    append_entries_in(outbound).unwrap_or_else(|| case.fail("another request", "an AppendEntries"))
}

/// Returns the leader's next message to a peer, and advances the clock until it is due.
fn await_message(leader: &mut State, peer: ServerId, now: &mut Instant) -> Outbound {
    let case = Case::new(
        format!("A leader calls `next_message` for {peer} until a message is due."),
        "A follower that hears no heartbeats starts an election, and deposes a working leader.",
    );
    for _ in 0..1000 {
        match leader.next_message(peer, *now) {
            Decision::Act(outbound) => return outbound,
            Decision::WaitUntil(due) => *now = due.max(*now + Duration::from_millis(1)),
            Decision::Wait => case.fail("`Wait`, without a deadline", "`WaitUntil`, or a message"),
        }
    }
    case.fail("`WaitUntil`, 1000 times in a row", "a message when that time has come")
}

/// Delivers an AppendEntries from S1 with entries of these terms after `previous` (index, term).
fn receive(
    state: &mut State,
    term: u64,
    previous: (u64, u64),
    terms: &[u64],
    commit: u64,
) -> AppendOutcome {
    let mut leader = win_election(follower(1, term - 1));
    let heartbeat = await_message(&mut leader, state.me, &mut Instant::now());
    let mut request = first_request_in(&heartbeat);
    request.previous_index = Index(previous.0);
    request.previous_term = Term(previous.1);
    request.entries = entries(previous.0, terms);
    request.leader_commit = Index(commit);
    handle(state, request, Instant::now()).outcome
}

/// Calls `on_append_entries`, and describes the request if that panics.
fn handle(state: &mut State, request: AppendEntries, now: Instant) -> AppendEntriesReply {
    let previous = (request.previous_index.0, request.previous_term.0);
    let terms: Vec<u64> = request.entries.iter().map(|entry| entry.term.0).collect();
    let last = state.log.last();
    let covered = state.log.snapshot_index();
    let situation = format!(
        "A follower's log has its sentinel at index {covered}, and ends at index {last}. It gets \
         entries of the terms {terms:?}, after the entry (index, term) = {previous:?}."
    );
    without_panic(situation, || state.on_append_entries(request, now))
}

/// Delivers this many of the leader's messages, and their replies. Stops at a message that is not
/// an AppendEntries, and returns it.
fn exchange(leader: &mut State, peer: &mut State, messages: usize) -> Option<Outbound> {
    let mut now = Instant::now();
    for _ in 0..messages {
        let outbound = await_message(leader, peer.me, &mut now);
        let Some(request) = append_entries_in(&outbound) else { return Some(outbound) };
        let reply = handle(peer, request, now);
        leader.on_append_reply(peer.me, &outbound.sent, Some(reply), now);
    }
    None
}
