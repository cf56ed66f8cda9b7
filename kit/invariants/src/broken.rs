//! A broken invariant, with its evidence.

use course::{CauseId, sorted};
use std::fmt;
use std::time::Duration;
use trace::Event;

/// The number and the time of a recorded event. Displayed as `1.203 s`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EventStamp {
    /// The number of the event; 0 if there was none.
    event: u64,
    time: Duration,
}

impl EventStamp {
    pub(crate) fn of(event: &Event) -> EventStamp {
        EventStamp { event: event.number, time: event.at }
    }

    /// Returns the time that has passed since `earlier`.
    pub(crate) fn since(self, earlier: EventStamp) -> Duration {
        self.time.saturating_sub(earlier.time)
    }
}

impl fmt::Display for EventStamp {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:.3} s", self.time.as_secs_f64())
    }
}

/// Says which invariant a run has broken, and how.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenInvariant {
    pub invariant: CauseId,
    /// What happened, with the servers, terms and indexes, and the earlier event that it
    /// contradicts. More lines may follow the first.
    pub what: String,
    /// The numbers of the events that contradict each other, in order.
    pub evidence: Vec<u64>,
    /// The log index of the problem, if there is one.
    pub index: Option<u64>,
}

impl BrokenInvariant {
    pub fn new(invariant: CauseId, what: impl Into<String>) -> BrokenInvariant {
        BrokenInvariant { invariant, what: what.into(), evidence: Vec::new(), index: None }
    }

    /// Appends another possible explanation, unless it is empty.
    #[must_use]
    pub fn and(mut self, more: &str) -> BrokenInvariant {
        if !more.is_empty() {
            self.what = format!("{}; {more}", self.what);
        }
        self
    }

    /// Creates a violation that the current event shows, because it contradicts these earlier
    /// events.
    pub(crate) fn of(
        invariant: CauseId,
        what: String,
        earlier: impl IntoIterator<Item = EventStamp>,
    ) -> BrokenInvariant {
        let events = earlier.into_iter().map(|at| at.event);
        let evidence = events.filter(|event| *event > 0).collect();
        BrokenInvariant { invariant, what, evidence, index: None }
    }

    /// Adds the event that showed the violation.
    pub(crate) fn with_event(mut self, event: &Event) -> BrokenInvariant {
        self.evidence.push(event.number);
        sorted::sort(&mut self.evidence);
        self.evidence.dedup();
        self
    }
}

impl fmt::Display for BrokenInvariant {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let BrokenInvariant { invariant, what, .. } = self;
        let (first, rest) = what.split_at(what.find('\n').unwrap_or(what.len()));
        write!(formatter, "{}: {first} ({}){rest}", invariant.claim(), invariant.source())
    }
}
