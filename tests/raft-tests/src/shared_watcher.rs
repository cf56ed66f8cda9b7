//! Watchers of the event stream whose findings a scenario can read.

use crate::cluster::Cluster;
use labrt::record::{Mutex, MutexGuard};
use std::sync::Arc;
use trace::{Event, Reaction, Watcher};

/// A handle to a watcher that also belongs to the event stream.
///
/// Its lock is held while an event is recorded, so it must not be a scheduling point.
pub struct Watched<W>(Arc<Mutex<W>>);

impl<W> Watched<W> {
    pub(crate) fn new(watcher: W) -> Watched<W> {
        Watched(Arc::new(Mutex::new(watcher)))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, W> {
        self.0.lock()
    }
}

impl<W> Clone for Watched<W> {
    fn clone(&self) -> Watched<W> {
        Watched(self.0.clone())
    }
}

impl<W: Watcher> Watcher for Watched<W> {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        self.lock().see(event)
    }
}

impl Cluster {
    /// Shows this watcher all events from now on.
    pub(crate) fn watch_with<W: Watcher + 'static>(&self, watcher: W) -> Watched<W> {
        let watched = Watched::new(watcher);
        self.testbed().events().stream().watch(watched.clone());
        watched
    }
}

/// Hand-made events for the tests of the watchers.
#[cfg(test)]
pub(crate) mod test_events {
    use super::*;
    use labrt::time::Duration;
    use trace::{Call, EntryTerms, EventKind, Fact, Incarnation, Party};

    /// Shows the watcher what happens at this time.
    pub(crate) fn see(watcher: &mut impl Watcher, at: Duration, what: EventKind) {
        assert!(watcher.see(&Event { number: 1, at, thread: None, what }).is_none());
    }

    /// The first incarnation of this server.
    pub(crate) fn first(server: usize) -> Incarnation {
        Incarnation { server, number: 1 }
    }

    /// A request from one server to another.
    pub(crate) fn call(from: usize, to: usize, fact: impl Into<Option<Fact>>) -> Arc<Call> {
        let (from, to, rpc) = (Some(Party::Server(first(from))), Some(to), "Raft.Any".into());
        Arc::new(Call { number: 1, from, to, rpc, fact: fact.into() })
    }

    pub(crate) fn append(term: u64) -> Fact {
        let (leader, previous_index, previous_term, commit) = (0, 0, 0, 0);
        let entry_terms = EntryTerms::new();
        Fact::AppendEntries { term, leader, previous_index, previous_term, entry_terms, commit }
    }

    pub(crate) fn request_vote(term: u64) -> Fact {
        Fact::RequestVote { term, candidate: 0, last_index: 0, last_term: 0 }
    }
}
