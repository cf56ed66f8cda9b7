//! The steps of docs/2d-snapshots.md.

use bytes::Bytes;
use labdisk::Persister;

use super::*;
use crate::message::{ApplyMsg, InstallSnapshot, InstallSnapshotReply};

const WRONG_ENTRY: &str =
    "Entries are lost or move to other indexes, so servers can apply different commands.";
const LAGS: &str = "S1 does not catch up, and nothing commits while the majority depends on it.";
const WRONG_SENTINEL: &str =
    "Votes and AppendEntries are compared with a sentinel that does not fit the snapshot.";
const WRONG_SNAPSHOT: &str =
    "The snapshot does not end where the log begins, so a restart loses committed commands.";
const GOES_BACK: &str =
    "The follower goes back in time, so commands that it has applied can vanish or run twice.";

/// The name of `terms_of` in a failure.
const REST: &str = "the list of terms after the snapshot";

fn late_entries() -> Case {
    Case::new(
        "A follower has a snapshot up to index 3, and entry 4 of term 2. A late request brings \
         entries 2 and 3.",
        WRONG_ENTRY,
    )
}

fn overlapping_entries() -> Case {
    Case::new(
        "A follower has a snapshot up to index 3. It gets entries 2 to 5, and replies `Matched`.",
        "The leader counts entries 4 and 5 as stored, so a committed command can vanish.",
    )
}

/// Returns S0 in term 2 with entries of these terms, of which it has applied the first three.
fn with_three_applied(terms: &[u64]) -> State {
    let mut state = follower(0, 2);
    receive(&mut state, 2, (0, 0), terms, 3);
    for index in 1..=3 {
        let is_sent = matches!(state.next_to_apply(), Decision::Act(_));
        let case = Case::new(
            format!(
                "A follower has committed three entries, and entry {index} is the next to apply."
            ),
            "The service does not get the committed commands.",
        );
        case.require(is_sent, "`next_to_apply` waits", "it returns the entry");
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
    let situation = "A log has its sentinel at index 10. An entry of term 2 is appended, and then \
        two entries of term 3 are merged after index 10.";
    let case = Case::new(situation, WRONG_ENTRY);
    case.expect("the result of `append`", log.append(entry(11, 2)), Index(11));
    without_panic(situation, || log.merge(Index(10), entries(10, &[3, 3])));
    case.expect("entry 11", without_panic(situation, || log.entry(Index(11))), &entry(11, 3));
    case.expect("the last index", log.last(), Index(12));
}

#[test]
fn step_1_a_late_message_may_contain_entries_that_the_snapshot_covers() {
    let mut state = after_snapshot(0, 2, &[2]);
    receive(&mut state, 2, (1, 1), &[1, 2], 0);
    let case = late_entries();
    case.expect("the sentinel's index", state.log.snapshot_index(), Index(3));
    case.expect(REST, terms_of(&state.log), [2]);
}

#[test]
fn step_1_entries_beyond_the_snapshot_are_appended_if_they_are_acknowledged() {
    let mut state = after_snapshot(0, 2, &[]);
    let outcome = receive(&mut state, 2, (1, 1), &[1, 2, 2, 2], 0);
    if matches!(outcome, AppendOutcome::Matched) {
        overlapping_entries().expect(REST, terms_of(&state.log), [2, 2]);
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
    let case = Case::new(
        "S1's snapshot ends at index 3. The leader has four entries, and sends 20 requests, \
         beginning with entry 2. The entries in a snapshot are committed, so they match the \
         leader's.",
        LAGS,
    );
    case.expect(REST, terms_of(&peer.log), [2]);
}

#[test]
fn step_1_a_backup_ends_at_the_followers_snapshot() {
    let mut leader = elected(follower_with(0, 2, &[1, 1, 1, 2, 2]));
    leader.propose("new".into());
    let mut peer = after_snapshot(1, 1, &[1, 1]);
    exchange(&mut leader, &mut peer, 20);
    let case = Case::new(
        "S1's snapshot ends at index 3, and its entries 4 and 5 conflict with the leader's. It \
         replies to 20 requests. A previous entry inside the snapshot always matches.",
        "If S1 refuses such a request and names the end of its log, the leader returns to the \
         conflict forever.",
    );
    case.expect(REST, terms_of(&peer.log), [2, 2, 3]);
}

#[test]
fn step_2_a_snapshot_replaces_the_log_up_to_its_index() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    let situation = "A log has the terms [1, 1, 2, 2]. The service takes a snapshot at index 1, \
        and another at index 3.";
    without_panic(situation, || {
        state.take_snapshot(Index(1), "one".into());
        state.take_snapshot(Index(3), "three".into());
    });
    let growth = "The log keeps entries that the snapshot covers, and can outgrow its limit.";
    let case = Case::new(situation, if sentinel(&state).0 == 0 { growth } else { WRONG_SENTINEL });
    case.expect("the sentinel's (index, term)", sentinel(&state), (3, 2));
    let case = Case::new(situation, WRONG_ENTRY);
    case.expect("the last index", state.log.last(), Index(4));
    case.expect("entry 4", state.log.entry(Index(4)), &entry(4, 2));
}

#[test]
fn step_2_a_snapshot_that_is_older_than_the_last_changes_nothing() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    let situation = "The service hands over the snapshot `three` at index 3, and then `two` at \
        index 2.";
    without_panic(situation, || state.take_snapshot(Index(2), "two".into()));
    let case = Case::new(situation, WRONG_ENTRY);
    case.expect("the sentinel's (index, term)", sentinel(&state), (3, 2));
    let case = Case::new(situation, WRONG_SNAPSHOT);
    case.expect("`state.snapshot`", &state.snapshot, &Bytes::from("three"));
}

