//! Beyond 3A: bugs that the 3A tests rarely or never catch. Clerks' requests arrive twice and late;
//! clerks retry at the next leader and after a restart; a new leader replaces commands while their
//! clerks are waiting; clerks read from a disconnected leader; links fail in one direction.
//!
//! Every history is checked as in the graded tests.

#![forbid(unsafe_code)]

use harness::graded;
use kvraft_tests::beyond::{self, Waiting};
use kvraft_tests::{Client, Cluster, Scenario};
use labrpc::{Cut, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::thread::sleep;
use labrt::time::Duration;

/// A request arrives again after the clerk's next request is done. It must change nothing.
#[test]
fn late_duplicates_beyond_3a() {
    graded(|| beyond::late_duplicates(None));
}

/// An answer is lost, the leader crashes, and the clerk retries. The request must be executed once.
#[test]
fn retries_beyond_3a() {
    graded(|| beyond::retries(None));
}

/// A clerk is waiting for its command at the old leader, and another clerk's command is applied at
/// the same index. Neither clerk may get the other's answer.
#[test]
fn replaced_commands_beyond_3a() {
    graded(|| beyond::old_leader(1..8, None));
}

/// Nothing replaces the old leader's commands, so its handlers must notice by themselves that they
/// are waiting in vain.
#[test]
fn nothing_replaces_beyond_3a() {
    graded(|| beyond::old_leader(0..1, None));
}

/// A leader is disconnected, in both directions or in one. It must not answer a read with a value
/// that has been overwritten.
#[test]
fn stale_reads_beyond_3a() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        let mut writer = cluster.make_client(0, cluster.servers());
        let mut readers: Vec<Client> = (1..3).map(|it| cluster.make_client(it, [])).collect();
        for round in 0..5 {
            let links = writer.links();
            cluster.connect_client(&links, cluster.servers());
            writer.put("k", &format!("before {round}"));
            let Some((leader, rest)) = cluster.leader_and_others() else { break };
            let is_deaf = random_bool(0.5);
            for other in &rest {
                cluster.set_link(leader, *other, LinkFaults::cut(Cut::Requests));
                // Either the leader hears nothing at all, or it gets the others' requests, but its
                // replies are lost.
                let back = if is_deaf { Cut::Requests } else { Cut::Replies };
                cluster.set_link(*other, leader, LinkFaults::cut(back));
            }
            cluster.disconnect_client(&links, [leader]);
            cluster.wait_for_leader(&rest);
            writer.put("k", &format!("after {round}"));

            let (mut waiting, mut caught) = (Waiting::new(), Vec::new());
            for reader in readers {
                caught.push(reader.links());
                cluster.disconnect_client(&reader.links(), cluster.servers());
                cluster.connect_client(&reader.links(), [leader]);
                waiting.start(reader, "a get that came to the old leader", |it| drop(it.get("k")));
            }
            sleep(Duration::from_millis(random_range(0..300)));
            cluster.fix_links();
            sleep(Duration::from_millis(random_range(0..300)));
            caught.iter().for_each(|links| cluster.connect_client(links, cluster.servers()));
            readers = waiting.all_done(&cluster);
        }
        cluster.finish()
    });
}

/// Links between servers and from clients fail in one direction: requests arrive but their replies
/// are lost, or the other way round. Each operation must still be executed exactly once.
#[test]
fn one_way_links_beyond_3a() {
    graded(|| Scenario { clients: 5, one_way_links: true, ..Scenario::default() }.play());
}

/// All these faults at once. Once they are over, every clerk must be answered.
#[test]
fn storm_beyond_3a() {
    graded(|| beyond::storm(None));
}
