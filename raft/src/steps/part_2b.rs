//! The steps of docs/2b-log-replication.md.

use std::sync::Arc;

use labrpc::{Network, Simulation};

use super::network::{ELECTION, skip_if_a_thread_commits, start_command, start_server};
use super::*;
use crate::message::{ApplyMsg, Conflict};

/// The log of the leader in figure 7, and those of its followers.
const FIGURE_7: &[u64] = &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
const FIGURE_7_FOLLOWERS: [&[u64]; 6] = [
    &[1, 1, 1, 4, 4, 5, 5, 6, 6],
    &[1, 1, 1, 4],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    &[1, 1, 1, 4, 4, 4, 4],
    &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
];

/// Returns S0 as the leader of `term`, with entries of these terms and one new command.
fn leader_with_command(term: u64, terms: &[u64]) -> State {
    let mut leader = elected(follower_with(0, term - 1, terms));
    leader.propose("new".into()).expect("a leader takes commands");
    leader
}

#[test]
fn step_1_appended_entries_are_found_by_index() {
    let mut log = Log::new();
    assert_eq!(log.append(entry(1, 1)), Index(1), "the first entry follows the sentinel");
    assert_eq!(log.append(entry(2, 3)), Index(2), "`append` returns the index of its entry");
    assert_eq!(log.entry(Index(1)), &entry(1, 1), "the first entry is at index 1");
    assert_eq!(log.entry(Index(2)), &entry(2, 3), "the second entry is at index 2");
}

#[test]
fn step_1_a_merge_replaces_only_from_the_first_difference() {
    for (before, after) in [
        (&[1][..], &[1, 1, 3][..]),
        (&[1, 1], &[1, 1, 3]),
        (&[1, 1, 3], &[1, 1, 3]),
        (&[1, 1, 3, 3], &[1, 1, 3, 3]),
        (&[1, 1, 2, 2], &[1, 1, 3]),
        (&[1, 2, 2, 2], &[1, 1, 3]),
    ] {
        let mut log = log_of(before);
        log.merge(Index(1), entries(1, &[1, 3]));
        assert_eq!(terms_of(&log), after, "terms 1 and 3 merged into {before:?} after index 1");
    }
}

#[test]
fn step_2_only_a_leader_takes_commands() {
    let mut state = follower_with(0, 1, &[1]);
    assert_eq!(state.propose("a".into()), None, "a follower refuses commands");
    assert_eq!(state.log.last(), Index(1), "a refused command is not appended");
    let mut leader = elected(state);
    let place = leader.propose("b".into());
    assert_eq!(place, Some((Index(2), Term(2))), "the leader of term 2 appends at index 2");
    let expected = Entry { term: Term(2), command: "b".into() };
    assert_eq!(leader.log.entry(Index(2)), &expected, "the entry has the leader's term");
}

#[test]
fn step_2_a_leader_that_was_killed_takes_no_commands() {
    let mut state = win_election(follower(0, 1));
    let last = state.log.last();
    state.kill(Instant::now());
    assert_eq!(state.propose("a".into()), None, "a killed server does not lead");
    assert_eq!(state.log.last(), last, "a refused command is not appended");
}

#[test]
fn step_3_a_leader_resets_the_timer_even_if_its_entries_are_refused() {
    let mut state = follower_with(0, 2, &[1]);
    let now = Instant::now();
    state.election_deadline = now;
    receive(&mut state, 2, (5, 2), &[], 0);
    assert!(state.election_deadline > now, "reset the timer, or this follower deposes its leader");
}

#[test]
fn step_3_entries_are_appended_only_after_a_matching_entry() {
    let mut state = follower_with(0, 2, &[1, 1]);
    for previous in [(3, 1), (2, 2)] {
        let outcome = receive(&mut state, 2, previous, &[2], 0);
        let lacks = format!("the log [1, 1] has no entry (index, term) = {previous:?}");
        assert!(matches!(outcome, AppendOutcome::Conflict(_)), "{lacks}, but: {outcome:?}");
    }
    let outcome = receive(&mut state, 2, (1, 1), &[1, 2, 2], 0);
    assert_eq!(outcome, AppendOutcome::Matched, "the log [1, 1] has the previous entry (1, 1)");
    assert_eq!(terms_of(&state.log), [1, 1, 2, 2], "the entries [1, 2, 2] follow index 1");
}

#[test]
fn step_3_a_late_message_drops_nothing() {
    let mut state = follower_with(0, 2, &[1, 2, 2]);
    for (previous, terms) in [((0, 0), &[1][..]), ((1, 1), &[2]), ((0, 0), &[])] {
        let outcome = receive(&mut state, 2, previous, terms, 0);
        assert_eq!(outcome, AppendOutcome::Matched, "the log [1, 2, 2] has the entry {previous:?}");
        let kept = terms_of(&state.log);
        assert_eq!(kept, [1, 2, 2], "{terms:?} after {previous:?} conflicts with no entry");
    }
}

