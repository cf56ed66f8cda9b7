//! What happens to a shard that moves from one group to another.
//!
//! *A shard arrives as it was given up*: all servers that give up or install a shard in one
//! configuration report the same values. The servers of one group give the shard up at the same
//! position in the same log. Two groups are compared only if both adopted all configurations in
//! order. Then the contents that arrive are those that the previous group gave up, and nobody can
//! have written to them in between.
//!
//! Only values are compared, by a digest that the kit computes ([`ShardFact::digest_of`]). The
//! other data that moves may differ between correct servers. For example, a table of requests may
//! belong to the whole group, and may have grown in the meantime. A digest that the solution
//! computes itself may cover such a table, or depend on the order of a `HashMap`, so it is not
//! judged.
//!
//! *A shard that arrives replaces nothing newer*: one incarnation of a server does not install the
//! contents for a configuration after it has installed the shard, or written to it, in that
//! configuration or a later one. The server applies its log in order, and a snapshot never takes it
//! back. But it may report an installation late, after its writes. So this is only a suspicion,
//! unless the incarnation reports the same installation twice.
//!
//! *A shard is deleted only when its new group has it*: some server has reported that it installed
//! the contents, in a configuration after the last one in which the deleting group owned the shard.
//! If no group owns the shard, it may be deleted immediately. That report may be missing or late,
//! so a deletion without it is only a suspicion.

use super::configurations::Report;
use super::shard_report::{Shard, group};
use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use course::{SortedMap, SortedSet};
use std::ops::Bound;
use trace::{Incarnation, ShardFact};

pub(super) const GAVE_UP: &str = "gave up";

/// What is known about the contents of all shards.
#[derive(Debug, Default)]
pub(super) struct Moves {
    /// The contents that were given up or installed, as each group first reported them.
    contents: SortedMap<Shard, Vec<Contents>>,
    /// The shards that some server has installed.
    installed: SortedSet<Shard>,
    /// The first deletion before any report of the installation.
    pub(super) early_deletion: Option<BrokenInvariant>,
    /// Each installation that an incarnation has reported.
    installations: SortedSet<(Incarnation, Shard)>,
    /// The first installation that was reported after a later action on the shard.
    pub(super) late_installation: Option<BrokenInvariant>,
    /// For each server: the last thing that its current incarnation did with each shard.
    pub(super) last: SortedMap<usize, SortedMap<usize, LastAction>>,
}

#[derive(Debug, Clone, Copy)]
struct Contents {
    gid: u64,
    digest: u64,
    /// [`GAVE_UP`] or "installed".
    did: &'static str,
    first: Actor,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct LastAction {
    configuration: u64,
    /// "installed it", "written to it".
    done: &'static str,
    earlier: Actor,
}

impl Moves {
    /// Called when a server has installed the contents of a shard.
    pub(super) fn on_installed(
        &mut self,
        report: Report<'_>,
        digest: u64,
    ) -> Option<BrokenInvariant> {
        self.installed.insert(report.shard);
        let replaces = self.check_replaces_nothing(report);
        self.record_action(report, "installed it");
        let is_repeated = !self.installations.insert((report.current.now.by, report.shard));
        if is_repeated && replaces.is_some() {
            return replaces;
        }
        self.late_installation = self.late_installation.take().or(replaces);
        self.check_same_as_first(report, digest, "installed")
    }

    /// Whether the solution reports installations, but not the one that a deletion needed.
    pub(super) fn is_installation_missing(&self) -> bool {
        self.early_deletion.is_some() && !self.installed.is_empty()
    }

    /// Called when a server has deleted the contents of a shard that it gave up.
    pub(super) fn on_deleted(&mut self, report: Report<'_>) {
        if self.early_deletion.is_none() {
            self.early_deletion = self.check_installed(report);
        }
    }

    fn check_installed(&self, report: Report<'_>) -> Option<BrokenInvariant> {
        let Report { current, shard, configurations } = report;
        let owner = configurations.owner(shard).filter(|owner| *owner != 0)?;
        let Shard { number, configuration } = shard;
        let had_it = configurations.before(current.gid, configuration);
        let since = Bound::Excluded(Shard { configuration: had_it, number });
        let until = Bound::Included(Shard { configuration: u64::MAX, number });
        if !current.now.is_up || self.installed.range((since, until)).next().is_some() {
            return None;
        }
        let (name, at, owner) = (current.name(), current.now.at, group(owner));
        let what = format!(
            "{name} deleted shard {number} at {at}, but no server of {owner}, its owner in \
             configuration {configuration}, had reported installing it"
        );
        Some(BrokenInvariant::of(CauseId::ShardDeletedLast, what, [at]))
    }

    /// Notes what a server has done with a shard.
    pub(super) fn record_action(
        &mut self,
        Report { current, shard, .. }: Report<'_>,
        done: &'static str,
    ) {
        if current.now.is_up {
            let Shard { number, configuration } = shard;
            let last = LastAction { configuration, done, earlier: current.now };
            self.last.entry(current.now.by.server).or_default().insert(number, last);
        }
    }

    /// Returns a violation if this incarnation has already installed the shard or written to it, in
    /// this configuration or a later one.
    fn check_replaces_nothing(
        &self,
        Report { current, shard, .. }: Report<'_>,
    ) -> Option<BrokenInvariant> {
        let Shard { number, configuration } = shard;
        let last = self.last.get(&current.now.by.server)?.get(&number)?;
        if !current.now.is_up || last.configuration < configuration {
            return None;
        }
        let (name, at, before) = (current.name(), current.now.at, last.earlier.at);
        let LastAction { done, configuration: latest, .. } = last;
        let what = format!(
            "{name} installed shard {number} of configuration {configuration} at {at}, but had \
             already {done} in configuration {latest} at {before}"
        );
        Some(BrokenInvariant::of(CauseId::ShardReplacesNothingNewer, what, [before]))
    }

    /// Called when a server has given up or installed a shard. Returns a violation if its contents
    /// differ from those that were reported before.
    pub(super) fn check_same_as_first(
        &mut self,
        Report { current, shard, configurations }: Report<'_>,
        digest: u64,
        did: &'static str,
    ) -> Option<BrokenInvariant> {
        if !current.now.is_up || !ShardFact::is_digest_of_values(digest) {
            return None;
        }
        let Shard { number, configuration } = shard;
        let all_in_order = |gid| configurations.adopted_all_before(gid, configuration);
        let told = self.contents.entry(shard).or_default();
        let known = told.iter().find(|known| {
            let is_one_log = known.gid == current.gid;
            known.digest != digest
                && (is_one_log || all_in_order(known.gid) && all_in_order(current.gid))
        });
        let Some(known) = known else {
            if told.iter().all(|known| known.gid != current.gid) {
                told.push(Contents { gid: current.gid, digest, did, first: current.now });
            }
            return None;
        };
        let restart = match current.now.crashed {
            Some(at) if did == GAVE_UP => {
                format!("; it crashed at {at}: did it recover all of its state?")
            }
            _ => String::new(),
        };
        let (name, at) = (current.name(), current.now.at);
        let (other, before, its) = (current.name_of(known.first), known.first.at, known.did);
        let what = format!(
            "{name} {did} shard {number} in configuration {configuration} at {at}, but its values \
             differ from those that {other} {its} at {before}{restart}"
        );
        Some(BrokenInvariant::of(CauseId::SameShardContents, what, [before]))
    }
}
