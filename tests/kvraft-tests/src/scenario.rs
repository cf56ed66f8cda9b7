//! The scenario of most Lab 3 tests: three rounds in which clients read and write for a while, with
//! the faults that the test asks for (an unreliable network, partitions, restarts).

use crate::{Client, ClientLinks, Cluster, ELECTION_TIMEOUT, NetworkMode, element};
use clients::ClientThreads;
use harness::{ScenarioResult, failure, think};
use labrt::rand::{random_bool, random_range};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::{self, sleep};
use labrt::time::{Duration, Instant};

const ROUNDS: usize = 3;

/// How long clients work in a round.
const ROUND_DURATION: Duration = Duration::from_secs(5);

/// How long clients work undisturbed before the first partition.
const BEFORE_PARTITIONS: Duration = Duration::from_secs(1);

/// The parameters of a scenario. The defaults are the simplest.
#[derive(Debug, Clone, Copy)]
pub struct Scenario {
    pub clients: usize,
    pub servers: usize,
    pub network_mode: NetworkMode,
    /// Whether all servers crash and restart at the end of each round.
    pub restarts: bool,
    /// Whether servers are partitioned at random while clients are working.
    pub partitions: bool,
    /// Whether random links, between servers and from clients, fail in one direction while clients
    /// are working. (Beyond the course.)
    pub one_way_links: bool,
    /// Snapshots keep the Raft state below this many bytes. `None` means that there are no
    /// snapshots.
    pub max_raft_state: Option<usize>,
    /// Whether clients write to each other's keys. If so, a client does not know what it should
    /// read, and only the history is checked. If not, each client has its own key.
    pub random_keys: bool,
}

impl Default for Scenario {
    fn default() -> Scenario {
        Scenario {
            clients: 1,
            servers: 5,
            network_mode: NetworkMode::Reliable,
            restarts: false,
            partitions: false,
            one_way_links: false,
            max_raft_state: None,
            random_keys: false,
        }
    }
}

impl Scenario {
    pub fn play(self) -> ScenarioResult {
        self.play_rounds([self; ROUNDS])
    }

    /// Like [`Scenario::play`], with one more round that does not end with a restart. A restart
    /// would rescue a server that the round's other faults have left stuck.
    pub fn play_and_end_without_restart(self) -> ScenarioResult {
        let last = Scenario { restarts: false, ..self };
        self.play_rounds([self; ROUNDS].into_iter().chain([last]))
    }

    fn play_rounds(self, rounds: impl IntoIterator<Item = Scenario>) -> ScenarioResult {
        let cluster = Cluster::new(self.servers, self.network_mode, self.max_raft_state);
        // This client reads the results. A fix: in the course, it shares client 0's number.
        let mut checker = cluster.make_client(self.clients, cluster.servers());
        for round in rounds {
            round.play_round(&cluster, &mut checker);
            self.check_sizes(&cluster);
        }
        cluster.finish()
    }

    fn play_round(self, cluster: &Cluster, checker: &mut Client) {
        let clients = (0..self.clients).map(|it| cluster.make_client(it, cluster.servers()));
        let clients: Vec<Client> = clients.collect();
        let links: Vec<ClientLinks> = clients.iter().map(Client::links).collect();
        let works = clients.into_iter().enumerate().map(|(number, client)| {
            move |stop: &AtomicBool| match self.random_keys {
                false => self.work_on_own_key(client, number, stop),
                true => self.work_on_any_key(client, number, stop),
            }
        });
        let crowd = ClientThreads::start(works);
        self.disturb_for_a_while(cluster, &links, crowd.stop_flag());
        if self.restarts {
            restart_all(cluster);
        }
        // A client's last operation may have had to wait until the partition healed.
        for (number, appended) in crowd.join().enumerate() {
            let key = key_of(number);
            let value = checker.get(&key);
            if !self.random_keys {
                cluster.check_appends(&key, &value, [(number, appended)]);
            }
        }
    }

