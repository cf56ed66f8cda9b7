//! The scenario of most tests in 4B and 4C: three rounds in which clients compete for keys, with
//! the faults that the test asks for.
//!
//! A fix: in the course, the faults begin when the clients stop. Here, the clients are at work
//! during the partitions and the restarts, and the keys are read after each round.

use crate::{Cluster, ELECTION_TIMEOUT, NetworkMode};
use harness::{ScenarioResult, failure};
use kvsrv1::KvClerk;
use kvsrv1_tests::Racers;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::{self, sleep};
use labrt::time::{Duration, Instant};

const ROUNDS: usize = 3;

/// How long the clients work undisturbed in each round.
const UNDISTURBED: Duration = Duration::from_secs(1);

/// How long they then work among partitions, if there are any.
const PARTITIONED: Duration = Duration::from_secs(3);

/// The parameters of a scenario. The defaults are the simplest.
#[derive(Debug, Clone, Copy)]
pub struct Scenario {
    pub clients: usize,
    pub servers: usize,
    pub keys: usize,
    pub network_mode: NetworkMode,
    /// Whether all servers crash and restart at the end of each round.
    pub restarts: bool,
    /// Whether the servers are partitioned at random.
    pub partitions: bool,
    /// Snapshots keep the Raft state below this many bytes. `None` means that there are none.
    pub max_raft_state: Option<usize>,
}

impl Default for Scenario {
    fn default() -> Scenario {
        Scenario {
            clients: 1,
            servers: 5,
            keys: 1,
            network_mode: NetworkMode::Reliable,
            restarts: false,
            partitions: false,
            max_raft_state: None,
        }
    }
}

impl Scenario {
    pub fn play(self) -> ScenarioResult {
        let cluster = Cluster::new(self.servers, self.network_mode, self.max_raft_state);
        let keys: Vec<String> = (0..self.keys).map(|key| format!("k{key}")).collect();
        let mut reader = cluster.make_client(0);
        for _ in 0..ROUNDS {
            // Once this is answered, there is a leader.
            reader.get(&keys[0]);
            let clients = (1..=self.clients).map(|it| cluster.make_client(it)).collect();
            let racers = Racers::start(clients, keys.clone(), Duration::ZERO);
            sleep(UNDISTURBED);
            self.disturb(&cluster, racers.stop_flag());
            racers.stop(&mut reader);
            self.check_sizes(&cluster);
        }
        cluster.history.finish()
    }

    /// Causes the faults of a round, and ends them. Meanwhile, the clients are told to stop.
    fn disturb(self, cluster: &Cluster, stop: &AtomicBool) {
        if self.partitions {
            thread::scope(|scope| {
                scope.spawn(|| cluster.partition_at_random(stop));
                sleep(PARTITIONED);
                stop.store(true, Ordering::Relaxed);
            });
            cluster.connect_all();
        }
        if self.restarts {
            cluster.shut_down_all();
            stop.store(true, Ordering::Relaxed);
            sleep(ELECTION_TIMEOUT);
            cluster.start_all();
        }
    }

    /// If there are snapshots, checks that logs stay short. Otherwise, checks that there are none.
    fn check_sizes(self, cluster: &Cluster) {
        let size = cluster.largest_snapshot();
        match self.max_raft_state {
            Some(limit) => cluster.check_raft_state(limit),
            None => cluster.ensure(size == 0, || {
                failure!(
                    UnwantedSnapshot,
                    "a server has a snapshot of {size} bytes, but must take none"
                )
            }),
        }
    }
}

/// How many puts are timed, one after another.
const TIMED_PUTS: u32 = 1000;

/// Three puts must fit between two heartbeats.
const TIME_PER_PUT: Duration = Duration::from_micros(33_333);

/// The speed test of both parts. One client puts on three servers, and no put may wait for a
/// heartbeat. A fix: the course fails a put that says Maybe after an election.
pub fn speed(max_raft_state: Option<usize>) -> ScenarioResult {
    let cluster = Cluster::new(3, NetworkMode::Reliable, max_raft_state);
    let mut client = cluster.make_client(0);
    // Once this is answered, there is a leader.
    client.get("k");
    let began = Instant::now();
    for version in 0..TIMED_PUTS {
        client.write_at("k", &format!("v{version}"), version.into());
        // A thousand slow puts would exceed the test's time limit.
        let taken = began.elapsed();
        cluster.ensure(taken <= TIME_PER_PUT * TIMED_PUTS, || {
            let each = taken / (version + 1);
            failure!(OperationSpeed, "a put takes {each:.1?} on average (limit {TIME_PER_PUT:.1?})")
        });
    }
    client.expect("k", Some((&format!("v{}", TIMED_PUTS - 1), TIMED_PUTS.into())));
    cluster.history.finish()
}
