//! One of Raft's requests, and what became of it.

use crate::{Sentence, sentence};
use course::SortedMap;
use std::ops::Range;
use std::time::Duration;
use trace::{Append, Call, Entries as _, Event, EventKind, Fact, Failure};

/// The time of a call is mentioned only if it is longer than this.
const USUAL_CALL: Duration = Duration::from_millis(60);

pub(super) struct Exchange<'t> {
    pub from: usize,
    pub to: usize,
    pub call: &'t Call,
    pub request: &'t Fact,
    pub sent: &'t Event,
    pub arrived: Option<&'t Event>,
    is_answered: bool,
    /// The event in which the call returns, with or without a reply.
    pub end: Option<&'t Event>,
}

/// Returns the exchanges that these servers have begun, in order.
pub(super) fn all<'t>(events: &'t [Event], group: &Range<usize>) -> Vec<Exchange<'t>> {
    let mut exchanges: Vec<Exchange> = Vec::new();
    let mut positions = SortedMap::new();
    for event in events {
        let Some(call) = event.what.call() else { continue };
        if let EventKind::Sent { .. } = event.what {
            let is_inside = |it: &Exchange| group.contains(&it.from) && group.contains(&it.to);
            if let Some(exchange) = Exchange::begin(event, call).filter(is_inside) {
                positions.insert(call.number, exchanges.len());
                exchanges.push(exchange);
            }
        } else if let Some(position) = positions.get(&call.number) {
            exchanges[*position].see(event);
        }
    }
    exchanges
}

/// Returns the last index of the entries or the snapshot in a request, if it carries any.
pub(super) fn last_carried(request: &Fact) -> Option<u64> {
    match request {
        Fact::InstallSnapshot { last_index, .. } => Some(*last_index),
        _ => Append::of(request).filter(|it| !it.entry_terms.is_empty()).map(|it| it.last()),
    }
}

impl<'t> Exchange<'t> {
    fn begin(sent: &'t Event, call: &'t Call) -> Option<Exchange<'t>> {
        Some(Exchange {
            from: call.sender()?.server,
            to: call.to?,
            call,
            request: call.fact.as_ref().filter(|fact| **fact != Fact::Other)?,
            sent,
            arrived: None,
            is_answered: false,
            end: None,
        })
    }

    fn see(&mut self, event: &'t Event) {
        match event.what {
            EventKind::Arrived { .. } => self.arrived = self.arrived.or(Some(event)),
            EventKind::Answered { .. } => self.is_answered = true,
            EventKind::Delivered { .. } | EventKind::Failed { .. } => self.end = Some(event),
            _ => {}
        }
    }

    /// The reply, if it has reached the sender.
    pub(super) fn reply(&self) -> Option<&'t Fact> {
        match &self.end?.what {
            EventKind::Delivered { fact, .. } => fact.as_ref(),
            _ => None,
        }
    }

    /// Whether a reply has reached the sender, even one without a fact.
    pub(super) fn has_reply(&self) -> bool {
        matches!(self.end.map(|event| &event.what), Some(EventKind::Delivered { .. }))
    }

    pub(crate) fn asks_for_vote(&self) -> bool {
        matches!(self.request, Fact::RequestVote { .. })
    }

    pub(super) fn is_snapshot(&self) -> bool {
        matches!(self.request, Fact::InstallSnapshot { .. })
    }

    pub(crate) fn is_useful(&self) -> bool {
        last_carried(self.request).is_some()
    }

    pub(super) fn carries(&self, index: u64) -> bool {
        self.previous_index() < Some(index) && last_carried(self.request) >= Some(index)
    }

    pub(super) fn is_refused(&self) -> bool {
        matches!(
            self.reply(),
            Some(Fact::Appended { matched: false, .. } | Fact::Vote { granted: false, .. })
        )
    }

    pub(crate) fn is_unreachable(&self) -> bool {
        let end = self.end.map(|event| &event.what);
        matches!(end, Some(EventKind::Failed { why: Failure::Unreachable, .. }))
    }

    pub(super) fn previous_index(&self) -> Option<u64> {
        Append::of(self.request).map(|append| append.previous_index)
    }

    /// The last index that the reply has acknowledged to the sender.
    pub(super) fn acknowledged(&self) -> Option<u64> {
        self.reply().filter(|reply| reply.term() <= self.request.term() && !self.is_refused())?;
        last_carried(self.request).or(self.previous_index())
    }

    pub(super) fn fate(&self) -> Sentence {
        let Some(end) = self.end else {
            return match self.arrived {
                None => sentence!("fate-not-arrived"),
                Some(_) if self.is_answered => sentence!("fate-reply-on-its-way"),
                Some(_) => sentence!("fate-in-handler"),
            };
        };
        if let EventKind::Failed { why, .. } = end.what {
            return sentence!("fate-failed", at = end.at, why = viewer::words::failure(why));
        }
        let outcome = match self.reply() {
            _ if self.is_refused() => sentence!("fate-refused"),
            Some(Fact::Vote { .. }) => sentence!("fate-granted"),
            Some(Fact::Appended { .. }) => sentence!("fate-accepted"),
            _ => sentence!("fate-answered"),
        };
        let outcome = match self.reply().map(Fact::term) {
            Some(term) if term != self.request.term() => sentence!("fate-in-term", outcome, term),
            _ => outcome,
        };
        match end.at.saturating_sub(self.sent.at) {
            time if time > USUAL_CALL => sentence!("fate-after", outcome, time),
            _ => outcome,
        }
    }
}
