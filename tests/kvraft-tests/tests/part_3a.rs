//! Part 3A: a linearizable key/value service on Raft (section 8 of the paper), without snapshots.

#![forbid(unsafe_code)]

use harness::{failure, graded, proved_wrong};
use kvraft_tests::{Client, Cluster, ELECTION_TIMEOUT, NetworkMode, Scenario, element, speed};
use labrt::channel::{Receiver, Sender, unbounded};
use labrt::thread::{self, sleep};
use labrt::time::{Duration, Instant};

/// How many clients append to one key at the same time, and how many times each client does.
const APPENDERS: usize = 5;
const APPENDS_EACH: usize = 10;

/// How long the minority side of a partition is watched for progress that it must not make.
const NO_PROGRESS: Duration = Duration::from_secs(1);

/// How soon the operations that waited in the minority must finish, once the partition has healed
/// and a leader has had time to be elected.
const HEALED: Duration = Duration::from_secs(3);

/// One client reads back what it wrote.
#[test]
fn basic_3a() {
    graded(|| Scenario::default().play());
}

/// An operation must not wait for a heartbeat.
#[test]
fn speed_3a() {
    graded(|| speed(None));
}

/// Several clients work at the same time, each with its own key. Each must read what it wrote.
#[test]
fn concurrent_3a() {
    graded(|| Scenario { clients: 5, ..Scenario::default() }.play());
}

/// Several clients work while messages are delayed and lost. Each request must be executed once.
#[test]
fn unreliable_3a() {
    graded(|| Scenario { clients: 5, ..unreliable() }.play());
}

/// Clients append to one key while messages are delayed and lost. Each element must appear once,
/// and each client's elements in order.
#[test]
fn unreliable_one_key_3a() {
    graded(|| {
        let cluster = Cluster::new(3, NetworkMode::Unreliable, None);
        let mut checker = cluster.make_client(APPENDERS, cluster.servers());
        checker.put("k", "");
        thread::scope(|scope| {
            for number in 0..APPENDERS {
                let mut client = cluster.make_client(number, cluster.servers());
                scope.spawn(move || {
                    (0..APPENDS_EACH).for_each(|next| client.append("k", &element(number, next)));
                });
            }
        });
        let value = checker.get("k");
        let appended = (0..APPENDERS).map(|number| (number, APPENDS_EACH));
        cluster.check_appends("k", &value, appended);
        cluster.finish()
    });
}

/// A majority carries on without the old leader, while the minority can neither write nor read.
/// Once the partition has healed, the operations that waited in the minority finish.
#[test]
fn one_partition_3a() {
    graded(|| {
        let cluster = Cluster::reliable(5);
        let mut checker = cluster.make_client(0, cluster.servers());
        checker.put("1", "13");

        // Progress in the majority.
        cluster.begin();
        let (majority, minority) = cluster.make_partition();
        cluster.partition(&majority, &minority);
        let mut free = cluster.make_client(1, majority);
        let writer = cluster.make_client(2, minority.iter().copied());
        let reader = cluster.make_client(3, minority.iter().copied());
        free.put("1", "14");
        free.check("1", "14");
        let in_majority = cluster.figures();

        // No progress in the minority.
        cluster.begin();
        let (caught, (done, ends)) = ([writer.links(), reader.links()], unbounded());
        start("writer", WRITE, writer, done.clone(), |client| client.put("1", "15"));
        start("reader", READ, reader, done, |client| drop(client.get("1")));
        if let Ok(what) = ends.recv_timeout(NO_PROGRESS) {
            proved_wrong();
            cluster.fail(failure!(MinorityStalls, "{what} returned without a majority"));
        }
        free.check("1", "14");
        free.put("1", "16");
        free.check("1", "16");
        let in_minority = cluster.figures();

        // Completion after the partition has healed.
        cluster.begin();
        cluster.connect_all();
        caught.iter().for_each(|links| cluster.connect_client(links, cluster.servers()));
        sleep(ELECTION_TIMEOUT);
        check_all_done(&cluster, &ends);
        checker.check("1", "15");
        let after_heal = cluster.figures();
        cluster.finish_with(vec![in_majority, in_minority, after_heal])
    });
}

