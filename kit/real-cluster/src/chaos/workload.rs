//! The clients that use a cluster during the faults, and their history.

use crate::clerk::Clerk;
use crate::client::ClusterClient;
use crate::request::{Operation, Outcome, Request};
use labrt::rand::{entropy, random_range};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread;
use labrt::time::{Duration, Instant};
use std::collections::BTreeSet;

/// The number of clients that use the cluster at the same time.
pub(super) const CLIENT_COUNT: u64 = 8;

/// The number of keys that the clients share. The clients switch to new keys regularly, so that no
/// key's history gets long.
const KEY_COUNT: u32 = 5;
const KEY_LIFETIME: Duration = Duration::from_secs(10);

/// The pause between two operations of a client. Speed does not matter here.
pub(super) const OPERATION_PAUSE: Duration = Duration::from_millis(10);

pub(super) struct Workload {
    pub(super) servers: ClusterClient,
    pub(super) history: Mutex<Vec<Operation>>,
    began: Instant,
    /// A random number at the start of all keys, because keys from an earlier run may have values.
    key_prefix: u64,
    is_over: AtomicBool,
}

impl Workload {
    pub(super) fn new(servers: ClusterClient) -> Workload {
        Workload {
            servers,
            history: Mutex::new(Vec::new()),
            began: Instant::now(),
            key_prefix: entropy(),
            is_over: AtomicBool::new(false),
        }
    }

    pub(super) fn end(&self) {
        self.is_over.store(true, Ordering::Relaxed);
    }

    pub(super) fn is_over(&self) -> bool {
        self.is_over.load(Ordering::Relaxed)
    }

    /// Runs a client, which reads and writes keys until the test is over.
    pub(super) fn run_client(&self, client: u64) {
        let mut clerk = self.servers.clerk();
        for round in (0_u64..).take_while(|_| !self.is_over()) {
            let generation = self.began.elapsed().as_secs() / KEY_LIFETIME.as_secs();
            let key = format!("{:x}-{generation}-{}", self.key_prefix, random_range(0..KEY_COUNT));
            let value = format!("{client}.{round} ");
            let request = match random_range(0..3) {
                0 => Request::Get { key },
                _ if self.servers.service().has_versions() => {
                    let read = self.record(client, &mut clerk, Request::get(&key));
                    Request::Put { key, value, version: Some(read.version()) }
                }
                1 => Request::Put { key, value, version: None },
                _ => Request::Append { key, value },
            };
            self.record(client, &mut clerk, request);
            thread::sleep(OPERATION_PAUSE);
        }
    }

    /// Reads each key once more, so that the history shows if its last write was lost.
    pub(super) fn read_all_keys(&self) {
        let key_of = |operation: &Operation| operation.request.key().to_owned();
        let keys: BTreeSet<String> = self.history.lock().iter().map(key_of).collect();
        let mut clerk = self.servers.clerk();
        for key in keys {
            self.record(CLIENT_COUNT, &mut clerk, Request::Get { key });
        }
    }

    /// The recorded interval contains the real one, so a correct service always passes the check.
    fn record(&self, client: u64, clerk: &mut Clerk, request: Request) -> Outcome {
        let call = self.began.elapsed();
        let outcome = clerk.execute(&request);
        let returned = self.began.elapsed();
        let operation = Operation { client, request, outcome: outcome.clone(), call, returned };
        self.history.lock().push(operation);
        outcome
    }
}
