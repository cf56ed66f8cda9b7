//! The steps of docs/5a-members.md. Graded tests judge step 9.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread;

use labdisk::Persister;
use labrpc::{Network, Simulation};

use super::network::{ELECTION, skip_if_a_thread_commits, start_command, start_server};
use super::*;
use crate::election::TickAction;
use crate::raft::Raft;

fn set(members: &[usize]) -> BTreeSet<ServerId> {
    members.iter().copied().map(ServerId).collect()
}

fn members_of(state: &State) -> Vec<usize> {
    state.members().map(|member| member.0).collect()
}

/// Returns a disk with these first members.
fn disk_with(members: &[usize]) -> Persister {
    let disk = Persister::new();
    Raft::bootstrap(&disk, set(members));
    disk
}

/// Returns server `me` of five, started from this disk.
fn started(me: usize, disk: &Persister) -> State {
    let mut state = State::new(ServerId(me), 5, Instant::now());
    state.restore(disk);
    state
}

/// Returns server `me` of five, whose group began with these members.
fn founded(me: usize, members: &[usize]) -> State {
    started(me, &disk_with(members))
}

/// Elects S0, the first server, and lets it commit a command on all of them.
fn agreed<const N: usize>(group: [State; N]) -> [State; N] {
    skip_if_a_thread_commits();
    let mut group = group.map(|state| if state.me.0 == 0 { elected(state) } else { state });
    let (leader, peers) = group.split_first_mut().expect("a group has a server");
    leader.propose("first".into());
    for peer in peers {
        exchange(leader, peer, 3);
    }
    assert_eq!(leader.commit_index, Index(1), "all members have entry 1, so it is committed");
    group
}

/// Returns S0, S1 and S2, the only servers. S0 leads, and has committed a command.
fn three_peers() -> [State; 3] {
    agreed([0, 1, 2].map(|me| follower(me, 0)))
}

/// Returns S0, S1 and S2, the members among five servers. S0 leads, and has committed a command.
fn three_members() -> [State; 3] {
    agreed([0, 1, 2].map(|me| founded(me, &[0, 1, 2])))
}

fn change(leader: &mut State, members: &[usize]) -> Option<Index> {
    leader.change_members(set(members), Instant::now()).map(|(index, _)| index)
}

fn vote(candidate: &mut State, voter: usize, reply_term: u64) {
    let reply = RequestVoteReply { term: Term(reply_term), granted: reply_term == 1 };
    candidate.on_vote_reply(ServerId(voter), Term(1), &reply, Instant::now());
}

/// Runs the ticker for a minute without messages. Returns whether it starts an election.
fn stands_for_election(state: &mut State) -> bool {
    let began = Instant::now();
    (0..600).any(|tenths| {
        let decision = state.tick(began + Duration::from_millis(100) * tenths);
        matches!(decision, Decision::Act(action) if !matches!(action, TickAction::SteppedDown))
    })
}

#[test]
fn step_1_a_change_counts_as_soon_as_it_is_in_the_log() {
    let [mut leader, ..] = three_peers();
    assert_eq!(change(&mut leader, &[0, 1]), Some(Index(2)), "S2 may leave, with entry 2");
    assert_eq!(terms_of(&leader.log), [1, 1], "a change is an entry of the leader's term");
    assert_eq!(members_of(&leader), [0, 1], "the change counts before it is committed");
}

#[test]
fn step_1_a_leader_changes_one_peer_at_a_time() {
    let [mut leader, mut peer, _] = three_peers();
    assert_eq!(change(&mut peer, &[0, 1]), None, "a follower must refuse");
    assert_eq!(change(&mut leader, &[0]), None, "two servers must not leave at once");
    assert_eq!(change(&mut leader, &[0, 1, 2]), None, "exactly one server must join or leave");
    assert_eq!(change(&mut leader, &[0, 1, 2, 3]), None, "S3 is not among the three peers");
    assert!(change(&mut leader, &[0, 1]).is_some(), "S2 may leave");
    assert_eq!(change(&mut leader, &[0]), None, "the last change must be committed first");
}

