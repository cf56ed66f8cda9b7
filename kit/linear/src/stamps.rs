//! Time stamps that keep the order of calls and returns, even if the clock stands still.

// Off the record: a cluster takes each stamp in a section of its record.
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// Gives each call and each return of a history its own time, in the order of recording.
///
/// The checker treats equal times as concurrent. A virtual or coarse clock often shows the same
/// time at a return and at the next call, which would hide a stale read.
///
/// Take one stamp before an operation starts, and one after it has its answer. The stamps then
/// never make a correct service look wrong. All stamps are updates of one atomic value, so they
/// have a single order on any number of threads. If the return of A has a smaller stamp than the
/// call of B, then A had its answer before B started. Linearizability requires exactly that A then
/// comes before B. A thread that is delayed next to a stamp only makes its operation look longer,
/// which allows more orders. The argument does not depend on the clock.
#[derive(Debug, Default)]
pub struct Stamps {
    /// The smallest stamp that is still free, in nanoseconds. This is the atomic type of `std`, so
    /// a stamp is not a scheduling point of a simulation.
    next_free_nanos: AtomicU64,
}

impl Stamps {
    /// Returns `now`, or one nanosecond after the previous stamp if that is later.
    pub fn next(&self, now: Duration) -> Duration {
        let now = u64::try_from(now.as_nanos()).unwrap_or(u64::MAX);
        self.next_free_nanos.fetch_max(now.min(u64::MAX / 2), Ordering::SeqCst);
        Duration::from_nanos(self.next_free_nanos.fetch_add(1, Ordering::SeqCst))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stamps_follow_the_clock_and_always_increase() {
        let stamps = Stamps::default();
        let next = |now| stamps.next(Duration::from_nanos(now)).as_nanos();
        assert_eq!([0, 0, 50, 50, 51, 7, 90].map(next), [0, 1, 50, 51, 52, 53, 90]);
    }
}
