//! The reports of servers about their shards, and the servers that make them.

use crate::liveness::Actor;
use trace::file::Group;

/// A server that reports what it does with its shards.
#[derive(Debug)]
pub(super) struct Reporter {
    name: String,
    /// The number of its group; `None` for a shard controller, which has no shards.
    pub(super) gid: Option<u64>,
}

/// A shard in a configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Shard {
    pub(super) number: usize,
    pub(super) configuration: u64,
}

/// A report that a server makes now. It counts only if the server is up.
#[derive(Debug, Clone, Copy)]
pub(super) struct ShardReport<'a> {
    pub(super) now: Actor,
    /// The number of its group.
    pub(super) gid: u64,
    pub(super) servers: &'a [Reporter],
}

impl Reporter {
    pub(super) fn all_of(group: &Group) -> impl Iterator<Item = Reporter> + '_ {
        let gid = group.name.parse().ok();
        (0..group.servers).map(move |server| Reporter { name: group.server_name(server), gid })
    }
}

impl ShardReport<'_> {
    /// Returns the name of the server that makes this report.
    pub(super) fn name(&self) -> &str {
        self.name_of(self.now)
    }

    /// Returns the name of the server that made an earlier report.
    pub(super) fn name_of(&self, earlier: Actor) -> &str {
        &self.servers[earlier.by.server].name
    }
}

/// Names a group: `group 100`, or `no group`.
pub(super) fn group(gid: u64) -> String {
    if gid == 0 { "no group".to_owned() } else { format!("group {gid}") }
}
