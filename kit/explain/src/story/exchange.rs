//! A request of a service with its reply, and the row that describes them.

use super::timeline::Timeline;
use super::{Row, contents, repeated};
use crate::{Sentence, sentence};
use course::SortedSet;
use std::time::Duration;
use trace::{Call, Event, Failure};

/// A handler that takes this long has waited for something.
pub(super) const SLOW_HANDLER: Duration = Duration::from_millis(20);

/// A request that is answered twice gives two exchanges.
#[derive(Clone, Copy)]
pub(super) struct Exchange<'t> {
    pub call: &'t Call,
    pub to: usize,
    pub request: &'t str,
    pub reply: Option<&'t str>,
    pub sent: &'t Event,
    pub arrived: Option<&'t Event>,
    pub answered: Option<&'t Event>,
    pub failure: Option<Failure>,
    pub operation: Option<usize>,
    /// Whether the receiver's last word before the request was that it leads.
    pub is_to_leader: bool,
    /// Whether the network has duplicated the request, and this is the second answer.
    pub is_copy: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fate {
    Answered,
    ReplyLost,
    RequestLost,
    Unreachable,
    /// The request has arrived, but the call has ended before the handler.
    NoReply,
    InHandler,
    OnItsWay,
}

impl<'t> Exchange<'t> {
    /// The event at which a story lists it.
    pub fn event(&self) -> &'t Event {
        self.answered.unwrap_or(self.sent)
    }

    pub fn fate(&self) -> Fate {
        match (self.answered, self.failure) {
            (Some(_), None) => Fate::Answered,
            (Some(_), Some(_)) => Fate::ReplyLost,
            (None, Some(Failure::RequestLost)) => Fate::RequestLost,
            (None, Some(Failure::Unreachable)) => Fate::Unreachable,
            (None, Some(_)) => Fate::NoReply,
            (None, None) if self.arrived.is_some() => Fate::InHandler,
            (None, None) => Fate::OnItsWay,
        }
    }

    /// Returns zero unless the handler has returned.
    pub fn time_in_handler(&self) -> Duration {
        let ends = self.arrived.zip(self.answered);
        ends.map_or(Duration::ZERO, |(arrived, answered)| answered.at.saturating_sub(arrived.at))
    }

    /// Whether a server may have acted on it. All other requests only search for the leader. A
    /// leader that has lost its place answers like a follower, but not immediately.
    pub fn may_have_effect(&self, timeline: &Timeline<'_>) -> bool {
        let has_waited = self.time_in_handler() >= SLOW_HANDLER;
        self.arrived.is_some()
            && (self.is_to_leader || has_waited || !timeline.is_from_follower(self))
    }

    pub fn sender(&self, timeline: &Timeline<'_>) -> String {
        match self.call.sender() {
            Some(server) => timeline.group_name(server.server),
            None => viewer::words::sender(self.call, &timeline.trace.header),
        }
    }

    pub fn request_text(&self, timeline: &Timeline<'_>) -> Sentence {
        let known = self.operation.map(|own| timeline.operations[own].words()).unwrap_or_default();
        sentence!("verbatim", text = contents::shortened(self.request, &known))
    }

    fn outcome(&self, request: Sentence) -> Sentence {
        let reply = contents::shortened(self.reply.unwrap_or(".."), &[]);
        match self.fate() {
            Fate::Answered => sentence!("story-answered", request, reply),
            Fate::ReplyLost => sentence!("story-reply-lost", request, reply),
            Fate::RequestLost => sentence!("story-request-lost", request),
            Fate::Unreachable => sentence!("story-unreachable", request),
            Fate::NoReply => sentence!("story-no-reply", request),
            Fate::InHandler => sentence!("story-open", request),
            Fate::OnItsWay => sentence!("story-held", request),
        }
    }
}

/// Describes alike exchanges by the first one.
pub(super) fn row<'t>(timeline: &Timeline<'t>, alike: &[&Exchange<'t>]) -> Row<'t> {
    row_with_request(timeline, alike, alike[0].request_text(timeline))
}

pub(super) fn row_with_request<'t>(
    timeline: &Timeline<'t>,
    alike: &[&Exchange<'t>],
    request: Sentence,
) -> Row<'t> {
    let first = alike[0];
    let servers: SortedSet<usize> = alike.iter().map(|exchange| exchange.to).collect();
    let server = timeline.names(servers);
    let who = first.sender(timeline);
    let row = sentence!("story-does-at", who, server, what = first.outcome(request));
    let is_equal = |other: &&Exchange| other.request == first.request && other.reply == first.reply;
    let text = if alike.iter().all(is_equal) {
        repeated(row, alike.len())
    } else {
        sentence!("story-similar", row, count = alike.len() - 1)
    };
    Row { event: first.event(), text }
}
