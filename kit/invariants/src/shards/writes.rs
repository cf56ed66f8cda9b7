//! The groups that write to a shard.
//!
//! *One group at a time writes to a shard*: a server applies a write only in a configuration in
//! which its group owns the shard. And no group writes to a shard in one configuration after
//! another group has written to it in a later one.
//!
//! The second part depends on when the writes are applied. The later writer received the shard's
//! contents through all groups that owned it in between, and each of them gave up the shard first.
//! So the earlier group had already applied all its writes. If one of its servers now reports a
//! write for the first time, either that write is new, or an earlier report of it is missing. So
//! this part is only a suspicion.
//!
//! *A write is done once, wherever its shard is*: no two groups accept the same request, no group
//! accepts it in two configurations, and no incarnation of a server accepts it twice. All servers
//! of a group report a write in the same configuration, because it has one position in one log.
//!
//! Neither rule applies if no group owned the shard in between. Then no group was asked for the
//! contents: the earlier group may not know of the change yet, and the record of earlier requests
//! is lost.

use super::configurations::Report;
use super::shard_report::{Shard, ShardReport, group};
use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::Actor;
use course::CauseId;
use course::SortedMap;
use std::collections::BTreeMap;

/// The writes that the servers have reported.
#[derive(Debug, Default)]
pub(super) struct Writes {
    accepted: BTreeMap<Request, AcceptedWrite>,
    /// For each shard: a write in the latest configuration that has any.
    latest: SortedMap<usize, Write>,
    /// For each server: when a leader's snapshot last reached it.
    pub(super) snapshots: SortedMap<usize, EventStamp>,
    /// The first write that was first reported after a later owner's write.
    pub(super) outdated: Option<BrokenInvariant>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Request {
    pub(super) client: u64,
    pub(super) sequence: u64,
}

/// A write that a group has accepted, and where.
#[derive(Debug, Clone, Copy)]
struct Write {
    gid: u64,
    configuration: u64,
    /// The first report of this write.
    first: Actor,
    /// When a leader's snapshot last reached the server before that report.
    snapshot: Option<EventStamp>,
}

#[derive(Debug, Default)]
struct AcceptedWrite {
    /// The first report by a server that had not crashed.
    write: Option<Write>,
    /// For each server that applied it: the last report of that.
    by: SortedMap<usize, Write>,
}

impl Writes {
    /// Called when a server has applied a write that was not a duplicate.
    pub(super) fn on_write(
        &mut self,
        report: Report<'_>,
        request: Request,
    ) -> Option<BrokenInvariant> {
        let Report { current, shard, configurations } = report;
        let Shard { number, configuration } = shard;
        let (gid, now) = (current.gid, current.now);
        let snapshot = self.snapshots.get(&now.by.server).copied();
        let write = Write { gid, configuration, first: now, snapshot };
        let AcceptedWrite { write: accepted, by } = self.accepted.entry(request).or_default();
        let is_new = !by.keys().any(|server| current.servers[*server].gid == Some(gid));
        let before = by.insert(now.by.server, write).filter(|last| last.first.by == now.by);
        if !now.is_up {
            return None;
        }
        let first = *accepted.get_or_insert(write);
        let is_always_owned_until =
            |other: &Write| configurations.is_always_owned_until(shard, other.configuration);
        let twice = check_accepted_once(current, request, (write, first), before)
            .filter(|_| is_always_owned_until(&first));

        let later = self.latest.get(&number).filter(|latest| latest.configuration > configuration);
        let outdated = later
            .filter(|later| is_new && later.gid != gid && is_always_owned_until(later))
            .map(|later| check_not_outdated(current, shard, *later));
        if later.is_none() {
            self.latest.insert(number, write);
        }
        self.outdated = self.outdated.take().or(outdated);
        twice.or_else(|| check_ownership(current, shard, configurations.owner(shard)?))
    }
}

/// Returns a violation if another group or configuration accepted the write first, or the same
/// incarnation applied it before. `before` is that incarnation's last report of the write.
fn check_accepted_once(
    current: ShardReport<'_>,
    Request { client, sequence }: Request,
    (write, first): (Write, Write),
    before: Option<Write>,
) -> Option<BrokenInvariant> {
    let is_same_group = first.gid == write.gid;
    let earlier = if is_same_group && first.configuration == write.configuration {
        before.filter(|before| before.configuration == write.configuration)?
    } else {
        before.filter(|_| is_same_group).unwrap_or(first)
    };
    let name = current.name();
    let who = current.name_of(earlier.first);
    let applied = format!("in configuration {} at {}", earlier.configuration, earlier.first.at);
    let conflict = if !is_same_group || before.is_some() {
        format!(
            "{who} had already applied it {applied}: the owner of a shard must recognize a retry"
        )
    } else if earlier.first.by.server == write.first.by.server {
        format!(
            "before its restart it applied that request {applied}{}",
            snapshots(current, &[write])
        )
    } else {
        let snapshots = snapshots(current, &[write, earlier]);
        format!("{who} applied it {applied}: two replicas of one group disagree{snapshots}")
    };
    let what = format!(
        "{name} applied request {sequence} of clerk {client} in configuration {} at {}, but \
         {conflict}",
        write.configuration, write.first.at
    );
    Some(BrokenInvariant::of(CauseId::WriteAcceptedOnce, what, [earlier.first.at]))
}

/// Names the snapshots that had reached the servers of these writes, because a snapshot replaces a
/// server's state.
fn snapshots(current: ShardReport<'_>, writes: &[Write]) -> String {
    let received = |write: &Write| {
        let name = current.name_of(write.first);
        Some(format!(". {name} got a leader's snapshot at {}", write.snapshot?))
    };
    writes.iter().filter_map(received).collect()
}

fn check_not_outdated(current: ShardReport<'_>, shard: Shard, later: Write) -> BrokenInvariant {
    let (name, at, Shard { number, configuration }) = (current.name(), current.now.at, shard);
    let (other, before) = (current.name_of(later.first), later.first.at);
    let what = format!(
        "{name} was the first to report a write to shard {number} in configuration \
         {configuration} at {at}, but {other} had already written to it in configuration {} at \
         {before}: does a group stop serving a shard before it gives the shard away?",
        later.configuration
    );
    BrokenInvariant::of(CauseId::OneShardWriter, what, [before])
}

fn check_ownership(current: ShardReport<'_>, shard: Shard, owner: u64) -> Option<BrokenInvariant> {
    if owner == current.gid {
        return None;
    }
    let (name, at, owner) = (current.name(), current.now.at, group(owner));
    let Shard { number, configuration } = shard;
    let what = format!(
        "{name} wrote to shard {number} at {at}, but {owner} owns it in configuration \
         {configuration}"
    );
    Some(BrokenInvariant::of(CauseId::OneShardWriter, what, []))
}
