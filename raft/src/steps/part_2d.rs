//! The steps of docs/2d-snapshots.md.

use labdisk::Persister;

use super::*;
use crate::message::{ApplyMsg, InstallSnapshot, InstallSnapshotReply};

/// Returns S0 in term 2 with entries of these terms, of which it has applied the first three.
fn with_three_applied(terms: &[u64]) -> State {
    let mut state = follower(0, 2);
    receive(&mut state, 2, (0, 0), terms, 3);
    for _ in 0..3 {
        let is_sent = matches!(state.next_to_apply(), Decision::Act(_));
        assert!(is_sent, "three entries are committed, so each must be applied");
    }
    state
}

/// Returns a leader of term 3 whose snapshot ends at index 3, and whose log ends at index 5.
fn leader_with_snapshot() -> State {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    let mut leader = elected(state);
    leader.propose("new".into());
    leader
}

/// Delivers a snapshot whose last entry has this index and term, from S0 to S1 or from S1 to S0.
fn offer(state: &mut State, term: u64, last: (u64, u64)) -> InstallSnapshotReply {
    let request = InstallSnapshot {
        term: Term(term),
        leader: ServerId(1 - state.me.0),
        last_included_index: Index(last.0),
        last_included_term: Term(last.1),
        snapshot: "offered".into(),
        // FROM 5A: give a value to the field that you add to InstallSnapshot
        configurations: [].into(),
    };
    state.on_install_snapshot(request, Instant::now())
}

/// Ends the test if a follower installs a snapshot only when its applier takes it.
fn skip_if_the_applier_installs() {
    let mut state = follower(0, 2);
    offer(&mut state, 2, (9, 2));
    if state.log.snapshot_index() == Index(0) {
        state.next_to_apply();
        let is_late = state.log.snapshot_index() == Index(9);
        assert!(!is_late, "does not apply to this design: the applier installs snapshots");
    }
}

/// Returns the index and term of the last entry that the server's snapshot covers.
fn sentinel(state: &State) -> (u64, u64) {
    (state.log.snapshot_index().0, state.log.snapshot_term().0)
}

/// Returns server `me` in term 2. Its snapshot ends with entry 3 of `snapshot_term`, and the
/// entries after it have these terms.
fn after_snapshot(me: usize, snapshot_term: u64, terms: &[u64]) -> State {
    let mut state = follower(me, 2);
    state.log = Log::after(Index(3), Term(snapshot_term));
    for entry in entries(3, terms) {
        state.log.append(entry);
    }
    state.snapshot = "three".into();
    state.commit_index = Index(3);
    state.last_applied = Index(3);
    state
}

#[test]
fn step_1_a_log_need_not_begin_at_index_1() {
    let mut log = Log::after(Index(10), Term(2));
    assert_eq!(log.append(entry(11, 2)), Index(11), "the first entry follows the sentinel at 10");
    log.merge(Index(10), entries(10, &[3, 3]));
    assert_eq!(log.entry(Index(11)), &entry(11, 3), "the merge replaces entry 11");
    assert_eq!(log.last(), Index(12), "two entries follow the sentinel at 10");
}

#[test]
fn step_1_a_late_message_may_contain_entries_that_the_snapshot_covers() {
    let mut state = after_snapshot(0, 2, &[2]);
    receive(&mut state, 2, (1, 1), &[1, 2], 0);
    assert_eq!(state.log.snapshot_index(), Index(3), "a late message must not move the sentinel");
    assert_eq!(terms_of(&state.log), [2], "entries 2 and 3 are covered, and entry 4 must stay");
}

#[test]
fn step_1_entries_beyond_the_snapshot_are_appended_if_they_are_acknowledged() {
    let mut state = after_snapshot(0, 2, &[]);
    let outcome = receive(&mut state, 2, (1, 1), &[1, 2, 2, 2], 0);
    if matches!(outcome, AppendOutcome::Matched) {
        assert_eq!(terms_of(&state.log), [2, 2], "append entries 4 and 5: the leader counts them");
    }
}

