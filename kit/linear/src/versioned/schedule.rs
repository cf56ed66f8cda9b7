//! Computes the earliest moment of every version of a key, and compares it with the deadlines. The
//! parent module explains why this decides the history.

use super::versions::{Entry, Group, Proof};
use super::{Action, Fault, Finding, Operation};
use std::time::Duration;

/// A lower bound on the moment of a version: the call of an operation.
#[derive(Clone, Copy)]
struct Bound {
    at: Duration,
    index: usize,
    /// If the operation is a writer, the get whose value rules out other puts.
    read: Option<usize>,
}

impl Bound {
    fn new(entry: Entry<'_>, read: Option<Entry<'_>>) -> Bound {
        Bound { at: entry.call, index: entry.index, read: read.map(|read| read.index) }
    }

    fn operations(self) -> impl Iterator<Item = usize> {
        self.read.into_iter().chain([self.index])
    }
}

/// Checks the operations of one key, which are grouped by version.
pub(super) fn check(history: &[Operation], groups: &[Group<'_>]) -> Result<(), Finding> {
    let mut ends: Vec<Bound> = Vec::new();
    for (version, pair) in (1..).zip(groups.windows(2)) {
        let step = Step { version, old: &pair[0], new: &pair[1] };
        let Some(writer) = step.writer()? else { break };
        let last_read = step.last_old_read(history)?;
        let bounds = [ends.last().copied(), last_read].into_iter().flatten();
        ends.push(bounds.fold(writer, |one, other| if other.at > one.at { other } else { one }));
    }
    Refusals { groups, ends, last_early: vec![None; groups.len() + 1] }.check()
}

/// The change from one version to the next.
struct Step<'g, 'a> {
    /// The new version.
    version: u64,
    old: &'g Group<'a>,
    new: &'g Group<'a>,
}

impl<'a> Step<'_, 'a> {
    /// Returns the call of the writer, or `None` if the version neither can nor must exist.
    fn writer(&self) -> Result<Option<Bound>, Finding> {
        let version = self.version;
        if let [first, second, ..] = self.old.done[..] {
            return Err(Finding::new(Fault::TwoWriters { version }, [first.index, second.index]));
        }
        let read = self.read()?;
        let candidates =
            if self.old.done.is_empty() { &self.old.uncertain } else { &self.old.done };
        let writer = first_fitting(candidates, read);
        match self.new.proof {
            Some(proof) if writer.is_none_or(|writer| writer.call > proof.returned) => {
                Err(self.explain_missing_writer(proof, read, writer))
            }
            _ => Ok(writer.map(|writer| Bound::new(writer, read))),
        }
    }

    /// Returns the first get that returned the new version. All others must agree with it.
    fn read(&self) -> Result<Option<Entry<'a>>, Finding> {
        let reads = &self.new.reads;
        let Some(&first) = reads.iter().min_by_key(|read| read.returned) else { return Ok(None) };
        let fault = Fault::TwoValues { version: self.version };
        match reads.iter().find(|read| read.value != first.value) {
            Some(other) => Err(Finding::new(fault, [first.index, other.index])),
            None => Ok(Some(first)),
        }
    }

    /// Explains a version that has no writer, or only one that was called too `late`.
    fn explain_missing_writer(
        &self,
        proof: Proof,
        read: Option<Entry<'a>>,
        late: Option<Entry<'a>>,
    ) -> Finding {
        let version = self.version;
        let in_time = |puts| first_fitting(puts, read).filter(|put| put.call <= proof.returned);
        let refused = in_time(&self.old.refused).filter(|_| in_time(&self.old.uncertain).is_none());
        let done = self.old.done.first().copied();
        let rival = done.or_else(|| first_fitting(&self.old.uncertain, None));
        let (fault, entries) = match (refused, late, rival) {
            (Some(_), ..) => (Fault::RefusedButDone { version }, [read, refused, late.or(done)]),
            (None, Some(_), _) => (Fault::SeenBeforeWritten { version }, [read, late, None]),
            (None, None, Some(_)) => (Fault::WrongValue { version }, [read, rival, None]),
            (None, None, None) => (Fault::UnwrittenVersion { version }, [read, None, None]),
        };
        // A get proves that its version exists. The earliest proof only matters for the time.
        let proof = (read.is_none() || late.is_some()).then_some(proof.index);
        Finding::new(fault, entries.into_iter().flatten().map(|entry| entry.index).chain(proof))
    }

    /// Returns the last call that saw the old version. Fails if the new one existed before it.
    fn last_old_read(&self, history: &[Operation]) -> Result<Option<Bound>, Finding> {
        let reads = &self.old.reads;
        let Some(&last) = reads.iter().max_by_key(|read| read.call) else { return Ok(None) };
        let Some(proof) = self.new.proof.filter(|proof| proof.returned < last.call) else {
            return Ok(Some(Bound::new(last, None)));
        };
        let stale = reads.iter().filter(|read| read.call > proof.returned);
        let first = stale.min_by_key(|read| read.call).unwrap_or(&last);
        let fault = match history[first.index].action {
            Action::Get { .. } => Fault::StaleRead { version: first.version, newer: proof.version },
            Action::Put { .. } => Fault::FalseNoKey { version: first.version },
        };
        Err(Finding::new(fault, [proof.index, first.index]))
    }
}

