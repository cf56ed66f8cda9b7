//! Beyond 3B: the beyond-3A scenarios with snapshots, and bugs that only snapshots reveal.
//!
//! Every history is checked as in the graded tests.

#![forbid(unsafe_code)]

use harness::{NetworkMode, graded};
use kvraft_tests::beyond::{self, MAX_RAFT_STATE, Waiting};
use kvraft_tests::{Cluster, ELECTION_TIMEOUT, Scenario};
use labrpc::{Cut, LinkFaults};
use labrt::thread::sleep;

/// A request arrives again after the clerk's next request is done, perhaps at a server that has
/// started from a snapshot. It must change nothing.
#[test]
fn late_duplicates_beyond_3b() {
    graded(|| beyond::late_duplicates(Some(MAX_RAFT_STATE)));
}

/// An answer is lost, a snapshot covers the request, servers crash, and the clerk retries. The
/// request must be executed once.
#[test]
fn retries_beyond_3b() {
    graded(|| beyond::retries(Some(MAX_RAFT_STATE)));
}

/// A clerk is waiting for its command at the old leader, and a snapshot covers the command's index.
/// The clerk must still be answered.
#[test]
fn covered_commands_beyond_3b() {
    graded(|| beyond::old_leader(60..80, Some(MAX_RAFT_STATE)));
}

/// A server catches up from a snapshot that replaces its own values, and is asked for them before
/// it restarts. It must answer with the snapshot's values.
#[test]
fn read_after_snapshot_beyond_3b() {
    graded(|| {
        let cluster = Cluster::new(3, NetworkMode::Reliable, Some(MAX_RAFT_STATE));
        let mut client = cluster.make_client(0, cluster.servers());
        client.put("first", "before");
        for round in 0..3 {
            let Some((leader, rest)) = cluster.leader_and_others() else { break };
            let behind = rest[round % rest.len()];
            cluster.disconnect(behind, cluster.others(behind));
            // The server can get the first write only from the snapshot: the log has only some of
            // the later writes.
            let value = format!("in round {round}");
            client.put("first", &value);
            (0..40).for_each(|_| client.put("later", &value));
            cluster.connect(behind, cluster.servers());
            sleep(ELECTION_TIMEOUT);

            // For a while, no other server can be elected.
            for other in cluster.others(behind) {
                for peer in cluster.others(other) {
                    cluster.set_link(other, peer, LinkFaults::cut(Cut::Requests));
                }
            }
            let links = client.links();
            cluster.disconnect_client(&links, [leader]);
            let mut waiting = Waiting::new();
            waiting.start(client, "client 0's gets", move |client| {
                client.check("first", &value);
                client.check("later", &value);
            });
            sleep(2 * ELECTION_TIMEOUT);
            cluster.fix_links();
            cluster.connect_client(&links, cluster.servers());
            client = waiting.all_done(&cluster).remove(0);
        }
        cluster.finish()
    });
}

/// Links fail in one direction, and then all servers crash. The snapshots must record which
/// requests are done. In the last round, the servers must recover without a crash.
#[test]
fn one_way_links_beyond_3b() {
    graded(|| {
        Scenario {
            clients: 5,
            one_way_links: true,
            restarts: true,
            max_raft_state: Some(MAX_RAFT_STATE),
            ..Scenario::default()
        }
        .play_and_end_without_restart()
    });
}

/// All these faults at once. Once they are over, every clerk must be answered.
#[test]
fn storm_beyond_3b() {
    graded(|| beyond::storm(Some(MAX_RAFT_STATE)));
}
