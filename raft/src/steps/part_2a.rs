//! The steps of docs/2a-leader-election.md.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::thread;

use labrpc::Network;
use labrpc::step_test::simulate;

use super::network::{ELECTION, receivers, send_heartbeat, start_among_mocks, start_server};
use super::*;
use crate::election::TickAction;
use crate::state::{Role, RoleName};

const TWO_LEADERS: &str =
    "Two servers can lead the same term, and commit different commands at one index.";
const NO_ELECTION: &str = "If the leader fails, no server replaces it, and the cluster stops.";
const NO_WINNER: &str =
    "Elections can fail although a majority is up, and the cluster has no leader meanwhile.";
const NEEDLESS_ELECTION: &str = "Needless elections depose working leaders, and clients must wait.";
const STAYS_BEHIND: &str = "The server stays in an old term, so the others refuse its requests.";
const OLD_LEADER: &str =
    "A replaced leader keeps taking commands, which can be lost or overwrite committed ones.";
const NEVER_STANDS: &str =
    "A former leader never stands again, even if only its log can win an election.";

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

#[track_caller]
fn expect_heartbeats_to_both(told: &BTreeSet<usize>) {
    let case = Case::new(
        "S0 of three stands for election, and both peers vote for it.",
        "A follower that hears no heartbeats starts an election, and deposes a working leader.",
    );
    case.require(
        *told == [1, 2].into(),
        format!("heartbeats reach the peers {told:?}"),
        "heartbeats reach the peers 1 and 2: `wake` must wake each replicator",
    );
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
        let slow = "After a leader fails, the cluster waits too long for the next one.";
        let harm = if timeout > ELECTION { slow } else { NEEDLESS_ELECTION };
        let case = Case::new("A server resets its election timer.", harm);
        case.require(
            is_sensible,
            format!("the deadline is {timeout:?} after `now`"),
            "100 ms to 5 s after `now`",
        );
        timeouts.insert(timeout);
    }
    let case = Case::new(
        "A server resets its election timer 100 times.",
        "Servers that time out together can keep splitting the vote.",
    );
    case.require(timeouts.len() > 1, "all timeouts are equal", "a new random timeout each time");
}

#[test]
fn step_2_the_ticker_waits_until_the_deadline() {
    let mut state = follower(0, 4);
    let deadline = state.election_deadline;
    let decision = state.tick(deadline - Duration::from_millis(50));
    let waits = matches!(decision, Decision::WaitUntil(until) if until <= deadline + ELECTION);
    let harm = if matches!(decision, Decision::Act(_)) { NEEDLESS_ELECTION } else { NO_ELECTION };
    let case = Case::new("A follower's election deadline is 50 ms away.", harm);
    case.require(waits, format!("`tick` returns {decision:?}"), "`WaitUntil` with the deadline");
}

#[test]
fn step_2_the_ticker_acts_after_the_deadline() {
    let mut state = follower(0, 4);
    let now = state.election_deadline + LONG;
    // `start_election` panics until step 3, which tests what it does.
    let Ok(decision) = catch_unwind(AssertUnwindSafe(|| state.tick(now))) else { return };
    let case = Case::new("A follower's election deadline has passed.", NO_ELECTION);
    let acts = matches!(decision, Decision::Act(_));
    case.require(acts, format!("`tick` returns {decision:?}"), "an election");
}

#[test]
fn step_2_a_follower_sends_no_heartbeats() {
    simulate(0..3, || {
        let network = Network::new();
        let (_raft, reports) = start_among_mocks(&network, false);
        // Step 1 allows no election timeout that is this short.
        let sent = reports.recv_timeout(Duration::from_millis(50)).ok();
        let is_heartbeat = sent.is_some_and(|(_, request)| request == "AppendEntries");
        let case = Case::new(
            "S0 has just started, so it is a follower.",
            "The other servers take S0 for their leader, and do not elect a real one.",
        );
        case.require(!is_heartbeat, "S0 sends AppendEntries", "only a leader sends heartbeats");
    });
}

