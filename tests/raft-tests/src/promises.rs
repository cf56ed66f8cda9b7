//! Crashes that show whether a server had saved what its reply promised (figure 2).
//!
//! The rules count saves, but cannot read them. So they miss a handler that saves first and changes
//! its state afterwards. These steps crash a server at such a reply, and let another server ask it
//! again. The rules then see the broken promise.
//!
//! A correct Raft has saved everything before it replies, so it survives a crash at any moment. The
//! steps require nothing but an agreement when all three servers are up and connected again.

use crate::beyond::{agree, agree_all, start_some, wait_until_every};
use crate::{Cluster, ELECTION_TIMEOUT, Promise, Retry, Value};
use harness::{note, step};
use labrt::thread::sleep;
use labrt::time::Duration;
use raft::ServerId;

const POLL: Duration = Duration::from_millis(10);

/// A server that restarts this often never starts an election.
const RESTART_INTERVAL: Duration = Duration::from_millis(120);

/// A server crashes as it acknowledges entries: first a follower that appends them, then an old
/// leader that replaces its own. After the restart, the leader's next request builds on them.
pub fn entries_survive_crash(cluster: &Cluster) {
    let follower = cluster.after(cluster.check_one_leader(), 1);
    cluster.crash_at_reply(follower, Promise::Entries);
    agree(cluster, 2);
    restart_after_crash(cluster, follower);

    let leader = cluster.check_one_leader();
    cluster.disconnect(leader);
    start_some(cluster, leader, 1..2);
    agree(cluster, 2);
    cluster.crash_at_reply(leader, Promise::Entries);
    cluster.connect(leader);
    restart_after_crash(cluster, leader);
}

fn restart_after_crash(cluster: &Cluster, server: ServerId) {
    wait_until_every(POLL, ELECTION_TIMEOUT, || cluster.has_crashed(server));
    cluster.restart(server);
    // The leader reaches the server before it commits more. A server may refuse older entries.
    sleep(ELECTION_TIMEOUT / 4);
    agree_all(cluster);
}

/// Two servers hold an election while the third is down. The voter crashes at its vote, and the
/// winner soon after. Then the third stands in the same term, and both must refuse it.
pub fn votes_survive_crash(cluster: &Cluster) {
    let absent = cluster.check_one_leader();
    let pair = [1, 2].map(|steps| cluster.after(absent, steps));
    let before = cluster.term_of(absent);
    cluster.crash(absent);
    pair.into_iter().for_each(|server| cluster.crash_at_reply(server, Promise::Vote));
    let has_winner = || pair.into_iter().any(|server| cluster.led_by(server).is_some());
    wait_until_every(POLL, 3 * ELECTION_TIMEOUT, has_winner);

    step!("the others keep restarting until {absent} asks for their votes");
    pair.into_iter().for_each(|server| cluster.crash(server));
    cluster.restart(absent);
    for _ in 0..25 {
        pair.into_iter().for_each(|server| cluster.restart(server));
        sleep(RESTART_INTERVAL);
        if cluster.term_of(absent) > before {
            break;
        }
    }
    agree_all(cluster);
}

/// A follower catches up from a snapshot that no entry follows, so no later save can hide that it
/// has not saved the snapshot. That only gets a note, because a leader may send the snapshot again.
pub fn note_unsaved_snapshot(cluster: &Cluster) {
    let follower = cluster.after(cluster.check_one_leader(), 1);
    let saved_bytes = || cluster.group.disk_sizes()[follower.0].1;
    cluster.disconnect(follower);
    let before = saved_bytes();
    let snapshots = cluster.services.plan(follower.0).snapshots;
    let mut indexes = (0..30).map(|_| cluster.agree_on(Value::random(), 2, Retry::Yes));
    let index = indexes.find(|index| snapshots.is_due(*index));
    sleep(ELECTION_TIMEOUT / 4);
    cluster.connect(follower);
    let has_caught_up = || index.is_some_and(|index| cluster.applied_at(index).0 == 3);
    wait_until_every(POLL, 2 * ELECTION_TIMEOUT, has_caught_up);
    if has_caught_up() {
        // Each snapshot contains all commands, so it is larger than the one before.
        wait_until_every(POLL, ELECTION_TIMEOUT, || saved_bytes() > before);
        if saved_bytes() == before {
            note(
                "a follower caught up from a snapshot, but 1 s later its disk still had the old \
                 one: does the handler of InstallSnapshot save? (figure 13)",
            );
        }
    }
    agree_all(cluster);
}
