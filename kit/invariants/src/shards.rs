//! What the groups of a sharded service may do with their shards (Lab 4B).
//!
//! Messages do not show this, so each server reports it when it applies its group's log
//! ([`ShardFact`]). These rules see all groups.
//!
//! The reports are optional, so any of them may be missing or late. A rule therefore fails a test
//! only if reports contradict each other. If an action is wrong only because an earlier one was not
//! reported, that is a *suspicion*: the test goes on, and the suspicion is the likely cause if it
//! fails. The rules rely on the following:
//!
//! - The servers of a group apply the same log. An incarnation of a server reports each action at
//!   most once.
//! - A server may still report something after its crash, based on state that it never saved. Such
//!   a report never proves a violation. But other servers may have relied on that state, so the
//!   report may clear them.

mod configurations;
mod moves;
mod shard_report;
mod writes;

use crate::broken::BrokenInvariant;
use crate::liveness::{Actor, Liveness};
use configurations::{Configurations, Report};
use moves::{GAVE_UP, Moves};
use shard_report::{Reporter, Shard, ShardReport};
use trace::file::Group;
use trace::{Event, EventKind, Fact, ShardFact};
use writes::{Request, Writes};

/// Checks what the servers of all groups report about their shards.
#[derive(Debug, Default)]
pub struct ShardRules {
    servers: Vec<Reporter>,
    view: Liveness,
    configurations: Configurations,
    writes: Writes,
    moves: Moves,
    /// Whether any server has reported anything.
    has_reports: bool,
    /// Whether a rule was broken. Later events are not judged.
    is_broken: bool,
}

impl ShardRules {
    /// Creates the rules for these groups, which are in the order of their servers' numbers. A
    /// group whose name is not a number has no shards.
    pub fn new(groups: &[Group]) -> ShardRules {
        let servers: Vec<Reporter> = groups.iter().flat_map(Reporter::all_of).collect();
        ShardRules { view: Liveness::new(servers.len()), servers, ..ShardRules::default() }
    }

    /// Handles the next event of the stream. Returns the first violation, and ignores all later
    /// ones.
    pub fn see(&mut self, event: &Event) -> Option<BrokenInvariant> {
        if self.is_broken {
            return None;
        }
        let now = self.view.see(event)?;
        let violation = match &event.what {
            EventKind::Started { .. } => {
                self.configurations.last.remove(&now.by.server);
                self.moves.last.remove(&now.by.server);
                None
            }
            EventKind::Arrived { call, .. } => {
                if let Some(Fact::InstallSnapshot { .. }) = call.fact {
                    self.writes.snapshots.insert(now.by.server, now.at);
                }
                None
            }
            EventKind::Sharded { did, .. } => self.on_report(did, now),
            _ => None,
        }?;
        self.is_broken = true;
        Some(violation.with_event(event))
    }

    fn on_report(&mut self, did: &ShardFact, now: Actor) -> Option<BrokenInvariant> {
        self.has_reports = true;
        let ShardRules { servers, configurations, writes, moves, .. } = self;
        let current = ShardReport { now, gid: servers[now.by.server].gid?, servers };
        let report = |number, configuration| Report {
            current,
            shard: Shard { number, configuration },
            configurations,
        };
        match *did {
            ShardFact::Configured { configuration, ref owners } => {
                configurations.on_configured(current, configuration, owners)
            }
            ShardFact::Wrote { shard, configuration, client, sequence } => {
                moves.record_action(report(shard, configuration), "written to it");
                writes.on_write(report(shard, configuration), Request { client, sequence })
            }
            ShardFact::GaveUp { shard, configuration, digest } => {
                moves.check_same_as_first(report(shard, configuration), digest, GAVE_UP)
            }
            ShardFact::Installed { shard, configuration, digest } => {
                moves.on_installed(report(shard, configuration), digest)
            }
            ShardFact::Deleted { shard, configuration } => {
                moves.on_deleted(report(shard, configuration));
                None
            }
        }
    }

    /// Whether there is a group that may have shards.
    pub fn has_any_group(&self) -> bool {
        self.servers.iter().any(|server| server.gid.is_some())
    }

    /// Returns the likely cause if the test fails: something that would be a violation if the
    /// servers were certain to report everything they do.
    pub fn suspicion(&self) -> Option<&BrokenInvariant> {
        let suspicions = [
            &self.moves.early_deletion,
            &self.writes.outdated,
            &self.moves.late_installation,
            &self.configurations.out_of_order,
        ];
        suspicions.into_iter().find_map(Option::as_ref)
    }

    /// Returns which reports are missing, as far as the others show that.
    pub fn missing_facts(&self) -> Option<String> {
        let missing = if !self.has_reports {
            "no server reports what it does with its shards"
        } else if self.moves.is_installation_missing() {
            "a shard was deleted before its installation was reported (either that report is \
             missing or the deletion is too early)"
        } else if self.writes.outdated.is_some() {
            "a write was first reported after the shard's next owner had written (either that \
             report is late or both groups served the shard)"
        } else {
            return None;
        };
        Some(missing.to_owned())
    }
}

#[cfg(test)]
mod tests;
