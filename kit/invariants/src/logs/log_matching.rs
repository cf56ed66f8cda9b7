//! Two entries with the same index and term have the same entries before them (Log Matching,
//! figure 3 and section 5.3).
//!
//! All entries of a term were appended by its leader, to one log, one after the other. A log that
//! has any of them has all of them from the first on and, just before the first, the entry that the
//! leader had there. So for each term it is enough to know the index at which its entries begin,
//! and the term of the entry before them. Both are the same in every log that has an entry of the
//! term, at all times. By induction over the terms, all earlier entries are the same too. The order
//! of events does not matter.
//!
//! A message that begins among the entries of a term does not show where they begin, only that they
//! begin at that index or before it. The same applies to a snapshot's last entry.

use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use course::SortedMap;
use std::fmt;
use trace::{Append, TermRun};

/// Where the entries of a term begin.
#[derive(Debug, Clone, Copy)]
struct TermStart {
    /// The index of the first entry, or the lowest index seen.
    index: u64,
    /// The term of the entry before the first one, once seen.
    before: Option<u64>,
    /// The server that showed this, and when.
    witness: Actor,
}

#[derive(Debug, Default)]
pub(crate) struct LogMatching(SortedMap<u64, TermStart>);

impl LogMatching {
    /// Called when a server sends entries of its log.
    pub(crate) fn on_sent(&mut self, append: &Append, now: Actor) -> Option<BrokenInvariant> {
        let Append { previous_index, previous_term, .. } = *append;
        let mut violation = self.record_term_start(previous_term, previous_index, None, now);
        let mut before = previous_term;
        for TermRun { term, first, .. } in append.carried_runs() {
            if term != before {
                violation =
                    violation.or_else(|| self.record_term_start(term, first, Some(before), now));
            }
            before = term;
        }
        violation
    }

    /// Whether a log that ends with the entry `last` also contains this one, if that is known. Both
    /// are an index and a term.
    pub(crate) fn contains(&self, last: (u64, u64), (index, term): (u64, u64)) -> Option<bool> {
        let (mut end, mut latest) = last;
        // The entries of the latest term begin after this one, or the log has another one there.
        while term < latest && (1..=end).contains(&index) {
            let TermStart { index: first, before, .. } = *self.0.get(&latest)?;
            if first <= index {
                return Some(false);
            }
            (end, latest) = (first - 1, before.filter(|before| *before < latest)?);
        }
        Some(index == 0 || index <= end && term == latest)
    }

    /// Called when the entries of a term begin at this index, after an entry of the term `before`.
    /// If the message does not show that entry, they may also begin earlier.
    #[inline]
    pub(crate) fn record_term_start(
        &mut self,
        term: u64,
        index: u64,
        before: Option<u64>,
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let new = TermStart { index, before, witness: now };
        let known = self.0.entry(term).or_insert(new);
        let agree = match (known.before, new.before) {
            (None, None) => true,
            (Some(_), None) => known.index <= new.index,
            (None, Some(_)) => new.index <= known.index,
            (Some(before), Some(now)) => (known.index, before) == (new.index, now),
        };
        if !agree {
            return Some(mismatch(term, known, &new));
        }
        if known.before.is_none() && (new.before.is_some() || new.index < known.index) {
            *known = new;
        }
        None
    }
}

fn mismatch(term: u64, known: &TermStart, new: &TermStart) -> BrokenInvariant {
    let (earlier, now) = (known.witness, new.witness);
    let what = format!(
        "{} sent a log at {} in which the entries of term {term} {known}, but {} sent one at {} in \
         which they {new}: the entries of a term must begin at the same place in every log",
        earlier.by, earlier.at, now.by, now.at,
    );
    BrokenInvariant::of(CauseId::LogMatching, what, [earlier.at, now.at])
}

impl fmt::Display for TermStart {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "begin at index {}", self.index)?;
        match self.before {
            Some(before) => write!(formatter, ", after an entry of term {before}"),
            None => formatter.write_str(" or before"),
        }
    }
}
