//! The term that each server showed last, for its log lines. It comes from the events, because
//! asking the server would run the student's code. So it lags behind until the server sends a
//! message, replies, or answers the test.

use crate::run_context::RunContext;
use labrt::record::Mutex;
use std::sync::Arc;
use trace::file::Header;
use trace::{Event, EventKind, Fact, Incarnation, Reaction, Stream, Watcher};

/// The latest incarnation of a server that has shown a term, and its highest term.
type Shown = (u64, u64);

/// Each server begins in term 0.
const AT_FIRST: Shown = (0, 0);

/// The terms of the servers of a cluster. Clones share them.
#[derive(Clone)]
pub(crate) struct ShownTerms {
    header: Arc<Header>,
    /// By server. `None` if its term is unknown.
    shown: Arc<Mutex<Vec<Option<Shown>>>>,
}

/// Makes the log lines of the current run show the terms in this stream.
pub(crate) fn watch_terms(stream: &Stream, header: &Header) {
    let shown = Arc::new(Mutex::new(vec![Some(AT_FIRST); header.servers]));
    let terms = ShownTerms { header: Arc::new(header.clone()), shown };
    *RunContext::current().terms.lock() = Some(terms.clone());
    stream.watch(terms);
}

/// The term that the server with this name showed last, if it is known.
pub(super) fn term_of(server: &str) -> Option<u64> {
    let terms = RunContext::current().terms.lock().clone()?;
    let shown = *terms.shown.lock().get(terms.header.server_called(server)?)?;
    shown.map(|(_, term)| term)
}

impl Watcher for ShownTerms {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        // If messages have no facts, a server may leave term 0 without ever showing it.
        if let EventKind::Sent { call, .. } = &event.what
            && call.sender().is_some()
            && call.fact.is_none()
        {
            for shown in self.shown.lock().iter_mut() {
                shown.take_if(|shown| *shown == AT_FIRST);
            }
        }
        let (Incarnation { server, number }, term) = shown_by(&event.what)?;
        let mut shown = self.shown.lock();
        let shown = shown.get_mut(server)?;
        *shown = (*shown).max(Some((number, term)));
        None
    }
}

fn shown_by(event: &EventKind) -> Option<(Incarnation, u64)> {
    let term = |fact: &Option<Fact>| fact.as_ref().filter(|it| **it != Fact::Other).map(Fact::term);
    match event {
        EventKind::Sent { call, .. } => call.sender().zip(term(&call.fact)),
        EventKind::Answered { by, fact, .. } => Some((*by, term(fact)?)),
        EventKind::Said { server, term, .. } | EventKind::Took { server, term, .. } => {
            Some((*server, *term))
        }
        _ => None,
    }
}
