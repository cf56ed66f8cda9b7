//! The handlers that have not returned yet. A rule stores a value with each of them when it starts.

use crate::liveness::Actor;
use course::SortedMap;
use trace::{Call, EventKind, Fact};

/// Keyed by arrival, not by call, because a request may arrive twice.
pub(crate) type Handlers<T> = SortedMap<u64, T>;

/// An answer to a request. Both have facts that say something.
pub(crate) struct Answer<'a, T> {
    pub now: Actor,
    pub call: &'a Call,
    pub request: &'a Fact,
    pub reply: &'a Fact,
    /// What the rule stored when the handler started.
    pub start: T,
}

impl<'a, T> Answer<'a, T> {
    /// Called when a handler has returned.
    pub(crate) fn of(
        what: &'a EventKind,
        now: Actor,
        open: &mut Handlers<T>,
    ) -> Option<Answer<'a, T>> {
        let EventKind::Answered { call, arrival, fact, .. } = what else { return None };
        let start = open.remove(arrival)?;
        let reply = fact.as_ref().filter(|reply| **reply != Fact::Other)?;
        Some(Answer { now, call, request: call.fact.as_ref()?, reply, start })
    }

    /// Whether the server has granted its vote, or has acknowledged all entries.
    pub(crate) fn says_yes(&self) -> bool {
        matches!(
            self.reply,
            Fact::Vote { granted: true, .. } | Fact::Appended { matched: true, .. }
        )
    }

    /// Names the request: `S0's RequestVote`.
    pub(crate) fn request_name(&self) -> String {
        let kind = self.request.kind();
        self.call.sender().map_or(format!("a {kind:?}"), |sender| format!("{sender}'s {kind:?}"))
    }
}
