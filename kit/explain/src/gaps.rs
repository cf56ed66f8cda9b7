//! The places at which a trace may lack the operations and requests of a service. A finding can say
//! that a request is missing only between them.

use std::time::Duration;
use trace::Event;
use trace::file::Trace;

/// The gaps of a trace, in order.
pub(crate) struct Gaps<'t>(Vec<Gap<'t>>);

struct Gap<'t> {
    /// The time of the last event before the gap.
    begins: Duration,
    /// The first event after the gap.
    next: &'t Event,
}

impl<'t> Gaps<'t> {
    /// Finds the gaps among these events, which are the first ones of the trace.
    pub(crate) fn of(trace: &Trace, events: &'t [Event]) -> Gaps<'t> {
        let is_routine = |first: u64, last: u64| {
            trace.thinned.iter().any(|range| range.contains(&first) && range.contains(&last))
        };
        let mut gaps = Vec::new();
        let mut expected = 1;
        let mut begins = Duration::ZERO;
        for next in events {
            if next.number > expected && !is_routine(expected, next.number - 1) {
                gaps.push(Gap { begins, next });
            }
            expected = next.number.saturating_add(1);
            begins = next.at;
        }
        Gaps(gaps)
    }

    /// Whether nothing is missing between the events with these numbers.
    pub(crate) fn is_complete(&self, first: u64, last: u64) -> bool {
        let later = self.0.partition_point(|gap| gap.next.number <= first);
        self.0.get(later).is_none_or(|gap| gap.next.number > last)
    }

    /// Returns the time from which nothing is missing until `end`.
    pub(crate) fn complete_since(&self, end: Duration) -> Duration {
        let last = self.0.iter().rfind(|gap| gap.begins <= end);
        last.map_or(Duration::ZERO, |gap| gap.next.at.min(end))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
