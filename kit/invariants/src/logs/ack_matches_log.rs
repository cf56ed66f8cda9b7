//! A server acknowledges only what it has (5.3; figure 2, AppendEntries 2): it refuses a request
//! whose previous entry is not in its log.
//!
//! An entry gets into a log if a request brings it, if a snapshot covers it, or if the leader of
//! its term creates it. Every request is recorded before its handler starts. So an entry that has
//! not arrived when the answer is recorded was not in the log when the server decided on the
//! answer. For each server and term, only the lowest and the highest index are remembered: the
//! entries in between count as received.

use super::acknowledged::Handler;
use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use course::SortedMap;
use std::ops::RangeInclusive;
use trace::{Append, Fact, TermRun};

/// For each term: the lowest and the highest index that the server received.
#[derive(Debug, Default, Clone)]
pub(crate) struct ReceivedRanges(SortedMap<u64, RangeInclusive<u64>>);

impl ReceivedRanges {
    /// Called when entries arrive at the server, or when it sends them.
    pub(crate) fn add(&mut self, append: &Append) {
        append.carried_runs().for_each(|run| self.record_received(run));
    }

    /// Returns the entries that the server may have, or may have had.
    pub(crate) fn runs(&self) -> impl Iterator<Item = TermRun> {
        self.0.iter().map(|(&term, seen)| TermRun { term, first: *seen.start(), last: *seen.end() })
    }

    fn record_received(&mut self, run: TermRun) {
        let seen = self.0.entry(run.term).or_insert(run.first..=run.last);
        *seen = run.first.min(*seen.start())..=run.last.max(*seen.end());
    }

    pub(crate) fn has_previous_entry(&self, append: &Append) -> bool {
        self.0.get(&append.previous_term).is_some_and(|it| it.contains(&append.previous_index))
    }

    /// If the previous entry of a request cannot be in the server's log, returns the leader that
    /// created it. `leaders` contains the leader of each term, and `snapshot` is the last index
    /// that a snapshot of the server covers.
    pub(crate) fn creator_if_missing(
        &self,
        append: &Append,
        leaders: &SortedMap<u64, usize>,
        snapshot: u64,
        now: Actor,
    ) -> Option<usize> {
        let index = append.previous_index;
        let was_brought = self.has_previous_entry(append);
        let creator = *leaders.get(&append.previous_term)?;
        (index > snapshot && !was_brought && creator != now.by.server).then_some(creator)
    }

    /// Called when a server has acknowledged entries.
    pub(crate) fn on_acknowledged(
        &self,
        handler: &Handler,
        leaders: &SortedMap<u64, usize>,
        snapshot: u64,
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let Actor { by, at, .. } = now;
        let append = Append::of_call(&handler.call)?;
        let (index, term) = (append.previous_index, append.previous_term);
        let leader = self.creator_if_missing(&append, leaders, snapshot, now)?;
        let Some(Fact::AppendEntries { leader: to, .. }) = handler.call.fact else { return None };
        let what = format!(
            "{by} acknowledged entry {index} of term {term} at {at} to S{to}, the leader of term \
             {}, but no message has brought it that entry (S{leader} led term {term})",
            append.term,
        );
        Some(BrokenInvariant::of(CauseId::AckMatchesLog, what, []))
    }
}
