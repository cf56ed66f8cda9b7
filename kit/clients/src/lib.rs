//! The parts that the graded tests of replicated services share: clients whose
//! operations are recorded and checked, on top of the [`harness::Testbed`] that all labs use.
//!
//! To this package, the student's server is a [`Service`] and the student's clerk is a [`Clerk`].
//! Each package of tests implements these two small traits. A [`Group`] is a set of servers that
//! share one log:
//!
//! ```no_run
//! # use clients::{Clerk, Service, Start};
//! # use labrpc::ClientEnd;
//! # fn play<S: Service, C: Clerk>(server: fn(Start<'_>) -> S, clerk: fn(Vec<ClientEnd>) -> C) {
//! use clients::{Group, NetworkMode};
//!
//! let group = Group::alone(5, NetworkMode::Reliable, server);
//! let mut client = group.make_client(0, group.servers(), clerk);
//! client.put("1", "13");
//! let (majority, minority) = group.make_partition();
//! group.partition(&majority, &minority);
//! client.check("1", "13");
//! let held = group.finish();
//! # }
//! ```
//!
//! A [`Cluster`] is the whole system: the network, the history, and the figures for the passed
//! line. A test with a single group does not need to name its cluster, because a `Group` has all
//! the methods of its `Cluster`. If there are several groups, name them first. Then start each
//! group with a function that creates its servers:
//!
//! ```no_run
//! # use clients::{MakeEnd, Service, Start};
//! # use labrpc::ClientEnd;
//! # fn play<C: Service, S: Service>(
//! #     controller: fn(Start<'_>) -> C,
//! #     shard_kv: fn(u64, Vec<ClientEnd>, MakeEnd) -> S,
//! # ) {
//! use clients::{Cluster, NetworkMode};
//!
//! let cluster = Cluster::of_groups(&[("C", 3), ("100", 3), ("101", 3)]);
//! let controllers = cluster.group("C", controller);
//! let groups = [100, 101].map(|gid: u64| {
//!     // An end to each controller, and a function that makes ends to servers by their names.
//!     let launch = move |start: Start<'_>| shard_kv(gid, start.ends_to("C"), start.make_end());
//!     cluster.group(&gid.to_string(), launch)
//! });
//! cluster.set_network_mode(NetworkMode::Unreliable);
//! cluster.begin();
//! assert_eq!(groups[0].server_names(), ["100.0", "100.1", "100.2"]);
//! groups[0].shut_down_all();
//! groups[0].start_all();
//! let held = cluster.finish();
//! # }
//! ```
//!
//! All groups share one stream of events. The paper's rules check each group separately.
//!
//! Every operation of every [`Client`] is recorded. [`Cluster::finish`] checks that the
//! whole history is linearizable: some order, in which each operation takes effect between its call
//! and its return, explains every value that was read.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod appends;
mod client;
mod client_threads;
mod cluster;
mod group;
mod history;
mod key_steps;
mod late_copies;
mod links;
pub mod recorder;
mod service;
mod shrinking;
mod verdict;

pub use appends::element;
pub use client::{Clerk, Client, Kind, Operation};
pub use client_threads::{ClientThreads, Waiting};
pub use cluster::{Cluster, Done};
pub use group::{Group, RAFT_STATE_SLACK};
pub use harness::{NetworkMode, Service};
pub use key_steps::KeySteps;
pub use late_copies::{LateCopies, repeat_each_write};
pub use links::{ClientLinks, MakeEnd};
pub use service::{Start, host};
pub use shrinking::await_shrinking;
pub use verdict::check_verdict;

use labrt::time::Duration;

/// The time that the tests allow for an election.
pub const ELECTION_TIMEOUT: Duration = Duration::from_millis(1000);

/// How long a scenario waits for a leader before it goes on without one, and how long clients may
/// wait for an answer once all faults are over. That is enough for several elections, even with
/// timeouts of a second or two.
pub const SOON: Duration = Duration::from_secs(10);
