//! Finds a message that gives a snapshot's last entry a term that this entry never had. The entry
//! is committed, so some AppendEntries has carried it with its real term.

use super::{Clue, ClueId, fitting, seconds};
use crate::gaps::is_whole;
use std::collections::{BTreeMap, BTreeSet};
use trace::file::Header;
use trace::{Append, Event, EventKind, Fact};

#[derive(Default)]
struct Known {
    /// For each term: the first and the last index of its entries.
    terms: BTreeMap<u64, (u64, u64)>,
    /// The servers, each with the last indexes of its snapshots.
    snapshots: BTreeSet<(usize, u64)>,
    /// The servers that have saved a snapshot.
    have_saved: BTreeSet<usize>,
    /// How each server came by its snapshot's index and term: the code that set them last.
    origins: BTreeMap<usize, &'static str>,
}

/// Describes the first such message. The servers that receive it may repeat the wrong term.
pub(super) fn clue(events: &[Event], header: &Header) -> Option<Clue> {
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
            EventKind::Sent { call } => {
                let runs = Append::of_call(call).into_iter().flat_map(|it| it.carried_runs());
                return runs.for_each(|run| self.add(run.term, run.first, run.last));
            }
            EventKind::TookSnapshot { index, .. } => {
                (*index, "snapshot() does not record the term of the entry at its index")
            }
            EventKind::Restored { index, .. } => {
                (*index, "lastIncludedTerm is not saved, or not restored after a restart")
            }
            EventKind::AppliedSnapshot { index, .. } => {
                (*index, "InstallSnapshot does not record lastIncludedTerm")
            }
            _ => return,
        };
        self.snapshots.insert((server, index));
        self.origins.insert(server, origin);
    }

    fn add(&mut self, term: u64, first: u64, last: u64) {
        let known = self.terms.entry(term).or_insert((first, last));
        *known = (known.0.min(first), known.1.max(last));
    }

    fn check(&self, event: &Event, is_whole: bool, header: &Header) -> Option<Clue> {
        let EventKind::Sent { call } = &event.what else { return None };
        let (server, fact) = (call.sender()?.server, call.fact.as_ref()?);
        let (index, term, lookup) = match *fact {
            Fact::RequestVote { last_index, last_term, .. } => {
                (last_index, last_term, "lastLogTerm of an empty log is not the snapshot's term")
            }
            Fact::AppendEntries { previous_index, previous_term, .. } => {
                let lookup = "prevLogTerm at the snapshot's index is not the snapshot's term";
                (previous_index, previous_term, lookup)
            }
            Fact::InstallSnapshot { last_index, last_term, .. } => {
                (last_index, last_term, "the request is not filled with the snapshot's term")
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
        let seen = format!(
            "at {}, {}'s {:?} gave entry {index} term {term}{}, but it was sent with term \
             {real}. {}",
            seconds(event.at),
            header.server_name(server),
            fact.kind(),
            if term == fact.term() { " (its currentTerm)" } else { "" },
            if is_end { "Its snapshot ends at that entry" } else { "The sender has a snapshot" },
        );
        let unknown = "the snapshot's term is not recorded, saved or restored correctly";
        let origin = self.origins.get(&server).copied().unwrap_or(unknown);
        let causes = fitting([(term == 0, lookup), (true, origin), (term > 0, lookup)]);
        Some(Clue::with_causes(ClueId::SnapshotTermWrong, &seen, &causes))
    }
}
