//! The steps of docs/5a-members.md. Graded tests judge step 9.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread;

use labdisk::Persister;
use labrpc::Network;
use labrpc::step_test::simulate;

use super::network::{ELECTION, skip_if_a_thread_commits, start_command, start_server};
use super::*;
use crate::election::TickAction;
use crate::raft::Raft;

const TWO_MAJORITIES: &str =
    "Two majorities without a common server can form, and commit different commands.";
const WRONG_MEMBERS: &str = "The server counts majorities among the wrong members, so it can stall \
    or become a second leader.";
const NO_CHANGE: &str =
    "An operator cannot change the members, for example to replace a broken server.";
const STALLS: &str = "The group commits nothing, although a majority of its members is up.";
const DISRUPTS: &str =
    "A server outside the group can disrupt its elections and depose its leaders.";

/// The name of `members_of` in a failure.
const MEMBERS: &str = "the list of members";

/// The name of `change` in a failure.
const CHANGE: &str = "the index from `change_members`";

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
    let case = Case::new("S0 leads, and has sent its first command to all members.", STALLS);
    case.expect("the commit index", leader.commit_index, Index(1));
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

/// Makes a change that the leader must accept.
#[track_caller]
fn shrink_to(leader: &mut State, members: &[usize]) {
    let before = members_of(leader);
    let case = Case::new(
        format!(
            "S0 leads, and has committed an entry of its term. It is asked to change the members \
             from {before:?} to {members:?}."
        ),
        NO_CHANGE,
    );
    case.require(change(leader, members).is_some(), "S0 refuses", "S0 accepts the change");
}

#[track_caller]
fn expect_last_member_to_stay(leader: &mut State) {
    let case = Case::new(
        "The only member is asked to remove itself.",
        "A group without members can never elect a leader again.",
    );
    case.expect(CHANGE, change(leader, &[]), None);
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
    let situation = "S0 leads S1 and S2 in term 1, and has committed entry 1. It is asked to \
        remove S2.";
    let case = Case::new(situation, NO_CHANGE);
    case.expect(CHANGE, change(&mut leader, &[0, 1]), Some(Index(2)));
    let case = Case::new(
        situation,
        "Only an entry of the leader's term can replicate and commit the change.",
    );
    case.expect("the list of the entries' terms", terms_of(&leader.log), [1, 1]);
    let case = Case::new(situation, WRONG_MEMBERS);
    case.expect(MEMBERS, members_of(&leader), [0, 1]);
}

#[test]
fn step_1_a_leader_changes_one_peer_at_a_time() {
    let [mut leader, mut peer, _] = three_peers();
    let case = Case::new("A follower is asked to remove S2.", WRONG_MEMBERS);
    case.expect(CHANGE, change(&mut peer, &[0, 1]), None);
    let case =
        Case::new("S0 leads S1 and S2, and is asked to remove both at once.", TWO_MAJORITIES);
    case.expect(CHANGE, change(&mut leader, &[0]), None);
    let case = Case::new(
        "A leader is asked to change to the members that it already has.",
        "An entry that changes nothing blocks real changes until it is committed.",
    );
    case.expect(CHANGE, change(&mut leader, &[0, 1, 2]), None);
    let case = Case::new(
        "A leader is asked to add S3, but its only peers are S0, S1 and S2.",
        "The majority grows, but no server can reach the new member.",
    );
    case.expect(CHANGE, change(&mut leader, &[0, 1, 2, 3]), None);
    shrink_to(&mut leader, &[0, 1]);
    let case = Case::new(
        "The removal of S2 is not committed yet, and S0 is asked to remove S1.",
        TWO_MAJORITIES,
    )
    .shown_by("paper-single-change", "5A");
    case.expect(CHANGE, change(&mut leader, &[0]), None);
}

#[test]
fn step_1_the_last_member_cannot_leave() {
    let mut leader = elected(State::new(ServerId(0), 1, Instant::now()));
    leader.propose("first".into());
    expect_last_member_to_stay(&mut leader);
}

#[test]
fn step_1_a_new_leader_first_commits_an_entry_of_its_own_term() {
    let [_, peer, _] = three_peers();
    let mut leader = elected(peer);
    let case = Case::new(
        "S1 leads term 2, and has committed no entry of that term. It is asked to remove S2.",
        "An earlier leader's uncommitted change can still win, with a majority that does not \
         overlap this one.",
    );
    case.expect(CHANGE, change(&mut leader, &[0, 1]), None);
}

#[test]
fn step_1_an_overwritten_change_no_longer_counts() {
    let [mut state, ..] = three_peers();
    shrink_to(&mut state, &[0, 1]);
    receive(&mut state, 2, (1, 1), &[2], 0);
    let case =
        Case::new("S0's entry 2 removes S2. A later leader overwrites that entry.", WRONG_MEMBERS);
    case.expect(MEMBERS, members_of(&state), [0, 1, 2]);
}

