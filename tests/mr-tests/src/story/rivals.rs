//! Compares the attempt that has made a file with the attempt whose file it has replaced.

use super::attempts::Attempt;
use super::{Journal, Subject};
use crate::journal::Act;

/// The most files that only one of the two attempts has read.
const MAX_FILES: usize = 2;

impl<'j> Journal<'j> {
    /// Returns the entries in which the two attempts differ, the most telling first. They are empty
    /// unless one attempt has replaced the file of another, and has read or written something else.
    pub(super) fn differences_from_replaced(&'j self, subject: &Subject<'j>) -> Vec<usize> {
        let mut pairs = subject.files.iter().filter_map(|file| self.last_two_writers(file));
        pairs.find_map(|[earlier, later]| self.differences(earlier, later)).unwrap_or_default()
    }

    fn last_two_writers(&'j self, file: &str) -> Option<[&'j Attempt<'j>; 2]> {
        let changes = self.positions(|entry| entry.file == file && entry.act.is_change());
        let mut writers = changes.rev().filter_map(|at| self.attempt_behind(at));
        let later = writers.next()?;
        let earlier = writers.find(|other| *other != later)?;
        earlier.has_same_task(later).then_some([earlier, later])
    }

    /// The coordinator may rename the file that an attempt has written.
    fn attempt_behind(&'j self, change: usize) -> Option<&'j Attempt<'j>> {
        let own = self.attempts.iter().find(|attempt| attempt.contains(change));
        own.or_else(|| match &self.entries[change].act {
            Act::Renames { from, .. } => {
                let writes = self.positions(|it| it.file == *from && it.act.is_change());
                let write = writes.rev().find(|at| *at < change)?;
                self.attempts.iter().find(|attempt| attempt.contains(write))
            }
            _ => None,
        })
    }

    fn differences(&self, earlier: &Attempt, later: &Attempt) -> Option<Vec<usize>> {
        let skipped = self.reads_of_only(earlier, later);
        let added = self.reads_of_only(later, earlier);
        let writes = [later, earlier].map(|attempt| self.last_write(attempt));
        let [new, old] = writes.map(|write| write.map(|at| &self.entries[at].act));
        if skipped.is_empty() && added.is_empty() && new == old {
            return None;
        }
        let mut rows = Vec::from_iter(writes.into_iter().flatten());
        let end = later.work.last().copied()?;
        for read in skipped.iter().take(MAX_FILES) {
            let changes = self.positions(|entry| entry.changes(&self.entries[*read].file));
            rows.extend(changes.rev().find(|at| (*read..end).contains(at)));
        }
        if !skipped.is_empty() || !added.is_empty() {
            rows.extend(later.work.iter().find(|at| self.entries[**at].act == Act::Lists));
        }
        rows.extend(added.iter().take(MAX_FILES));
        rows.extend(skipped.iter().take(MAX_FILES));
        Some(rows)
    }

    /// Returns the reads of an attempt that the other one has not made with the same result.
    fn reads_of_only(&self, attempt: &Attempt, other: &Attempt) -> Vec<usize> {
        let is_shared = |own: usize| {
            let own = &self.entries[own];
            let mut others = other.work.iter().map(|at| &self.entries[*at]);
            others.any(|entry| entry.file == own.file && entry.act == own.act)
        };
        let reads = attempt.work.iter().copied().filter(|at| self.entries[*at].act.is_read());
        reads.filter(|at| !is_shared(*at)).collect()
    }

    fn last_write(&self, attempt: &Attempt) -> Option<usize> {
        let is_write = |at: &usize| matches!(self.entries[*at].act, Act::Writes { .. });
        attempt.work.iter().copied().rfind(is_write)
    }
}