/// The names of the operations that wait in the minority, as used in failure reports.
const WRITE: &str = "client 2's Put";
const READ: &str = "client 3's Get";

/// Runs the client's operation on its own thread, which reports when the operation is done.
fn start(
    name: &'static str,
    what: &'static str,
    mut client: Client,
    done: Sender<&'static str>,
    work: impl FnOnce(&mut Client) + Send + 'static,
) {
    let run = move || {
        work(&mut client);
        // If the test has failed, nobody is listening any more.
        let _ = done.send(what);
    };
    thread::Builder::new().name(name).spawn(run).expect("cannot start the client's thread");
}

/// Checks that both operations finish in time.
///
/// A fix: the course checks only once whether the Get has returned, and carries on if it has not.
#[track_caller]
fn check_all_done(cluster: &Cluster, ends: &Receiver<&'static str>) {
    let (deadline, mut waiting) = (Instant::now() + HEALED, vec![WRITE, READ]);
    while !waiting.is_empty() {
        let left = deadline.saturating_duration_since(Instant::now());
        let Ok(what) = ends.recv_timeout(left) else {
            let (waiting, limit) = (waiting.join(" and "), HEALED.as_secs());
            let failure = failure!(
                DoneAfterHealing,
                "{waiting} did not return within {limit} s after the partition had healed"
            );
            cluster.fail(failure.after_waiting(HEALED));
        };
        waiting.retain(|other| *other != what);
    }
}

/// One client works while servers are partitioned at random. It must read what it wrote.
#[test]
fn many_partitions_one_client_3a() {
    graded(|| Scenario { partitions: true, ..Scenario::default() }.play());
}

/// Several clients work while servers are partitioned at random. Each must read what it wrote.
#[test]
fn many_partitions_many_clients_3a() {
    graded(|| Scenario { clients: 5, partitions: true, ..Scenario::default() }.play());
}

/// All servers crash and restart. Everything that a client wrote must still be there.
#[test]
fn persist_one_client_3a() {
    graded(|| Scenario { restarts: true, ..Scenario::default() }.play());
}

/// Several clients work, and all servers crash and restart. Everything that they wrote must still
/// be there.
#[test]
fn persist_concurrent_3a() {
    graded(|| Scenario { clients: 5, restarts: true, ..Scenario::default() }.play());
}

/// Several clients work while messages are delayed and lost, and all servers crash and restart.
#[test]
fn persist_concurrent_unreliable_3a() {
    graded(|| Scenario { clients: 5, restarts: true, ..unreliable() }.play());
}

/// Servers are partitioned at random while several clients work, and then all crash and restart.
#[test]
fn persist_partition_3a() {
    graded(|| {
        Scenario { clients: 5, restarts: true, partitions: true, ..Scenario::default() }.play()
    });
}

/// Servers are partitioned at random while messages are delayed and lost, and then all crash and
/// restart.
#[test]
fn persist_partition_unreliable_3a() {
    graded(|| Scenario { clients: 5, restarts: true, partitions: true, ..unreliable() }.play());
}

/// All these faults at once, with many clients that write to each other's keys. The history must be
/// linearizable: a single order of all operations explains what every client read.
#[test]
fn persist_partition_unreliable_linearizable_3a() {
    graded(|| {
        Scenario {
            clients: 15,
            servers: 7,
            restarts: true,
            partitions: true,
            random_keys: true,
            ..unreliable()
        }
        .play()
    });
}

fn unreliable() -> Scenario {
    Scenario { network_mode: NetworkMode::Unreliable, ..Scenario::default() }
}

/// A scenario that is generated from the seed (`make hunt-3A`).
#[test]
fn hunt_3a() {
    graded(|| kvraft_tests::hunt("3A"));
}
