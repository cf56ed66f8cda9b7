//! The terms of a log's entries, in runs: those in a message, and those that a server has. The work
//! is proportional to the number of runs, not to the number of entries.

use crate::{Call, EntryTerms, Fact};
use std::sync::Arc;

/// Consecutive entries of one term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TermRun {
    pub term: u64,
    /// The index of the first entry.
    pub first: u64,
    /// The index of the last entry.
    pub last: u64,
}

/// The terms of the entries from `first` to `last`, without a gap.
pub trait Entries {
    fn first(&self) -> u64;
    fn last(&self) -> u64;
    /// Returns the runs from the one that contains this index, or from the first one.
    fn runs_from(&self, index: u64) -> impl Iterator<Item = TermRun>;

    fn term_at(&self, index: u64) -> Option<u64> {
        let run = self.runs_from(index).next()?;
        (run.first..=run.last).contains(&index).then_some(run.term)
    }

    /// Returns the first index at which both have entries with different terms.
    fn first_difference(&self, other: &impl Entries) -> Option<u64> {
        let mut at = self.first().max(other.first());
        let end = self.last().min(other.last());
        if at > end {
            return None;
        }
        let (mut ours, mut theirs) = (self.runs_from(at), other.runs_from(at));
        let (mut our, mut their) = (ours.next()?, theirs.next()?);
        while our.term == their.term {
            at = our.last.min(their.last);
            if at >= end {
                return None;
            }
            if our.last == at {
                our = ours.next()?;
            }
            if their.last == at {
                their = theirs.next()?;
            }
            at += 1;
        }
        Some(at)
    }
}

/// An AppendEntries request. Here, its entries include the previous one as well as those it
/// carries.
#[derive(Debug, Clone, Copy)]
pub struct Append<'a> {
    pub term: u64,
    pub previous_index: u64,
    /// The term of the previous entry: 0 at index 0.
    pub previous_term: u64,
    pub entry_terms: &'a EntryTerms,
    pub commit: u64,
}

impl<'a> Append<'a> {
    #[inline]
    pub fn of(fact: &'a Fact) -> Option<Append<'a>> {
        match fact {
            &Fact::AppendEntries {
                term,
                previous_index,
                previous_term,
                ref entry_terms,
                commit,
                ..
            } => {
                let previous_term = if previous_index == 0 { 0 } else { previous_term };
                Some(Append { term, previous_index, previous_term, entry_terms, commit })
            }
            _ => None,
        }
    }

    #[inline]
    pub fn of_call(call: &'a Call) -> Option<Append<'a>> {
        call.fact.as_ref().and_then(Append::of)
    }

    /// Returns the entries that the request carries, without the previous one.
    #[inline]
    pub fn carried_runs(&self) -> impl Iterator<Item = TermRun> + use<'a> {
        let mut before = self.previous_index;
        self.entry_terms.runs().filter(|(_, count)| *count > 0).map_while(move |(term, count)| {
            let first = before.checked_add(1)?;
            before = before.saturating_add(count);
            Some(TermRun { term, first, last: before })
        })
    }

    /// Returns the previous entry, and those that the request carries.
    pub fn runs(&self) -> impl Iterator<Item = TermRun> + use<'a> {
        let (term, at) = (self.previous_term, self.previous_index);
        std::iter::once(TermRun { term, first: at, last: at }).chain(self.carried_runs())
    }

    /// Returns the term of the last entry.
    #[inline]
    pub fn last_term(&self) -> u64 {
        let last = self.entry_terms.runs().rev().find(|(_, count)| *count > 0);
        last.map_or(self.previous_term, |(term, _)| term)
    }
}

impl Entries for Append<'_> {
    fn first(&self) -> u64 {
        self.previous_index
    }

    fn last(&self) -> u64 {
        self.previous_index.saturating_add(self.entry_terms.len())
    }

    fn runs_from(&self, index: u64) -> impl Iterator<Item = TermRun> {
        self.runs().skip_while(move |run| run.last < index)
    }
}

/// The entries that a server is known to have, without a gap. At first, this is only the place
/// before the first entry, index 0, which every log has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Log {
    first: u64,
    /// Runs of entries with the same term: the term, and the last index of the run. Never empty. A
    /// picture keeps a log for each of its rows, and most of them are equal.
    term_runs: Arc<Vec<(u64, u64)>>,
}

impl Default for Log {
    fn default() -> Log {
        Log { first: 0, term_runs: Arc::new(vec![(0, 0)]) }
    }
}

impl Log {
    /// Returns the last entry: its term and then its index, as elections compare logs (5.4.1).
    #[inline]
    pub fn end(&self) -> (u64, u64) {
        self.term_runs.last().copied().unwrap_or((0, self.first))
    }

    /// Returns the term of the last entry.
    pub fn last_term(&self) -> u64 {
        self.end().0
    }

