//! Part 4B: the key/value service on Raft, without snapshots.

#![forbid(unsafe_code)]

use harness::{CauseId, failure, graded};
use kvraft1_tests::NetworkMode::{Reliable, Unreliable};
use kvraft1_tests::{Cluster, ELECTION_TIMEOUT, SOON, Scenario};
use kvsrv1::KvClerk;
use kvsrv1_tests::{Keys, Task};
use labrpc::{Cut, LinkFaults};
use labrt::thread::sleep;
use labrt::time::Duration;

#[test]
fn basic_4b() {
    graded(|| Scenario::default().play());
}

#[test]
fn speed_4b() {
    graded(|| kvraft1_tests::speed(None));
}

#[test]
fn concurrent_4b() {
    graded(|| Scenario { clients: 5, ..Scenario::default() }.play());
}

#[test]
fn unreliable_4b() {
    graded(|| Scenario { clients: 5, network_mode: Unreliable, ..Scenario::default() }.play());
}

/// The majority goes on, and the minority answers nothing until the partition has healed.
///
/// Two fixes: the course never waits for the minority's get, and loses messages here by mistake.
#[test]
fn one_partition_4b() {
    graded(|| {
        let cluster = Cluster::new(5, Reliable, None);
        let mut client = cluster.make_client(0);
        client.write("1", "13");
        let (majority, minority) = cluster.make_partition();
        cluster.partition(&majority, &minority);
        let (mut of_majority, _) = cluster.make_client_of(1, majority);
        let version = of_majority.write("1", "14");
        of_majority.expect("1", Some(("14", version)));
        let mut figures = vec![cluster.figures()];

        cluster.begin();
        let (mut writer, writer_links) = cluster.make_client_of(2, minority.clone());
        let (mut reader, reader_links) = cluster.make_client_of(3, minority);
        let put = Task::start("the put in the minority", move || writer.write_at("2", "15", 0));
        let get = Task::start("the get in the minority", move || drop(reader.get("1")));
        let mut waiting = [put, get];
        sleep(ELECTION_TIMEOUT);
        for task in &mut waiting {
            let has_ended = task.ends_within(Duration::ZERO);
            cluster.ensure(!has_ended, || {
                failure!(MinorityStalls, "{} has returned without a majority", task.what())
            });
        }
        of_majority.expect("1", Some(("14", version)));
        let version = of_majority.write("1", "16");
        figures.push(cluster.figures());

        cluster.begin();
        cluster.connect_all();
        cluster.connect_client(&writer_links, cluster.servers());
        cluster.connect_client(&reader_links, cluster.servers());
        for task in waiting {
            task.finish(&cluster, SOON, CauseId::DoneAfterHealing);
        }
        client.expect("1", Some(("16", version)));
        client.expect("2", Some(("15", 1)));
        figures.push(cluster.figures());
        cluster.history.finish_with(figures)
    });
}

/// A leader passes a put on, but is deposed before it learns that the others have it. The next
/// leader commits the put. No message to or from the clerk is lost, and yet it must not say
/// Version.
#[test]
fn deposed_leader_4b() {
    graded(|| {
        let cluster = Cluster::new(3, Reliable, None);
        let mut client = cluster.make_client(0);
        let mut keys = Keys::default();
        for _ in 0..3 {
            keys.write(&mut client, "k");
            let Some((leader, others)) = cluster.leader_and_others() else { continue };
            let lost_replies = LinkFaults { cut: Some(Cut::Replies), ..LinkFaults::default() };
            others.iter().for_each(|other| cluster.set_link(leader, *other, lost_replies.clone()));
            let put = Task::start("the put at the deposed leader", move || {
                keys.write(&mut client, "k");
                (client, keys)
            });
            sleep(ELECTION_TIMEOUT / 4);
            cluster.partition(&[leader], &others);
            cluster.wait_for_leader(&others);
            cluster.fix_links();
            cluster.connect_all();
            (client, keys) = put.finish(&cluster, SOON, CauseId::ClerkAnswered);
            keys.verify(&mut client);
        }
        cluster.history.finish()
    });
}

/// A leader that has been replaced without knowing it must not answer a get from its own state.
#[test]
fn stale_leader_4b() {
    graded(|| {
        let cluster = Cluster::new(3, Reliable, None);
        for _ in 0..3 {
            cluster.make_client(0).write("k", "old");
            let Some((leader, others)) = cluster.leader_and_others() else { continue };
            cluster.partition(&[leader], &others);
            cluster.make_client_of(1, others).0.write("k", "new");
            let (mut reader, links) = cluster.make_client_of(2, [leader]);
            let mut get = Task::start("the get at the old leader", move || drop(reader.get("k")));
            get.ends_within(ELECTION_TIMEOUT / 4);
            cluster.connect_all();
            cluster.connect_client(&links, cluster.servers());
            get.finish(&cluster, SOON, CauseId::ClerkAnswered);
        }
        cluster.history.finish()
    });
}

#[test]
fn many_partitions_one_client_4b() {
    graded(|| Scenario { partitions: true, ..Scenario::default() }.play());
}

#[test]
fn many_partitions_many_clients_4b() {
    graded(|| Scenario { clients: 5, partitions: true, ..Scenario::default() }.play());
}

#[test]
fn persist_one_client_4b() {
    graded(|| Scenario { restarts: true, ..Scenario::default() }.play());
}

#[test]
fn persist_concurrent_4b() {
    graded(|| Scenario { clients: 5, restarts: true, ..Scenario::default() }.play());
}

#[test]
fn persist_concurrent_unreliable_4b() {
    graded(|| {
        Scenario { clients: 5, network_mode: Unreliable, restarts: true, ..Scenario::default() }
            .play()
    });
}

#[test]
fn persist_partition_4b() {
    graded(|| {
        Scenario { clients: 5, restarts: true, partitions: true, ..Scenario::default() }.play()
    });
}

#[test]
fn persist_partition_unreliable_4b() {
    graded(|| {
        Scenario {
            clients: 5,
            network_mode: Unreliable,
            restarts: true,
            partitions: true,
            ..Scenario::default()
        }
        .play()
    });
}

#[test]
fn persist_partition_unreliable_linearizable_4b() {
    graded(|| {
        Scenario {
            clients: 15,
            servers: 7,
            keys: 15,
            network_mode: Unreliable,
            restarts: true,
            partitions: true,
            ..Scenario::default()
        }
        .play()
    });
}

/// A scenario that is generated from the seed (`make hunt-4B`).
#[test]
fn hunt_4b() {
    graded(|| kvraft1_tests::hunt("4B"));
}
