//! A snapshot does not take a service back (7, figure 13): a server gives its service a snapshot
//! only if the snapshot is newer than what the service has applied.
//!
//! Commands and snapshots reach the service through one channel, and are recorded in the order in
//! which the service receives them. The snapshot must have one of two sources: a leader sent it, or
//! the server's own service took it, in any incarnation. A leader's snapshot is recorded before the
//! handler starts.
//!
//! A Raft may hide any number of entries, such as no-ops, and then tells its service smaller
//! numbers than its messages have. So a snapshot also has a source if some service took it, and a
//! leader sent one that ends later. The harness compares its contents with the applied commands.

use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::Actor;
use course::CauseId;
use course::SortedSet;

#[derive(Debug, Default, Clone)]
pub(crate) struct Snapshots {
    /// The last index that this incarnation of the service has applied, and when.
    pub latest: (u64, EventStamp),
    /// The last indexes of the snapshots that the server received from a leader, or took.
    pub received: SortedSet<u64>,
    /// The highest last index of a snapshot from a leader.
    pub last_from_leader: u64,
}

impl Snapshots {
    /// Called when the service has received a command.
    pub(crate) fn on_applied(&mut self, index: u64, at: EventStamp) {
        self.latest = self.latest.max((index, at));
    }

    /// Called when the service has received a snapshot.
    pub(crate) fn on_snapshot_applied(
        &mut self,
        index: u64,
        taken_anywhere: &SortedSet<u64>,
        Actor { by, at, .. }: Actor,
    ) -> Option<BrokenInvariant> {
        let (applied, when) = self.latest;
        let may_be_renumbered = taken_anywhere.contains(&index) && index < self.last_from_leader;
        let what = if index < applied {
            format!(
                "{by} gave its service the snapshot up to index {index} at {at}, but the service \
                 had already applied index {applied} at {when}",
            )
        } else if !self.received.contains(&index) && !may_be_renumbered {
            format!(
                "{by} gave its service a snapshot up to index {index} at {at}, but no leader sent \
                 it that snapshot, and its service did not take it",
            )
        } else {
            self.on_applied(index, at);
            return None;
        };
        Some(BrokenInvariant::of(CauseId::SnapshotMovesForward, what, [when]))
    }
}