    /// Forgets the entries after this index.
    pub fn truncate_after(&mut self, keep: u64) {
        if keep < self.first || keep == 0 {
            self.start_at(0, 0);
            return;
        }
        let at = self.term_runs.partition_point(|(_, last)| *last < keep);
        if at < self.term_runs.len() {
            let runs = Arc::make_mut(&mut self.term_runs);
            runs[at].1 = keep;
            runs.truncate(at + 1);
        }
    }

    /// Adds the entries of a request, up to an index. The request and the log must not differ. If
    /// there is a gap, the log forgets the entries below it. Returns whether the log now has these
    /// entries and the previous one.
    pub fn add(&mut self, append: &Append, end: u64) -> bool {
        if append.previous_index > self.last()
            || append.previous_index < self.first && end >= self.last()
        {
            self.start_at(append.previous_index, append.previous_term);
        }
        if append.previous_index < self.first || end < self.last() {
            return false;
        }
        if end == self.last() {
            return true;
        }
        let runs = Arc::make_mut(&mut self.term_runs);
        for run in append.carried_runs() {
            let (term, last) = (run.term, run.last.min(end));
            match runs.last_mut() {
                Some(mine) if last <= mine.1 => {}
                Some(mine) if term == mine.0 => mine.1 = last,
                _ => runs.push((term, last)),
            }
        }
        true
    }

    /// Adds the entries of a request, and replaces any entries that differ. Returns the index and
    /// the old term of the first entry that was replaced.
    pub fn merge(&mut self, append: &Append) -> Option<(u64, u64)> {
        let different = self.first_difference(append);
        let was = different.and_then(|index| Some((index, self.term_at(index)?)));
        if let Some(index) = different {
            self.truncate_after(index.saturating_sub(1));
        }
        self.add(append, append.last());
        was
    }

    /// Adds an entry after the last one. If there is a gap, the log forgets the entries below it.
    pub fn push(&mut self, index: u64, term: u64) {
        let runs = Arc::make_mut(&mut self.term_runs);
        match runs.last_mut() {
            Some(last) if last.1.checked_add(1) != Some(index) => self.start_at(index, term),
            Some(last) if term == last.0 => last.1 = index,
            _ => runs.push((term, index)),
        }
    }

    /// Forgets everything, and starts with this entry.
    pub fn start_at(&mut self, index: u64, term: u64) {
        self.first = index;
        self.term_runs = Arc::new(vec![(term, index)]);
    }
}

impl Entries for Log {
    #[inline]
    fn first(&self) -> u64 {
        self.first
    }

    #[inline]
    fn last(&self) -> u64 {
        self.end().1
    }

    fn runs_from(&self, index: u64) -> impl Iterator<Item = TermRun> {
        let at = self.term_runs.partition_point(|(_, last)| *last < index);
        let mut first = match at.checked_sub(1) {
            Some(before) => self.term_runs[before].1.saturating_add(1),
            None => self.first,
        };
        self.term_runs[at..].iter().map(move |&(term, last)| {
            let run = TermRun { term, first, last };
            first = last.saturating_add(1);
            run
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Appends entries with these terms after `previous`, which is an index and its term.
    fn take(log: &mut Log, previous: (u64, u64), terms: &[u64]) -> Option<(u64, u64)> {
        let (previous_index, previous_term) = previous;
        let entry_terms = &terms.iter().copied().collect();
        log.merge(&Append { term: 9, previous_index, previous_term, entry_terms, commit: 0 })
    }

    fn terms(log: &Log) -> Vec<u64> {
        (log.first()..=log.last()).filter_map(|index| log.term_at(index)).collect()
    }

    #[test]
    fn entries_are_dropped_only_from_the_first_that_differs() {
        let mut log = Log::default();
        assert_eq!(take(&mut log, (0, 0), &[1, 1, 2, 2]), None);
        assert_eq!(take(&mut log, (1, 1), &[1, 2]), None, "the log already contains these entries");
        assert_eq!(terms(&log), [0, 1, 1, 2, 2]);
        assert_eq!(take(&mut log, (2, 1), &[2, 3, 3]), Some((4, 2)));
        assert_eq!(terms(&log), [0, 1, 1, 2, 3, 3]);
        log.truncate_after(2);
        log.push(3, 4);
        assert_eq!(terms(&log), [0, 1, 1, 4]);
    }

    #[test]
    fn behind_a_gap_only_what_is_new_is_known() {
        let mut log = Log::default();
        take(&mut log, (0, 0), &[1]);
        take(&mut log, (9, 5), &[5, 5]);
        assert_eq!((log.first(), log.last(), log.last_term()), (9, 11, 5));
        take(&mut log, (8, 4), &[5, 5, 5, 6]);
        assert_eq!(terms(&log), [4, 5, 5, 5, 6]);
        log.push(20, 7);
        assert_eq!((log.first(), terms(&log)), (20, vec![7]));
    }
}