/// Ends the test if a leader sends no commit index beyond the peer's `matchIndex`, as etcd's does.
fn skip_if_the_leader_limits_the_commit_index() {
    let mut leader = elected(follower_with(0, 1, &[1, 1]));
    leader.commit_index = Index(2);
    let outbound = await_message(&mut leader, ServerId(1), &mut Instant::now());
    let sent = append_entries_in(&outbound).expect("there is no snapshot").leader_commit;
    assert_eq!(sent, Index(2), "does not apply to this design: the leader limits leaderCommit");
}

#[test]
fn step_3_a_follower_commits_only_what_the_message_confirms() {
    let mut state = follower_with(0, 2, &[1, 1, 1, 1]);
    receive(&mut state, 2, (2, 1), &[], 4);
    if state.commit_index > Index(2) {
        skip_if_the_leader_limits_the_commit_index();
    }
    assert_eq!(state.commit_index, Index(2), "the entries after index 2 may still conflict");
}

#[test]
fn step_3_a_follower_commits_what_the_leader_has_committed() {
    let mut state = follower_with(0, 2, &[1, 1]);
    receive(&mut state, 2, (2, 1), &[1, 1], 3);
    receive(&mut state, 2, (4, 1), &[], 3);
    assert_eq!(state.commit_index, Index(3), "leaderCommit is 3, and the log matches up to 4");
    for commit in [1, 3] {
        receive(&mut state, 2, (1, 1), &[], commit);
        assert!(state.commit_index >= Index(3), "a late message must not lower the commit index");
    }
}

#[test]
fn step_4_a_message_continues_the_leaders_log() {
    let mut leader = leader_with_command(2, &[1]);
    let outbound = await_message(&mut leader, ServerId(1), &mut Instant::now());
    let request = append_entries_in(&outbound).expect("there is no snapshot");
    let previous = request.previous_index;
    assert!(previous < Index(2), "begin before the new command at index 2: S1 cannot have it");
    let is_ours = leader.log.has(previous, request.previous_term);
    assert!(is_ours, "the previous entry must be in the leader's log: {request:?}");
    for (entry, index) in request.entries.iter().zip(previous.0 + 1..) {
        assert_eq!(entry, leader.log.entry(Index(index)), "expected the leader's entry {index}");
    }
}

#[test]
fn step_4_a_follower_receives_a_new_command() {
    let mut peer = follower_with(1, 2, &[1]);
    exchange(&mut leader_with_command(2, &[1]), &mut peer, 3);
    assert_eq!(terms_of(&peer.log), [1, 2], "three messages must deliver the entry that S1 lacks");
}

#[test]
fn step_4_a_leader_waits_after_it_has_sent_its_entries() {
    // A few more messages are fine. But the replicator asks again until `next_message` waits.
    let waits = |mut leader: State| {
        let mut now = Instant::now();
        await_message(&mut leader, ServerId(1), &mut now);
        (0..100).any(|_| !matches!(leader.next_message(ServerId(1), now), Decision::Act(_)))
    };
    let idle = elected(follower(0, 1));
    assert!(waits(idle), "does not apply to this design: the caller decides when to send");
    assert!(
        waits(leader_with_command(2, &[])),
        "next_message sent 100 messages at one instant, and each would start a thread. Remember \
         what you have sent, and wait for the reply or the next heartbeat"
    );
}

#[test]
fn step_5_the_followers_of_figure_7_get_the_leaders_log() {
    for terms in FIGURE_7_FOLLOWERS {
        let mut leader = leader_with_command(8, FIGURE_7);
        let mut peer = follower_with(1, 7, terms);
        exchange(&mut leader, &mut peer, 30);
        let expected = terms_of(&leader.log);
        assert_eq!(terms_of(&peer.log), expected, "30 messages must repair the log {terms:?}");
    }
}

#[test]
fn step_5_entries_that_a_follower_has_confirmed_are_not_sent_again() {
    let mut leader = leader_with_command(2, &[]);
    exchange(&mut leader, &mut follower(1, 2), 3);
    leader.propose("next".into());
    let mut now = Instant::now();
    let messages = (0..5).map(|_| await_message(&mut leader, ServerId(1), &mut now));
    let mut requests = messages.filter_map(|outbound| append_entries_in(&outbound));
    let request = requests.find(|request| !request.entries.is_empty());
    let previous = request.expect("S1 must get the next command").previous_index;
    assert_eq!(previous, Index(1), "after a match, continue behind its last entry");
}

#[test]
fn step_5_entries_that_get_no_reply_are_sent_again() {
    let mut leader = leader_with_command(2, &[]);
    let mut now = Instant::now();
    let lost = await_message(&mut leader, ServerId(1), &mut now);
    leader.on_append_reply(ServerId(1), &lost.sent, None, now);
    let mut peer = follower(1, 2);
    exchange(&mut leader, &mut peer, 5);
    assert_eq!(terms_of(&peer.log), [2], "the first message was lost: send its entry again");
}

