//! A leader's log only grows (Leader Append-Only, figure 3 and section 5.3).
//!
//! All messages that the leader of a term sends in that term come from one log, to which it only
//! appends. So any two messages show the same term at the same index, no matter which was sent
//! first. Terms never decrease along a log, because a leader appends entries of its own term, the
//! highest so far. So an entry between two entries of the same term has that term too. It is enough
//! to remember the lowest and the highest index seen for each term. No entry can be from a later
//! term than the message.

use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::Actor;
use course::CauseId;
use course::SortedMap;
use trace::TermRun;

/// Where the entries of a term were seen.
#[derive(Debug, Clone, Copy)]
struct SeenRange {
    first: u64,
    last: u64,
    /// When the latest of these entries were seen.
    at: EventStamp,
}

/// For each term: the leader, and the entries in its log, as its messages show them.
#[derive(Debug, Default)]
pub(crate) struct LeaderLogs(SortedMap<u64, (usize, SortedMap<u64, SeenRange>)>);

impl LeaderLogs {
    /// Returns the index and the term of the last entry that the latest leader has shown.
    pub(crate) fn latest_entry(&self) -> Option<(u64, u64)> {
        let (_, (_, entries)) = self.0.last_key_value()?;
        entries.last_key_value().map(|(term, seen)| (seen.last, *term))
    }

    /// Called when the leader of a term sends a message, which shows that it has these entries.
    pub(crate) fn on_sent(
        &mut self,
        term: u64,
        runs: impl Iterator<Item = TermRun>,
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let (leader, entries) = self.0.entry(term).or_insert((now.by.server, SortedMap::new()));
        if *leader != now.by.server {
            // There are two leaders in one term. The rules on votes report that.
            return None;
        }
        for run in runs {
            if run.term > term {
                return Some(entry_from_later_term(term, run, now));
            }
            let seen = SeenRange { first: run.first, last: run.last, at: now.at };
            let known = entries.entry(run.term).or_insert(seen);
            if run.first < known.first || known.last < run.last {
                let (first, last) = (known.first.min(run.first), known.last.max(run.last));
                *known = SeenRange { first, last, at: now.at };
            }
            let (first, last) = (known.first, known.last);
            let below = entries.range(..run.term).next_back();
            let below = below.filter(|(_, other)| other.last >= first);
            let above = entries.range(run.term..).nth(1).filter(|(_, other)| other.first <= last);
            if let Some(other) = below.or(above) {
                return Some(conflicting_entry(term, run, other, now));
            }
        }
        None
    }
}

fn entry_from_later_term(term: u64, run: TermRun, Actor { by, at, .. }: Actor) -> BrokenInvariant {
    let what = format!(
        "{by}, leader of term {term}, sent entry {} of term {} at {at}: an entry cannot have a \
         later term than its leader",
        run.first, run.term,
    );
    BrokenInvariant::of(CauseId::LeaderLogGrows, what, [])
}

fn conflicting_entry(
    term: u64,
    run: TermRun,
    (other, seen): (&u64, &SeenRange),
    Actor { by, at, .. }: Actor,
) -> BrokenInvariant {
    let what = format!(
        "{by}, leader of term {term}, sent {} of term {other} by {}, but at {at} it sent {} of \
         term {}: a leader never changes its log, and terms never decrease along it",
        entries(seen.first, seen.last),
        seen.at,
        entries(run.first, run.last),
        run.term,
    );
    BrokenInvariant::of(CauseId::LeaderLogGrows, what, [seen.at])
}

fn entries(first: u64, last: u64) -> String {
    if first == last { format!("entry {first}") } else { format!("entries {first} to {last}") }
}