#[test]
fn step_2_a_leader_starts_no_election() {
    let mut state = State::new(ServerId(0), 1, Instant::now());
    crown(&mut state);
    let decision = state.tick(state.election_deadline + LONG);
    let stands = matches!(decision, Decision::Act(TickAction::Election(_)));
    let case = Case::new("S0 leads, and its old election deadline has passed.", NEEDLESS_ELECTION);
    case.require(!stands, format!("`tick` returns {decision:?}"), "a leader starts no election");
}

#[test]
fn step_3_after_the_deadline_a_server_stands_in_the_next_term() {
    skip_if_pre_vote();
    let mut state = follower(0, 4);
    state.log = Log::after(Index(2), Term(3));
    let now = state.election_deadline + LONG;
    let situation = "S0 of three is a follower in term 4, and its election deadline has passed. \
        Its last entry has index 2 and term 3.";
    let decision = state.tick(now);
    let Decision::Act(TickAction::Election(request)) = decision else {
        Case::new(situation, NO_ELECTION)
            .fail(format!("`tick` returns {decision:?}"), "an election")
    };
    let reused = "The votes of that term may already be taken, so S0 cannot win, or votes twice.";
    let skipped = "S0 skips term 5, and deposes a server that wins that term meanwhile.";
    let case = Case::new(situation, if state.term < Term(5) { reused } else { skipped });
    case.expect("its term", state.term, Term(5));
    Case::new(situation, TWO_LEADERS).require(
        !state.is_leader(),
        "it leads, with only its own vote",
        "it is a candidate, because one vote of three is not a majority",
    );
    let case = Case::new(situation, NO_WINNER);
    case.expect("its role", state.role.name(), RoleName::Candidate);
    let case =
        Case::new(situation, "S0 can vote for a rival as well as itself, so both can win term 5.");
    case.expect("its vote", state.voted_for, Some(ServerId(0)));
    let case = Case::new(situation, "S0 starts the next election before any vote can arrive.");
    case.require(state.election_deadline > now, "the deadline is in the past", "a new deadline");
    let case = Case::new(
        situation,
        "The voters record their votes for the wrong term or the wrong server.",
    );
    let sender = (request.term, request.candidate);
    case.expect("the request's (term, candidate)", sender, (Term(5), ServerId(0)));
    let case = Case::new(situation, "The voters cannot tell whether S0 has all committed entries.");
    let last = (request.last_log_index, request.last_log_term);
    case.expect("the request's last entry", last, (Index(2), Term(3)));
    let again = state.tick(now + LONG);
    let term = state.term;
    let is_next = matches!(again, Decision::Act(TickAction::Election(_))) && term == Term(6);
    let case = Case::new(
        "S0 is a candidate in term 5, and its deadline passes without a winner.",
        "After a split vote, the cluster can stay without a leader forever.",
    );
    case.require(
        is_next,
        format!("`tick` returns {again:?} in term {term}"),
        "an election in term 6",
    );
}

