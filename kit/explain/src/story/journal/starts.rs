//! Finds the index at which each submit has started its command.
//!
//! A candidate's request says where its log ends. Once it leads, each save on a submit's thread
//! that enlarges its state adds one entry. If it sends more entries than these, they come from
//! elsewhere, and the indexes of that term stay unknown.

use super::Note;
use crate::sentence;
use crate::story::Row;
use crate::story::timeline::Timeline;
use course::{SortedMap, SortedSet};
use trace::{Append, Entries as _, Event, EventKind, Fact, Incarnation, JournalStep};

pub(super) struct Start<'t> {
    pub event: &'t Event,
    pub server: Incarnation,
    pub command: u64,
    pub index: u64,
    pub term: u64,
}

/// A server's log since it last stood for election.
#[derive(Default)]
struct Log {
    term: u64,
    last_index: u64,
    state_bytes: usize,
    has_grown: bool,
}

pub(super) fn of<'t>(timeline: &Timeline<'t>) -> Vec<Start<'t>> {
    let mut logs: SortedMap<Incarnation, Log> = SortedMap::new();
    let mut unknown_terms = SortedSet::new();
    let mut starts = Vec::new();
    for event in timeline.events {
        if let Some(server) = event.what.incarnation() {
            unknown_terms.extend(logs.entry(server).or_default().see(&event.what));
        }
        let Some(Note { server, step: JournalStep::Saved { command }, .. }) = Note::of(event)
        else {
            continue;
        };
        let log = logs.entry(server).or_default();
        if log.has_grown && log.term > 0 {
            log.last_index = log.last_index.saturating_add(1);
            starts.push(Start { event, server, command, index: log.last_index, term: log.term });
        }
    }
    starts.retain(|start| !unknown_terms.contains(&start.term));
    starts
}

impl Log {
    /// Returns the term, if the event shows an entry of it that no submit has saved.
    fn see(&mut self, event: &EventKind) -> Option<u64> {
        match event {
            EventKind::Saved { state_bytes, .. } => {
                self.has_grown = *state_bytes > self.state_bytes;
                self.state_bytes = *state_bytes;
                None
            }
            EventKind::Sent { call, .. } => self.see_request(call.fact.as_ref()?),
            _ => None,
        }
    }

    fn see_request(&mut self, request: &Fact) -> Option<u64> {
        if let Fact::RequestVote { term, last_index, .. } = *request
            && term > self.term
        {
            self.term = term;
            self.last_index = last_index;
        }
        let append = Append::of(request)?;
        (append.term == self.term && append.last() > self.last_index).then_some(self.term)
    }
}

impl<'t> Start<'t> {
    pub(super) fn row(&self) -> Row<'t> {
        let Start { event, server, command, index, term } = *self;
        let server = server.to_string();
        Row { event, text: sentence!("submit-starts", server, command, index, term) }
    }
}
