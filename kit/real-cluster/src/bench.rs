//! Measures the speed of a cluster, with clients that write as fast as they get answers. Also
//! measures how soon a cluster recovers after a crash.

mod etcd;

use crate::client::ClusterClient;
use crate::local_cluster::{LocalCluster, setting_for};
use crate::program::MAX_WRITE_BYTES;
use crate::service::{self, Service};
use labrt::channel::unbounded;
use labrt::rand::random_range;
use labrt::thread;
use labrt::time::{Duration, Instant};
use std::fs;
use std::path::Path;

/// The load of a measurement.
#[derive(Debug, Clone, Copy)]
pub struct Load {
    /// The number of clients that write at the same time.
    pub clients: usize,
    /// The duration of the measurement.
    pub duration: Duration,
    /// The length of each value in bytes.
    pub value_bytes: usize,
}

const KEY_COUNT: usize = 10_000;

/// The most clients of a measurement. Each has its own thread, and its own keys, because puts with
/// versions would refuse each other.
const MAX_CLIENTS: usize = KEY_COUNT;

impl Load {
    /// Checks that this load can be measured.
    ///
    /// # Errors
    /// The option that is out of range, and its limits.
    pub fn validate(&self) -> Result<(), String> {
        let Load { clients, duration, value_bytes } = *self;
        let most = MAX_WRITE_BYTES - format!("key-{}", KEY_COUNT - 1).len();
        if !(1..=MAX_CLIENTS).contains(&clients) {
            Err(format!("--clients is {clients}: it must be from 1 to {MAX_CLIENTS}"))
        } else if value_bytes > most {
            Err(format!("--bytes is {value_bytes}: it must be at most {most}"))
        } else if duration.is_zero() {
            Err("--seconds is 0: it must be at least 1".into())
        } else {
            Ok(())
        }
    }
}

/// Runs this load on the cluster. Returns the measured speed as text.
///
/// # Panics
/// If no write was answered.
#[must_use]
pub fn measure(servers: &ClusterClient, load: Load) -> String {
    let began = Instant::now();
    let (sender, took) = unbounded();
    let keys_per_client = KEY_COUNT / load.clients;
    for client in 0..load.clients {
        let (mut clerk, sender) = (servers.clerk(), sender.clone());
        thread::spawn(move || {
            let value = "x".repeat(load.value_bytes);
            let mut took = Vec::new();
            while began.elapsed() < load.duration {
                let key = client * keys_per_client + random_range(0..keys_per_client);
                let called = Instant::now();
                clerk.put(&format!("key-{key}"), &value);
                took.push(called.elapsed());
            }
            let _ = sender.send(took);
        });
    }
    drop(sender);
    let mut took: Vec<Duration> = took.iter().flatten().collect();
    let time = began.elapsed();
    took.sort_unstable();
    assert!(!took.is_empty(), "no write was answered");
    let rate = took.len() as f64 / time.as_secs_f64();
    let millis = |share: f64| took[((took.len() - 1) as f64 * share) as usize].as_secs_f64() * 1e3;
    let (half, most) = (millis(0.5), millis(0.99));
    format!("{rate:.0} writes per second; half within {half:.1} ms, 99 % within {most:.1} ms")
}

/// The numbers of clients to measure with, in this order.
const CLIENT_COUNTS: [usize; 3] = [1, 15, 50];

/// The number of times that the leader is killed.
const FAILOVER_COUNT: usize = 7;

/// The size of the log on the disk of a restarted server, in MB, and the size of each value in
/// bytes.
const RESTART_LOG_SIZE: (usize, usize) = (100, 500_000);

