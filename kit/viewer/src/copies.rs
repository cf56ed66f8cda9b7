//! Tells the network's copy of a request from the request itself.

use std::collections::BTreeSet;
use trace::{Event, EventKind};

/// Finds the events in which a request arrives again, and those in which that copy is answered.
#[derive(Default)]
pub(crate) struct SecondCopies {
    arrived_calls: BTreeSet<u64>,
    /// The numbers of the copies' arrivals, to which their replies refer.
    arrivals: BTreeSet<u64>,
}

impl SecondCopies {
    pub(crate) fn see(&mut self, event: &Event) {
        if let EventKind::Arrived { call, arrival, .. } = &event.what
            && !self.arrived_calls.insert(call.number)
        {
            self.arrivals.insert(*arrival);
        }
    }

    /// Returns the end of the line for an event that has been seen, if the event is about a copy.
    pub(crate) fn mark(&self, event: &Event) -> Option<&'static str> {
        let (arrival, mark) = match &event.what {
            EventKind::Arrived { arrival, .. } => (arrival, ", SECOND COPY"),
            EventKind::Answered { arrival, .. } => (arrival, ", for the SECOND COPY"),
            _ => return None,
        };
        self.arrivals.contains(arrival).then_some(mark)
    }
}
