//! Combines what a server does with several shards in a row: five lines that differ only in a
//! number become one line.

use crate::words;
use course::sorted;
use std::mem::{Discriminant, discriminant};
use trace::{Event, EventKind, Incarnation, ShardFact};

/// What a server did with a shard, and immediately afterwards with other shards.
#[derive(Debug)]
pub(crate) struct ShardAction {
    /// The server, the kind of its action, and the configuration, which often moves several shards.
    how: (Incarnation, Discriminant<ShardFact>, u64),
    did: ShardFact,
    shards: Vec<usize>,
}

impl ShardAction {
    /// Returns the deed of an event, if it may continue with other shards.
    pub(crate) fn of(event: &Event) -> Option<ShardAction> {
        let EventKind::Sharded { server, did } = &event.what else { return None };
        let (ShardFact::GaveUp { shard, configuration, .. }
        | ShardFact::Installed { shard, configuration, .. }
        | ShardFact::Deleted { shard, configuration }) = did
        else {
            return None;
        };
        let how = (*server, discriminant(did), *configuration);
        Some(ShardAction { how, did: did.clone(), shards: vec![*shard] })
    }

    /// Whether the next deed is the same with another shard. If so, that shard is added to this
    /// deed.
    pub(crate) fn try_merge(&mut self, next: &ShardAction) -> bool {
        let is_same = self.how == next.how;
        if is_same {
            self.shards.extend(&next.shards);
            sorted::sort(&mut self.shards);
        }
        is_same
    }

    /// Describes the deed: `gives up shards 5 6 7 in configuration 2`.
    pub(crate) fn text(&self) -> String {
        words::shard_action_text(&self.did, &self.shards)
    }
}
