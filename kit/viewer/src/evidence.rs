//! What happened between the two events that a broken rule names. A rule sees a promise and its
//! contradiction. The damage was done in between, usually by a request that the server handled.

use crate::words::seconds;
use course::SortedMap;
use std::time::Duration;
use trace::{Append, Call, Entries as _, Event, EventKind, Fact};

const ACCEPTED: &str = "accepted";

/// A request that the accused server handled between the two events.
pub struct RequestBetween {
    /// The number of the event in which it was sent, or 0 if that event is missing.
    pub sent: u64,
    pub arrived: u64,
    pub answered: Option<u64>,
    /// What the server did with it: `accepted`.
    pub label: String,
    /// Whether it ends before entries that the server had already acknowledged.
    pub is_short: bool,
    pub is_accepted: bool,
}

/// Returns the evidence of the violation that ends these events.
pub fn of(events: &[Event]) -> &[u64] {
    match events.last().map(|event| &event.what) {
        Some(EventKind::Violated { evidence, .. }) => evidence,
        _ => &[],
    }
}

/// Returns the requests of Raft that the accused server accepted, or was still handling, between
/// the first and the last event of the evidence. The accused server acts in the last one. Rules on
/// shards get none, because a service acts on committed commands, not on Raft's messages.
pub fn requests_between(events: &[Event]) -> Vec<RequestBetween> {
    let evidence = of(events);
    let (Some(&first), Some(&last)) = (evidence.iter().min(), evidence.iter().max()) else {
        return Vec::new();
    };
    let accused = events.iter().rfind(|event| event.number == last).map(|event| &event.what);
    let accused = accused.filter(|what| first < last && !matches!(what, EventKind::Sharded { .. }));
    let Some(accused) = accused.and_then(EventKind::server) else { return Vec::new() };
    let (mut sent, mut open) = (SortedMap::new(), SortedMap::new());
    let (mut found, mut acknowledged) = (Vec::new(), (0, 0));
    for event in events.iter().take_while(|event| event.number <= last) {
        match &event.what {
            EventKind::Sent { call, .. } if call.to == Some(accused) => {
                sent.insert(call.number, (event.number, event.at));
            }
            EventKind::Arrived { call, arrival, at_server }
                if at_server.server == accused && call.fact.is_some() =>
            {
                open.insert(*arrival, (event.number, &**call));
            }
            EventKind::Crashed { server } if server.server == accused && event.number < first => {
                open.clear();
            }
            EventKind::Answered { call, arrival, fact, .. } => {
                let Some((arrived, _)) = open.remove(arrival) else { continue };
                let Some(outcome) = outcome(call, fact.as_ref()) else { continue };
                if event.number > first && !evidence.contains(&event.number) {
                    let request = describe(call, outcome, acknowledged, sent.get(&call.number));
                    found.push(RequestBetween { arrived, answered: Some(event.number), ..request });
                }
                if let Some(Fact::Appended { matched: true, .. }) = fact {
                    acknowledged = acknowledged.max(end(call).unwrap_or_default());
                }
            }
            _ => {}
        }
    }
    for (arrived, call) in open.into_values() {
        let request = describe(call, "not answered yet", acknowledged, sent.get(&call.number));
        found.push(RequestBetween { arrived, ..request });
    }
    found
}

/// Says how a server answered a request. Returns `None` if the request should have changed nothing.
fn outcome(call: &Call, reply: Option<&Fact>) -> Option<&'static str> {
    let is_current = call.fact.as_ref()?.term() >= reply?.term();
    match reply? {
        Fact::Appended { matched: true, .. } => Some(ACCEPTED),
        Fact::Vote { granted: true, .. } => Some("granted"),
        Fact::Installed { .. } if is_current => Some(ACCEPTED),
        // The server refuses the entries, but accepts the sender as its leader.
        Fact::Appended { .. } if is_current => Some("refused"),
        _ => None,
    }
}

/// Returns the term of a leader's request, and the last index that it covers.
fn end(call: &Call) -> Option<(u64, u64)> {
    match call.fact {
        Some(Fact::InstallSnapshot { term, last_index, .. }) => Some((term, last_index)),
        _ => Append::of_call(call).map(|append| (append.term, append.last())),
    }
}

/// `acknowledged` is the latest [`end`] that the server has acknowledged.
fn describe(
    call: &Call,
    outcome: &str,
    acknowledged: (u64, u64),
    sent: Option<&(u64, Duration)>,
) -> RequestBetween {
    let is_short = end(call).is_some_and(|(_, last)| last < acknowledged.1);
    let mut label = outcome.to_owned();
    if is_short {
        label += &format!("; it ends before the acknowledged entry {}", acknowledged.1);
        // A heartbeat would get another label each time, and its lines could not be merged.
        let is_heartbeat = Append::of_call(call).is_some_and(|it| it.entry_terms.is_empty());
        if let Some((_, at)) = sent.filter(|_| !is_heartbeat) {
            label += &format!(", and was sent at {}", seconds(*at));
        }
    }
    let (sent, is_accepted) = (sent.map_or(0, |it| it.0), outcome == ACCEPTED);
    RequestBetween { sent, arrived: 0, answered: None, label, is_short, is_accepted }
}
