//! Steps and checks shared by the scenarios beyond the course.
//!
//! While its faults last, such a scenario requires no progress, only that no property is violated.
//! Once they are over, it requires agreement (in 2A, a leader). A step that does not succeed in
//! time fails the test.

pub mod figure_8;
pub mod killed;
pub mod timers;

use crate::agreement::{AGREEMENT_LIMIT, Repeat};
use crate::hunt::{MemberFunctions, play, play_with_members};
use crate::{Cluster, Retry, SNAPSHOT_INTERVAL, Service, Snapshots, Value};
use ::hunt::long_scenario;
use ::hunt::scenario::{Number, Servers, Step};
use harness::checks::stop_if_failed;
use harness::{Figures, step};
use labrpc::{Cut, LinkFaults};
use labrt::rand::random_range;
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};
use raft::ServerId;
use std::ops::Range;

/// The limit on a server's Raft state in bytes, when all servers have caught up and take a snapshot
/// every ten commands. It is twice the course's limit, because a server that discards entries
/// shortly after `snapshot` has returned may hold ten more.
const RAFT_STATE_LIMIT: usize = 4000;

/// How long a call to a crashed server may take to fail.
const LONGEST_CALL: Duration = Duration::from_secs(7);

/// The time in which a server that is about to crash at a reply has done so.
const CRASH_TIME: Duration = Duration::from_millis(100);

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

/// Cancels the planned crashes, restarts only the servers that have crashed, and waits until all
/// servers have applied a new command.
///
/// A correct leader may still be waiting for a call to a server that was down, so the agreement
/// gets that much more time.
#[track_caller]
pub fn agree_after_crashes(cluster: &Cluster) {
    step!("the planned crashes are cancelled");
    cluster.servers().for_each(|server| cluster.server_group().life(server.0).cancel_crashes());
    sleep(CRASH_TIME);
    for server in cluster.servers().filter(|server| cluster.has_crashed(*server)) {
        cluster.restart(server);
    }
    let limit = LONGEST_CALL + AGREEMENT_LIMIT;
    cluster.agree_within(Value::random(), cluster.size(), Repeat::Always, limit);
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

/// Plays a long scenario of the hunt on five servers. Once its faults are over, they must agree.
pub fn everything_at_once(service: Service) -> Figures {
    let part = if matches!(service, Service::Plain) { "2C" } else { "2D" };
    let cluster = play(&long_scenario(part, Step::Start { servers: Servers(5) }));
    if matches!(service, Service::Snapshotting) {
        check_logs_are_short(&cluster);
    }
    cluster.finish()
}

/// Plays a long scenario of the hunt on three members, and three servers that may join them.
pub fn everything_at_once_with_members(functions: MemberFunctions) -> Figures {
    let start = Step::StartWithSpares { servers: Servers(3), spares: Number(3) };
    play_with_members(&long_scenario("5A", start), functions)
}
