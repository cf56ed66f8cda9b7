//! Part 3B: the service takes snapshots (section 7 of the paper), so that the log stays short.

#![forbid(unsafe_code)]

use harness::{failure, graded};
use kvraft_tests::{Cluster, ELECTION_TIMEOUT, NetworkMode, Scenario, speed};
use labrt::thread::sleep;

/// The size of the Raft state at which a snapshot is due, in bytes.
const MAX_RAFT_STATE: usize = 1000;

/// The size that no snapshot of a few small keys may exceed, in bytes.
const SNAPSHOT_LIMIT: usize = 500;

/// A server is disconnected while the others discard entries that it lacks. It has to catch up from
/// a snapshot, and answers from that snapshot.
#[test]
fn snapshot_rpc_3b() {
    graded(|| {
        let cluster = snapshotting();
        let [first, second, third] = [0, 1, 2];
        let mut checker = cluster.make_client(0, cluster.servers());
        checker.put("a", "A");
        checker.check("a", "A");

        // Without the third server, more commands are applied than fit into a Raft state.
        cluster.partition(&[first, second], &[third]);
        let mut client = cluster.make_client(1, [first, second]);
        for number in 0..50 {
            let number = number.to_string();
            client.put(&number, &number);
        }
        sleep(ELECTION_TIMEOUT);
        client.put("b", "B");
        cluster.check_raft_state(MAX_RAFT_STATE);

        // The server has to catch up now, because there is no majority without it.
        cluster.partition(&[first, third], &[second]);
        let mut client = cluster.make_client(2, [first, third]);
        client.put("c", "C");
        client.put("d", "D");
        for (key, value) in [("a", "A"), ("b", "B"), ("1", "1"), ("49", "49")] {
            client.check(key, value);
        }

        cluster.partition(&[first, second, third], &[]);
        checker.put("e", "E");
        for (key, value) in [("c", "C"), ("e", "E"), ("1", "1")] {
            checker.check(key, value);
        }
        cluster.finish()
    });
}

/// Neither logs nor snapshots grow with the number of operations on one key.
#[test]
fn snapshot_size_3b() {
    graded(|| {
        let cluster = snapshotting();
        let mut client = cluster.make_client(0, cluster.servers());
        for _ in 0..200 {
            for value in ["0", "1"] {
                client.put("x", value);
                client.check("x", value);
            }
        }
        cluster.check_raft_state(MAX_RAFT_STATE);
        let size = cluster.largest_snapshot();
        cluster.ensure(size <= SNAPSHOT_LIMIT, || {
            failure!(
                SnapshotSize,
                "the snapshot of one key is {size} bytes long (limit {SNAPSHOT_LIMIT})"
            )
        });
        cluster.finish()
    });
}

/// An operation must not wait for a heartbeat or for a snapshot.
#[test]
fn speed_3b() {
    graded(|| speed(Some(MAX_RAFT_STATE)));
}

/// All servers crash and restart from their snapshots. Everything that a client wrote must still be
/// there.
#[test]
fn snapshot_recover_3b() {
    graded(|| Scenario { restarts: true, ..with_snapshots(NetworkMode::Reliable) }.play());
}

/// Many clients work, and all servers crash and restart from their snapshots.
#[test]
fn snapshot_recover_many_clients_3b() {
    graded(|| {
        Scenario { clients: 20, restarts: true, ..with_snapshots(NetworkMode::Reliable) }.play()
    });
}

/// Servers take snapshots while messages are delayed and lost. The snapshots must record which
/// requests are done.
#[test]
fn snapshot_unreliable_3b() {
    graded(|| Scenario { clients: 5, ..with_snapshots(NetworkMode::Unreliable) }.play());
}

/// Messages are delayed and lost, and all servers crash and restart from their snapshots.
#[test]
fn snapshot_unreliable_recover_3b() {
    graded(|| {
        Scenario { clients: 5, restarts: true, ..with_snapshots(NetworkMode::Unreliable) }.play()
    });
}

/// Servers are partitioned at random while messages are delayed and lost. Then all crash and
/// restart from their snapshots.
#[test]
fn snapshot_unreliable_recover_concurrent_partition_3b() {
    graded(|| {
        Scenario {
            clients: 5,
            restarts: true,
            partitions: true,
            ..with_snapshots(NetworkMode::Unreliable)
        }
        .play()
    });
}

/// All these faults at once, with many clients that write to each other's keys. The history must be
/// linearizable.
#[test]
fn snapshot_unreliable_recover_concurrent_partition_linearizable_3b() {
    graded(|| {
        Scenario {
            clients: 15,
            servers: 7,
            restarts: true,
            partitions: true,
            random_keys: true,
            ..with_snapshots(NetworkMode::Unreliable)
        }
        .play()
    });
}

fn with_snapshots(network_mode: NetworkMode) -> Scenario {
    Scenario { network_mode, max_raft_state: Some(MAX_RAFT_STATE), ..Scenario::default() }
}

fn snapshotting() -> Cluster {
    Cluster::new(3, NetworkMode::Reliable, Some(MAX_RAFT_STATE))
}

/// A scenario that is generated from the seed (`make hunt-3B`).
#[test]
fn hunt_3b() {
    graded(|| kvraft_tests::hunt("3B"));
}
