//! The steps of docs/2a-leader-election.md.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::thread;

use labrpc::{Network, Simulation};

use super::network::{ELECTION, receivers, send_heartbeat, start_among_mocks, start_server};
use super::*;
use crate::election::TickAction;
use crate::state::{Role, RoleName};

fn reply(candidate: &mut State, voter: usize, asked_in: u64, term: u64, granted: bool) {
    let reply = RequestVoteReply { term: Term(term), granted };
    candidate.on_vote_reply(ServerId(voter), Term(asked_in), &reply, Instant::now());
}

/// Asks long after the start, because a server with leases refuses all votes at first.
fn grants_later(voter: &mut State, term: u64, candidate: usize, last: (u64, u64)) -> bool {
    voter.on_request_vote(&vote_request(term, candidate, last), Instant::now() + LONG).granted
}

/// Returns S0 of this many servers, as a candidate in term 1.
fn candidate(servers: usize) -> State {
    let mut state = State::new(ServerId(0), servers, Instant::now());
    state.start_election(Instant::now());
    state
}

/// Makes the only server of a cluster its leader, without the rules of later steps.
fn crown(state: &mut State) {
    state.term = Term(state.term.0 + 1);
    state.voted_for = Some(ServerId(0));
    state.role = Role::Leader { followers: BTreeMap::new() };
}

/// Ends the test if the ticker asks the others before it starts an election (PreVote).
fn skip_if_pre_vote() {
    let mut state = follower(0, 4);
    let decision = state.tick(state.election_deadline + LONG);
    let asks_first = matches!(decision, Decision::Act(_)) && state.term == Term(4);
    state.start_election(Instant::now());
    assert!(!asks_first || state.term == Term(4), "does not apply to this design: PreVote");
}

#[test]
fn step_1_each_timeout_is_drawn_at_random() {
    let mut state = follower(0, 0);
    let now = Instant::now() + LONG;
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
    assert!(waits, "expected `WaitUntil` with the deadline, but `tick` returned {decision:?}");
}

#[test]
fn step_2_a_follower_sends_no_heartbeats() {
    Simulation::new().run(0..3, || {
        let network = Network::new();
        let (_raft, reports) = start_among_mocks(&network, false);
        // Step 1 allows no election timeout that is this short.
        let sent = reports.recv_timeout(Duration::from_millis(50)).ok();
        let is_heartbeat = sent.is_some_and(|(_, request)| request == "AppendEntries");
        assert!(!is_heartbeat, "only a leader sends heartbeats, and a new server is a follower");
    });
}

#[test]
fn step_2_a_leader_starts_no_election() {
    let mut state = State::new(ServerId(0), 1, Instant::now());
    crown(&mut state);
    let decision = state.tick(state.election_deadline + LONG);
    let stands = matches!(decision, Decision::Act(TickAction::Election(_)));
    assert!(!stands, "a leader has no election deadline, but `tick` returned {decision:?}");
}

#[test]
fn step_3_after_the_deadline_a_server_stands_in_the_next_term() {
    skip_if_pre_vote();
    let mut state = follower(0, 4);
    state.log = Log::after(Index(2), Term(3));
    let now = state.election_deadline + LONG;
    let Decision::Act(TickAction::Election(request)) = state.tick(now) else {
        panic!("after the deadline, `tick` must start an election")
    };
    assert_eq!(state.term, Term(5), "an election begins the term after term 4");
    assert_eq!(state.role.name(), RoleName::Candidate, "one vote of three is not a majority");
    assert_eq!(state.voted_for, Some(ServerId(0)), "a candidate votes for itself");
    assert!(state.election_deadline > now, "starting an election resets the timer");
    let sender = (request.term, request.candidate);
    assert_eq!(sender, (Term(5), ServerId(0)), "the request names the new term and its candidate");
    let last = (request.last_log_index, request.last_log_term);
    assert_eq!(last, (Index(2), Term(3)), "the request names the last entry of the log");
    let again = state.tick(now + LONG);
    let is_next = matches!(again, Decision::Act(TickAction::Election(_))) && state.term == Term(6);
    assert!(is_next, "an election without a winner is followed by another, not by {again:?}");
}

#[test]
fn step_4_the_ticker_wakes_up_when_a_leader_steps_down() {
    Simulation::new().run(0..3, || {
        let network = Network::new();
        let (raft, _applied) = start_server(&network, 0, 1, Arc::default());
        let has_run_rule = raft.run_rule(|_, _| true);
        if !has_run_rule {
            // Step 9 tests the same with messages.
            return;
        }
        raft.run_rule(|state, _| crown(state));
        thread::sleep(ELECTION * 2);
        let led = raft.run_rule(|state, now| {
            state.role = Role::Follower;
            state.reset_election_timer(now);
            state.term
        });
        thread::sleep(ELECTION * 2);
        assert!(raft.state().0 > led, "expected an election: `wake` must notify the ticker");
    });
}

