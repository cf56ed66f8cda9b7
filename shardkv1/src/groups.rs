//! The groups, as a clerk or a controller sees them.

use std::collections::BTreeMap;

use kvraft1::Group;
use shardcfg::{Config, Gid};

use crate::MakeEnd;

/// Remembers the likely leader of each group that has been asked.
pub(crate) struct Groups {
    make_end: MakeEnd,
    known: BTreeMap<Gid, Group>,
}

impl Groups {
    pub(crate) fn new(make_end: MakeEnd) -> Groups {
        Groups { make_end, known: BTreeMap::new() }
    }

    /// Returns the group that owns the shard in this configuration. If there is none, the result
    /// has no servers, and never answers.
    pub(crate) fn owner(&mut self, config: &Config, shard: usize) -> &mut Group {
        let ends = || config.servers_of(shard).iter().map(|name| (self.make_end)(name)).collect();
        self.known.entry(config.shards[shard]).or_insert_with(|| Group::new(ends()))
    }
}
