//! The commands of a test: which ones servers were asked to take, where leaders put them, and what
//! each server applied.
//!
//! There is one log of applied commands for the whole test, which survives every crash. Each
//! command that a server applies is checked against this log as it arrives, in order and without
//! gaps. So the commands that a server has applied in its present incarnation (since it last
//! started) are a prefix of this log, and only the length of that prefix is kept.

use super::broken;
use course::CauseId;
use invariants::BrokenInvariant;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

/// Whether a server may apply an index again without a restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Redelivery {
    /// A server may apply the same command again, as in the course's plain applier.
    Allowed,
    /// A server may not apply an index again, as in the course's snapshotting applier.
    Refused,
}

/// All commands of a test.
#[derive(Debug)]
pub struct Commands<V> {
    /// The commands that servers were asked to take. No other command may be applied.
    asked: BTreeSet<V>,
    /// The commands that leaders put into their logs. The key is the index and the leader's term.
    placed: BTreeMap<(u64, u64), V>,
    /// The commands that servers took after they had crashed, each after its index.
    maybe_placed: BTreeSet<(u64, V)>,
    /// The commands that any server ever applied, from index 1 on. The list only grows.
    applied: Vec<Applied<V>>,
    /// For each server, the highest index that it has applied in its present incarnation.
    reached: Vec<u64>,
    redelivery: Redelivery,
}

/// A command that a leader put at an index after a different command had been applied there.
#[derive(Debug, Clone, Copy)]
pub struct Suspect {
    pub server: usize,
    pub term: u64,
    pub index: u64,
}

#[derive(Debug)]
struct Applied<V> {
    value: V,
    first_by: usize,
}

impl<V: Clone + Ord + Display> Commands<V> {
    pub fn new(servers: usize, redelivery: Redelivery) -> Commands<V> {
        let (asked, placed, applied) = (BTreeSet::new(), BTreeMap::new(), Vec::new());
        let (maybe_placed, reached) = (BTreeSet::new(), vec![0; servers]);
        Commands { asked, placed, maybe_placed, applied, reached, redelivery }
    }

    pub fn ask(&mut self, value: V) {
        self.asked.insert(value);
    }

    /// Whether any server was asked to take `value`.
    pub fn is_asked(&self, value: &V) -> bool {
        self.asked.contains(value)
    }

    /// Records that `server`, as leader of `term`, put `value` at `index`, and checks that it put
    /// nothing else there in this term.
    pub fn place(
        &mut self,
        server: usize,
        index: u64,
        term: u64,
        value: V,
    ) -> Result<(), BrokenInvariant> {
        let Some(earlier) = self.placed.insert((index, term), value.clone()) else {
            return Ok(());
        };
        let what = format!(
            "S{server}, leader of term {term}, returned index {index} for two commands: \
             {earlier} and {value}"
        );
        Err(broken(CauseId::LeaderAppendOnly, index, what))
    }

    /// Records that a server put `value` at `index`, but has crashed since. It may have saved the
    /// command. It may also have saved neither the command nor the term, if it elected itself after
    /// the crash, so its next incarnation may use the same index in the same term.
    pub fn may_be_at(&mut self, index: u64, _term: u64, value: V) {
        self.maybe_placed.insert((index, value));
    }

    /// The highest index that any server ever applied, or 0.
    pub fn highest(&self) -> u64 {
        self.applied.len() as u64
    }

    /// The highest index that `server` has applied in its present incarnation, or 0.
    pub fn reached(&self, server: usize) -> u64 {
        self.reached[server]
    }

    pub fn value(&self, index: u64) -> Option<&V> {
        self.at(index).map(|applied| &applied.value)
    }

    /// The commands from index 1 to `index`, which some server must have applied.
    pub fn up_to(&self, index: u64) -> impl Iterator<Item = &V> {
        self.applied[..index as usize].iter().map(|applied| &applied.value)
    }

    /// How many servers have applied `index` in their present incarnations.
    pub fn count(&self, index: u64) -> usize {
        self.reached.iter().filter(|reached| **reached >= index).count()
    }

    pub fn restart(&mut self, server: usize) {
        self.reached[server] = 0;
    }

    /// Checks and records that `server` applied `value` at `index`.
    pub fn apply(&mut self, server: usize, index: u64, value: V) -> Result<(), BrokenInvariant> {
        self.check_asked(server, index, &value)?;
        self.check_value(server, index, &value)?;
        self.check_order(server, index)?;
        if index > self.highest() {
            self.applied.push(Applied { value, first_by: server });
        }
        self.reached[server] = self.reached[server].max(index);
        Ok(())
    }