/// Returns the first-called put that has the value of `read`, if there is a read.
fn first_fitting<'a>(puts: &[Entry<'a>], read: Option<Entry<'_>>) -> Option<Entry<'a>> {
    let fitting = puts.iter().filter(|put| read.is_none_or(|read| read.value == put.value));
    fitting.min_by_key(|put| put.call).copied()
}

/// The check of the puts that said `Version`. Such a put is *early* if it cannot have come after
/// the version that it names, and so must have come before it.
struct Refusals<'g, 'a> {
    groups: &'g [Group<'a>],
    /// For each version that can be replaced, the earliest moment of that, ignoring refused puts.
    ends: Vec<Bound>,
    /// For each version that has been checked, the early put that was called last.
    last_early: Vec<Option<Entry<'a>>>,
}

impl<'a> Refusals<'_, 'a> {
    fn check(mut self) -> Result<(), Finding> {
        for (version, group) in self.groups.iter().enumerate().rev() {
            for &put in &group.refused {
                if !self.is_early(put, version) {
                    continue;
                }
                self.check_early(put, version)?;
                if self.last_early[version].is_none_or(|last| last.call < put.call) {
                    self.last_early[version] = Some(put);
                }
            }
        }
        Ok(())
    }

    fn is_early(&self, put: Entry<'_>, version: usize) -> bool {
        self.ends.get(version).is_none_or(|end| end.at > put.returned)
            || self.last_early[version + 1].is_some_and(|next| next.call > put.returned)
    }

    /// Checks that the key can have been present with a lower version during an early put.
    fn check_early(&self, put: Entry<'a>, version: usize) -> Result<(), Finding> {
        let fault = Fault::FalseVersion { version: put.version };
        let creation = self.ends.first();
        if creation.is_none_or(|creation| creation.at > put.returned) {
            let absence = creation.into_iter().flat_map(|creation| creation.operations());
            return Err(Finding::new(fault, absence.chain([put.index])));
        }
        let proof = self.groups[version].proof.filter(|proof| proof.returned < put.call);
        if version >= 2 && proof.is_none() {
            return Ok(());
        }
        let mut operations = self.why_early(put, version);
        operations.extend(proof.map(|proof| proof.index));
        Err(Finding { fault, operations })
    }

    /// Returns an early put, and the operations that make it early.
    fn why_early(&self, mut put: Entry<'a>, version: usize) -> Vec<usize> {
        let mut operations = vec![put.index];
        for (end, next) in self.ends.iter().zip(&self.last_early[1..]).skip(version) {
            match next {
                Some(next) if end.at <= put.returned => put = *next,
                _ => {
                    operations.extend(end.operations());
                    break;
                }
            }
            operations.push(put.index);
        }
        operations
    }
}
