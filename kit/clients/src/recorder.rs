//! Records the operations of all clients, and checks that the history is linearizable. A [`Model`]
//! adds what differs between services: the operations, and the checker.
//!
//! Under simulation, an operation is often called at the virtual moment at which another returns.
//! [`Stamps`] orders such calls and returns as they were recorded, so a stale read cannot pass as
//! concurrent with the write before it.
//!
//! This order never fails a correct solution. A client records the call before its clerk sees the
//! operation, and the return after the clerk has answered. So the recorded interval contains the
//! real one, in every mode. With `MODE=process`, the clerk runs in another process, but the test's
//! process still records both ends, before it sends the operation and after it has the answer.
//!
//! A stamp is not a scheduling point, draws no random number and does not advance the clock. Only
//! the check reads the stamps, so they do not affect what a seed does.

mod appending;
mod repeated;
mod versioned;

pub(crate) use appending::Appending;
pub use versioned::Versioned;

use harness::CheckFailure;
use labrt::time::Duration;
use linear::Stamps;
use log::info;
use std::collections::BTreeMap;
use std::{fs, mem};

/// The file next to the log for a history that was not proved linearizable. `lab linear` reads it.
const HISTORY_FILE: &str = "history.jsonl";

/// The file with the history in the format that the picture reads.
const VIEW_FILE: &str = "history-view.json";

/// The operations of one kind of service.
pub trait Model {
    type Request;
    type Answer: ?Sized;

    /// Adds an operation. If it has returned, it comes with its answer and the stamp of its return.
    /// Returns the number that the checker has for it.
    fn add(&mut self, call: &Call<Self::Request>, end: Option<(&Self::Answer, Duration)>) -> usize;

    /// Checks all operations. `events` has the event in which each has returned, or 0. Returns what
    /// [`crate::check_verdict`] returns.
    fn check(&mut self, events: &[u64]) -> Result<Option<String>, CheckFailure>;

    /// The checked history for `lab linear` and for the picture, unless it is too large.
    fn files(&self) -> Option<[String; 2]>;
}

#[derive(Clone)]
pub struct Call<R> {
    /// Calls are numbered from 0.
    pub ticket: usize,
    pub client: usize,
    pub request: R,
    /// The time of the call on the world's clock.
    pub since: Duration,
    pub stamp: Duration,
}

/// The history of a test. Its owner guards it with a lock, and reads the clock before it locks.
pub struct Recorder<M: Model> {
    model: M,
    stamps: Stamps,
    calls: usize,
    pending: BTreeMap<usize, Call<M::Request>>,
    events: Vec<u64>,
}

impl<M: Model> Recorder<M> {
    pub fn new(model: M) -> Recorder<M> {
        let stamps = Stamps::default();
        Recorder { model, stamps, calls: 0, pending: BTreeMap::new(), events: Vec::new() }
    }

    /// Records a call, and returns its ticket.
    #[must_use = "an operation that returns must be ended"]
    pub fn begin(&mut self, client: usize, request: M::Request, now: Duration) -> usize {
        let ticket = self.calls;
        self.calls += 1;
        let stamp = self.stamps.next(now);
        self.pending.insert(ticket, Call { ticket, client, request, since: now, stamp });
        ticket
    }

    /// Records a return, with the number of its event. Returns the request, unless the operation
    /// has returned after the check, and so does not count.
    pub fn end(
        &mut self,
        ticket: usize,
        answer: &M::Answer,
        event: u64,
        now: Duration,
    ) -> Option<M::Request> {
        let call = self.pending.remove(&ticket)?;
        let number = self.model.add(&call, Some((answer, self.stamps.next(now))));
        self.events.resize(self.events.len().max(number + 1), 0);
        self.events[number] = event;
        Some(call.request)
    }

    /// The call that has been pending longest.
    pub(crate) fn oldest_pending(&self) -> Option<&Call<M::Request>> {
        self.pending.values().next()
    }

    /// Returns a copy that can be checked while the clients go on.
    pub fn snapshot(&self) -> Recorder<M>
    where
        M: Clone,
        M::Request: Clone,
    {
        let pending = self.pending.clone();
        Recorder { pending, events: self.events.clone(), ..Recorder::new(self.model.clone()) }
    }

    /// Ends the history, and checks it. Operations that have not returned may or may not have taken
    /// effect. Unless the history is linearizable, it is saved next to the log.
    ///
    /// # Errors
    /// As [`crate::check_verdict`].
    pub fn check(&mut self) -> Result<Option<String>, CheckFailure> {
        for call in mem::take(&mut self.pending).values() {
            self.model.add(call, None);
        }
        let verdict = self.model.check(&self.events);
        if !matches!(verdict, Ok(None)) {
            self.save();
        }
        verdict
    }

    fn save(&self) {
        let [Some(history), Some(view)] = [HISTORY_FILE, VIEW_FILE].map(harness::log::beside)
        else {
            return;
        };
        let Some(texts) = self.model.files() else { return };
        for (path, text) in [history, view].iter().zip(texts) {
            if let Err(error) = fs::write(path, text) {
                info!(target: "history", "cannot write {}: {error}", path.display());
            }
        }
    }
}

#[cfg(test)]
mod tests;
