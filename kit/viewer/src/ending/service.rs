//! Explains the failure of a service (Labs 3 and 4) by its own requests, not by Raft's messages.

use course::SortedMap;
use std::collections::BTreeSet;
use std::time::Duration;
use trace::file::Header;
use trace::{Call, Event, EventKind, Fact, Party};

/// A client that has waited for less time may still get its answer.
const LONG_WAIT: Duration = Duration::from_secs(5);

/// Whether the servers of this run are those of a service.
pub(super) fn has_clients(events: &[Event]) -> bool {
    events.iter().any(|event| match &event.what {
        EventKind::Called { .. } | EventKind::Sharded { .. } => true,
        what => what.call().is_some_and(|call| matches!(call.from, Some(Party::Client(_)))),
    })
}

/// Whether an event belongs to one of Raft's messages. Only Raft sends messages inside a group.
pub(super) fn is_raft_message(event: &Event, header: &Header) -> bool {
    event.what.call().is_some_and(|call| match (&call.fact, call.sender(), call.to) {
        (None | Some(Fact::Other), Some(from), Some(to)) => {
            crate::views::group_of(header, from.server).contains(&to)
        }
        (fact, ..) => !matches!(fact, None | Some(Fact::Other)),
    })
}

/// Whether an event is something that a client or a service does.
pub(super) fn is_service_action(what: &EventKind) -> bool {
    matches!(
        what,
        EventKind::Called { .. } | EventKind::Returned { .. } | EventKind::Sharded { .. }
    )
}

/// Returns the events in which the operations began that returned in these events.
pub(super) fn beginnings(events: &[Event], returns: &BTreeSet<u64>) -> Vec<u64> {
    let mut pending = SortedMap::new();
    let mut found = Vec::new();
    for event in events {
        match event.what {
            EventKind::Called { client, .. } => drop(pending.insert(client, event.number)),
            EventKind::Returned { client, .. } if returns.contains(&event.number) => {
                found.extend(pending.get(&client));
            }
            _ => {}
        }
    }
    found
}

/// Returns the events of the operation that has waited longest, if it has waited long: its
/// beginning, and the last answer to each kind of its requests.
pub(super) fn longest_wait(events: &[Event]) -> Vec<u64> {
    let mut pending: SortedMap<usize, (&Event, SortedMap<&str, u64>)> = SortedMap::new();
    for event in events {
        match &event.what {
            EventKind::Called { client, .. } => {
                pending.insert(*client, (event, SortedMap::new()));
            }
            EventKind::Returned { client, .. } => drop(pending.remove(client)),
            EventKind::Answered { call, .. } => {
                if let Call { from: Some(Party::Client(client)), rpc, .. } = &**call
                    && let Some((_, answers)) = pending.get_mut(client)
                {
                    answers.insert(rpc, event.number);
                }
            }
            _ => {}
        }
    }
    let now = events.last().map_or(Duration::ZERO, |event| event.at);
    let longest = pending.into_values().min_by_key(|(called, _)| called.number);
    let longest = longest.filter(|(called, _)| now.saturating_sub(called.at) >= LONG_WAIT);
    longest.map_or(Vec::new(), |(called, answers)| {
        answers.into_values().chain([called.number]).collect()
    })
}

#[cfg(test)]
mod tests;