#[test]
fn step_6_an_entry_is_committed_when_a_majority_has_it() {
    skip_if_a_thread_commits();
    for servers in 2..=7 {
        let mut leader = elected(State::new(ServerId(0), servers, Instant::now()));
        leader.propose("new".into());
        for peer in 1..=servers / 2 {
            assert_eq!(leader.commit_index, Index(0), "only {peer} of {servers} servers have it");
            exchange(&mut leader, &mut State::new(ServerId(peer), servers, Instant::now()), 3);
        }
        assert_eq!(leader.commit_index, Index(1), "a majority of {servers} has it: commit it");
    }
}

#[test]
fn step_6_an_entry_of_an_earlier_term_is_committed_only_with_a_new_one() {
    skip_if_a_thread_commits();
    let mut leader = elected(follower_with(0, 3, &[1, 2]));
    let mut peer = follower_with(1, 3, &[1]);
    exchange(&mut leader, &mut peer, 6);
    assert_eq!(leader.commit_index, Index(0), "figure 8: term 4 has no entry yet");
    leader.propose("new".into());
    exchange(&mut leader, &mut peer, 4);
    assert_eq!(leader.commit_index, Index(3), "the new entry commits all before it");
    assert_eq!(peer.commit_index, Index(3), "the next message tells the follower");
}

#[test]
fn step_6_a_reply_acknowledges_only_the_entries_of_its_request() {
    let mut leader = leader_with_command(2, &[]);
    let mut now = Instant::now();
    let first = await_message(&mut leader, ServerId(1), &mut now);
    let request = append_entries_in(&first).expect("there is no snapshot");
    let reply = follower(1, 2).on_append_entries(request, now);
    leader.propose("later".into());
    leader.on_append_reply(ServerId(1), &first.sent, Some(reply), now);
    assert!(leader.commit_index < Index(2), "do not commit entry 2: S1 has not received it");
}

#[test]
fn step_6_a_reply_to_a_message_of_an_earlier_term_is_ignored() {
    let mut leader = leader_with_command(2, &[]);
    let mut now = Instant::now();
    let old = await_message(&mut leader, ServerId(1), &mut now);
    let request = append_entries_in(&old).expect("there is no snapshot");
    let reply = follower(1, 2).on_append_entries(request, now);
    leader.adopt_later_term(Term(3), now);
    leader.log = Log::new();
    let mut leader = elected(leader);
    leader.propose("other".into());
    leader.on_append_reply(ServerId(1), &old.sent, Some(reply), now);
    assert_eq!(leader.commit_index, Index(0), "S1 acknowledged an entry of term 2, not this one");
}

#[test]
fn step_7_committed_commands_are_applied_in_order_and_once() {
    let mut state = follower_with(0, 2, &[1, 1, 1]);
    receive(&mut state, 2, (3, 1), &[], 2);
    for expected in [Some(1), Some(2), None] {
        let applied = match state.next_to_apply() {
            Decision::Act(ApplyMsg::Command { index, command, .. }) => Some((index, command)),
            _ => None,
        };
        let expected = expected.map(|index| (Index(index), entry(index, 1).command));
        assert_eq!(applied, expected, "entries 1 and 2 are committed: apply each once, in order");
    }
}

#[test]
fn step_7_each_service_receives_a_command() {
    Simulation::new().run(0..3, || {
        let network = Network::new();
        let servers = [0, 1].map(|me| start_server(&network, me, 2, Arc::default()));
        start_command(&[&servers[0].0, &servers[1].0], "x");
        for (_, applied) in &servers {
            let message = applied.recv_timeout(ELECTION);
            assert!(
                matches!(message, Ok(ApplyMsg::Command { .. })),
                "expected a command, not {message:?}: start the applier, and `wake` it"
            );
        }
    });
}

#[test]
fn step_8_a_conflict_says_where_the_followers_term_begins_or_its_log_ends() {
    for (previous, term, first) in [((4, 4), Some(Term(2)), 2), ((9, 4), None, 6)] {
        let outcome = receive(&mut follower_with(0, 5, &[1, 2, 2, 2, 3]), 5, previous, &[4], 0);
        let AppendOutcome::Conflict(Conflict { term: named, first_index, .. }) = outcome else {
            panic!("expected a conflict, not {outcome:?}")
        };
        let asked = format!("the log [1, 2, 2, 2, 3] lacks the entry (index, term) = {previous:?}");
        assert_eq!(named, term, "{asked}: name its own term at that index, if it has one");
        assert_eq!(first_index, Index(first), "{asked}: where that term begins, or the log ends");
    }
}

#[test]
fn step_8_a_leader_goes_back_a_whole_term_at_a_time() {
    let ours = [[1].as_slice(), &[4; 50]].concat();
    let theirs = [[1].as_slice(), &[2; 30], &[3; 30]].concat();
    let mut leader = leader_with_command(5, &ours);
    let mut peer = follower_with(1, 4, &theirs);
    exchange(&mut leader, &mut peer, 8);
    assert_eq!(peer.log.term_at(Index(2)), Some(Term(4)), "8 messages must skip two terms");
}
