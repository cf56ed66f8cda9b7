//! Beyond 2D: snapshots that arrive late, overtake each other or meet a longer log; requests that
//! arrive after a snapshot; slow services and disks; snapshots together with all other faults.
//!
//! No round requires progress: the servers have to agree only once all links work again. Even in
//! the worst round, a correct Raft applies each command once and in order, keeps what it
//! acknowledged, and discards its log up to the last snapshot. So the logs must be short at the end
//! of each test.

#![forbid(unsafe_code)]

use harness::checks::stop_if_failed;
use harness::{Figures, graded};
use labrpc::{Faults, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::thread::sleep;
use labrt::time::Duration;
use raft::ServerId;
use raft_tests::beyond::{
    agree, agree_all, check_logs_are_short, everything_at_once, silent, start_some, wait_until,
};
use raft_tests::{Cluster, ELECTION_TIMEOUT, NetworkMode, Service, Slow, Snapshots};

/// No test submits this many commands.
const NO_SNAPSHOTS: Snapshots = Snapshots { interval: 1_000_000, offset: 0 };

/// A follower crashes, some commands are committed, and it restarts behind a slow link. The link is
/// repaired while the first snapshot is in flight, so a second snapshot and new entries overtake
/// it.
///
/// A correct Raft ignores the first snapshot when it arrives, because it has committed more by then
/// (figure 13; 7).
#[test]
fn late_snapshot_beyond_2d() {
    graded(|| late_snapshot(Cluster::snapshotting(NetworkMode::Reliable)));
}

fn late_snapshot(cluster: Cluster) -> Figures {
    for _ in 0..8 {
        stop_if_failed();
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let follower = cluster.after(leader, random_range(1..3));
        cluster.crash(follower);
        start_some(&cluster, leader, 12..25);
        agree(&cluster, 2);
        let late = LinkFaults::late_requests(Duration::from_millis(150));
        cluster.set_link(leader, follower, late);
        cluster.restart(follower);
        sleep(Duration::from_millis(random_range(60..100)));
        start_some(&cluster, leader, 12..25);
        sleep(Duration::from_millis(random_range(10..40)));
        cluster.fix_links();
        for _ in 0..10 {
            start_some(&cluster, leader, 0..4);
            sleep(Duration::from_millis(20));
        }
    }
    finish(cluster)
}

/// Requests are delayed, arrive twice and outlive their receivers, while each service takes
/// snapshots at different indexes. So some AppendEntries arrive after a snapshot has replaced their
/// previous entry.
///
/// Entries that a snapshot covers are committed, so a correct Raft knows that they equal the
/// leader's. It either accepts only the entries after them, or refuses, and the leader asks again.
#[test]
fn requests_after_snapshot_beyond_2d() {
    graded(|| requests_after_snapshot(Cluster::snapshotting(NetworkMode::Unreliable)));
}

fn requests_after_snapshot(cluster: Cluster) -> Figures {
    cluster.network().set_faults(Faults {
        request_delay_limit: Duration::from_millis(120),
        request_loss: 0.0,
        reply_loss: 0.0,
        duplication: 0.5,
        ..Faults::default()
    });
    cluster.network().set_requests_outlive(true);
    for _ in 0..80 {
        stop_if_failed();
        if random_range(0..10) == 0 {
            cluster.restart(cluster.random_server());
        }
        if random_range(0..5) == 0 {
            take_snapshots_anyhow(&cluster);
        }
        cluster.servers().for_each(|server| start_some(&cluster, server, 0..6));
        sleep(Duration::from_millis(random_range(0..60)));
    }
    // Without replies, a leader's requests begin inside the follower's snapshot, and end after it.
    cluster.network().set_faults(Faults::default());
    agree_all(&cluster);
    let leader = cluster.check_one_leader();
    let follower = cluster.after(leader, 1);
    cluster.set_snapshots(leader, NO_SNAPSHOTS);
    cluster.set_snapshots(follower, Snapshots { interval: 2, offset: 0 });
    cluster.set_link(leader, follower, LinkFaults { reply_loss: 1.0, ..LinkFaults::default() });
    for _ in 0..3 {
        start_some(&cluster, leader, 2..4);
        sleep(Duration::from_millis(250));
    }
    cluster.fix_links();
    finish(cluster)
}

/// A leader that gets no replies from a follower sends it a snapshot, although the follower has all
/// entries that the snapshot covers, and more. Then the follower stands for election, with the rest
/// of its log.
///
/// Figure 13, rule 6: "if existing log entry has same index and term as snapshot's last included
/// entry, retain log entries following it". The follower has acknowledged them.
#[test]
fn snapshot_keeps_the_tail_beyond_2d() {
    graded(|| snapshot_keeps_the_tail(Cluster::snapshotting(NetworkMode::Reliable)));
}

fn snapshot_keeps_the_tail(cluster: Cluster) -> Figures {
    cluster.network().set_long_delays(false);
    for _ in 0..10 {
        let (leader, follower) = compact_while_replies_are_lost(&cluster);
        let other = cluster.after(follower, 1);
        // The other server can neither lead nor keep the follower from standing for election.
        cluster.set_link(other, follower, silent());
        cluster.disconnect(leader);
        sleep(ELECTION_TIMEOUT);
        cluster.fix_links();
        cluster.connect(leader);
    }
    // An election would rescue a follower that its leader has dropped, so the last round has none.
    compact_while_replies_are_lost(&cluster);
    finish(cluster)
}

/// Makes the leader take snapshots while the replies of a follower are lost. Returns the leader and
/// that follower.
fn compact_while_replies_are_lost(cluster: &Cluster) -> (ServerId, ServerId) {
    stop_if_failed();
    agree_all(cluster);
    let leader = cluster.check_one_leader();
    let follower = cluster.after(leader, 1);
    for server in cluster.servers() {
        let interval = if server == follower { 20 } else { random_range(2..6) };
        cluster.set_snapshots(server, Snapshots { interval, offset: 0 });
    }
    let deaf = LinkFaults { reply_loss: 1.0, ..LinkFaults::default() };
    cluster.set_link(leader, follower, deaf);
    for _ in 0..random_range(1..4) {
        start_some(cluster, leader, 4..15);
        sleep(Duration::from_millis(random_range(0..150)));
    }
    (leader, follower)
}

/// A leader is disconnected with commands that no other server gets. It comes back after the others
/// have discarded the entries that belong in their place: its log is longer than the snapshot, and
/// wrong.
///
/// Figure 13, rule 7: "discard the entire log". The old leader may also have a snapshot that the
/// others lack. Then requests that begin before that snapshot arrive at the wrong log.
#[test]
fn snapshot_replaces_the_log_beyond_2d() {
    graded(|| snapshot_replaces_the_log(Cluster::snapshotting(NetworkMode::Reliable)));
}

fn snapshot_replaces_the_log(cluster: Cluster) -> Figures {
    for _ in 0..6 {
        return_with_a_wrong_log(&cluster);
        sleep(Duration::from_millis(random_range(0..200)));
        // The old leader may have to stand for election immediately, with the log that it has now.
        let new = cluster.check_one_leader();
        cluster.restart(new);
    }
    // That restart would rescue an old leader that is stuck, so the last round goes without it.
    // Calls fail soon, because the new leader may wait for one before it sends again.
    cluster.network().set_long_delays(false);
    return_with_a_wrong_log(&cluster);
    finish(cluster)
}

/// Disconnects the leader and gives it commands. Brings it back after the other servers have agreed
/// on different commands.
fn return_with_a_wrong_log(cluster: &Cluster) {
    stop_if_failed();
    if random_bool(0.5) {
        take_snapshots_anyhow(cluster);
    }
    agree_all(cluster);
    let leader = cluster.check_one_leader();
    cluster.disconnect(leader);
    start_some(cluster, leader, 30..45);
    for _ in 0..random_range(1..4) {
        agree(cluster, 2);
        let present = cluster.check_one_leader();
        start_some(cluster, present, 4..12);
    }
    agree(cluster, 2);
    if random_bool(0.5) {
        cluster.restart(leader);
    } else {
        cluster.connect(leader);
    }
}

/// A service is slow, and still has to apply a batch of commands when a snapshot that covers them
/// arrives.
///
/// Messages reach a service one after another, in order, no matter how slow it is. The commands
/// that the snapshot covers must arrive before the snapshot or not at all.
#[test]
fn slow_service_beyond_2d() {
    graded(|| slow_service(Cluster::snapshotting(NetworkMode::Reliable)));
}

fn slow_service(cluster: Cluster) -> Figures {
    for _ in 0..6 {
        stop_if_failed();
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let follower = cluster.after(leader, random_range(1..3));
        cluster.set_slow_service(follower, Slow { one_in: 1, longest: Duration::from_millis(60) });
        start_some(&cluster, leader, 8..20);
        sleep(Duration::from_millis(random_range(5..100)));
        cluster.disconnect(follower);
        start_some(&cluster, leader, 15..30);
        sleep(Duration::from_millis(random_range(20..100)));
        cluster.connect(follower);
        start_some(&cluster, leader, 0..10);
        sleep(Duration::from_millis(random_range(0..400)));
        if random_range(0..3) == 0 {
            cluster.restart(follower);
        }
        agree_all(&cluster);
        cluster.set_slow_service(follower, Slow::default());
    }
    finish(cluster)
}

/// Disks are slow, and servers crash in the middle of a save, while each service takes snapshots at
/// different indexes.
///
/// A save counts only once it is done, and a correct Raft tells nobody about it before then.
#[test]
fn slow_disks_beyond_2d() {
    graded(|| slow_disks(Cluster::snapshotting(NetworkMode::Reliable)));
}

fn slow_disks(cluster: Cluster) -> Figures {
    cluster.network().set_requests_outlive(true);
    for server in cluster.servers() {
        cluster.set_slow_disk(server, Slow { one_in: 2, longest: Duration::from_millis(20) });
        cluster.restart(server);
    }
    for _ in 0..40 {
        stop_if_failed();
        match random_range(0..6) {
            0 => cluster.restart(cluster.random_server()),
            1 => cluster.servers().for_each(|server| cluster.restart(server)),
            2 => take_snapshots_anyhow(&cluster),
            _ => {}
        }
        cluster.servers().for_each(|server| start_some(&cluster, server, 0..8));
        sleep(Duration::from_millis(random_range(0..400)));
    }
    finish(cluster)
}

/// A server crashes right after a save that makes its Raft state smaller: it has discarded the
/// entries that its own snapshot or the leader's covers, and restarts from there. Or it crashes
/// after any save, while its service takes a snapshot after every other command, so that many saves
/// include one.
///
/// A save replaces the state and the snapshot in one step. So everything that a correct Raft has
/// saved is complete at any moment, and it can continue from there.
#[test]
fn crash_at_a_save_beyond_2d() {
    graded(|| crash_at_a_save(Cluster::snapshotting(NetworkMode::Reliable)));
}

fn crash_at_a_save(cluster: Cluster) -> Figures {
    for round in 0..8 {
        stop_if_failed();
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let server = cluster.after(leader, random_range(0..3));
        if round % 2 == 1 && server != leader {
            // The server misses entries that the others discard, and gets a snapshot.
            cluster.disconnect(server);
            start_some(&cluster, server, 0..4);
            start_some(&cluster, leader, 12..25);
            agree(&cluster, 2);
        }
        if random_bool(0.5) {
            cluster.crash_at_smaller_save(server);
        } else {
            cluster.set_snapshots(server, Snapshots { interval: 2, offset: 0 });
            cluster.crash_after_saves(server, random_range(1..10));
        }
        cluster.connect(server);
        for _ in 0..10 {
            if cluster.has_crashed(server) {
                break;
            }
            cluster.servers().for_each(|server| start_some(&cluster, server, 0..6));
            wait_until(Duration::from_millis(100), || cluster.has_crashed(server));
        }
        cluster.restart(server);
    }
    finish(cluster)
}

/// From now on, makes every service take its snapshots at different, random indexes.
fn take_snapshots_anyhow(cluster: &Cluster) {
    for server in cluster.servers() {
        let interval = random_range(2..=20);
        let offset = random_range(0..interval);
        cluster.set_snapshots(server, Snapshots { interval, offset });
    }
}

/// Ends all faults, and checks that all servers agree, have caught up and have short logs.
///
/// The servers must first agree without a further snapshot, because the leader's next one would
/// rescue a follower that is stuck. A correct Raft needs none: a leader has each entry in its log
/// or in its present snapshot, and a service need never take another one.
#[track_caller]
fn finish(cluster: Cluster) -> Figures {
    cluster.servers().for_each(|server| cluster.set_snapshots(server, NO_SNAPSHOTS));
    cluster.network().set_reliable(true);
    cluster.fix_links();
    for server in cluster.servers() {
        cluster.set_slow_service(server, Slow::default());
        if cluster.has_crashed(server) {
            cluster.restart(server);
        }
    }
    agree_all(&cluster);
    check_logs_are_short(&cluster);
    cluster.finish()
}

/// All these faults at once, with a service that takes snapshots.
#[test]
fn everything_at_once_with_snapshots_beyond_2d() {
    graded(|| everything_at_once(Service::Snapshotting));
}