#[test]
fn step_2_the_first_members_are_on_the_disk() {
    for members in [&[0, 2][..], &[]] {
        let case = Case::new(
            format!("`bootstrap` saves the members {members:?}, and S1 starts from that disk."),
            WRONG_MEMBERS,
        );
        case.expect(MEMBERS, members_of(&founded(1, members)), members);
    }
}

#[test]
fn step_2_a_change_survives_a_restart() {
    let [mut leader, ..] = three_peers();
    let disk = Persister::new();
    shrink_to(&mut leader, &[0, 1]);
    leader.persist(&disk);
    let case = Case::new(
        "S0 removes S2 from three members, calls `persist`, and restarts.",
        WRONG_MEMBERS,
    );
    case.expect(MEMBERS, members_of(&started(0, &disk)), [0, 1]);
}

#[test]
fn step_3_a_majority_of_the_members_elects_a_leader() {
    let mut state = founded(0, &[0, 1, 2]);
    state.start_election(Instant::now());
    vote(&mut state, 3, 1);
    vote(&mut state, 4, 1);
    let case =
        Case::new("The members are S0, S1 and S2. S0 gets the votes of S3 and S4.", TWO_MAJORITIES);
    case.require(!state.is_leader(), "S0 leads", "only the votes of members count");
    let mut state = founded(0, &[0, 1, 2]);
    state.start_election(Instant::now());
    vote(&mut state, 1, 1);
    let case = Case::new("Among five servers, S0, S1 and S2 are members. S1 votes for S0.", STALLS);
    case.require(state.is_leader(), "S0 does not lead", "S0 leads, with two votes of three");
}

#[test]
fn step_3_only_a_member_ends_a_candidacy_with_its_term() {
    let mut state = founded(0, &[0, 1, 2]);
    state.start_election(Instant::now());
    vote(&mut state, 3, 9);
    let case = Case::new(
        "S0 is a candidate in term 1. S3, which is not a member, replies with term 9.",
        DISRUPTS,
    );
    case.expect("S0's term", state.term, Term(1));
}

#[test]
fn step_3_a_leader_that_leaves_does_not_count_itself() {
    let [mut leader, mut first, mut second] = three_members();
    shrink_to(&mut leader, &[1, 2]);
    exchange(&mut leader, &mut first, 3);
    let case = Case::new(
        "S0 removes itself with entry 2, which leaves S1 and S2. Only S0 and S1 have that entry.",
        "An entry counts as committed before a majority of the members has it, so a later leader \
         may lack it.",
    );
    case.expect("the commit index", leader.commit_index, Index(1));
    exchange(&mut leader, &mut second, 1);
    let case = Case::new(
        "S0 removes itself with entry 2. Both remaining members have that entry.",
        STALLS,
    );
    case.expect("the commit index", leader.commit_index, Index(2));
}

#[test]
fn step_3_the_last_member_commits_by_itself() {
    let [mut leader, _] = agreed([0, 1].map(|me| founded(me, &[0, 1])));
    shrink_to(&mut leader, &[0]);
    let case = Case::new("Entry 2 makes S0 the only member, so it needs no replies.", STALLS);
    case.expect("the commit index after `change_members`", leader.commit_index, Index(2));
    leader.propose("alone".into());
    case.expect("the commit index after `propose`", leader.commit_index, Index(3));
    expect_last_member_to_stay(&mut leader);
}

#[test]
fn step_4_a_follower_learns_a_change_with_its_entry() {
    let [mut leader, mut peer, _] = three_members();
    shrink_to(&mut leader, &[0, 1]);
    exchange(&mut leader, &mut peer, 3);
    let case = Case::new("S1 gets an AppendEntries with the entry that removes S2.", WRONG_MEMBERS);
    case.expect("S1's list of members", members_of(&peer), [0, 1]);
}

#[test]
fn step_4_a_follower_learns_the_first_members() {
    let [_, peer] = agreed([founded(0, &[0, 1]), founded(1, &[])]);
    let case = Case::new(
        "S1 knows no members, and gets the log through AppendEntries. The leader has the members \
         S0 and S1 at index 0.",
        "S1 does not know who the members are, so it cannot replace a failed leader.",
    );
    case.expect("S1's list of members", members_of(&peer), [0, 1]);
}

#[test]
fn step_5_a_server_that_has_not_joined_starts_no_election() {
    let stands = stands_for_election(&mut founded(3, &[0, 1, 2]));
    let case = Case::new("S3 is not a member, and hears nothing for a minute.", DISRUPTS);
    case.require(!stands, "S3 starts an election", "S3 waits");
}

#[test]
fn step_5_a_leader_steps_down_when_its_removal_is_committed() {
    let [mut leader, mut peer] = agreed([0, 1].map(|me| founded(me, &[0, 1])));
    shrink_to(&mut leader, &[1]);
    exchange(&mut leader, &mut peer, 1);
    let situation = "S0 has committed its own removal, and its ticker runs for a minute.";
    let case = Case::new(situation, DISRUPTS);
    case.require(!stands_for_election(&mut leader), "S0 starts an election", "no election");
    let case =
        Case::new(situation, "S0's heartbeats keep the members from electing one of themselves.");
    case.require(!leader.is_leader(), "S0 still leads", "`tick` makes S0 a follower");
}

