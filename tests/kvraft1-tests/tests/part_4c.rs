//! Part 4C: the key/value service with snapshots.

#![forbid(unsafe_code)]

use harness::{failure, graded};
use kvraft1_tests::NetworkMode::{Reliable, Unreliable};
use kvraft1_tests::{Cluster, ELECTION_TIMEOUT, Scenario};
use kvsrv1_tests::Keys;
use labrt::thread::sleep;

/// The size of the Raft state at which a snapshot is due, in bytes.
const MAX_RAFT_STATE: usize = 1000;

/// The limit on a snapshot with a single short key, in bytes.
const MAX_SNAPSHOT: usize = 500;

fn with_snapshots() -> Scenario {
    Scenario { max_raft_state: Some(MAX_RAFT_STATE), ..Scenario::default() }
}

/// A server misses entries that the others discard. Then no majority exists without it.
#[test]
fn snapshot_rpc_4c() {
    graded(|| {
        let cluster = Cluster::new(3, Reliable, Some(MAX_RAFT_STATE));
        let mut keys = Keys::default();
        keys.write(&mut cluster.make_client(0), "a");

        cluster.partition(&[0, 1], &[2]);
        let (mut client, _) = cluster.make_client_of(1, [0, 1]);
        (0..50).for_each(|key| keys.write_padded(&mut client, &key.to_string(), 200));
        sleep(ELECTION_TIMEOUT);
        keys.write(&mut client, "b");
        cluster.check_raft_state(MAX_RAFT_STATE);

        cluster.partition(&[0, 2], &[1]);
        let (mut client, _) = cluster.make_client_of(2, [0, 2]);
        keys.write(&mut client, "c");
        keys.write(&mut client, "d");
        keys.verify(&mut client);

        // The server that was behind must be able to answer from its own state.
        cluster.partition(&[1, 2], &[0]);
        let (mut client, _) = cluster.make_client_of(3, [1, 2]);
        keys.write(&mut client, "e");
        keys.verify(&mut client);
        cluster.history.finish()
    });
}

/// A snapshot holds the keys, and not how they came to be.
#[test]
fn snapshot_size_4c() {
    graded(|| {
        let cluster = Cluster::new(3, Reliable, Some(MAX_RAFT_STATE));
        let mut client = cluster.make_client(0);
        let mut keys = Keys::default();
        for _ in 0..400 {
            keys.write(&mut client, "x");
            keys.verify(&mut client);
        }
        cluster.check_raft_state(MAX_RAFT_STATE);
        let size = cluster.largest_snapshot();
        cluster.ensure(size <= MAX_SNAPSHOT, || {
            failure!(SnapshotSize, "a snapshot has {size} bytes (limit {MAX_SNAPSHOT})")
        });
        cluster.history.finish()
    });
}

#[test]
fn speed_4c() {
    graded(|| kvraft1_tests::speed(Some(MAX_RAFT_STATE)));
}

#[test]
fn snapshot_recover_4c() {
    graded(|| Scenario { restarts: true, ..with_snapshots() }.play());
}

#[test]
fn snapshot_recover_many_clients_4c() {
    graded(|| Scenario { clients: 20, restarts: true, ..with_snapshots() }.play());
}

#[test]
fn snapshot_unreliable_4c() {
    graded(|| Scenario { clients: 5, network_mode: Unreliable, ..with_snapshots() }.play());
}

#[test]
fn snapshot_unreliable_recover_4c() {
    graded(|| {
        Scenario { clients: 5, network_mode: Unreliable, restarts: true, ..with_snapshots() }.play()
    });
}

#[test]
fn snapshot_unreliable_recover_concurrent_partition_4c() {
    graded(|| {
        Scenario {
            clients: 5,
            network_mode: Unreliable,
            restarts: true,
            partitions: true,
            ..with_snapshots()
        }
        .play()
    });
}

#[test]
fn snapshot_unreliable_recover_concurrent_partition_linearizable_4c() {
    graded(|| {
        Scenario {
            clients: 15,
            servers: 7,
            keys: 15,
            network_mode: Unreliable,
            restarts: true,
            partitions: true,
            ..with_snapshots()
        }
        .play()
    });
}

/// A scenario that is generated from the seed (`make hunt-4C`).
#[test]
fn hunt_4c() {
    graded(|| kvraft1_tests::hunt("4C"));
}