#[test]
fn step_1_a_new_leader_first_commits_an_entry_of_its_own_term() {
    let [_, peer, _] = three_peers();
    let mut leader = elected(peer);
    assert_eq!(change(&mut leader, &[0, 1]), None, "no entry of term 2 is committed yet");
}

#[test]
fn step_1_an_overwritten_change_no_longer_counts() {
    let [mut state, ..] = three_peers();
    assert!(change(&mut state, &[0, 1]).is_some(), "S2 may leave");
    receive(&mut state, 2, (1, 1), &[2], 0);
    assert_eq!(members_of(&state), [0, 1, 2], "the change was truncated, so S2 counts again");
}

#[test]
fn step_2_the_first_members_are_on_the_disk() {
    assert_eq!(members_of(&founded(1, &[0, 2])), [0, 2], "restore what `bootstrap` has saved");
    assert!(members_of(&founded(1, &[])).is_empty(), "a server that joins knows no members");
}

#[test]
fn step_2_a_change_survives_a_restart() {
    let [mut leader, ..] = three_peers();
    let disk = Persister::new();
    assert!(change(&mut leader, &[0, 1]).is_some(), "S2 may leave");
    leader.persist(&disk);
    assert_eq!(members_of(&started(0, &disk)), [0, 1], "save the members with the log");
}

#[test]
fn step_3_a_majority_of_the_members_elects_a_leader() {
    let mut state = founded(0, &[0, 1, 2]);
    state.start_election(Instant::now());
    vote(&mut state, 3, 1);
    vote(&mut state, 4, 1);
    assert!(!state.is_leader(), "S3 and S4 are not members, so their votes must not count");
    let mut state = founded(0, &[0, 1, 2]);
    state.start_election(Instant::now());
    vote(&mut state, 1, 1);
    assert!(state.is_leader(), "S0 and S1 are a majority of the three members");
}

#[test]
fn step_3_only_a_member_ends_a_candidacy_with_its_term() {
    let mut state = founded(0, &[0, 1, 2]);
    state.start_election(Instant::now());
    vote(&mut state, 3, 9);
    assert_eq!(state.term, Term(1), "S3 is not a member, so ignore the term of its reply");
}

#[test]
fn step_3_a_leader_that_leaves_does_not_count_itself() {
    let [mut leader, mut first, mut second] = three_members();
    assert!(change(&mut leader, &[1, 2]).is_some(), "the leader may remove itself");
    exchange(&mut leader, &mut first, 3);
    assert_eq!(leader.commit_index, Index(1), "only one of the two members has entry 2");
    exchange(&mut leader, &mut second, 1);
    assert_eq!(leader.commit_index, Index(2), "both members have entry 2, so it is committed");
}

#[test]
fn step_3_the_last_member_commits_by_itself() {
    let [mut leader, _] = agreed([0, 1].map(|me| founded(me, &[0, 1])));
    assert!(change(&mut leader, &[0]).is_some(), "S1 may leave");
    assert_eq!(leader.commit_index, Index(2), "S0 is a majority: commit in `change_members`");
    leader.propose("alone".into());
    assert_eq!(leader.commit_index, Index(3), "S0 is a majority: commit in `propose`");
    assert_eq!(change(&mut leader, &[]), None, "the last member must not leave");
}

#[test]
fn step_4_a_follower_learns_a_change_with_its_entry() {
    let [mut leader, mut peer, _] = three_members();
    assert!(change(&mut leader, &[0, 1]).is_some(), "S2 may leave");
    exchange(&mut leader, &mut peer, 3);
    assert_eq!(members_of(&peer), [0, 1], "AppendEntries must carry the members of its entries");
}

#[test]
fn step_4_a_follower_learns_the_first_members() {
    let [_, peer] = agreed([founded(0, &[0, 1]), founded(1, &[])]);
    assert_eq!(members_of(&peer), [0, 1], "AppendEntries must carry the members at index 0, too");
}

