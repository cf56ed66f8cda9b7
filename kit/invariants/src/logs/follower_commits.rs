//! A follower commits only entries that match the leader's log (5.3; figure 2, AppendEntries 5): up
//! to the leader's commit index, but not beyond the last entry that it knows to be in the leader's
//! log.
//!
//! A server may apply an entry in four cases:
//!
//! - A request that the server [may have accepted](super::refusals) reaches the entry, and so does
//!   a commit index that arrived in the same term or an earlier one. (A leader's log contains
//!   everything that was committed before its term, 5.4.3.)
//! - A snapshot covers the entry.
//! - The server committed the entry itself as a leader, by counting.
//! - The server may have learned in [another way](super::knowledge) that the index is committed,
//!   and the committed entry has reached it.
//!
//! A request is recorded before its handler starts, and an applied command after the server decided
//! to apply it. So everything that led to the decision has already been recorded. A request whose
//! handler is running may already have been accepted. So may a request whose handler was running at
//! a crash, because the log survived.

use super::commit_knowledge::CommitKnowledge;
use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::Actor;
use course::CauseId;
use course::SortedMap;
use trace::{Append, Call, Entries};

/// What a server received in one term.
#[derive(Debug, Clone, Copy, Default)]
struct TermReceipts {
    /// The highest commit index that arrived in this term or an earlier one.
    commit: u64,
    /// The last entry of the requests that the server may have accepted.
    matched: u64,
    /// When the server last heard from a leader in this term.
    at: EventStamp,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct FollowerCommits {
    terms: SortedMap<u64, TermReceipts>,
    /// The highest index that the server may apply.
    max_applicable: u64,
    /// The latest term in which the server heard from a leader.
    pub term: u64,
}

impl FollowerCommits {
    pub(crate) fn on_arrived(&mut self, append: &Append, at: EventStamp) {
        self.update_term_receipts(append.term, |heard| {
            heard.commit = heard.commit.max(append.commit);
            heard.at = at;
        });
    }

    /// Called when the server has accepted a request, or may have.
    pub(crate) fn on_accepted(&mut self, call: &Call) {
        if let Some(append) = Append::of_call(call) {
            let last = append.last();
            self.update_term_receipts(append.term, |heard| heard.matched = heard.matched.max(last));
        }
    }

    fn update_term_receipts(&mut self, term: u64, how: impl FnOnce(&mut TermReceipts)) {
        self.term = self.term.max(term);
        let below = self.terms.range(..term).next_back().map_or(0, |(_, heard)| heard.commit);
        let new = TermReceipts { commit: below, ..TermReceipts::default() };
        how(self.terms.entry(term).or_insert(new));
        let mut commit = 0;
        for (_, heard) in self.terms.range_mut(term..) {
            heard.commit = heard.commit.max(commit);
            commit = heard.commit;
            self.max_applicable = self.max_applicable.max(heard.commit.min(heard.matched));
        }
    }

    /// Whether the server may apply this index.
    pub(crate) fn allows<'c>(
        &self,
        index: u64,
        mut open: impl Iterator<Item = &'c Call>,
        known: &CommitKnowledge,
    ) -> bool {
        let allows = |call: &Call| {
            let Some(append) = Append::of_call(call) else { return false };
            let commit = self.terms.get(&append.term).map_or(0, |heard| heard.commit);
            commit.min(append.last()) >= index
        };
        // The server may also have committed the index as a leader, or through a snapshot.
        known.is_alone
            || index <= self.max_applicable.max(known.snapshot).max(known.counted)
            || open.any(allows)
    }

    /// Reports that the server applied an entry that it may not apply yet.
    pub(crate) fn violation(&self, index: u64, Actor { by, at, .. }: Actor) -> BrokenInvariant {
        let term = self.term;
        let receipts = self.terms.get(&term).copied();
        let TermReceipts { commit, matched, at: since } = receipts.unwrap_or_default();
        let mut what = format!(
            "{by} applied entry {index} at {at}, but the facts show no message that allows this"
        );
        if receipts.is_some() {
            what += &format!(
                ". In term {term}, the latest in which it got an AppendEntries, it knew of commit \
                 index {commit} and accepted no entry after {matched}"
            );
        }
        BrokenInvariant::of(CauseId::CommitsMatched, what, [since])
    }
}