    /// Checks and records that `server` replaced its state with a snapshot of the commands from
    /// index 1 on.
    pub fn ingest(&mut self, server: usize, values: &[V]) -> Result<(), BrokenInvariant> {
        let index = values.len() as u64;
        if index > self.highest() {
            let what = format!(
                "S{server} was given a snapshot up to index {index}, but no server has \
                 applied more than {}",
                self.highest()
            );
            return Err(broken(CauseId::SnapshotsIntact, index, what));
        }
        for (index, value) in (1..).zip(values) {
            self.check_value(server, index, value)?;
        }
        self.reached[server] = index;
        Ok(())
    }

    /// Checks a command that a leader put at an index after a different command had been applied
    /// there. `latest` is at least as high as the term in which the applied command was committed.
    /// A leader in term `latest` or later has that command, and must append after it.
    pub fn check_appended(&self, suspect: Suspect, latest: u64) -> Result<(), BrokenInvariant> {
        let Suspect { server, term, index } = suspect;
        let Some(lost) = self.at(index).filter(|_| term >= latest) else { return Ok(()) };
        let what = format!(
            "S{server}, leader of term {term}, put a new command at index {index}, where S{} \
             had applied {} before",
            lost.first_by, lost.value
        );
        Err(broken(CauseId::NothingVanishes, index, what))
    }

    /// Checks at the end of a test that one of the `live` servers still has every applied command.
    /// The commands themselves were compared as they arrived.
    pub fn check_all_present(
        &self,
        live: impl Iterator<Item = usize>,
    ) -> Result<(), BrokenInvariant> {
        let reached = live.map(|server| self.reached[server]).max().unwrap_or(0);
        let Some(lost) = self.at(reached + 1) else { return Ok(()) };
        let what = format!(
            "S{} had applied {} at index {}, but at the end no running server has applied \
             more than index {reached}",
            lost.first_by,
            lost.value,
            reached + 1
        );
        Err(broken(CauseId::NothingVanishes, reached + 1, what))
    }

    /// Checks at the end of a test that a leader had put each applied command at its index. During
    /// a test, a command may be applied before its `start` has returned.
    pub fn check_all_placed(&self) -> Result<(), BrokenInvariant> {
        self.check_placed(self)
    }

    /// Checks the commands that `log` has applied against the places in `self`.
    pub(crate) fn check_placed(&self, log: &Commands<V>) -> Result<(), BrokenInvariant> {
        let is_strange = |(index, applied): &(u64, &Applied<V>)| {
            let mut placed = self.placed.range((*index, 0)..=(*index, u64::MAX));
            !placed.any(|(_, placed)| *placed == applied.value)
                && !self.maybe_placed.contains(&(*index, applied.value.clone()))
        };
        let strange = (1..).zip(&log.applied).find(is_strange);
        let Some((index, Applied { value, .. })) = strange else { return Ok(()) };
        let what = format!(
            "{value} was applied at index {index}, but no `start` returned that index for it"
        );
        Err(broken(CauseId::OnlyStartedCommands, index, what))
    }

    fn at(&self, index: u64) -> Option<&Applied<V>> {
        self.applied.get(usize::try_from(index.checked_sub(1)?).ok()?)
    }

    pub(crate) fn check_asked(
        &self,
        server: usize,
        index: u64,
        value: &V,
    ) -> Result<(), BrokenInvariant> {
        if self.is_asked(value) {
            return Ok(());
        }
        let what =
            format!("S{server} applied {value} at index {index}, a command that no test started");
        Err(broken(CauseId::OnlyStartedCommands, index, what))
    }

    fn check_value(&self, server: usize, index: u64, value: &V) -> Result<(), BrokenInvariant> {
        let Some(earlier) = self.at(index).filter(|earlier| earlier.value != *value) else {
            return Ok(());
        };
        let what = format!(
            "S{} applied {} at index {index}, but S{server} applied {value} there",
            earlier.first_by, earlier.value
        );
        Err(broken(CauseId::StateMachineSafety, index, what))
    }

    fn check_order(&self, server: usize, index: u64) -> Result<(), BrokenInvariant> {
        let reached = self.reached[server];
        let in_order = match self.redelivery {
            Redelivery::Allowed => (1..=reached + 1).contains(&index),
            Redelivery::Refused => index == reached + 1,
        };
        if in_order {
            return Ok(());
        }
        let mut what = format!("S{server} applied index {index} after index {reached}");
        let is_first_command = self.placed.keys().next().is_some_and(|(first, _)| *first == index);
        if self.applied.is_empty() && is_first_command && index > 1 {
            what += "; the first command must get index 1, even if a no-op precedes it";
        }
        Err(broken(CauseId::AppliedOrder, index, what))
    }
}

#[cfg(test)]
mod tests;
