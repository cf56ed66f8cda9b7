//! Finds a message that gives a snapshot's last entry a term that this entry never had. The entry
//! is committed, so some AppendEntries has carried it with its real term.

use super::fitting;
use crate::{Finding, sentence};
use course::{SortedMap, SortedSet};
use trace::file::Header;
use trace::{Append, Event, EventKind, Fact};
use viewer::gaps::is_whole;

#[derive(Default)]
struct Known {
    /// For each term: the first and the last index of its entries.
    terms: SortedMap<u64, (u64, u64)>,
    /// The servers, each with the last indexes of its snapshots.
    snapshots: SortedSet<(usize, u64)>,
    /// The servers that have saved a snapshot.
    have_saved: SortedSet<usize>,
    /// For each server: the mistake in the code that last set its snapshot's index and term.
    origins: SortedMap<usize, &'static str>,
}

/// Describes the first such message. The servers that receive it may repeat the wrong term.
pub(super) fn clue(events: &[Event], header: &Header) -> Option<Finding> {
    if !header.groups.is_empty() {
        return None;
    }
    let is_whole = is_whole(events);
    let mut known = Known::default();
    events.iter().find_map(|event| {
        known.see(event);
        known.check(event, is_whole, header)
    })
}

impl Known {
    fn see(&mut self, event: &Event) {
        let Some(server) = event.what.server() else { return };
        let (index, origin) = match &event.what {
            EventKind::Took { index, term, .. } => return self.add(*term, *index, *index),
            EventKind::Saved { snapshot_bytes: 1.., .. } => {
                self.have_saved.insert(server);
                return;
            }
            EventKind::Sent { call, .. } => {
                let runs = Append::of_call(call).into_iter().flat_map(|it| it.carried_runs());
                return runs.for_each(|run| self.add(run.term, run.first, run.last));
            }
            EventKind::TookSnapshot { index, .. } | EventKind::AppliedSnapshot { index, .. } => {
                (*index, "snapshot-term-not-recorded")
            }
            EventKind::Restored { index, .. } => (*index, "snapshot-end-not-restored"),
            _ => return,
        };
        self.snapshots.insert((server, index));
        self.origins.insert(server, origin);
    }

    fn add(&mut self, term: u64, first: u64, last: u64) {
        let known = self.terms.entry(term).or_insert((first, last));
        *known = (known.0.min(first), known.1.max(last));
    }

    fn check(&self, event: &Event, is_whole: bool, header: &Header) -> Option<Finding> {
        let EventKind::Sent { call, .. } = &event.what else { return None };
        let (server, fact) = (call.sender()?.server, call.fact.as_ref()?);
        let (index, term) = match *fact {
            Fact::RequestVote { last_index, last_term, .. }
            | Fact::InstallSnapshot { last_index, last_term, .. } => (last_index, last_term),
            Fact::AppendEntries { previous_index, previous_term, .. } => {
                (previous_index, previous_term)
            }
            _ => return None,
        };
        let is_end = self.snapshots.contains(&(server, index))
            || matches!(fact, Fact::InstallSnapshot { .. });
        let has = |(_, (first, last)): &(&u64, &(u64, u64))| (*first..=*last).contains(&index);
        let real: Vec<u64> = self.terms.iter().filter(has).map(|(term, _)| *term).collect();
        let is_wrong = match term {
            0 => is_end || self.have_saved.contains(&server),
            _ => is_end && is_whole && !real.contains(&term),
        };
        let real = real.last().filter(|_| is_wrong && index > 0)?;
        let seen = sentence!(
            "snapshot-term-wrong",
            at = event.at,
            server = header.server_name(server),
            request = format!("{:?}", fact.kind()),
            index,
            term,
            remark = (term == fact.term()).then(|| sentence!("its-current-term")),
            real = *real,
            snapshot =
                if is_end { sentence!("snapshot-ends-there") } else { sentence!("has-snapshot") },
        );
        let origin = self.origins.get(&server).copied();
        let mistakes = fitting([
            (term == 0, "snapshot-term-not-used"),
            (true, origin.unwrap_or("snapshot-term-not-recorded")),
            (origin.is_none(), "snapshot-end-not-restored"),
            (term > 0, "snapshot-term-not-used"),
        ]);
        Some(Finding::clue("snapshot-term-wrong", seen, mistakes))
    }
}