#[test]
fn step_1_a_follower_whose_replies_were_lost_catches_up_after_its_snapshot() {
    let mut leader = elected(follower_with(0, 1, &[1]));
    for _ in 0..3 {
        leader.propose("new".into());
    }
    exchange(&mut leader, &mut follower_with(2, 2, &[1]), 3);
    let mut peer = after_snapshot(1, 2, &[]);
    exchange(&mut leader, &mut peer, 20);
    assert_eq!(
        terms_of(&peer.log),
        [2],
        "S1 must get entry 4. The leader sends the entries from 2 on, and S1's snapshot ends at 3. \
         What a snapshot covers is committed, so it matches the leader's log"
    );
}

#[test]
fn step_1_a_backup_ends_at_the_followers_snapshot() {
    let mut leader = elected(follower_with(0, 2, &[1, 1, 1, 2, 2]));
    leader.propose("new".into());
    let mut peer = after_snapshot(1, 1, &[1, 1]);
    exchange(&mut leader, &mut peer, 20);
    assert_eq!(
        terms_of(&peer.log),
        [2, 2, 3],
        "20 messages must replace the entries after S1's snapshot, which ends at index 3. If the \
         previous entry is inside the snapshot, it matches. A refusal that names the end of the \
         log sends the leader back to the conflict, again and again"
    );
}

#[test]
fn step_2_a_snapshot_replaces_the_log_up_to_its_index() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(1), "one".into());
    state.take_snapshot(Index(3), "three".into());
    assert_eq!(sentinel(&state), (3, 2), "the sentinel has the index and term of entry 3");
    assert_eq!(state.log.last(), Index(4), "a snapshot does not change where the log ends");
    assert_eq!(state.log.entry(Index(4)), &entry(4, 2), "the entry after the snapshot stays");
}

#[test]
fn step_2_a_snapshot_that_is_older_than_the_last_changes_nothing() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    state.take_snapshot(Index(2), "two".into());
    assert_eq!(sentinel(&state), (3, 2), "an older snapshot must not move the sentinel back");
    assert_eq!(state.snapshot, "three", "`state.snapshot` must keep the newer snapshot");
}

#[test]
fn step_2_a_late_message_may_contain_entries_that_the_snapshot_covers() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    receive(&mut state, 2, (1, 1), &[1, 2], 0);
    let log = (state.log.snapshot_index(), terms_of(&state.log));
    assert_eq!(log, (Index(3), vec![2]), "entries that the snapshot covers must change nothing");
}

#[test]
fn step_2_entries_beyond_the_snapshot_are_appended_if_they_are_acknowledged() {
    let mut state = with_three_applied(&[1, 1, 2]);
    state.take_snapshot(Index(3), "three".into());
    let outcome = receive(&mut state, 2, (1, 1), &[1, 2, 2, 2], 0);
    if matches!(outcome, AppendOutcome::Matched) {
        assert_eq!(terms_of(&state.log), [2, 2], "the leader now counts entries 4 and 5");
    }
}

#[test]
fn step_3_a_restarted_server_begins_at_its_snapshot() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    let disk = Persister::new();
    state.persist(&disk);
    state.take_snapshot(Index(3), "three".into());
    state.persist(&disk);
    let mut restarted = follower(0, 0);
    restarted.restore(&disk);
    assert_eq!(sentinel(&restarted), (3, 2), "save and restore the sentinel's index and term");
    assert_eq!(terms_of(&restarted.log), [2], "only entry 4 follows the snapshot");
    receive(&mut restarted, 2, (4, 2), &[], 4);
    if let Decision::Act(ApplyMsg::Command { index, .. }) = restarted.next_to_apply() {
        assert_eq!(index, Index(4), "the service has everything that the snapshot covers");
    }
    restarted.start_election(Instant::now());
    restarted.persist(&disk);
    assert_eq!(disk.snapshot(), "three", "every save must include the snapshot");
}

