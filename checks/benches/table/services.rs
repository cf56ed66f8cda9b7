//! The services on real threads, in the clusters of the graded tests: groups of three servers on a
//! reliable network, whose messages the rules of the paper check.
//!
//! Half of the operations are puts and half are gets, of 100-byte values over 1,000 keys. A
//! snapshot is taken whenever the Raft state passes 100,000 bytes.

use crate::table::row;
use kvraft_tests::{Client, Cluster, NetworkMode};
use labrt::rand;
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::{Options, run};
use shardkv_tests::{GIDS, Groups};

const KEYS: u32 = 1000;
/// The size of the Raft state at which a snapshot is due.
const MAX_RAFT_STATE: Option<usize> = Some(100_000);
/// How long the operations of one run are counted.
const WINDOW: Duration = Duration::from_secs(2);
/// A key of each shard.
const SHARD_KEYS: [&str; 10] = ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"];

pub fn measure() {
    for clients in [1, 15, 50] {
        let what = format!("kvraft, {clients} clients: operations per second");
        row(&what, "", || in_a_world(move || kvraft(clients)), &mut []);
    }
    for groups in 1..=GIDS.len() {
        let what = format!("shardkv, {groups} groups, 50 clients: the same");
        row(&what, "", || in_a_world(move || shardkv(groups)), &mut []);
    }
    row("five shards of 200 kB move to another group", "ms", || in_a_world(move_shards), &mut []);
}

fn in_a_world(measure: impl FnOnce() -> f64 + Send + 'static) -> f64 {
    let options = Options { name: "bench".into(), seed: 1, time_limit: Duration::from_secs(120) };
    run(options, measure).unwrap_or_else(|failure| panic!("{failure}"))
}

fn kvraft(clients: usize) -> f64 {
    let cluster = Cluster::new(3, NetworkMode::Reliable, MAX_RAFT_STATE);
    throughput((0..clients).map(|number| cluster.make_client(number, cluster.servers())).collect())
}

fn shardkv(groups: usize) -> f64 {
    let mut service = Groups::new(NetworkMode::Reliable, MAX_RAFT_STATE);
    service.join(&GIDS[..groups]);
    throughput((0..50).map(|_| service.make_client()).collect())
}

/// Returns the operations per second of all clients together.
fn throughput(mut clients: Vec<Client>) -> f64 {
    // Once these reads return, every group has a leader, and all shards have arrived.
    SHARD_KEYS.iter().for_each(|key| drop(clients[0].get(key)));
    let began = Instant::now();
    let operations: u32 = thread::scope(|scope| {
        let start = |client| scope.spawn(move || operate(client, began + WINDOW));
        let clients: Vec<_> = clients.into_iter().map(start).collect();
        clients.into_iter().map(|client| client.join().expect("a client panicked")).sum()
    });
    f64::from(operations) / began.elapsed().as_secs_f64()
}

/// Runs one client until the deadline. Returns the number of its operations.
fn operate(mut client: Client, deadline: Instant) -> u32 {
    let value = "v".repeat(100);
    let mut operations = 0;
    while Instant::now() < deadline {
        // The first character selects the shard. The digits are reversed, because the last digit is
        // spread evenly.
        let key: String = rand::random_range(0..KEYS).to_string().chars().rev().collect();
        match rand::random_bool(0.5) {
            true => client.put(&key, &value),
            false => drop(client.get(&key)),
        }
        operations += 1;
    }
    operations
}

/// Returns the milliseconds from the change of the configuration until a client has read a key of
/// each shard.
fn move_shards() -> f64 {
    let mut service = Groups::new(NetworkMode::Reliable, MAX_RAFT_STATE);
    service.join(&GIDS[..1]);
    let mut client = service.make_client();
    let value = "v".repeat(1000);
    for key in SHARD_KEYS {
        (0..200).for_each(|number| client.put(&format!("{key}{number}"), &value));
    }
    let began = Instant::now();
    service.join(&GIDS[1..2]);
    SHARD_KEYS.iter().for_each(|key| drop(client.get(key)));
    began.elapsed().as_secs_f64() * 1e3
}