#[test]
fn step_5_all_peers_are_asked_even_if_one_does_not_reply() {
    skip_if_pre_vote();
    Simulation::new().run(0..3, || {
        let network = Network::new();
        let (_raft, reports) = start_among_mocks(&network, false);
        let asked = receivers(&reports, "RequestVote");
        assert_eq!(asked, [1, 2].into(), "ask both peers, each on a thread of its own");
    });
}

#[test]
fn step_6_a_server_votes_once_per_term() {
    let mut voter = follower(0, 1);
    assert!(grants_later(&mut voter, 2, 1, (0, 0)), "the first candidate of a term gets the vote");
    assert!(!grants_later(&mut voter, 2, 2, (0, 0)), "the second candidate of a term does not");
    assert!(grants_later(&mut voter, 2, 1, (0, 0)), "the first candidate may ask again");
    assert!(grants_later(&mut voter, 3, 2, (0, 0)), "a later term has a new vote");
}

#[test]
fn step_6_a_candidate_of_an_earlier_term_is_refused() {
    let later = Instant::now() + LONG;
    let reply = follower(0, 5).on_request_vote(&vote_request(4, 1, (9, 4)), later);
    assert!(!reply.granted, "a voter in term 5 must refuse a candidate of term 4");
    assert_eq!(reply.term, Term(5), "the reply tells the candidate the voter's term");
}

#[test]
fn step_6_a_later_term_makes_a_follower_that_has_not_voted() {
    let mut state = candidate(3);
    state.adopt_later_term(Term(1), Instant::now());
    assert_eq!(state.role.name(), RoleName::Candidate, "its own term changes nothing");
    state.adopt_later_term(Term(3), Instant::now());
    assert_eq!(state.term, Term(3), "a server adopts a later term");
    assert_eq!(state.voted_for, None, "it has not voted in the later term");
    assert_eq!(state.role.name(), RoleName::Follower, "a later term ends a candidacy");
}

#[test]
fn step_6_granting_a_vote_resets_the_timer() {
    let mut voter = follower(0, 1);
    let later = Instant::now() + LONG;
    voter.on_request_vote(&vote_request(1, 1, (0, 0)), later);
    assert!(voter.election_deadline > later, "granting a vote must reset the timer (figure 2)");
}

#[test]
fn step_6_only_a_log_that_is_up_to_date_gets_the_vote() {
    let lasts = [((3, 2), true), ((4, 2), true), ((1, 3), true), ((2, 2), false), ((9, 1), false)];
    for (last, granted) in lasts {
        let mut voter = follower(0, 3);
        voter.log = Log::after(Index(3), Term(2));
        let ends = format!("(index, term): the voter's log ends at (3, 2), the other at {last:?}");
        assert_eq!(grants_later(&mut voter, 4, 1, last), granted, "{ends}");
        assert_eq!(voter.term, Term(4), "a voter adopts a later term even if it refuses");
    }
}

#[test]
fn step_7_a_candidate_leads_as_soon_as_it_has_a_majority() {
    for servers in 2..=7 {
        let mut state = candidate(servers);
        for voter in 1..=servers / 2 {
            assert!(!state.is_leader(), "{voter} of {servers} votes are too few, but it leads");
            reply(&mut state, voter, 1, 1, true);
        }
        let votes = servers / 2 + 1;
        assert!(state.is_leader(), "it must lead: it has {votes} of {servers} votes, with its own");
    }
}

#[test]
fn step_7_a_single_server_wins_without_a_reply() {
    let state = candidate(1);
    assert!(state.is_leader(), "its own vote is a majority: `start_election` must count it");
}

#[test]
fn step_7_refusals_and_repeated_votes_do_not_count() {
    let mut state = candidate(5);
    for (voter, granted) in [(1, true), (1, true), (2, false), (3, false)] {
        reply(&mut state, voter, 1, 1, granted);
    }
    assert!(!state.is_leader(), "it must not lead: only S0 and S1 of five have voted for it");
}

#[test]
fn step_7_a_vote_from_an_earlier_election_does_not_count() {
    let mut state = candidate(3);
    state.start_election(Instant::now());
    reply(&mut state, 1, 1, 1, true);
    assert!(!state.is_leader(), "it must not lead term 2 with a vote from term 1");
}

#[test]
fn step_7_a_reply_from_a_later_term_ends_the_candidacy() {
    let mut state = candidate(3);
    reply(&mut state, 1, 1, 7, false);
    assert_eq!(state.term, Term(7), "a server adopts the later term of a reply");
    assert_eq!(state.role.name(), RoleName::Follower, "a later term ends a candidacy");
}

