//! Part 2B: a lock on top of the key/value server.

#![forbid(unsafe_code)]

use harness::{CauseId, ScenarioResult, graded};
use kvsrv1::Lock;
use kvsrv1_tests::{Client, Holders, LoneServer, NetworkMode, Task};
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};

/// How long clients compete for the lock.
const COMPETITION: Duration = Duration::from_secs(2);

/// How long a client holds the lock.
const HOLDING_TIME: Duration = Duration::from_millis(10);

/// The time for a test. Ten clients may have to take two locks in turn, on a lossy network.
const LIMIT: Duration = Duration::from_secs(60);

#[test]
fn reliable_basic_2b() {
    graded(|| play(1, NetworkMode::Reliable, |user| user.follow("+A -A +A -A")));
}

/// Locks with different names are independent, even on one clerk.
#[test]
fn reliable_nested_2b() {
    graded(|| play(1, NetworkMode::Reliable, |user| user.follow("+A +B -B -A +B +A -A +A -B -A")));
}

#[test]
fn one_client_reliable_2b() {
    graded(|| play(1, NetworkMode::Reliable, User::compete));
}

#[test]
fn many_clients_reliable_2b() {
    graded(|| play(10, NetworkMode::Reliable, User::compete));
}

#[test]
fn one_client_unreliable_2b() {
    graded(|| play(1, NetworkMode::Unreliable, User::compete));
}

#[test]
fn many_clients_unreliable_2b() {
    graded(|| play(10, NetworkMode::Unreliable, User::compete));
}

/// A scenario that is generated from the seed (`make hunt-2B`).
#[test]
fn hunt_2b() {
    graded(|| kvsrv1_tests::hunt("2B"));
}

/// Lets each of these clients do the work, and checks that all of them end.
fn play(clients: usize, network_mode: NetworkMode, work: fn(&mut User)) -> ScenarioResult {
    let server = LoneServer::start(network_mode);
    let holders = Holders::default();
    let start = |number| {
        let client = server.make_client(number);
        let holders = holders.clone();
        Task::start(format!("the work of client {number}"), move || {
            work(&mut User { client, holders, a: Lock::new("A"), b: Lock::new("B") });
        })
    };
    let tasks: Vec<Task<()>> = (0..clients).map(start).collect();
    for task in tasks {
        task.finish(&server, LIMIT, CauseId::LockAcquired);
    }
    server.history.finish()
}

/// A client with a handle on each of two locks.
struct User {
    client: Client,
    holders: Holders,
    a: Lock,
    b: Lock,
}

impl User {
    /// Acquires (`+A`) and releases (`-A`) the locks in this order.
    fn follow(&mut self, steps: &str) {
        for (sign, name) in steps.split(' ').map(|step| step.split_at(1)) {
            let lock = if name == "A" { &mut self.a } else { &mut self.b };
            match sign {
                "+" => self.holders.acquire(name, lock, &mut self.client),
                _ => self.holders.release(name, lock, &mut self.client),
            }
        }
    }

    fn compete(&mut self) {
        let began = Instant::now();
        self.follow("+A +B -A -B");
        loop {
            self.follow("+A");
            sleep(HOLDING_TIME);
            self.follow("-A");
            if began.elapsed() >= COMPETITION {
                return;
            }
        }
    }
}
