//! Steps and checks shared by the scenarios beyond the course.
//!
//! While its faults last, such a scenario requires no progress, only that no property is violated.
//! Once they are over, it requires agreement (in 2A, a leader). A step that does not succeed in
//! time fails the test.

pub mod figure_8;
pub mod timers;

use crate::{Cluster, NetworkMode, Retry, SNAPSHOT_INTERVAL, Service, Snapshots, Value};
use harness::Figures;
use harness::checks::stop_if_failed;
use labrpc::{Cut, Faults, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};
use raft::ServerId;
use std::ops::Range;

/// The limit on a server's Raft state in bytes, when all servers have caught up and take a snapshot
/// every ten commands. It is twice the course's limit, because a server that discards entries
/// shortly after `snapshot` has returned may hold ten more.
const RAFT_STATE_LIMIT: usize = 4000;

/// Waits until `servers` servers have applied a new command, no matter who leads.
#[track_caller]
pub fn agree(cluster: &Cluster, servers: usize) {
    cluster.agree_on(Value::random(), servers, Retry::Yes);
}

/// Waits until all servers have applied a new command, no matter who leads.
#[track_caller]
pub fn agree_all(cluster: &Cluster) {
    agree(cluster, cluster.size());
}

/// Makes every service take a snapshot every ten commands from now on. Checks that all servers
/// agree on twenty more commands, and that their logs are short afterwards.
///
/// Before that, a snapshot may be long overdue, because services took snapshots at other indexes.
/// The first ten commands trigger one. The entries that it covers are discarded by the end of the
/// last ten, though not necessarily when `snapshot` returns.
#[track_caller]
pub fn check_logs_are_short(cluster: &Cluster) {
    for server in cluster.servers() {
        cluster.set_snapshots(server, Snapshots { interval: SNAPSHOT_INTERVAL, offset: 0 });
    }
    for _ in 0..2 * SNAPSHOT_INTERVAL {
        agree_all(cluster);
    }
    cluster.check_raft_state(RAFT_STATE_LIMIT);
}

/// Gives the server a random number of commands from this range, without a pause.
pub fn start_some(cluster: &Cluster, server: ServerId, commands: Range<usize>) {
    for _ in 0..random_range(commands) {
        cluster.start_command(server, &Value::random());
    }
}

/// Waits until `happened` returns true, for at most `limit`.
pub fn wait_until(limit: Duration, happened: impl Fn() -> bool) {
    wait_until_every(Duration::from_millis(1), limit, happened);
}

/// Like [`wait_until`], with this pause between two calls of `happened`.
pub(crate) fn wait_until_every(pause: Duration, limit: Duration, happened: impl Fn() -> bool) {
    let began = Instant::now();
    while !happened() && began.elapsed() < limit {
        stop_if_failed();
        sleep(pause);
    }
}

/// Faults that keep all requests from leaving over a link.
pub fn silent() -> LinkFaults {
    LinkFaults::cut(Cut::Requests)
}

/// All faults at once. Once they are over, the servers must agree.
pub fn everything_at_once(service: Service) -> Figures {
    let cluster = Cluster::new(5, NetworkMode::Unreliable, service);
    disturb(&cluster, || {});
    match service {
        Service::Plain => agree_all(&cluster),
        Service::Snapshotting => check_logs_are_short(&cluster),
    }
    cluster.finish()
}

/// Messages are delayed, lost, duplicated and reordered, links fail one by one, servers crash at
/// any moment, and all servers are given commands. Calls `also` in each round. In the end, all
/// faults are over.
pub fn disturb(cluster: &Cluster, also: impl Fn()) {
    let default = Faults::default();
    cluster.network().set_faults(Faults { duplication: 0.2, reordering: 0.3, ..default });
    for _ in 0..60 {
        stop_if_failed();
        match random_range(0..10) {
            0 => cluster.network().set_long_reordering(random_bool(0.5)),
            1 => cluster.fix_links(),
            2 => cluster.cut_link(cluster.random_server(), cluster.random_server()),
            3 => cluster.set_link(cluster.random_server(), cluster.random_server(), silent()),
            4 => cluster.restart(cluster.random_server()),
            5 => cluster.servers().for_each(|server| cluster.restart(server)),
            _ => {}
        }
        cluster.servers().for_each(|server| start_some(cluster, server, 0..4));
        also();
        sleep(Duration::from_millis(random_range(0..200)));
    }
    cluster.network().set_long_reordering(false);
    cluster.network().set_reliable(true);
    cluster.fix_links();
}