#[test]
fn step_5_a_server_that_has_not_joined_starts_no_election() {
    let stands = stands_for_election(&mut founded(3, &[0, 1, 2]));
    assert!(!stands, "S3 is not a member, so it must start no election");
}

#[test]
fn step_5_a_leader_steps_down_when_its_removal_is_committed() {
    let [mut leader, mut peer] = agreed([0, 1].map(|me| founded(me, &[0, 1])));
    assert!(change(&mut leader, &[1]).is_some(), "the leader may remove itself");
    exchange(&mut leader, &mut peer, 1);
    assert!(!stands_for_election(&mut leader), "S0 has left, so it must start no election");
    assert!(!leader.is_leader(), "S0 has left, so `tick` must make it a follower");
}

#[test]
fn step_5_a_server_stands_for_election_until_its_removal_is_committed() {
    let [mut state, _] = agreed([0, 1].map(|me| founded(me, &[0, 1])));
    assert!(change(&mut state, &[1]).is_some(), "the leader may remove itself");
    state.adopt_later_term(Term(2), Instant::now());
    assert!(stands_for_election(&mut state), "S0 must stand: S1 lacks entry 2, and cannot win");
}

#[test]
fn step_6_a_server_joins_when_it_has_the_log() {
    let [mut leader, ..] = three_members();
    assert_eq!(change(&mut leader, &[0, 1, 2, 3]), None, "S3 lacks the committed entry 1");
    let decision = leader.next_message(ServerId(3), Instant::now());
    assert!(!matches!(decision, Decision::Wait), "S3 must get the log: give it a `Progress`");
    exchange(&mut leader, &mut founded(3, &[]), 6);
    assert_eq!(change(&mut leader, &[0, 1, 2, 3]), Some(Index(2)), "S3 has the log, and may join");
}

#[test]
fn step_7_the_members_outlive_the_entry_that_named_them() {
    let [mut leader, mut peer, _] = three_members();
    assert!(change(&mut leader, &[0, 1]).is_some(), "S2 may leave");
    exchange(&mut leader, &mut peer, 3);
    while matches!(leader.next_to_apply(), Decision::Act(_)) {}
    leader.take_snapshot(Index(2), "two".into());
    assert_eq!(members_of(&leader), [0, 1], "keep the last members that the snapshot covers");
}

#[test]
fn step_7_a_snapshot_tells_a_new_server_the_members() {
    Simulation::new().run(0..2, || {
        let network = Network::new();
        let (leader, applied) = start_server(&network, 0, 2, Arc::new(disk_with(&[0])));
        let (joining, _installed) = start_server(&network, 1, 2, Arc::new(disk_with(&[])));
        let index = start_command(&[&leader], "first");
        applied.recv_timeout(ELECTION).expect("the only member must commit its command");
        leader.snapshot(index, "one");
        assert_eq!(leader.change_members(set(&[0, 1])), None, "S1 lacks the committed entry");
        // A new entry makes sure that the replicator of S1 is woken.
        leader.start("second");
        thread::sleep(ELECTION);
        assert_eq!(joining.members(), set(&[0]), "InstallSnapshot must carry the members");
    });
}

#[test]
fn step_8_while_there_is_a_leader_a_candidate_that_is_not_a_member_is_ignored() {
    let [leader, peer, _] = three_members();
    for mut voter in [leader, peer] {
        let me = voter.me;
        assert!(!grants(&mut voter, 7, 3, (9, 1)), "{me} knows a leader, and S3 is not a member");
        assert_eq!(voter.term, Term(1), "{me} must not adopt the term of S3");
    }
}

#[test]
fn step_8_without_a_leader_any_candidate_may_get_the_vote() {
    let [_, mut voter, _] = three_members();
    let reply = voter.on_request_vote(&vote_request(7, 3, (9, 1)), Instant::now() + LONG);
    assert!(reply.granted, "the leader is silent, and S3 may have joined without S1's knowledge");
}