#[test]
fn step_5_a_server_stands_for_election_until_its_removal_is_committed() {
    let [mut state, _] = agreed([0, 1].map(|me| founded(me, &[0, 1])));
    shrink_to(&mut state, &[1]);
    state.adopt_later_term(Term(2), Instant::now());
    let case = Case::new(
        "S0 removes itself from the members S0 and S1, and is deposed before S1 has that entry.",
        "S1 needs S0's vote and cannot get it with a shorter log, so the group never has a leader.",
    );
    case.require(stands_for_election(&mut state), "S0 waits for a minute", "S0 starts an election");
}

#[test]
fn step_6_a_server_joins_when_it_has_the_log() {
    let [mut leader, ..] = three_members();
    let situation = "The leader of three members is asked to add S3, which lacks the committed \
        entry 1.";
    let case = Case::new(
        situation,
        "The majority grows before S3 can help, so one failure can stall the group.",
    );
    case.expect(CHANGE, change(&mut leader, &[0, 1, 2, 3]), None);
    let decision = leader.next_message(ServerId(3), Instant::now());
    let case = Case::new(situation, "S3 never gets the log, so it can never join.");
    case.require(
        !matches!(decision, Decision::Wait),
        "`next_message` for S3 returns `Wait`",
        "the leader sends S3 the log: give S3 a `Progress`",
    );
    exchange(&mut leader, &mut founded(3, &[]), 6);
    let case = Case::new(
        "S3 has replied to six requests, and the leader is asked again to add it.",
        NO_CHANGE,
    );
    case.expect(CHANGE, change(&mut leader, &[0, 1, 2, 3]), Some(Index(2)));
}

#[test]
fn step_7_the_members_outlive_the_entry_that_named_them() {
    let [mut leader, mut peer, _] = three_members();
    shrink_to(&mut leader, &[0, 1]);
    exchange(&mut leader, &mut peer, 3);
    while matches!(leader.next_to_apply(), Decision::Act(_)) {}
    leader.take_snapshot(Index(2), "two".into());
    let case = Case::new("Entry 2 removes S2. A snapshot then replaces that entry.", WRONG_MEMBERS);
    case.expect(MEMBERS, members_of(&leader), [0, 1]);
}

#[test]
fn step_7_a_snapshot_tells_a_new_server_the_members() {
    simulate(0..2, || {
        let network = Network::new();
        let (leader, applied) = start_server(&network, 0, 2, Arc::new(disk_with(&[0])));
        let (joining, _installed) = start_server(&network, 1, 2, Arc::new(disk_with(&[])));
        let index = start_command(&[&leader], "first");
        let case = Case::new("S0 is the only member, and takes a command.", STALLS);
        case.require(
            applied.recv_timeout(ELECTION).is_ok(),
            "nothing is applied in 5 s",
            "S0 applies it",
        );
        leader.snapshot(index, "one");
        let case = Case::new(
            "S0, the only member, is asked to add S1, which lacks the committed entry.",
            "The group can commit nothing until S1 has caught up.",
        );
        case.expect("the result of `change_members`", leader.change_members(set(&[0, 1])), None);
        // A new entry makes sure that the replicator of S1 is woken.
        leader.start("second");
        thread::sleep(ELECTION);
        let case = Case::new(
            "S1 knows no members, and has 5 s to catch up through InstallSnapshot from S0, the \
             only member.",
            WRONG_MEMBERS,
        );
        case.expect("S1's set of members", joining.members(), set(&[0]));
    });
}

#[test]
fn step_8_while_there_is_a_leader_a_candidate_that_is_not_a_member_is_ignored() {
    let [leader, peer, _] = three_members();
    for mut voter in [leader, peer] {
        let me = voter.me;
        let case = Case::new(
            format!(
                "{me} knows a working leader of term 1. S3, which is not a member, asks for its \
                 vote in term 7."
            ),
            DISRUPTS,
        );
        case.expect("`granted`", grants(&mut voter, 7, 3, (9, 1)), false);
        case.expect("the voter's term", voter.term, Term(1));
    }
}

#[test]
fn step_8_without_a_leader_any_candidate_may_get_the_vote() {
    let [_, mut voter, _] = three_members();
    let reply = voter.on_request_vote(&vote_request(7, 3, (9, 1)), Instant::now() + LONG);
    let case = Case::new(
        "S1 has heard no leader for a minute. S3, which S1 does not know as a member, has a longer \
         log and asks for its vote.",
        "S3 may have joined without S1's knowledge, and the group may be unable to elect anyone \
         else.",
    );
    case.expect("`granted`", reply.granted, true);
}
