//! The steps of docs/2a-leader-election.md. Steps 5 and 9 also test `Raft::wake` from step 4.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread;

use crossbeam_channel::{Receiver, bounded, unbounded};
use labdisk::Persister;
use labrpc::{Network, Server, Simulation};

use super::*;
use crate::election::TickAction;
use crate::message::AppendEntriesReply;
use crate::raft::Raft;
use crate::state::RoleName;

/// The time within which the course wants a new leader.
const ELECTION: Duration = Duration::from_secs(5);

fn reply(candidate: &mut State, voter: usize, asked_in: u64, term: u64, granted: bool) {
    let reply = RequestVoteReply { term: Term(term), granted };
    candidate.on_vote_reply(ServerId(voter), Term(asked_in), &reply, Instant::now());
}

/// Returns S0 of this many servers, as a candidate in term 1.
fn candidate(servers: usize) -> State {
    let mut state = State::new(ServerId(0), servers, Instant::now());
    state.start_election(Instant::now());
    state
}

/// Starts S0 with its threads. S1 and S2 report each request that arrives. They reply only to
/// RequestVote, and only if they `vote`.
fn start_among_mocks(vote: bool) -> (Raft, Receiver<(usize, &'static str)>, Network) {
    let network = Network::new();
    let (report, reports) = unbounded();
    for peer in 1..3 {
        let (mut server, asked, told) = (Server::new(), report.clone(), report.clone());
        server.on(move |request: RequestVote| {
            let _ = asked.send((peer, "RequestVote"));
            thread::sleep(if vote { Duration::ZERO } else { LONG });
            RequestVoteReply { term: request.term, granted: true }
        });
        server.on(move |request: AppendEntries| {
            let _ = told.send((peer, "AppendEntries"));
            thread::sleep(LONG);
            AppendEntriesReply { term: request.term, outcome: AppendOutcome::Matched }
        });
        network.add_server(format!("S{peer}"), server);
    }
    let end = |peer: usize| {
        let name = format!("to S{peer}");
        let end = network.make_end(name.clone());
        network.connect(&name, &format!("S{peer}"));
        network.enable(&name, true);
        end
    };
    let (peers, (apply, _)) = ((0..3).map(end).collect(), bounded(0));
    (Raft::new(peers, ServerId(0), Arc::new(Persister::new()), apply), reports, network)
}

/// Returns the peers that receive this request within a time.
fn receivers(reports: &Receiver<(usize, &str)>, request: &str, time: Duration) -> BTreeSet<usize> {
    let deadline = Instant::now() + time;
    let mut peers = BTreeSet::new();
    while let Ok((peer, name)) = reports.recv_deadline(deadline) {
        peers.extend((name == request).then_some(peer));
        if peers.len() == 2 {
            break;
        }
    }
    peers
}

#[test]
fn step_1_each_timeout_is_drawn_at_random() {
    let (mut state, now) = (follower(0, 0), Instant::now() + LONG);
    let mut timeouts = BTreeSet::new();
    for _ in 0..100 {
        state.reset_election_timer(now);
        let timeout = state.election_deadline.saturating_duration_since(now);
        let is_sensible = Duration::from_millis(100) <= timeout && timeout <= ELECTION;
        assert!(is_sensible, "the deadline is {timeout:?} after `now`: use 100 ms to 5 s");
        timeouts.insert(timeout);
    }
    assert!(timeouts.len() > 1, "all timeouts are equal: draw a new one each time");
}

#[test]
fn step_2_the_ticker_waits_until_the_deadline() {
    let mut state = follower(0, 4);
    let deadline = state.election_deadline;
    let decision = state.tick(deadline - Duration::from_millis(50));
    let waits = matches!(decision, Decision::WaitUntil(until) if until <= deadline + ELECTION);
    assert!(waits, "before the deadline, `tick` must wait for it, but returned {decision:?}");
}

#[test]
fn step_2_a_follower_sends_no_heartbeats() {
    let decision = follower(0, 4).next_message(ServerId(1), Instant::now());
    assert!(!matches!(decision, Decision::Act(_)), "a follower returned {decision:?}");
}

#[test]
fn step_3_after_the_deadline_a_server_stands_in_the_next_term() {
    let mut state = follower(0, 4);
    state.log = Log::after(Index(2), Term(3));
    let now = state.election_deadline + LONG;
    let Decision::Act(TickAction::Election(request)) = state.tick(now) else {
        panic!("after the deadline, `tick` must start an election")
    };
    assert_eq!((state.term, state.role.name()), (Term(5), RoleName::Candidate));
    assert_eq!(state.voted_for, Some(ServerId(0)), "a candidate votes for itself");
    assert!(state.election_deadline > now, "starting an election resets the timer");
    assert_eq!((request.term, request.candidate), (Term(5), ServerId(0)));
    assert_eq!((request.last_log_index, request.last_log_term), (Index(2), Term(3)));
    let again = state.tick(now + LONG);
    let is_next = matches!(&again, Decision::Act(TickAction::Election(it)) if it.term == Term(6));
    assert!(is_next, "an election without a winner is followed by another, not by {again:?}");
}

#[test]
fn step_5_all_peers_are_asked_even_if_one_does_not_reply() {
    Simulation::new().run(0..3, || {
        let (_raft, reports, _network) = start_among_mocks(false);
        let asked = receivers(&reports, "RequestVote", ELECTION * 2);
        assert_eq!(asked, [1, 2].into(), "make each call on a thread of its own");
    });
}

#[test]
fn step_6_a_server_votes_once_per_term() {
    let mut voter = follower(0, 1);
    assert!(grants(&mut voter, 2, 1, (0, 0)), "the first candidate of a term gets the vote");
    assert!(!grants(&mut voter, 2, 2, (0, 0)), "the second candidate of a term does not");
    assert!(grants(&mut voter, 2, 1, (0, 0)), "the first candidate may ask again");
    assert!(grants(&mut voter, 3, 2, (0, 0)), "a later term has a new vote");
}

#[test]
fn step_6_a_candidate_of_an_earlier_term_is_refused() {
    let reply = follower(0, 5).on_request_vote(&vote_request(4, 1, (9, 4)), Instant::now());
    assert_eq!((reply.term, reply.granted), (Term(5), false));
}

#[test]
fn step_6_a_later_term_makes_a_follower_that_has_not_voted() {
    let mut state = candidate(3);
    state.adopt_later_term(Term(1), Instant::now());
    assert_eq!(state.role.name(), RoleName::Candidate, "its own term changes nothing");
    state.adopt_later_term(Term(3), Instant::now());
    assert_eq!((state.term, state.voted_for), (Term(3), None));
    assert_eq!(state.role.name(), RoleName::Follower);
}

#[test]
fn step_6_granting_a_vote_resets_the_timer() {
    let (mut voter, later) = (follower(0, 1), Instant::now() + LONG);
    voter.on_request_vote(&vote_request(1, 1, (0, 0)), later);
    assert!(voter.election_deadline > later, "figure 2, rules for followers");
}

#[test]
fn step_6_only_a_log_that_is_up_to_date_gets_the_vote() {
    let lasts = [((3, 2), true), ((4, 2), true), ((1, 3), true), ((2, 2), false), ((9, 1), false)];
    for (last, granted) in lasts {
        let mut voter = follower(0, 3);
        voter.log = Log::after(Index(3), Term(2));
        let ends = format!("(index, term): the voter's log ends at (3, 2), the other at {last:?}");
        assert_eq!(grants(&mut voter, 4, 1, last), granted, "{ends}");
        assert_eq!(voter.term, Term(4), "a voter adopts a later term even if it refuses");
    }
}

#[test]
fn step_7_a_candidate_leads_as_soon_as_it_has_a_majority() {
    for servers in 2..=7 {
        let mut state = candidate(servers);
        for voter in 1..=servers / 2 {
            assert!(!state.is_leader(), "it leads with {voter} of {servers} votes");
            reply(&mut state, voter, 1, 1, true);
        }
        assert!(state.is_leader(), "it has {} of {servers} votes, with its own", servers / 2 + 1);
    }
}

#[test]
fn step_7_refusals_and_repeated_votes_do_not_count() {
    let mut state = candidate(5);
    for (voter, granted) in [(1, true), (1, true), (2, false), (3, false)] {
        reply(&mut state, voter, 1, 1, granted);
    }
    assert!(!state.is_leader(), "only S0 and S1 of five servers have voted for it");
}

#[test]
fn step_7_a_vote_from_an_earlier_election_does_not_count() {
    let mut state = candidate(3);
    state.start_election(Instant::now());
    reply(&mut state, 1, 1, 1, true);
    assert!(!state.is_leader(), "it leads term 2 with a vote from term 1");
}

#[test]
fn step_7_a_reply_from_a_later_term_ends_the_candidacy() {
    let mut state = candidate(3);
    reply(&mut state, 1, 1, 7, false);
    assert_eq!((state.term, state.role.name()), (Term(7), RoleName::Follower));
}

#[test]
fn step_8_a_leader_sends_a_heartbeat_at_once_and_then_regularly() {
    let (mut leader, began) = (elected(follower(0, 1)), Instant::now());
    let mut now = began;
    let first = await_message(&mut leader, ServerId(1), &mut now);
    assert_eq!(now, began, "the first heartbeat is due immediately");
    let request = append_entries_in(&first).expect("a heartbeat is an AppendEntries");
    assert_eq!((request.term, request.leader, first.sent.term), (Term(2), ServerId(0), Term(2)));
    for _ in 0..10 {
        await_message(&mut leader, ServerId(1), &mut now);
    }
    let interval = (now - began) / 10;
    leader.reset_election_timer(now);
    let is_sensible =
        Duration::from_millis(20) <= interval && now + interval < leader.election_deadline;
    assert!(is_sensible, "a heartbeat every {interval:?}: use about 100 ms, and longer timeouts");
}

#[test]
fn step_9_only_a_leader_of_the_current_term_or_a_later_one_is_accepted() {
    let (mut state, later) = (candidate(3), Instant::now() + LONG);
    assert!(!state.accept_leader(ServerId(1), Term(0), later), "term 0 is stale in term 1");
    assert!(state.election_deadline < later, "a stale leader must not reset the timer");
    assert!(state.accept_leader(ServerId(1), Term(1), later), "a candidate accepts the winner");
    assert_eq!(state.role.name(), RoleName::Follower);
    assert_eq!(state.voted_for, Some(ServerId(0)), "the vote stays until the term changes");
    assert!(state.election_deadline > later, "a heartbeat resets the timer");
    assert!(state.accept_leader(ServerId(2), Term(4), later) && state.term == Term(4));
}

#[test]
fn step_9_a_reply_from_a_later_term_unseats_the_leader() {
    let mut leader = elected(follower(0, 1));
    exchange(&mut leader, &mut follower(1, 7), 1);
    assert_eq!((leader.term, leader.is_leader()), (Term(7), false));
}

#[test]
fn step_9_the_threads_wake_up_when_the_role_changes() {
    Simulation::new().run(0..3, || {
        let (raft, reports, _network) = start_among_mocks(true);
        let told = receivers(&reports, "AppendEntries", ELECTION * 2);
        assert_eq!(told, [1, 2].into(), "after a win, `wake` must wake each replicator");
        raft.run_rule(|state, now| state.adopt_later_term(Term(100), now));
        thread::sleep(ELECTION * 2);
        assert!(raft.state().0 > Term(100), "when a leader steps down, `wake` the ticker");
    });
}
