//! Chooses which threads to list when something did not happen in time. A thread that waits without
//! a deadline may have missed a wake-up.
//!
//! Most of a server's threads wait like this for a good reason: a follower's replicators, for
//! instance. So the threads with one name are compared. A wait is listed if it occurs on at most
//! half of the servers, or if another of these threads on the same server is doing something else.
//! It is also listed if all of these threads are in it, because then nobody does their work. A
//! listed wait is only a hint, not an error.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::snapshot::{Activity, ThreadSnapshot};

/// Shorter waits are not listed.
pub(super) const LONG_WAIT: Duration = Duration::from_millis(500);

/// The servers' threads with one name.
#[derive(Default)]
struct SameNamedThreads<'a> {
    servers: BTreeSet<&'a str>,
    /// For each kind of wait: the indices of the threads, by server.
    resting: BTreeMap<&'a str, BTreeMap<&'a str, Vec<usize>>>,
    /// The servers on which a thread with this name is doing something else.
    busy_servers: BTreeSet<&'a str>,
}

/// The indices of the threads whose wait should be listed.
pub(super) fn suspicious_waits(snapshots: &[ThreadSnapshot]) -> BTreeSet<usize> {
    let mut roles: BTreeMap<&str, SameNamedThreads<'_>> = BTreeMap::new();
    for (index, thread) in snapshots.iter().enumerate() {
        let Some(server) = thread.info.server.as_deref() else { continue };
        if thread.info.is_test_thread() {
            continue;
        }
        let role = roles.entry(&thread.role).or_default();
        role.servers.insert(server);
        if thread.activity == Activity::Waits && thread.duration > LONG_WAIT {
            let alike = role.resting.entry(&thread.generic_description).or_default();
            alike.entry(server).or_default().push(index);
        } else {
            role.busy_servers.insert(server);
        }
    }
    roles.values().flat_map(SameNamedThreads::suspicious_waits).collect()
}

impl SameNamedThreads<'_> {
    fn suspicious_waits(&self) -> Vec<usize> {
        let mut telling = Vec::new();
        for by_server in self.resting.values() {
            let few = by_server.len() * 2 <= self.servers.len();
            let all = by_server.len() == self.servers.len() && self.busy_servers.is_empty();
            let of_note = |server: &str| few || all || self.busy_servers.contains(server);
            let noted = by_server.iter().filter(|(server, _)| of_note(server));
            telling.extend(noted.flat_map(|(_, threads)| threads));
        }
        telling
    }
}
