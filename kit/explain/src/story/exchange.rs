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
    pub(super) fn event(&self) -> &'t Event {
        self.answered.unwrap_or(self.sent)
    }

    pub(super) fn fate(&self) -> Fate {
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
    pub(crate) fn time_in_handler(&self) -> Duration {
        let ends = self.arrived.zip(self.answered);
        ends.map_or(Duration::ZERO, |(arrived, answered)| answered.at.saturating_sub(arrived.at))
    }

    /// Whether a server may have acted on it. All other requests only search for the leader. A
    /// leader that has lost its place answers like a follower, but not immediately.
    pub(crate) fn may_have_effect(&self, timeline: &Timeline<'_>) -> bool {
        let has_waited = self.time_in_handler() >= SLOW_HANDLER;
        self.arrived.is_some()
            && (self.is_to_leader || has_waited || !timeline.is_from_follower(self))
    }

    /// Whether a clerk has sent it for a get, a put or an append.
    pub(crate) fn is_for_key(&self, timeline: &Timeline<'_>) -> bool {
        self.operation.is_some_and(|own| timeline.operations[own].key.is_some())
    }

    pub(super) fn sender(&self, timeline: &Timeline<'_>) -> String {
        match self.call.sender() {
            Some(server) => timeline.group_name(server.server),
            None => viewer::words::sender(self.call, &timeline.trace.header),
        }
    }

    pub(super) fn request_text(&self, timeline: &Timeline<'_>) -> Sentence {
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
    if alike.iter().any(|other| other.fate() != first.fate()) {
        return mixed_row(timeline, alike, request);
    }
    let server = receivers(timeline, alike);
    let who = first.sender(timeline);
    let row = sentence!("story-does-at", who, server, what = first.outcome(request));
    let is_equal = |other: &&Exchange| other.request == first.request && other.reply == first.reply;
    let sent = alike.iter().map(|exchange| exchange.sent.number);
    let span = sent.clone().min().zip(sent.max());
    // More of them may be among the missing events.
    let is_exact = span.is_some_and(|(first, last)| timeline.gaps.is_complete(first, last));
    let text = match (alike.iter().all(is_equal), is_exact) {
        (true, true) => repeated(row, alike.len()),
        (true, false) => sentence!("story-repeated-or-more", row, count = alike.len()),
        (false, true) => sentence!("story-similar", row, count = alike.len() - 1),
        (false, false) => sentence!("story-similar-or-more", row, count = alike.len() - 1),
    };
    Row { event: first.event(), text }
}

/// Describes the attempts of one request that have ended in different ways.
fn mixed_row<'t>(
    timeline: &Timeline<'t>,
    attempts: &[&Exchange<'t>],
    request: Sentence,
) -> Row<'t> {
    let mut answered = attempts.to_vec();
    answered.retain(|attempt| attempt.fate() == Fate::Answered);
    let count = attempts.len() - answered.len();
    if !answered.is_empty() {
        let Row { event, text } = row_with_request(timeline, &answered, request);
        return Row { event, text: sentence!("story-others-unanswered", row = text, count) };
    }
    let who = attempts[0].sender(timeline);
    let server = receivers(timeline, attempts);
    let row = sentence!("story-does-at", who, server, what = sentence!("story-no-reply", request));
    Row { event: attempts[0].event(), text: repeated(row, count) }
}

/// Names the servers, or their group if it holds shards and each of its servers was asked.
fn receivers(timeline: &Timeline<'_>, alike: &[&Exchange<'_>]) -> String {
    let servers: SortedSet<usize> = alike.iter().map(|exchange| exchange.to).collect();
    let first = alike[0].to;
    let group = timeline.group_of(first).map_or(0..0, |group| timeline.groups[group].1.clone());
    let is_whole = group.len() > 1 && servers.iter().copied().eq(group);
    if is_whole && timeline.is_sharded() && !timeline.is_store(first) {
        return timeline.group_name(first);
    }
    timeline.names(servers)
}
