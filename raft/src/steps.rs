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

use crate::log::{Entry, Log};
use crate::message::{AppendEntries, AppendOutcome, RequestVote, RequestVoteReply};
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
    assert_eq!(leader.log.last(), last, "does not apply to this design: a leader appends a no-op");
    leader
}

fn win_election(mut state: State) -> State {
    let now = Instant::now();
    let term = state.start_election(now).term;
    for voter in state.me.others(state.servers) {
        state.on_vote_reply(voter, term, &RequestVoteReply { term, granted: true }, now);
    }
    assert!(state.is_leader(), "a candidate with all votes must lead");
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

/// Returns the leader's next message to a peer, and advances the clock until it is due.
fn await_message(leader: &mut State, peer: ServerId, now: &mut Instant) -> Outbound {
    for _ in 0..1000 {
        match leader.next_message(peer, *now) {
            Decision::Act(outbound) => return outbound,
            Decision::WaitUntil(due) => *now = due.max(*now + Duration::from_millis(1)),
            Decision::Wait => panic!("a leader must wait for its next heartbeat, not forever"),
        }
    }
    panic!("the leader keeps waiting, and sends nothing")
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
    let mut request = append_entries_in(&heartbeat).expect("a new leader sends a heartbeat");
    request.previous_index = Index(previous.0);
    request.previous_term = Term(previous.1);
    request.entries = entries(previous.0, terms);
    request.leader_commit = Index(commit);
    state.on_append_entries(request, Instant::now()).outcome
}

/// Delivers this many of the leader's messages, and their replies. Stops at a message that is not
/// an AppendEntries, and returns it.
fn exchange(leader: &mut State, peer: &mut State, messages: usize) -> Option<Outbound> {
    let mut now = Instant::now();
    for _ in 0..messages {
        let outbound = await_message(leader, peer.me, &mut now);
        let Some(request) = append_entries_in(&outbound) else { return Some(outbound) };
        let reply = peer.on_append_entries(request, now);
        leader.on_append_reply(peer.me, &outbound.sent, Some(reply), now);
    }
    None
}