#[test]
fn step_7_the_replies_reach_the_candidate() {
    skip_if_pre_vote();
    Simulation::new().run(0..3, || {
        let network = Network::new();
        for peer in 1..3 {
            let mut server = labrpc::Server::new();
            server.on(|_: RequestVote| RequestVoteReply { term: Term(5000), granted: false });
            network.add_server(format!("S{peer}"), server);
        }
        let (raft, _applied) = start_server(&network, 0, 3, Arc::default());
        thread::sleep(ELECTION * 2);
        let why = "the peers reply with term 5000: `ask_for_votes` must call `on_vote_reply`";
        assert!(raft.state().0 >= Term(5000), "{why}");
    });
}

#[test]
fn step_8_a_leader_sends_a_heartbeat_at_once_and_then_regularly() {
    let mut leader = elected(follower(0, 1));
    let began = Instant::now();
    let mut now = began;
    let first = await_message(&mut leader, ServerId(1), &mut now);
    assert_eq!(now, began, "the first heartbeat is due immediately");
    let request = append_entries_in(&first).expect("a heartbeat is an AppendEntries");
    assert_eq!((request.term, request.leader), (Term(2), ServerId(0)), "S0 leads term 2");
    assert_eq!(first.sent.term, Term(2), "`Sent` has the term of its request");
    for _ in 0..10 {
        await_message(&mut leader, ServerId(1), &mut now);
    }
    // If `next_message` never waits, the next test counts the heartbeats on a network.
    assert!(now > began, "does not apply to this design: the caller decides when to send");
    let interval = (now - began) / 10;
    leader.reset_election_timer(now);
    let is_sensible =
        Duration::from_millis(20) <= interval && now + interval < leader.election_deadline;
    assert!(is_sensible, "a heartbeat every {interval:?}: use about 100 ms, and longer timeouts");
}

#[test]
fn step_8_each_peer_receives_heartbeats_but_not_too_many() {
    skip_if_pre_vote();
    Simulation::new().run(0..3, || {
        let network = Network::new();
        let (_raft, reports) = start_among_mocks(&network, true);
        let told = receivers(&reports, "AppendEntries");
        assert_eq!(told, [1, 2].into(), "both need a heartbeat: `wake` each replicator");
        let deadline = Instant::now() + Duration::from_secs(1);
        let count = (0..120).take_while(|_| reports.recv_deadline(deadline).is_ok()).count();
        assert!(count > 0, "expected further heartbeats, even if the first ones get no reply");
        assert!(count < 120, "expected about 10 heartbeats per second and peer: set `last_sent`");
    });
}

#[test]
fn step_9_only_a_leader_of_the_current_term_or_a_later_one_is_accepted() {
    let mut state = candidate(3);
    let later = Instant::now() + LONG;
    assert!(!state.accept_leader(ServerId(1), Term(0), later), "term 0 is stale in term 1");
    assert!(state.election_deadline < later, "a stale leader must not reset the timer");
    assert!(state.accept_leader(ServerId(1), Term(1), later), "a candidate accepts the winner");
    assert_eq!(state.role.name(), RoleName::Follower, "a candidate follows the winner");
    assert_eq!(state.voted_for, Some(ServerId(0)), "the vote stays until the term changes");
    assert!(state.election_deadline > later, "a heartbeat resets the timer");
    assert!(state.accept_leader(ServerId(2), Term(4), later), "term 4 is later than term 1");
    assert_eq!(state.term, Term(4), "a server adopts the later term of a leader");
}

#[test]
fn step_9_a_reply_from_a_later_term_unseats_the_leader() {
    let mut leader = elected(follower(0, 1));
    exchange(&mut leader, &mut follower(1, 7), 1);
    assert_eq!(leader.term, Term(7), "a leader adopts the later term of a reply");
    assert!(!leader.is_leader(), "a later term makes a leader a follower");
}

#[test]
fn step_9_the_threads_wake_up_when_the_role_changes() {
    skip_if_pre_vote();
    Simulation::new().run(0..3, || {
        let network = Network::new();
        let (raft, reports) = start_among_mocks(&network, true);
        let told = receivers(&reports, "AppendEntries");
        assert_eq!(told, [1, 2].into(), "after a win, `wake` must wake each replicator");
        send_heartbeat(&network, 100);
        assert!(raft.state().0 >= Term(100), "a leader adopts the later term of a heartbeat");
        thread::sleep(ELECTION * 2);
        assert!(raft.state().0 > Term(100), "when a leader steps down, `wake` the ticker");
    });
}