#[test]
fn step_4_a_peer_that_needs_discarded_entries_gets_the_snapshot() {
    let snapshot = exchange(&mut leader_with_snapshot(), &mut follower_with(1, 1, &[1]), 10);
    assert!(snapshot.is_some(), "S1 needs the discarded entry 2, so it must get the snapshot");
}

#[test]
fn step_5_entries_after_a_snapshot_stay_only_if_its_last_entry_matches() {
    skip_if_the_applier_installs();
    for (last, kept) in [((2, 1), &[2, 2][..]), ((2, 2), &[]), ((9, 2), &[])] {
        let mut state = follower_with(0, 2, &[1, 1, 2, 2]);
        offer(&mut state, 3, last);
        // A log that has the snapshot's last entry may also just commit up to it.
        let is_whole = sentinel(&state) == (0, 0) && terms_of(&state.log) == [1, 1, 2, 2];
        if last == (2, 1) && is_whole && state.commit_index == Index(2) {
            continue;
        }
        assert_eq!(sentinel(&state), last, "the snapshot's last entry becomes the sentinel");
        let rest = terms_of(&state.log);
        assert_eq!(rest, kept, "the rest of [1, 1, 2, 2] stays only if it has the entry {last:?}");
        assert_eq!(state.term, Term(3), "a server adopts the later term of a leader");
        assert_eq!(state.snapshot, "offered", "keep the snapshot in `state.snapshot`");
    }
}

#[test]
fn step_5_a_snapshot_from_the_leader_resets_the_timer() {
    let mut state = follower_with(0, 2, &[1]);
    let now = Instant::now();
    state.election_deadline = now;
    offer(&mut state, 2, (9, 2));
    assert!(state.election_deadline > now, "a leader's snapshot must reset the timer (7)");
}

#[test]
fn step_5_a_snapshot_from_an_earlier_term_is_refused() {
    let mut state = follower_with(0, 5, &[1]);
    let reply = offer(&mut state, 4, (9, 3));
    assert_eq!(reply.term, Term(5), "the reply tells the old leader the later term");
    assert_eq!(state.log.last(), Index(1), "a snapshot of term 4 changes nothing in term 5");
}

#[test]
fn step_5_after_the_reply_the_leader_sends_the_rest() {
    skip_if_the_applier_installs();
    let mut leader = leader_with_snapshot();
    let mut peer = follower_with(1, 1, &[1]);
    let sent = exchange(&mut leader, &mut peer, 10).expect("a snapshot is due").sent;
    let reply = offer(&mut peer, 3, (3, 2));
    leader.on_snapshot_reply(peer.me, &sent, Some(reply), Instant::now());
    let again = exchange(&mut leader, &mut peer, 5);
    // A leader may repeat its snapshot later, when it has sent the entries.
    let goes_on = again.is_none() || peer.log.last() > Index(3);
    assert!(goes_on, "S1 has confirmed the snapshot: send the entries after it, not the snapshot");
    assert_eq!(terms_of(&peer.log), [2, 3], "S1 must get entries 4 and 5 after the snapshot");
}

#[test]
fn step_6_the_service_gets_the_snapshot_and_then_the_commands_after_it() {
    skip_if_the_applier_installs();
    let mut state = with_three_applied(&[1, 1, 2]);
    offer(&mut state, 2, (2, 1));
    let is_sent = matches!(state.next_to_apply(), Decision::Act(_));
    assert!(!is_sent, "the service is at index 3, so it must not get a snapshot at index 2");
    offer(&mut state, 2, (9, 2));
    receive(&mut state, 2, (9, 2), &[2], 10);
    let first = state.next_to_apply();
    let is_snapshot = matches!(first, Decision::Act(ApplyMsg::Snapshot { index: Index(9), .. }));
    assert!(is_snapshot, "expected the snapshot at index 9, not {first:?}");
    let second = state.next_to_apply();
    let is_command = matches!(second, Decision::Act(ApplyMsg::Command { index: Index(10), .. }));
    assert!(is_command, "expected the command at index 10, not {second:?}");
}