#[test]
fn step_2_a_late_message_may_contain_entries_that_the_snapshot_covers() {
    let mut state = with_three_applied(&[1, 1, 2, 2]);
    state.take_snapshot(Index(3), "three".into());
    receive(&mut state, 2, (1, 1), &[1, 2], 0);
    let case = late_entries();
    case.expect("the sentinel's index", state.log.snapshot_index(), Index(3));
    case.expect(REST, terms_of(&state.log), [2]);
}

#[test]
fn step_2_entries_beyond_the_snapshot_are_appended_if_they_are_acknowledged() {
    let mut state = with_three_applied(&[1, 1, 2]);
    state.take_snapshot(Index(3), "three".into());
    let outcome = receive(&mut state, 2, (1, 1), &[1, 2, 2, 2], 0);
    if matches!(outcome, AppendOutcome::Matched) {
        overlapping_entries().expect(REST, terms_of(&state.log), [2, 2]);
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
    let situation = "A server whose log has the terms [1, 1, 2, 2] takes a snapshot at index 3, \
        calls `persist`, and restarts.";
    without_panic(situation, || restarted.restore(&disk));
    let case = Case::new(situation, WRONG_SENTINEL);
    case.expect("the sentinel's (index, term)", sentinel(&restarted), (3, 2));
    let case = Case::new(situation, WRONG_ENTRY);
    case.expect(REST, terms_of(&restarted.log), [2]);
    receive(&mut restarted, 2, (4, 2), &[], 4);
    let situation = "A server restarts with a snapshot up to index 3, commits entry 4, and calls \
        `next_to_apply`.";
    let next = without_panic(situation, || restarted.next_to_apply());
    if let Decision::Act(ApplyMsg::Command { index, .. }) = next {
        let case = Case::new(
            situation,
            "The service continues from the snapshot, so it repeats or misses commands.",
        );
        case.expect("the command's index", index, Index(4));
    }
    restarted.start_election(Instant::now());
    restarted.persist(&disk);
    let case = Case::new(
        "A server saves the snapshot `three`, restarts, and then saves a new term.",
        WRONG_SNAPSHOT,
    );
    case.expect("the snapshot on the disk", disk.snapshot(), Bytes::from("three"));
}

#[test]
fn step_4_a_peer_that_needs_discarded_entries_gets_the_snapshot() {
    let mut leader = leader_with_snapshot();
    let mut peer = follower_with(1, 1, &[1]);
    let situation = "S1 needs entry 2, but the leader has discarded its log up to index 3.";
    let snapshot = without_panic(situation, || exchange(&mut leader, &mut peer, 10));
    let case = Case::new(situation, LAGS);
    case.require(snapshot.is_some(), "ten AppendEntries in a row", "an InstallSnapshot");
    if let Some(Outbound { request: PeerRequest::Snapshot(request), .. }) = snapshot {
        let last = (request.last_included_index.0, request.last_included_term.0);
        let case = Case::new(
            "A leader's snapshot ends with entry 3 of term 2, and its log ends at index 5. It \
             sends the snapshot to S1.",
            WRONG_SENTINEL,
        );
        case.expect("the request's last included (index, term)", last, (3, 2));
    }
}

#[test]
fn step_5_entries_after_a_snapshot_stay_only_if_its_last_entry_matches() {
    skip_if_the_applier_installs();
    for (last, kept) in [((2, 1), &[2, 2][..]), ((2, 2), &[]), ((9, 2), &[])] {
        let mut state = follower_with(0, 2, &[1, 1, 2, 2]);
        let situation = format!(
            "A follower's log has the terms [1, 1, 2, 2]. The leader of term 3 sends a snapshot \
             whose last entry is (index, term) = {last:?}."
        );
        without_panic(&situation, || offer(&mut state, 3, last));
        // A log that has the snapshot's last entry may also just commit up to it.
        let is_whole = sentinel(&state) == (0, 0) && terms_of(&state.log) == [1, 1, 2, 2];
        if last == (2, 1) && is_whole && state.commit_index == Index(2) {
            continue;
        }
        let case = Case::new(&situation, WRONG_SENTINEL);
        case.expect("the sentinel's (index, term)", sentinel(&state), last);
        let harm = if kept.is_empty() {
            "Entries from another history follow the snapshot, and can be applied later."
        } else {
            "The leader may have counted the dropped entries, so a committed command can vanish."
        };
        let case = Case::new(&situation, harm);
        case.expect(REST, terms_of(&state.log), kept);
        let case =
            Case::new(&situation, "The follower still accepts entries from a replaced leader.");
        case.expect("its term", state.term, Term(3));
        let case = Case::new(&situation, WRONG_SNAPSHOT);
        case.expect("`state.snapshot`", &state.snapshot, &Bytes::from("offered"));
    }
}

#[test]
fn step_5_a_snapshot_of_committed_entries_sets_nothing_back() {
    let mut state = with_three_applied(&[1, 1, 2]);
    let situation = "A follower has applied three entries. A snapshot up to index 2 arrives late.";
    without_panic(situation, || offer(&mut state, 2, (2, 1)));
    let case = Case::new(situation, GOES_BACK).shown_by("paper-stale-snapshot", "2D");
    case.expect("the commit index", state.commit_index, Index(3));
    case.expect("`last_applied`", state.last_applied, Index(3));
    case.expect("the last index", state.log.last(), Index(3));
}

#[test]
fn step_5_a_snapshot_from_the_leader_resets_the_timer() {
    let mut state = follower_with(0, 2, &[1]);
    let now = Instant::now();
    state.election_deadline = now;
    offer(&mut state, 2, (9, 2));
    let case = Case::new(
        "A follower gets a snapshot from its leader.",
        "The follower can time out while it catches up, and depose its leader.",
    );
    case.require(state.election_deadline > now, "the deadline stays", "the timer is reset");
}

#[test]
fn step_5_a_snapshot_from_an_earlier_term_is_refused() {
    let mut state = follower_with(0, 5, &[1]);
    let reply = offer(&mut state, 4, (9, 3));
    let situation = "A follower in term 5 has one entry. A leader of term 4 sends a snapshot up to \
        index 9.";
    let case = Case::new(
        situation,
        "The old leader does not learn that it was replaced, and keeps taking commands.",
    );
    case.expect("the reply's term", reply.term, Term(5));
    let case = Case::new(
        situation,
        "A replaced leader changes a log that only the current leader may change.",
    );
    case.expect("the last index", state.log.last(), Index(1));
}

#[test]
fn step_5_after_the_reply_the_leader_sends_the_rest() {
    skip_if_the_applier_installs();
    let mut leader = leader_with_snapshot();
    let mut peer = follower_with(1, 1, &[1]);
    let Some(Outbound { sent, .. }) = exchange(&mut leader, &mut peer, 10) else {
        let case = Case::new("S1 needs entry 2, which the leader has discarded.", LAGS);
        case.fail("ten AppendEntries in a row", "an InstallSnapshot")
    };
    let reply = offer(&mut peer, 3, (3, 2));
    leader.on_snapshot_reply(peer.me, &sent, Some(reply), Instant::now());
    let again = exchange(&mut leader, &mut peer, 5);
    // A leader may repeat its snapshot later, when it has sent the entries.
    let goes_on = again.is_none() || peer.log.last() > Index(3);
    let case = Case::new(
        "S1 has confirmed a snapshot up to index 3. The leader's log ends at index 5.",
        LAGS,
    );
    case.require(goes_on, "the leader sends the snapshot again", "it sends entries 4 and 5");
    case.expect(REST, terms_of(&peer.log), [2, 3]);
}

#[test]
fn step_6_the_service_gets_the_snapshot_and_then_the_commands_after_it() {
    skip_if_the_applier_installs();
    let mut state = with_three_applied(&[1, 1, 2]);
    let situation = "A follower has applied three entries. A snapshot up to index 2 arrives late.";
    without_panic(situation, || offer(&mut state, 2, (2, 1)));
    let next = state.next_to_apply();
    let case = Case::new(situation, GOES_BACK).shown_by("paper-stale-snapshot", "2D");
    case.require(
        !matches!(next, Decision::Act(_)),
        format!("`next_to_apply` returns {next:?}"),
        "it waits",
    );
    offer(&mut state, 2, (9, 2));
    receive(&mut state, 2, (9, 2), &[2], 10);
    let situation = "A follower has applied three entries. It installs a snapshot up to index 9, \
        commits entry 10, and calls `next_to_apply` twice.";
    let case = Case::new(
        situation,
        "The service misses committed commands, so its state differs from the others'.",
    );
    let first = without_panic(situation, || state.next_to_apply());
    let is_snapshot = matches!(first, Decision::Act(ApplyMsg::Snapshot { index: Index(9), .. }));
    case.require(is_snapshot, format!("first {first:?}"), "first the snapshot at index 9");
    let second = without_panic(situation, || state.next_to_apply());
    let is_command = matches!(second, Decision::Act(ApplyMsg::Command { index: Index(10), .. }));
    case.require(is_command, format!("after the snapshot, {second:?}"), "the command at index 10");
}