    /// Waits while the clients are working, stops them, and connects all servers.
    fn disturb_for_a_while(self, cluster: &Cluster, clients: &[ClientLinks], stop: &AtomicBool) {
        let disturbed = self.partitions || self.one_way_links;
        if !disturbed {
            sleep(ROUND_DURATION);
            stop.store(true, Ordering::Relaxed);
            return;
        }
        sleep(BEFORE_PARTITIONS);
        thread::scope(|scope| {
            if self.partitions {
                scope.spawn(|| cluster.partition_at_random(stop));
            }
            if self.one_way_links {
                scope.spawn(|| cluster.cut_one_way_at_random(clients, stop));
            }
            sleep(ROUND_DURATION);
            stop.store(true, Ordering::Relaxed);
        });
        cluster.connect_all();
        sleep(ELECTION_TIMEOUT);
    }

    /// Writes and reads a key that no other client writes, so the client knows what it must read.
    /// Returns how many elements the client has appended.
    fn work_on_own_key(self, mut client: Client, number: usize, stop: &AtomicBool) -> usize {
        let (key, mut appended, mut expected) = (key_of(number), 0, String::new());
        client.put(&key, "");
        while !stop.load(Ordering::Relaxed) {
            if random_bool(0.5) {
                let element = element(number, appended);
                client.append(&key, &element);
                expected += &element;
                appended += 1;
            } else {
                client.check(&key, &expected);
            }
            think(self.clients);
        }
        appended
    }

    fn work_on_any_key(self, mut client: Client, number: usize, stop: &AtomicBool) -> usize {
        let mut written = 0;
        while !stop.load(Ordering::Relaxed) {
            let key = key_of(random_range(0..self.clients));
            let element = element(number, written);
            if random_bool(0.5) {
                client.append(&key, &element);
                written += 1;
            } else if random_bool(0.1) {
                client.put(&key, &element);
                written += 1;
            } else {
                client.get(&key);
            }
            think(self.clients);
        }
        written
    }

    /// If there are snapshots, checks that logs stay short. Otherwise, checks that no server has
    /// taken a snapshot.
    fn check_sizes(self, cluster: &Cluster) {
        match self.max_raft_state {
            Some(size) => cluster.check_raft_state(size),
            None => {
                let size = cluster.largest_snapshot();
                cluster.ensure(size == 0, || {
                    failure!(
                        UnwantedSnapshot,
                        "a server has a snapshot of {size} bytes, but must take none"
                    )
                });
            }
        }
    }
}

fn key_of(client: usize) -> String {
    client.to_string()
}

/// Shuts all servers down for a while, and starts them again.
fn restart_all(cluster: &Cluster) {
    cluster.servers().for_each(|server| cluster.shut_down(server));
    // The clients keep asking, but reach no server.
    sleep(ELECTION_TIMEOUT);
    cluster.servers().for_each(|server| cluster.start(server));
    cluster.connect_all();
}

/// How many appends are timed, one after another.
const TIMED_OPERATIONS: u32 = 1000;

/// The approximate time between two heartbeats. An operation must not wait for one.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// How many operations must fit between two heartbeats.
const OPERATIONS_PER_HEARTBEAT: u32 = 3;

/// The speed test of both parts. One client runs operations on three servers, one after another,
/// and no operation may wait for a heartbeat. If `max_raft_state` is given, snapshots keep the
/// servers' Raft state below that many bytes.
pub fn speed(max_raft_state: Option<usize>) -> ScenarioResult {
    let cluster = Cluster::new(3, NetworkMode::Reliable, max_raft_state);
    let mut client = cluster.make_client(0, cluster.servers()).uncounted();
    // Once this is answered, there is a leader.
    client.get("x");
    let (began, most) = (Instant::now(), HEARTBEAT_INTERVAL / OPERATIONS_PER_HEARTBEAT);
    for number in 0..TIMED_OPERATIONS {
        client.append("x", &element(0, number as usize));
        // This is checked immediately, because a thousand slow operations would exceed the test's
        // time limit.
        let taken = began.elapsed();
        cluster.ensure(taken <= most * TIMED_OPERATIONS, || {
            let each = taken / (number + 1);
            failure!(OperationSpeed, "an operation takes {each:.1?} on average (limit {most:.1?})")
        });
    }
    let value = client.get("x");
    cluster.check_appends("x", &value, [(0, TIMED_OPERATIONS as usize)]);
    cluster.finish()
}
