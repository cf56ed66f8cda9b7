//! etcd under the load of its own benchmark, for comparison.

use crate::local_cluster::{ELECTION_WAIT, free_addresses};
use labrt::thread;
use labrt::time::{Duration, Instant};
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};

/// The servers of a cluster. They end with this value.
struct EtcdProcesses(Vec<Child>);

impl Drop for EtcdProcesses {
    fn drop(&mut self) {
        for server in &mut self.0 {
            // It may have ended by itself.
            let _ = server.kill();
            let _ = server.wait();
        }
    }
}

/// Starts `servers` servers with their data in this directory. For a minute, 500 clients write
/// values of 1,024 bytes. Returns the writes per second.
pub(super) fn measure(directory: &Path, servers: usize) -> Result<f64, String> {
    let addresses = free_addresses(2 * servers).map_err(|error| error.to_string())?;
    let urls: Vec<String> = addresses.iter().map(|address| format!("http://{address}")).collect();
    let (for_clients, for_servers) = urls.split_at(servers);
    let named = for_servers.iter().enumerate().map(|(place, url)| format!("{place}={url}"));
    let all = named.collect::<Vec<_>>().join(",");
    let mut cluster = EtcdProcesses(Vec::new());
    for (place, (client, server)) in for_clients.iter().zip(for_servers).enumerate() {
        let mut etcd = Command::new("etcd");
        etcd.args(["--name", &place.to_string(), "--initial-cluster", &all]);
        etcd.args(["--listen-client-urls", client, "--advertise-client-urls", client]);
        etcd.args(["--listen-peer-urls", server, "--initial-advertise-peer-urls", server]);
        etcd.arg("--data-dir").arg(directory.join(format!("etcd-{place}")));
        let child = etcd.stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        cluster.0.push(child.map_err(|error| format!("cannot start etcd: {error}"))?);
    }
    let endpoints = for_clients.join(",");
    let run = |arguments: &[&str]| -> Result<Output, String> {
        let output =
            Command::new("etcdctl").args(["--endpoints", &endpoints]).args(arguments).output();
        output.map_err(|error| format!("cannot start etcdctl: {error}"))
    };
    let began = Instant::now();
    while !run(&["endpoint", "health"])?.status.success() {
        if began.elapsed() > ELECTION_WAIT {
            return Err(format!("etcd did not answer within {} s", ELECTION_WAIT.as_secs()));
        }
        thread::sleep(Duration::from_millis(100));
    }
    let output = run(&["check", "perf", "--load=l"])?;
    let text = String::from_utf8_lossy(&output.stdout);
    let before = text.split_once(" writes/s").map(|(before, _)| before);
    let writes = before.and_then(|before| before.split_whitespace().last()?.parse().ok());
    writes.ok_or_else(|| format!("etcdctl printed no result: {text}"))
}
