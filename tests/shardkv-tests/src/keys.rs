//! The keys `0`, `1`, `2` and so on, the value that was last written to each, and clients that read
//! and write them at the same time until they are stopped.

use crate::groups::Groups;
use clients::{Client, ClientThreads, NetworkMode};
use harness::{failure, random_text, think};
use labrt::rand::{random_bool, random_range};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::sleep;
use labrt::time::Duration;

/// Keys, and the values that clients should read.
#[derive(Debug, Clone)]
pub struct Keys {
    pub(crate) values: Vec<String>,
}

impl Groups {
    /// Starts three groups like [`Groups::new`]. Lets group 100 join, and writes a random value of
    /// this length to each of `keys` keys.
    pub fn with_keys(
        network_mode: NetworkMode,
        max_raft_state: Option<usize>,
        keys: usize,
        length: usize,
    ) -> (Groups, Client, Keys) {
        let mut groups = Groups::new(network_mode, max_raft_state);
        let mut client = groups.make_client();
        groups.join(&[100]);
        let keys = Keys::put(&mut client, keys, length);
        (groups, client, keys)
    }
}

impl Keys {
    /// Writes a random value of this length to each of `keys` keys.
    pub fn put(client: &mut Client, keys: usize, length: usize) -> Keys {
        Keys::put_each(client, keys, || random_text(length))
    }

    pub fn put_all(client: &mut Client, keys: usize, value: &str) -> Keys {
        Keys::put_each(client, keys, || value.to_owned())
    }

    fn put_each(client: &mut Client, keys: usize, value: impl Fn() -> String) -> Keys {
        let mut written = Keys { values: vec![String::new(); keys] };
        (0..keys).for_each(|key| written.put_one(client, key, &value()));
        written
    }

    pub fn put_one(&mut self, client: &mut Client, key: usize, value: &str) {
        client.put(&key.to_string(), value);
        value.clone_into(&mut self.values[key]);
    }

    #[track_caller]
    pub fn check(&self, client: &mut Client) {
        for key in 0..self.values.len() {
            self.check_one(client, key);
        }
    }

    #[track_caller]
    pub fn check_one(&self, client: &mut Client, key: usize) {
        client.check(&key.to_string(), &self.values[key]);
    }

    /// Checks a read like [`Keys::check_one`], for a client that may ask a group that does not have
    /// the key.
    #[track_caller]
    pub fn check_not_refused(&self, client: &mut Client, key: usize) {
        let (name, expected) = (key.to_string(), &self.values[key]);
        let found = client.get(&name);
        client.ensure(found == *expected, &name, || {
            failure!(
                RefusesOtherShards,
                "a group that does not have key {key} answered {found:?}, expected {expected:?}"
            )
        });
    }

    /// Checks each key, and then appends a random string of this length to it.
    #[track_caller]
    pub fn check_and_append(&mut self, client: &mut Client, length: usize) {
        for key in 0..self.values.len() {
            self.check_one(client, key);
            let addition = random_text(length);
            client.append(&key.to_string(), &addition);
            self.values[key] += &addition;
        }
    }

    /// Checks each of these keys, replaces its value with the value plus `addition`, and checks the
    /// key again.
    #[track_caller]
    pub fn check_and_put(&mut self, client: &mut Client, keys: &[usize], addition: &str) {
        for key in keys {
            self.check_one(client, *key);
            let value = format!("{}{addition}", self.values[*key]);
            self.put_one(client, *key, &value);
            self.check_one(client, *key);
        }
    }

    /// Starts a client for each key, which appends random strings of this length to it. Each client
    /// returns the key's value.
    pub fn append_all_the_time(
        self,
        groups: &mut Groups,
        length: usize,
        pause: Duration,
    ) -> ClientThreads<String> {
        start(groups, self.values, pause, move |client, key, value| {
            let addition = random_text(length);
            client.append(&key.to_string(), &addition);
            *value += &addition;
        })
    }

    /// Stops the clients that append. Returns the keys with their current values.
    pub fn stop_appending(clients: ClientThreads<String>) -> Keys {
        Keys { values: clients.stop() }
    }
}

/// Starts a client for each value in `own`. Each client keeps running an operation, which may
/// change the value, and then pausing. If `pause` is zero, it only [`think`]s.
fn start<T: Send + 'static>(
    groups: &mut Groups,
    own: Vec<T>,
    pause: Duration,
    operation: impl Fn(&mut Client, usize, &mut T) + Clone + Send + 'static,
) -> ClientThreads<T> {
    let clients = own.len();
    ClientThreads::start(own.into_iter().enumerate().map(|(number, mut own)| {
        let (mut client, operation) = (groups.make_client(), operation.clone());
        move |stop: &AtomicBool| {
            while !stop.load(Ordering::Relaxed) {
                operation(&mut client, number, &mut own);
                match pause {
                    Duration::ZERO => think(clients),
                    pause => sleep(pause),
                }
            }
            own
        }
    }))
}

/// Starts as many clients as there are keys. They write and read any of the keys, so only the
/// history shows what each client should read.
pub fn crowd_on_any_key(groups: &mut Groups, clients: usize, length: usize) -> ClientThreads<()> {
    start(groups, vec![(); clients], Duration::ZERO, move |client, _, ()| {
        let key = random_range(0..clients).to_string();
        if random_bool(0.5) {
            client.append(&key, &random_text(length));
        } else if random_bool(0.1) {
            client.put(&key, &random_text(length));
        } else {
            client.get(&key);
        }
    })
}
