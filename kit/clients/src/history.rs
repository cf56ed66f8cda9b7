//! The [`Recorder`] that the clients of a cluster share.

use crate::client::{Kind, Operation};
use crate::recorder::{Appending, Call, Recorder};
use harness::CheckFailure;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use labrt::world;
use std::collections::BTreeMap;

pub(crate) struct History {
    state: Mutex<RecordedOperations>,
}

struct RecordedOperations {
    recorder: Recorder<Appending>,
    /// For each key, the events of the last write and the last read; 0 if there was none.
    last: BTreeMap<String, [u64; 2]>,
}

impl Default for History {
    fn default() -> History {
        let recorder = Recorder::new(Appending::default());
        History { state: Mutex::internal(RecordedOperations { recorder, last: BTreeMap::new() }) }
    }
}

impl History {
    /// Records have a section for each call and each return.
    fn mark_in_record() {
        let _section_guard = labrt::record::section();
    }

    /// Records that the client is calling this operation now, and returns its ticket.
    #[must_use = "an operation that returns must be ended"]
    pub(crate) fn begin(&self, client: usize, operation: &Operation) -> usize {
        let now = world::elapsed();
        let mut state = self.state.lock();
        History::mark_in_record();
        state.recorder.begin(client, operation.clone(), now)
    }

    /// Records that the operation returns now. `read` is the value that a Get returned, and `event`
    /// is the number of the event.
    pub(crate) fn end(&self, ticket: usize, read: &str, event: u64) {
        let now = world::elapsed();
        History::mark_in_record();
        let mut state = self.state.lock();
        if let Some(Operation { kind, key, .. }) = state.recorder.end(ticket, read, event, now) {
            state.last.entry(key).or_default()[usize::from(kind == Kind::Get)] = event;
        }
    }

    /// The events that usually explain a wrong value: the key's last write, and the read that
    /// returned the value.
    pub(crate) fn last_events(&self, key: &str) -> Vec<u64> {
        let last = self.state.lock().last.get(key).copied().unwrap_or_default();
        last.into_iter().filter(|event| *event > 0).collect()
    }

    /// Describes the operation that has been pending longest, if it has waited for at least `long`.
    pub(crate) fn overdue_operation(&self, long: Duration) -> Option<String> {
        let state = self.state.lock();
        let Call { client, request, since, .. } = state.recorder.oldest_pending()?;
        let waited = world::elapsed().saturating_sub(*since);
        let Operation { kind, key, .. } = request;
        (waited >= long).then(|| {
            format!("client {client} has waited {waited:.0?} for its {kind} of key {key:?}")
        })
    }

    pub(crate) fn check(&self) -> Result<Option<String>, CheckFailure> {
        let _check = thread::operation("check", "the history");
        let mut state = self.state.lock();
        state.recorder.check()
    }
}
