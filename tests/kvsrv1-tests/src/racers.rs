//! Clients that compete for the same keys. The check of the history judges what they saw.

use crate::client::Client;
use clients::ClientThreads;
use harness::think;
use kvsrv1::KvClerk;
use labrt::rand::{random_bool, random_range};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::sleep;
use labrt::time::Duration;

/// The share of puts that name an older version on purpose, so that even a lone client is refused.
const SHARE_OF_OLD_VERSIONS: f64 = 0.1;

pub struct Racers {
    threads: ClientThreads<()>,
    keys: Vec<String>,
}

impl Racers {
    /// Lets each client put and get random keys until it is stopped, with a pause after each round.
    pub fn start(clients: Vec<Client>, keys: Vec<String>, pause: Duration) -> Racers {
        let count = clients.len();
        let works = clients.into_iter().map(|client| {
            let keys = keys.clone();
            move |stop: &AtomicBool| {
                race(client, &keys, stop, || {
                    think(count);
                    if !pause.is_zero() {
                        sleep(pause);
                    }
                })
            }
        });
        Racers { threads: ClientThreads::start(works), keys }
    }

    /// The flag that tells the clients to stop after their current round.
    pub fn stop_flag(&self) -> &AtomicBool {
        self.threads.stop_flag()
    }

    /// Stops the clients, and then reads each key. The history must explain its last version: at
    /// least the puts that said Ok, and at most those and the ones that said Maybe.
    pub fn stop(self, reader: &mut Client) {
        self.threads.stop();
        for key in &self.keys {
            reader.get(key);
        }
    }
}

fn race(mut client: Client, keys: &[String], stop: &AtomicBool, pause: impl Fn()) {
    let mut versions_read = vec![0_u64; keys.len()];
    while !stop.load(Ordering::Relaxed) {
        let index = random_range(0..keys.len());
        let lag = u64::from(random_bool(SHARE_OF_OLD_VERSIONS));
        let value = client.new_value();
        let _ = client.put(&keys[index], &value, versions_read[index].saturating_sub(lag));
        versions_read[index] = client.get(&keys[index]).map_or(0, |(_, version)| version);
        pause();
    }
}
