//! Explains the failure of a service (Labs 3 and 4) by its own requests, not by Raft's messages.

use course::SortedMap;
use std::collections::BTreeSet;
use trace::file::Header;
use trace::{Event, EventKind, Fact, Party};

/// Whether the servers of this run are those of a service.
pub(super) fn has_clients(events: &[Event]) -> bool {
    events.iter().any(|event| is_of_client(&event.what) || is_service_action(&event.what))
}

pub(super) fn is_of_client(what: &EventKind) -> bool {
    matches!(what, EventKind::Called { .. } | EventKind::Returned { .. })
        || what.call().is_some_and(|call| matches!(call.from, Some(Party::Client(_))))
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

#[cfg(test)]
mod tests;
