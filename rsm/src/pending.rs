//! The handlers that are waiting for their commands to be applied.

use std::collections::BTreeMap;

use crossbeam_channel::{Receiver, Sender, bounded};
use raft::Index;

use crate::server::Submission;

/// The waiting handlers, by the index of their command. If a server loses leadership, a command may
/// never be applied at its index. The handler learns that in one of these ways: another command is
/// applied at that index, or a snapshot covers it; `Raft::state` says that the server no longer
/// leads that term; or the server is killed.
pub(crate) struct Pending<A> {
    handlers: BTreeMap<Index, Handler<A>>,
}

/// A waiting handler. It has its own channel, so that no other handler is woken. If this value is
/// dropped without an answer, the channel is closed: the handler is cancelled.
struct Handler<A> {
    /// The number that was logged with the handler's command.
    submission: Submission,
    /// Has room for the one answer, so that the applier never waits for a handler.
    answer: Sender<A>,
}

impl<A> Pending<A> {
    /// No handler is waiting.
    pub(crate) fn new() -> Pending<A> {
        Pending { handlers: BTreeMap::new() }
    }

    /// Registers a handler whose command is at `index`, and returns the channel on which it waits.
    /// If another handler is already waiting for that index, it is cancelled: its command was
    /// appended in an earlier term.
    pub(crate) fn register(&mut self, index: Index, submission: Submission) -> Receiver<A> {
        // TASK 3R: make a channel for the answer, and keep a `Handler` with its sender
        let (answer, receiver) = bounded(1);
        self.handlers.insert(index, Handler { submission, answer });
        receiver
    }

    /// Removes the handler for this submission, which has given up.
    pub(crate) fn remove(&mut self, index: Index, submission: Submission) {
        // TASK 3R: remove the handler at `index`, unless it belongs to another submission;
        //   `Rsm::submit` must call this and return `None` once its server no longer leads the term
        //   that `Raft::start` returned
        if self.handlers.get(&index).is_some_and(|handler| handler.submission == submission) {
            self.handlers.remove(&index);
        }
    }

    /// Called when this submission was applied at `index`. The handler waiting there gets the
    /// answer if the command is its own. If not, its command was replaced, so it is cancelled.
    pub(crate) fn complete(&mut self, index: Index, submission: Submission, answer: A) {
        // TASK 3R: remove the handler at `index`, if there is one, and send it the answer only if
        //   it waits for this very submission (8)
        if let Some(handler) = self.handlers.remove(&index)
            && handler.submission == submission
        {
            // The handler may have given up meanwhile.
            let _ = handler.answer.send(answer);
        }
    }

    /// Cancels the handlers that are waiting for an index up to and including `index`.
    pub(crate) fn cancel_until(&mut self, index: Index) {
        // TASK 3R: drop these handlers, and keep those of later indexes
        self.handlers = self.handlers.split_off(&index.next());
    }

    /// Cancels all waiting handlers.
    pub(crate) fn cancel_all(&mut self) {
        self.handlers.clear();
    }
}

#[cfg(test)]
mod tests;
