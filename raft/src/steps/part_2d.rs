//! The steps of docs/2d-snapshots.md.

use labdisk::Persister;

use super::*;
use crate::message::{ApplyMsg, InstallSnapshot, InstallSnapshotReply};

/// Returns S0 in term 2 with entries of these terms, of which it has applied the first three.
fn with_three_applied(terms: &[u64]) -> State {
    let mut state = follower(0, 2);
    receive(&mut state, 2, (0, 0), terms, 3);
    for _ in 0..3 {
        assert!(matches!(state.next_to_apply(), Decision::Act(_)), "three entries are committed");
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

#[test]
fn step_1_a_log_need_not_begin_at_index_1() {
    let mut log = Log::after(Index(10), Term(2));
    assert_eq!(log.append(entry(11, 2)), Index(11));
    log.merge(Index(10), entries(10, &[3, 3]));
    assert_eq!((log.entry(Index(11)), log.last()), (&entry(11, 3), Index(12)));
}

#[test]
fn step_2_a_snapshot_replaces_the_log_up_to_its_index() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(1), "one".into());
    state.take_snapshot(Index(3), "three".into());
    assert_eq!((state.log.snapshot_index(), state.log.snapshot_term()), (Index(3), Term(2)));
    assert_eq!((state.log.entry(Index(4)), state.log.last()), (&entry(4, 2), Index(4)));
}

#[test]
fn step_2_a_snapshot_that_is_older_than_the_last_changes_nothing() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    state.take_snapshot(Index(2), "two".into());
    assert_eq!((state.log.snapshot_index(), &state.snapshot[..]), (Index(3), &b"three"[..]));
}

#[test]
fn step_2_a_late_message_may_contain_entries_that_the_snapshot_covers() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    receive(&mut state, 2, (1, 1), &[1, 2], 0);
    assert_eq!((state.log.snapshot_index(), terms_of(&state.log)), (Index(3), vec![2]));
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
    let (mut state, disk) = (with_three_applied(&[1, 1, 2, 2]), Persister::new());
    state.persist(&disk);
    state.take_snapshot(Index(3), "three".into());
    state.persist(&disk);
    let mut restarted = follower(0, 0);
    restarted.restore(&disk);
    let log = &restarted.log;
    assert_eq!((log.snapshot_index(), log.snapshot_term()), (Index(3), Term(2)));
    assert_eq!(terms_of(log), [2]);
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
    assert!(snapshot.is_some(), "the leader sends only AppendEntries");
}

#[test]
fn step_5_entries_after_a_snapshot_stay_only_if_its_last_entry_matches() {
    for (last, kept) in [((2, 1), &[2, 2][..]), ((2, 2), &[]), ((9, 2), &[])] {
        let mut state = follower_with(0, 2, &[1, 1, 2, 2]);
        offer(&mut state, 3, last);
        let log = &state.log;
        assert_eq!((log.snapshot_index(), log.snapshot_term()), (Index(last.0), Term(last.1)));
        assert_eq!(terms_of(log), kept, "[1, 1, 2, 2] after a snapshot that ends with {last:?}");
        assert_eq!((state.term, &state.snapshot[..]), (Term(3), &b"offered"[..]));
    }
}

#[test]
fn step_5_a_snapshot_from_the_leader_resets_the_timer() {
    let mut state = follower_with(0, 2, &[1]);
    let now = Instant::now();
    state.election_deadline = now;
    offer(&mut state, 2, (9, 2));
    assert!(state.election_deadline > now, "a snapshot is a sign of life, too (7)");
}

#[test]
fn step_5_a_snapshot_from_an_earlier_term_is_refused() {
    let mut state = follower_with(0, 5, &[1]);
    assert_eq!((offer(&mut state, 4, (9, 3)).term, state.log.last()), (Term(5), Index(1)));
}

#[test]
fn step_5_after_the_reply_the_leader_sends_the_rest() {
    let (mut leader, mut peer) = (leader_with_snapshot(), follower_with(1, 1, &[1]));
    let sent = exchange(&mut leader, &mut peer, 10).expect("a snapshot is due").sent;
    let reply = offer(&mut peer, 3, (3, 2));
    leader.on_snapshot_reply(peer.me, &sent, Some(reply), Instant::now());
    assert!(exchange(&mut leader, &mut peer, 5).is_none(), "the snapshot is sent again");
    assert_eq!(terms_of(&peer.log), [2, 3]);
}

#[test]
fn step_6_the_service_gets_the_snapshot_and_then_the_commands_after_it() {
    let mut state = with_three_applied(&[1, 1, 2]);
    offer(&mut state, 2, (2, 1));
    assert!(!matches!(state.next_to_apply(), Decision::Act(_)), "the service is at index 3");
    offer(&mut state, 2, (9, 2));
    receive(&mut state, 2, (9, 2), &[2], 10);
    let first = state.next_to_apply();
    let is_snapshot = matches!(first, Decision::Act(ApplyMsg::Snapshot { index: Index(9), .. }));
    assert!(is_snapshot, "expected the snapshot at index 9, not {first:?}");
    let second = state.next_to_apply();
    let is_command = matches!(second, Decision::Act(ApplyMsg::Command { index: Index(10), .. }));
    assert!(is_command, "expected the command at index 10, not {second:?}");
}
