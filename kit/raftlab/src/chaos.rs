//! Injects faults into a cluster while clients use it, and checks that the clients' history is
//! linearizable.

use crate::client::ClusterClient;
use crate::linearizability_problem;
use crate::local_cluster::{LocalCluster, ProcessState};
use kvraft::ServerId;
use labrt::rand::{entropy, random_range, rng, seq::IndexedRandom};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread;
use labrt::time::{Duration, Instant};
use linear::Limits;
use linear::kv::{Action, History, Operation};
use std::sync::Arc;

/// The number of clients that use the cluster at the same time.
const CLIENT_COUNT: u64 = 8;

/// The number of keys that the clients share. The clients switch to new keys regularly, so that no
/// key's history gets long.
const KEY_COUNT: u32 = 5;
const KEY_LIFETIME: Duration = Duration::from_secs(10);

/// The pause between two operations of a client. Speed does not matter here.
const OPERATION_PAUSE: Duration = Duration::from_millis(10);

/// The shortest and the longest duration of a fault, and of the pause after it.
const FAULT_DURATION_RANGE: (Duration, Duration) =
    (Duration::from_millis(200), Duration::from_secs(3));

/// How long clients may wait for an answer after all servers are back.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);

struct Workload {
    began: Instant,
    /// A random number at the start of all keys, because keys from an earlier run may have values.
    key_prefix: u64,
    is_over: AtomicBool,
    history: Mutex<History>,
}

/// Injects faults into the cluster for `time`, and prints them and the outcome. If the cluster has
/// spare servers, its members change as well. All servers must be running. Returns `false` if there
/// was a problem.
pub fn run(cluster: &mut LocalCluster, time: Duration) -> bool {
    let (began, servers) = (Instant::now(), cluster.clients.clone());
    let (is_over, history) = (AtomicBool::new(false), Mutex::new(History::new()));
    let shared = Arc::new(Workload { began, key_prefix: entropy(), is_over, history });
    let client = |number| {
        let (shared, servers) = (shared.clone(), servers.clone());
        thread::spawn(move || shared.run_client(number, &servers))
    };
    let mut clients: Vec<_> = (0..CLIENT_COUNT).map(client).collect();
    if cluster.config.founders.is_some() {
        let (shared, servers) = (shared.clone(), servers.clone());
        clients.push(thread::spawn(move || shared.change_members(&servers)));
    }
    // The number of times that servers were killed, stopped and disconnected.
    let mut torments = [0; 3];
    while began.elapsed() < time && cluster.unexpected_exit().is_none() {
        let kind = inject_random_fault(cluster, &servers);
        torments[kind] += 1;
        sleep_randomly();
    }
    shared.is_over.store(true, Ordering::Relaxed);
    let since = Instant::now();
    let mut problem = None;
    while problem.is_none() && !clients.iter().all(thread::JoinHandle::is_finished) {
        thread::sleep(OPERATION_PAUSE);
        let is_late = since.elapsed() > RECOVERY_TIMEOUT;
        let no_answer = || {
            let limit = RECOVERY_TIMEOUT.as_secs();
            format!("a client has waited {limit} s for an answer, although all servers are up")
        };
        problem = cluster.unexpected_exit().or_else(|| is_late.then(no_answer));
    }
    let history = shared.history.lock();
    let problem = problem
        .or_else(|| linearizability_problem(&history.check(&Limits::default()).verdict))
        .or_else(|| cluster.unexpected_exit());
    let verdict = problem.as_deref();
    let verdict = verdict.unwrap_or("no write was lost, and every answer was correct");
    let (operations, [killed, stopped, cut]) = (history.len(), torments);
    println!(
        "{operations} operations while servers were killed {killed} times, stopped {stopped} \
         times and disconnected {cut} times: {verdict}"
    );
    problem.is_none()
}

fn sleep_randomly() {
    thread::sleep(random_range(FAULT_DURATION_RANGE.0..FAULT_DURATION_RANGE.1));
}

/// Injects a fault into a random server, and ends it after a while. Returns the index of the kind
/// of fault.
fn inject_random_fault(cluster: &mut LocalCluster, servers: &ClusterClient) -> usize {
    let place = random_range(0..cluster.config.servers.len());
    let name = cluster.config.servers[place].name();
    // Most faults are crashes, because only these test the disk.
    let kind = *[0, 0, 0, 1, 2].choose(&mut rng()).expect("the list of faults is not empty");
    match kind {
        0 => {
            println!("  kill {name}");
            cluster.kill(place);
            sleep_randomly();
            if let Err(error) = cluster.start(place) {
                println!("  cannot restart {name}: {error}");
            }
        }
        1 => {
            println!("  stop {name}");
            cluster.set_stopped(place, true);
            sleep_randomly();
            cluster.set_stopped(place, false);
        }
        _ => {
            println!("  disconnect {name}");
            // A server that does not receive this is unreachable anyway.
            let _ = servers.set_disconnected(place, true);
            sleep_randomly();
            // Repeat until the server has received the request or has ended.
            while !servers.set_disconnected(place, false)
                && cluster.state(place) == ProcessState::Running
            {}
        }
    }
    kind
}

impl Workload {
    /// Adds or removes a random server every few seconds. At least three members stay.
    fn change_members(&self, servers: &ClusterClient) {
        let mut changes = 0;
        while !self.is_over.load(Ordering::Relaxed) {
            sleep_randomly();
            let Some((_, leader)) = servers.leader() else { continue };
            let id = random_range(0..servers.ends.len());
            let joins = !leader.members.contains(&ServerId(id));
            if (joins || leader.members.len() > 3) && servers.change_members(id, joins).is_ok() {
                println!("  {} S{id}", if joins { "add" } else { "remove" });
                changes += 1;
            }
        }
        println!("{changes} times, a server was added or removed");
    }

    /// Runs a client, which reads and writes keys until the test is over.
    fn run_client(&self, number: u64, servers: &ClusterClient) {
        let mut clerk = servers.clerk();
        for round in 0_u64.. {
            if self.is_over.load(Ordering::Relaxed) {
                return;
            }
            let generation = self.began.elapsed().as_secs() / KEY_LIFETIME.as_secs();
            let key = format!("{:x}-{generation}-{}", self.key_prefix, random_range(0..KEY_COUNT));
            let value = format!("{number}.{round} ");
            let call = self.began.elapsed();
            let read;
            let action = match random_range(0..3) {
                0 => {
                    clerk.put(&key, &value);
                    Action::Put(&value)
                }
                1 => {
                    clerk.append(&key, &value);
                    Action::Append(&value)
                }
                _ => {
                    read = clerk.get(&key);
                    Action::Get(&read)
                }
            };
            let returned = Some(self.began.elapsed());
            self.history.lock().record(Operation {
                client: number,
                key: &key,
                action,
                call,
                returned,
            });
            thread::sleep(OPERATION_PAUSE);
        }
    }
}
