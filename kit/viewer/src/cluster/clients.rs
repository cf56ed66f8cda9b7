//! The clients of the service: the operation that each client has begun, and the last result of its
//! calls.

use course::SortedMap;
use std::time::Duration;
use trace::{Call, Event, EventKind, Party};

/// For each client, by its number: the events that its next event follows from.
#[derive(Debug, Clone, Default)]
pub(super) struct Clients {
    since: SortedMap<usize, LastEvents>,
    /// When an operation last returned, and the event of that return.
    returned: (Duration, u64),
}

/// If a check fails within this time after an operation returned, it is about that operation.
const CHECK_FOLLOWS_WITHIN: Duration = Duration::from_millis(1);

#[derive(Debug, Clone, Copy, Default)]
struct LastEvents {
    /// The event in which it began its operation.
    called: u64,
    /// The event in which one of its calls returned, with or without a reply.
    last_reply: u64,
}

impl Clients {
    pub(super) fn see(&mut self, event: &Event) {
        match &event.what {
            EventKind::Called { client, .. } => {
                self.since.insert(*client, LastEvents { called: event.number, last_reply: 0 });
            }
            EventKind::Delivered { call, .. } | EventKind::Failed { call, .. } => {
                if let Some(Party::Client(client)) = call.from {
                    self.since.entry(client).or_default().last_reply = event.number;
                }
            }
            EventKind::Returned { .. } => self.returned = (event.at, event.number),
            _ => {}
        }
    }

    /// If an operation has just returned, a check that fails now is about that operation. Returns
    /// the number of the event in which it returned.
    pub(super) fn causes_of_failed_check(&self, at: Duration) -> Vec<u64> {
        let (returned_at, event) = self.returned;
        let is_fresh = at.saturating_sub(returned_at) <= CHECK_FOLLOWS_WITHIN;
        is_fresh.then_some(event).into_iter().collect()
    }

    pub(super) fn has_clients(&self) -> bool {
        !self.since.is_empty()
    }

    /// Returns the numbers of the events that made the client send this request: it began an
    /// operation, and the last server that it asked did not help.
    pub(super) fn causes_of_request(&self, call: &Call) -> Vec<u64> {
        let Some(Party::Client(client)) = call.from else { return Vec::new() };
        self.since
            .get(&client)
            .into_iter()
            .flat_map(|since| [since.called, since.last_reply])
            .collect()
    }

    /// Returns the numbers of the events that made the client's operation return.
    pub(super) fn causes_of_return(&self, client: usize) -> Vec<u64> {
        self.since.get(&client).into_iter().map(|since| since.last_reply).collect()
    }
}
