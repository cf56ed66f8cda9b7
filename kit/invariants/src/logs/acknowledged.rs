//! The entries that a server has acknowledged, and its handlers that have not returned yet. Several
//! rules use both.
//!
//! [`AckedEntries`] contains an entry only if the server has it **no matter in which order its open
//! handlers run**:
//!
//! - An acknowledgement proves that the server had the entries when it decided, in the term of the
//!   request. Only a request from a later term can remove them. One from the same term comes from
//!   the same log, which only grows, and one from an earlier term is refused.
//! - A request that arrives later truncates `held` immediately. Its arrival is recorded before its
//!   handler starts.
//! - A request whose handler overlapped with that of the acknowledged request may have been handled
//!   after it. The acknowledgement does not count for entries that such a request may remove
//!   ([`Handler::believed`]), even if that request has been answered by then.
//! - A snapshot may be installed long after the reply to it. So its arrival truncates `held`, and
//!   the reply adds nothing.
//!
//! So an entry that is held when a request arrives, and is not truncated before the reply, was in
//! the log the whole time. Crashes change nothing, because an acknowledged entry was saved.

use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::Actor;
use course::CauseId;
use std::sync::Arc;
use trace::{Append, Call, Entries, Fact, Log};

/// When a server acknowledged entries, and to whom.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Acknowledgement {
    /// The term of the request that the server answered.
    term: u64,
    /// The leader that received the acknowledgement.
    to: usize,
    at: EventStamp,
}

/// Entries that a server acknowledged and must still have. All of them are in the log of the leader
/// that received the last acknowledgement, because the last of them is (log matching).
#[derive(Debug, Default, Clone)]
pub(crate) struct AckedEntries {
    pub log: Log,
    /// The latest acknowledgement of the last entry, and so of all entries.
    latest_ack: Acknowledgement,
}

/// An entry that a server acknowledged, and must have while a handler runs.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AckedEntry {
    pub index: u64,
    pub term: u64,
    latest_ack: Acknowledgement,
}

/// A handler that has not returned.
#[derive(Debug, Clone)]
pub(crate) struct Handler {
    pub arrival: u64,
    pub call: Arc<Call>,
    /// Whether the server had shown a later term before the request arrived.
    pub is_stale: bool,
    /// AppendEntries: the index up to which an acknowledgement will count.
    pub trusted_up_to: u64,
    /// AppendEntries: the previous entry. RequestVote: the last entry. `None` if the entry was not
    /// in `held` when the request arrived, or has been truncated since.
    pub claim: Option<AckedEntry>,
}

#[derive(Debug, Default, Clone)]
pub(crate) struct AckHistory {
    held: AckedEntries,
    /// The highest term in which the server acknowledged entries.
    term: u64,
    pub open: Vec<Handler>,
}

impl AckedEntries {
    pub(crate) fn last(&self) -> AckedEntry {
        let (term, index) = self.log.end();
        AckedEntry { index, term, latest_ack: self.latest_ack }
    }

    pub(crate) fn claim(&self, index: u64) -> Option<AckedEntry> {
        Some(AckedEntry { index, term: self.log.term_at(index)?, latest_ack: self.latest_ack })
    }
}

impl AckedEntry {
    /// Reports that the server contradicts this acknowledgement by what it does now.
    pub(crate) fn violation(self, invariant: CauseId, does: &str, now: Actor) -> BrokenInvariant {
        let AckedEntry { index, term, latest_ack } = self;
        let what = format!(
            "{} acknowledged entry {index} of term {term} to S{} at {}, but at {}{does}",
            now.by, latest_ack.to, latest_ack.at, now.at,
        );
        now.contradiction(latest_ack.at, invariant, what, ("entry", ""))
    }
}

impl AckHistory {
    /// Returns the entries that the server must have. Returns `None` if it acknowledged any in this
    /// term or a later one.
    pub(crate) fn before(&self, term: u64) -> Option<&AckedEntries> {
        (self.term < term).then_some(&self.held)
    }

    /// Called when a request has arrived, which may truncate the log even if the server has
    /// crashed. Returns the index up to which an acknowledgement of this request will count.
    pub(crate) fn on_arrived(&mut self, fact: &Fact) -> u64 {
        if fact.term() >= self.term && fact.term() != self.held.latest_ack.term {
            self.truncate_after(surviving_index(&self.held.log, fact));
        }
        // The request may be handled before or after each of the open ones.
        let append = Append::of(fact);
        let mut trusted_up_to = append.map_or(0, |append| append.last());
        for handler in &mut self.open {
            let Some(earlier) = handler.call.fact.as_ref() else { continue };
            if earlier.term() < fact.term()
                && let Some(earlier) = Append::of(earlier)
            {
                handler.trusted_up_to = handler.trusted_up_to.min(surviving_index(&earlier, fact));
            } else if earlier.term() > fact.term()
                && let Some(append) = append
            {
                trusted_up_to = trusted_up_to.min(surviving_index(&append, earlier));
            }
        }
        trusted_up_to
    }

    /// Called when a handler has returned.
    pub(crate) fn on_handler_returned(&mut self, arrival: u64) -> Option<Handler> {
        let place = self.open.iter().position(|handler| handler.arrival == arrival)?;
        Some(self.open.swap_remove(place))
    }

    /// Called when the server has acknowledged the entries that this handler received.
    pub(crate) fn add(&mut self, handler: &Handler, at: EventStamp) {
        let Some(append) = Append::of_call(&handler.call) else { return };
        self.term = self.term.max(append.term);
        if handler.trusted_up_to < append.previous_index {
            return;
        }
        if let Some(different) = self.held.log.first_difference(&append) {
            self.truncate_after(different.saturating_sub(1));
        }
        let to = handler.call.sender().map_or(0, |leader| leader.server);
        if self.held.log.add(&append, handler.trusted_up_to) {
            self.held.latest_ack = Acknowledgement { term: append.term, to, at };
        }
    }

    /// Records that the entries after this index may be gone.
    fn truncate_after(&mut self, keep: u64) {
        if keep < self.held.log.last() {
            self.held.log.truncate_after(keep);
            for handler in &mut self.open {
                handler.claim = handler.claim.filter(|claim| claim.index <= keep);
            }
        }
    }
}

/// Returns the index up to which these entries stay in a log if the server accepts this request. An
/// entry counts as removed unless the request proves that it stays, so the result may be too low.
///
/// - If the request has an equal entry at a shared index, all entries before it are equal too (log
///   matching). So the request can remove only the first entry that differs and the entries after
///   it.
/// - If the request ends before these entries begin, the leader's log may differ from here on, so
///   all of them count as removed.
/// - If the request begins after these entries end, it removes none of them.
/// - If the request is a snapshot whose last entry is among these, the entries after it stay
///   (figure 13, rule 6). Any other snapshot may replace the whole log.
fn surviving_index(entries: &impl Entries, request: &Fact) -> u64 {
    if let Some(append) = Append::of(request) {
        if append.last() < entries.first() {
            return 0;
        }
        return entries.first_difference(&append).map_or(entries.last(), |at| at.saturating_sub(1));
    }
    match *request {
        Fact::InstallSnapshot { last_index, last_term, .. }
            if entries.term_at(last_index) != Some(last_term) =>
        {
            0
        }
        _ => entries.last(),
    }
}
