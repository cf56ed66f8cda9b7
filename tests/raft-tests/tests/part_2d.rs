//! Part 2D: log compaction (section 7 of the paper). The service takes a snapshot every ten
//! commands.

#![forbid(unsafe_code)]

use harness::{Figures, failure, graded};
use labrt::rand::random_range;
use raft_tests::beyond::agree;
use raft_tests::promises::note_unsaved_snapshot;
use raft_tests::{Cluster, NetworkMode, Retry, SNAPSHOT_INTERVAL, Value};

/// The limit on a server's Raft state in bytes. About 25 entries of about 75 bytes each are left
/// after a snapshot.
const RAFT_STATE_LIMIT: usize = 2000;

/// The fault that one server suffers in every round.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Disturbance {
    None,
    Disconnect,
    Crash,
}

/// Logs stay short while all servers keep up.
#[test]
fn snapshot_basic_2d() {
    graded(|| snapshots(Disturbance::None, NetworkMode::Reliable));
}

/// A server is disconnected while the others discard entries that it lacks. It catches up from a
/// snapshot.
#[test]
fn snapshot_install_2d() {
    graded(|| snapshots(Disturbance::Disconnect, NetworkMode::Reliable));
}

/// A disconnected server catches up from a snapshot, while messages are delayed and lost.
#[test]
fn snapshot_install_unreliable_2d() {
    graded(|| snapshots(Disturbance::Disconnect, NetworkMode::Unreliable));
}

/// A server is down while the others discard entries that it lacks. It catches up from a snapshot.
#[test]
fn snapshot_install_crash_2d() {
    graded(|| snapshots(Disturbance::Crash, NetworkMode::Reliable));
}

/// A server that was down catches up from a snapshot, while messages are delayed and lost.
#[test]
fn snapshot_install_unreliable_crash_2d() {
    graded(|| snapshots(Disturbance::Crash, NetworkMode::Unreliable));
}

/// All servers crash, and continue from their snapshots and logs.
#[test]
fn snapshot_all_crash_2d() {
    graded(|| {
        let cluster = Cluster::snapshotting(NetworkMode::Reliable);
        agree(&cluster, 3);
        for _ in 0..5 {
            for _ in 0..some_commands() {
                agree(&cluster, 3);
            }
            let before = cluster.agree_on(Value::random(), 3, Retry::Yes);
            restart_all(&cluster);
            let after = cluster.agree_on(Value::random(), 3, Retry::Yes);
            cluster.ensure(after.0 > before.0, || {
                failure!(
                    IndexReused,
                    "a command got index {after}, but one before the crash had got {before}"
                )
            });
        }
        cluster.finish()
    });
}

/// A server that has restarted from a snapshot still has it after the next restart, although it has
/// taken no other snapshot in between.
#[test]
fn snapshot_init_2d() {
    graded(|| {
        let cluster = Cluster::snapshotting(NetworkMode::Reliable);
        agree(&cluster, 3);
        for _ in 0..SNAPSHOT_INTERVAL + 1 {
            agree(&cluster, 3);
        }
        restart_all(&cluster);
        // This makes every server save its state once more.
        agree(&cluster, 3);
        restart_all(&cluster);
        agree(&cluster, 3);
        note_unsaved_snapshot(&cluster);
        cluster.finish()
    });
}

/// Thirty rounds of commands in bursts. In each round, one server misses a burst.
fn snapshots(disturbance: Disturbance, network_mode: NetworkMode) -> Figures {
    let cluster = Cluster::snapshotting(network_mode);
    let all = cluster.size();
    let present = if disturbance == Disturbance::None { all } else { all - 1 };
    agree(&cluster, all);
    let mut leader = cluster.check_one_leader();
    for round in 0..30 {
        let follower = cluster.after(leader, 1);
        let (victim, sender) = match round % 3 {
            1 => (leader, follower),
            _ => (follower, leader),
        };
        match disturbance {
            Disturbance::None => {}
            Disturbance::Disconnect => cluster.disconnect(victim),
            Disturbance::Crash => cluster.crash(victim),
        }
        if disturbance != Disturbance::None {
            agree(&cluster, present);
        }
        // As in the course, the sender may not be the leader. Then these commands are ignored.
        for _ in 0..some_commands() {
            cluster.start_command(sender, &Value::random());
        }
        agree(&cluster, present);
        cluster.check_raft_state(RAFT_STATE_LIMIT);
        match disturbance {
            Disturbance::None => continue,
            Disturbance::Disconnect => cluster.connect(victim),
            Disturbance::Crash => cluster.restart(victim),
        }
        agree(&cluster, all);
        leader = cluster.check_one_leader();
    }
    cluster.finish()
}

fn restart_all(cluster: &Cluster) {
    cluster.servers().for_each(|server| cluster.crash(server));
    cluster.servers().for_each(|server| cluster.restart(server));
}

/// A random number of commands, from half a snapshot interval to one and a half.
fn some_commands() -> u64 {
    SNAPSHOT_INTERVAL / 2 + random_range(0..SNAPSHOT_INTERVAL)
}

/// A scenario that is generated from the seed (`make hunt-2D`).
#[test]
fn hunt_2d() {
    graded(|| raft_tests::hunt("2D"));
}