#[test]
fn step_4_the_ticker_wakes_up_when_a_leader_steps_down() {
    simulate(0..3, || {
        let network = Network::new();
        let (raft, _applied) = start_server(&network, 0, 1, Arc::default());
        let has_run_rule = raft.run_rule(|_, _| true);
        if !has_run_rule {
            // Step 9 tests the same with messages. `make next` does not count this as a pass.
            println!("does not apply to this design: there is no `run_rule`");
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
        let case = Case::new(
            "A leader becomes a follower, and then hears nothing for 10 s.",
            NEVER_STANDS,
        );
        case.require(
            raft.state().0 > led,
            "no election",
            "an election: `wake` must notify the ticker",
        );
    });
}

#[test]
fn step_5_all_peers_are_asked_even_if_one_does_not_reply() {
    skip_if_pre_vote();
    simulate(0..3, || {
        let network = Network::new();
        let (_raft, reports) = start_among_mocks(&network, false);
        let asked = receivers(&reports, "RequestVote");
        let case = Case::new(
            "S0 of three runs for 10 s without a leader. Its peers do not reply to RequestVote.",
            "A candidate that skips a peer, or waits for a dead one, misses the votes that it \
             needs.",
        );
        case.require(
            asked == [1, 2].into(),
            format!("S0 asks the peers {asked:?}"),
            "S0 asks the peers 1 and 2, each on a thread of its own",
        );
    });
}

#[test]
fn step_6_a_server_votes_once_per_term() {
    let mut voter = follower(0, 1);
    let case = Case::new(
        "S0 is in term 1. S1 asks for its vote in term 2. All logs are empty.",
        NO_WINNER,
    );
    case.expect("`granted`", grants_later(&mut voter, 2, 1, (0, 0)), true);
    let case =
        Case::new("S0 has voted for S1 in term 2. S2 asks for its vote in term 2.", TWO_LEADERS)
            .shown_by("paper-one-vote", "2A");
    case.expect("`granted`", grants_later(&mut voter, 2, 2, (0, 0)), false);
    let case = Case::new(
        "S0 has voted for S1 in term 2, and has refused S2. S1 asks again in term 2.",
        "If the first reply was lost, S1 never gets this vote, and can lose the election.",
    );
    case.expect("`granted`", grants_later(&mut voter, 2, 1, (0, 0)), true);
    let case = Case::new(
        "S0 has voted for S1 in term 2. S2 asks for its vote in term 3.",
        "A vote that outlasts its term blocks later elections, so a failed leader may never be \
         replaced.",
    );
    case.expect("`granted`", grants_later(&mut voter, 3, 2, (0, 0)), true);
}

#[test]
fn step_6_a_candidate_of_an_earlier_term_is_refused() {
    let later = Instant::now() + LONG;
    let reply = follower(0, 5).on_request_vote(&vote_request(4, 1, (9, 4)), later);
    let situation = "S0 is in term 5. S1 asks for its vote in term 4.";
    let case = Case::new(
        situation,
        "S0 no longer knows its vote of term 4, so it can vote twice in that term.",
    );
    case.expect("`granted`", reply.granted, false);
    let case = Case::new(
        situation,
        "S1 does not learn the current term, and continues an outdated election.",
    );
    case.expect("the reply's term", reply.term, Term(5));
}

#[test]
fn step_6_a_later_term_makes_a_follower_that_has_not_voted() {
    let mut state = candidate(3);
    state.adopt_later_term(Term(1), Instant::now());
    let case = Case::new(
        "A candidate of term 1 calls `adopt_later_term` with term 1.",
        "Any reply of its own term ends a candidacy, so no election has a winner.",
    );
    case.expect("its role", state.role.name(), RoleName::Candidate);
    state.adopt_later_term(Term(3), Instant::now());
    let situation = "A candidate of term 1 calls `adopt_later_term` with term 3.";
    let case = Case::new(situation, STAYS_BEHIND);
    case.expect("its term", state.term, Term(3));
    let case = Case::new(
        situation,
        "Its old vote makes it refuse the candidates of term 3, so that election can fail.",
    );
    case.expect("its vote", state.voted_for, None);
    let case =
        Case::new(situation, "It can lead term 3 with votes from term 1, beside the real winner.");
    case.expect("its role", state.role.name(), RoleName::Follower);
}

#[test]
fn step_6_a_later_term_unseats_a_leader() {
    let mut state = State::new(ServerId(0), 1, Instant::now());
    crown(&mut state);
    state.adopt_later_term(Term(3), Instant::now());
    let case = Case::new("The leader of term 1 calls `adopt_later_term` with term 3.", OLD_LEADER);
    case.expect("its term", state.term, Term(3));
    case.expect("its role", state.role.name(), RoleName::Follower);
}

#[test]
fn step_6_granting_a_vote_resets_the_timer() {
    let mut voter = follower(0, 1);
    let later = Instant::now() + LONG;
    voter.on_request_vote(&vote_request(1, 1, (0, 0)), later);
    let case = Case::new(
        "S0 has not voted in term 1, and its deadline has passed. S1 asks for its vote in term 1.",
        "S0 starts an election of its own, and deposes the server that it has just elected.",
    );
    case.require(
        voter.election_deadline > later,
        "the deadline is in the past",
        "S0 grants the vote, and resets its timer (figure 2)",
    );
}

#[test]
fn step_6_only_a_log_that_is_up_to_date_gets_the_vote() {
    let lasts = [((3, 2), true), ((2, 2), false), ((9, 1), false), ((4, 2), true), ((1, 3), true)];
    for (last, granted) in lasts {
        let mut voter = follower(0, 3);
        voter.log = Log::after(Index(3), Term(2));
        let (index, term) = last;
        let situation = format!(
            "S0 is in term 3, and its last entry has index 3 and term 2. A candidate of term 4, \
             whose last entry has index {index} and term {term}, asks for its vote."
        );
        let loss = "A server that lacks committed entries can become leader, and overwrite them.";
        let case = match (granted, term) {
            (true, _) => Case::new(&situation, NO_WINNER),
            (false, 2) => Case::new(&situation, loss).shown_by("paper-short-log", "2B"),
            (false, _) => Case::new(&situation, loss).shown_by("paper-longer-log", "2B"),
        };
        case.expect("`granted`", grants_later(&mut voter, 4, 1, last), granted);
        let case = Case::new(&situation, STAYS_BEHIND);
        case.expect("S0's term", voter.term, Term(4));
    }
}

#[test]
fn step_7_a_candidate_leads_as_soon_as_it_has_a_majority() {
    for servers in 2..=7 {
        let mut state = candidate(servers);
        for voter in 1..=servers / 2 {
            let case = Case::new(
                format!("A candidate has {voter} of {servers} votes, including its own."),
                TWO_LEADERS,
            );
            case.require(
                !state.is_leader(),
                "it leads",
                "it waits for more than half of the votes",
            );
            reply(&mut state, voter, 1, 1, true);
        }
        let votes = servers / 2 + 1;
        let case = Case::new(
            format!("A candidate has {votes} of {servers} votes, including its own."),
            NO_WINNER,
        );
        case.require(state.is_leader(), "it does not lead", "it leads");
    }
}

#[test]
fn step_7_a_new_leader_has_a_progress_for_each_peer() {
    let mut leader = win_election(follower(0, 1));
    let Role::Leader { followers } = &leader.role else { return };
    let known = followers.len();
    // Your own design may create a `Progress` with the peer's first message.
    let sends = |peer| await_message(&mut leader, ServerId(peer), &mut Instant::now());
    let is_ready = known >= 2 || catch_unwind(AssertUnwindSafe(|| [1, 2].map(sends))).is_ok();
    let case = Case::new(
        "S0 of three has just won an election.",
        "A peer without a `Progress` gets no heartbeats, so it deposes a working leader.",
    );
    case.require(is_ready, format!("S0 has a `Progress` for {known} peers"), "one for each peer");
}

#[test]
fn step_7_a_single_server_wins_without_a_reply() {
    let state = candidate(1);
    let case = Case::new(
        "The only server of a cluster starts an election.",
        "No reply will ever arrive, so this cluster never has a leader.",
    );
    case.require(
        state.is_leader(),
        "it does not lead",
        "it leads: `start_election` counts its own vote",
    );
}

#[test]
fn step_7_refusals_and_repeated_votes_do_not_count() {
    let mut state = candidate(5);
    for (voter, granted) in [(1, true), (1, true), (2, false), (3, false)] {
        reply(&mut state, voter, 1, 1, granted);
    }
    let case = Case::new(
        "S0 of five is a candidate. S1's vote arrives twice, and S2 and S3 refuse.",
        TWO_LEADERS,
    );
    case.require(!state.is_leader(), "S0 leads", "S0 does not lead with two votes of five");
}

#[test]
fn step_7_a_vote_from_an_earlier_election_does_not_count() {
    let mut state = candidate(3);
    state.start_election(Instant::now());
    reply(&mut state, 1, 1, 1, true);
    let case = Case::new(
        "S0 of three is a candidate in term 2. S1's vote from term 1 arrives late.",
        "S1 can vote for another server in term 2, and then that term has two leaders.",
    )
    .shown_by("paper-late-vote", "2A");
    case.require(!state.is_leader(), "S0 leads", "S0 ignores the vote");
}

#[test]
fn step_7_a_reply_from_a_later_term_ends_the_candidacy() {
    let mut state = candidate(3);
    reply(&mut state, 1, 1, 7, false);
    let situation = "A candidate of term 1 gets a refusal from a server in term 7.";
    let case = Case::new(situation, STAYS_BEHIND);
    case.expect("its term", state.term, Term(7));
    let case = Case::new(situation, TWO_LEADERS);
    case.expect("its role", state.role.name(), RoleName::Follower);
}

#[test]
fn step_7_the_replies_reach_the_candidate() {
    skip_if_pre_vote();
    simulate(0..3, || {
        let network = Network::new();
        for peer in 1..3 {
            let mut server = labrpc::Server::new();
            server.on(|_: RequestVote| RequestVoteReply { term: Term(5000), granted: false });
            network.add_server(format!("S{peer}"), server);
        }
        let (raft, _applied) = start_server(&network, 0, 3, Arc::default());
        thread::sleep(ELECTION * 2);
        let term = raft.state().0;
        let case = Case::new(
            "S0 runs for 10 s. Its peers reply to each RequestVote with term 5000.",
            "A candidate that does not see the replies can never win.",
        );
        case.require(
            term >= Term(5000),
            format!("S0 is in term {term}"),
            "term 5000 or later: `ask_for_votes` must call `on_vote_reply`",
        );
    });
}

#[test]
fn step_8_a_leader_sends_a_heartbeat_at_once_and_then_regularly() {
    let mut leader = elected(follower(0, 1));
    let began = Instant::now();
    let mut now = began;
    let first = await_message(&mut leader, ServerId(1), &mut now);
    let situation = "S0 has just won term 2, and prepares its first heartbeat.";
    let case = Case::new(
        situation,
        "Until they hear of the winner, the other servers can time out and depose it.",
    );
    case.expect("the delay", now - began, Duration::ZERO);
    let request = first_request_in(&first);
    let case =
        Case::new(situation, "The followers cannot tell which server leads the current term.");
    case.expect("its (term, leader)", (request.term, request.leader), (Term(2), ServerId(0)));
    let case = Case::new(
        situation,
        "The leader cannot tell current replies from those of an earlier term.",
    );
    case.expect("the term in `Sent`", first.sent.term, Term(2));
    for _ in 0..10 {
        await_message(&mut leader, ServerId(1), &mut now);
    }
    // If `next_message` never waits, the next test counts the heartbeats on a network.
    assert!(now > began, "does not apply to this design: the caller decides when to send");
    let interval = (now - began) / 10;
    leader.reset_election_timer(now);
    let is_sensible =
        Duration::from_millis(20) <= interval && now + interval < leader.election_deadline;
    let flood = "Heartbeats flood the network, even if there are no commands.";
    let harm = if interval < Duration::from_millis(20) { flood } else { NEEDLESS_ELECTION };
    let timeout = leader.election_deadline.saturating_duration_since(now);
    let case = Case::new("An idle leader sends ten heartbeats to S1.", harm);
    case.require(
        is_sensible,
        format!("a heartbeat every {interval:?}, and an election timeout of {timeout:.0?}"),
        "a heartbeat about every 100 ms, and a longer timeout",
    );
}

#[test]
fn step_8_each_peer_receives_heartbeats_but_not_too_many() {
    skip_if_pre_vote();
    simulate(0..3, || {
        let network = Network::new();
        let (_raft, reports) = start_among_mocks(&network, true);
        let told = receivers(&reports, "AppendEntries");
        expect_heartbeats_to_both(&told);
        let deadline = Instant::now() + Duration::from_secs(1);
        let count = (0..120).take_while(|_| reports.recv_deadline(deadline).is_ok()).count();
        let situation = "S0 leads for one second, and its two peers do not reply to heartbeats.";
        let case = Case::new(situation, NEEDLESS_ELECTION);
        case.require(count > 0, "no heartbeat after the first ones", "further heartbeats");
        let case =
            Case::new(situation, "Heartbeats flood the network, and each one occupies a thread.");
        case.require(count < 120, "120 requests or more", "about 10 per peer: set `last_sent`");
    });
}

#[test]
fn step_9_only_a_leader_of_the_current_term_or_a_later_one_is_accepted() {
    let mut state = candidate(3);
    let later = Instant::now() + LONG;
    let situation = "S0 is a candidate in term 1. It hears from a leader of term 0.";
    let case = Case::new(
        situation,
        "A replaced leader can overwrite entries that its successor has committed.",
    )
    .shown_by("paper-old-leader", "2B");
    case.expect("`accept_leader`", state.accept_leader(ServerId(1), Term(0), later), false);
    let case =
        Case::new(situation, "A replaced leader's messages delay the election of a working one.");
    case.require(state.election_deadline < later, "S0 resets its timer", "the deadline stays");

    let situation = "S0 is a candidate in term 1. It hears from S1, which has won term 1.";
    let case = Case::new(situation, NEEDLESS_ELECTION);
    case.expect("`accept_leader`", state.accept_leader(ServerId(1), Term(1), later), true);
    let case = Case::new(situation, "S0 keeps competing for a term that already has a leader.");
    case.expect("S0's role", state.role.name(), RoleName::Follower);
    let case = Case::new(situation, "A server that forgets its vote can vote twice in one term.");
    case.expect("S0's vote", state.voted_for, Some(ServerId(0)));
    let case = Case::new(situation, NEEDLESS_ELECTION);
    case.require(state.election_deadline > later, "the deadline stays", "S0 resets its timer");

    let situation = "S0 is in term 1. It hears from S2, which leads term 4.";
    let case = Case::new(
        situation,
        "A server that has missed an election refuses the new leader's entries.",
    );
    case.expect("`accept_leader`", state.accept_leader(ServerId(2), Term(4), later), true);
    let case = Case::new(
        situation,
        "S0 still accepts replaced leaders, which can overwrite committed entries.",
    );
    case.expect("S0's term", state.term, Term(4));
}

#[test]
fn step_9_a_reply_from_a_later_term_unseats_the_leader() {
    let mut leader = elected(follower(0, 1));
    exchange(&mut leader, &mut follower(1, 7), 1);
    let case =
        Case::new("S0 leads term 2. S1, which is in term 7, replies to its heartbeat.", OLD_LEADER);
    case.expect("S0's term", leader.term, Term(7));
    case.require(!leader.is_leader(), "S0 still leads", "S0 is a follower");
}

#[test]
fn step_9_the_threads_wake_up_when_the_role_changes() {
    skip_if_pre_vote();
    simulate(0..3, || {
        let network = Network::new();
        let (raft, reports) = start_among_mocks(&network, true);
        let told = receivers(&reports, "AppendEntries");
        expect_heartbeats_to_both(&told);
        send_heartbeat(&network, 100);
        let term = raft.state().0;
        let case = Case::new("S0 leads, and gets a heartbeat of term 100.", OLD_LEADER);
        case.require(term >= Term(100), format!("S0 is in term {term}"), "S0 adopts term 100");
        thread::sleep(ELECTION * 2);
        let case = Case::new(
            "A heartbeat has deposed S0, which then hears nothing for 10 s.",
            NEVER_STANDS,
        );
        case.require(raft.state().0 > Term(100), "no election", "an election: `wake` the ticker");
    });
}