/// Measures new clusters of `servers` servers and prints the results. Uses the directory `data`,
/// and removes its old content first.
///
/// # Errors
/// If the clusters cannot be started.
pub fn run(data: &Path, servers: usize, service: &dyn Service) -> Result<(), String> {
    let clusters = Clusters { data, servers, service };
    if service::ALL.len() > 1 {
        compare_services(clusters)?;
    }
    println!("{servers} servers of {} on this machine, 100-byte values", service.name());
    for (settings, what) in
        [("", "each save is synced to disk"), ("sync = false\n", "saves are not synced")]
    {
        println!("{what}:");
        for count in CLIENT_COUNTS {
            let (_cluster, clients) = clusters.start(settings)?;
            println!("  {count:2} clients: {}", measure(&clients, usual_load(count)));
        }
    }
    compare_with_etcd(clusters)?;
    let (mut cluster, clients) = clusters.start("max_log_bytes = 1000000000\n")?;
    let times = (0..FAILOVER_COUNT).map(|_| measure_failover(&mut cluster, &clients));
    let mut times = times.collect::<Result<Vec<f64>, String>>()?;
    times.sort_by(f64::total_cmp);
    let (least, median, most) = (times[0], times[FAILOVER_COUNT / 2], times[FAILOVER_COUNT - 1]);
    println!("the first write after the leader is killed: {median:.2} s [{least:.2} to {most:.2}]");
    let mut clerk = clients.clerk();
    let (megabytes, value_bytes) = RESTART_LOG_SIZE;
    let value = "x".repeat(value_bytes);
    let values = megabytes * 1_000_000 / value_bytes;
    (0..values).for_each(|number| clerk.put(&format!("large {}", number % 10), &value));
    let leader = clients.leader().map(|(place, _)| place);
    let place = (0..servers).find(|place| leader != Some(*place)).unwrap_or_default();
    cluster.kill(place);
    let began = Instant::now();
    cluster.start_and_wait(place)?;
    let seconds = began.elapsed().as_secs_f64();
    println!("a restarted server with a {megabytes} MB log answers after {seconds:.2} s");
    Ok(())
}

/// Compares the cluster with etcd, under the load of etcd's own benchmark.
fn compare_with_etcd(clusters: Clusters) -> Result<(), String> {
    let (cluster, clients) = clusters.start("")?;
    let load = Load { clients: 500, duration: Duration::from_secs(20), value_bytes: 1024 };
    println!("500 clients, 1,024-byte values, synced: {}", measure(&clients, load));
    drop(cluster);
    match etcd::measure(clusters.data, clusters.servers) {
        Ok(writes) => println!("etcd, with at most 8000 a second: {writes:.0} writes per second"),
        Err(reason) => println!("etcd: not measured: {reason}"),
    }
    Ok(())
}

/// Measures the services of a clone in turns, so that the machine treats them alike.
fn compare_services(clusters: Clusters) -> Result<(), String> {
    println!("the services in turns, 50 clients, synced:");
    for service in service::ALL.repeat(3) {
        let (_cluster, clients) = Clusters { service, ..clusters }.start("")?;
        println!("  {:8} {}", service.name(), measure(&clients, usual_load(50)));
    }
    Ok(())
}

fn usual_load(clients: usize) -> Load {
    Load { clients, duration: Duration::from_secs(8), value_bytes: 100 }
}

/// What the measured clusters have in common.
#[derive(Clone, Copy)]
struct Clusters<'c> {
    data: &'c Path,
    servers: usize,
    service: &'c dyn Service,
}

impl Clusters<'_> {
    fn start(self, settings: &str) -> Result<(LocalCluster, ClusterClient), String> {
        // The directory may not exist.
        let _ = fs::remove_dir_all(self.data);
        let settings = setting_for(self.service) + settings;
        let mut cluster = LocalCluster::open(self.data, self.servers, &settings)?;
        let clients = cluster.start_all()?;
        Ok((cluster, clients))
    }
}

/// Kills the leader and starts it again. Returns how many seconds the next write took.
fn measure_failover(cluster: &mut LocalCluster, clients: &ClusterClient) -> Result<f64, String> {
    let mut clerk = clients.clerk();
    clerk.put("k", "before");
    let leader = clients.leader().map_or(0, |(place, _)| place);
    cluster.kill(leader);
    let killed = Instant::now();
    clerk.put("k", "after");
    let took = killed.elapsed().as_secs_f64();
    cluster.start_and_wait(leader)?;
    Ok(took)
}
