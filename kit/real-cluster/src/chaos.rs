//! Injects faults into a cluster while clients use it, and checks that the clients' history is
//! linearizable.

mod workload;

use crate::client::ClusterClient;
use crate::local_cluster::{LocalCluster, ProcessState};
use labrt::rand::{random_range, rng, seq::IndexedRandom};
use labrt::thread::{self, JoinHandle};
use labrt::time::{Duration, Instant};
use raft::ServerId;
use std::sync::Arc;
use workload::{CLIENT_COUNT, OPERATION_PAUSE, Workload};

/// The shortest and the longest duration of a fault, and of the pause after it.
const FAULT_DURATION_RANGE: (Duration, Duration) =
    (Duration::from_millis(200), Duration::from_secs(3));

/// How long clients may wait for an answer after all servers are back.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);

/// Injects faults into the cluster for `time`, and prints them and the outcome. If the cluster has
/// spare servers, its members change as well. All servers must be running. Returns `false` if there
/// was a problem.
pub fn run(cluster: &mut LocalCluster, time: Duration) -> bool {
    let began = Instant::now();
    let workload = Arc::new(Workload::new(cluster.clients.clone()));
    let client = |number| {
        let workload = workload.clone();
        thread::spawn(move || workload.run_client(number))
    };
    let mut clients: Vec<_> = (0..CLIENT_COUNT).map(client).collect();
    if cluster.config.founders.is_some() {
        let workload = workload.clone();
        clients.push(thread::spawn(move || change_members(&workload)));
    }
    // The number of times that servers were killed, stopped and disconnected.
    let mut torments = [0; 3];
    while began.elapsed() < time
        && cluster.unexpected_exit().is_none()
        && !clients.iter().any(JoinHandle::is_finished)
    {
        let kind = inject_random_fault(cluster, &workload.servers);
        torments[kind] += 1;
        sleep_randomly();
    }
    workload.end();
    let problem = check(cluster, &workload, clients).err();
    let verdict = problem.as_deref();
    let verdict = verdict.unwrap_or("no write was lost, and every answer was correct");
    let operations = workload.history.lock().len();
    let [killed, stopped, cut] = torments;
    println!(
        "{operations} operations while servers were killed {killed} times, stopped {stopped} \
         times and disconnected {cut} times: {verdict}"
    );
    problem.is_none()
}

/// Restarts all servers from their disks, reads every key, and checks the whole history.
fn check(
    cluster: &mut LocalCluster,
    workload: &Arc<Workload>,
    clients: Vec<JoinHandle<()>>,
) -> Result<(), String> {
    wait_for(cluster, workload, clients)?;
    println!("  restart all servers, and read every key");
    cluster.kill_all();
    cluster.start_all()?;
    let reader = workload.clone();
    wait_for(cluster, workload, vec![thread::spawn(move || reader.read_all_keys())])?;
    workload.servers.service().problem_in(&workload.history.lock()).map_or(Ok(()), Err)
}

/// Waits until the clients have ended, as long as some of them get answers.
fn wait_for(
    cluster: &mut LocalCluster,
    workload: &Workload,
    clients: Vec<JoinHandle<()>>,
) -> Result<(), String> {
    let mut last_answer = Instant::now();
    while cluster.unexpected_exit().is_none() && !clients.iter().all(JoinHandle::is_finished) {
        let answers = workload.history.lock().len();
        thread::sleep(OPERATION_PAUSE);
        if workload.history.lock().len() > answers {
            last_answer = Instant::now();
        }
        if last_answer.elapsed() > RECOVERY_TIMEOUT {
            let limit = RECOVERY_TIMEOUT.as_secs();
            return Err(format!(
                "a client has waited {limit} s for an answer, although all servers are up"
            ));
        }
    }
    cluster.unexpected_exit().map_or(Ok(()), Err)?;
    let ended = clients.into_iter().try_for_each(JoinHandle::join);
    ended.map_err(|_| String::from("a clerk has panicked: see above"))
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

/// Adds or removes a random server every few seconds. At least three members stay.
fn change_members(workload: &Workload) {
    let servers = &workload.servers;
    let mut changes = 0;
    while !workload.is_over() {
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
