//! The events that a file lacks. If a run has too many events, its file keeps the first and the
//! newest ones. If its process is killed, the newest ones are lost too.

use crate::words::seconds;
use std::time::Duration;
use trace::file::Trace;
use trace::{Event, EventKind};

/// A file without a violation is incomplete if it ends this long before the failure.
const MAX_SILENCE: Duration = Duration::from_secs(1);

/// Returns the position from which no event is missing.
pub fn complete_from(events: &[Event]) -> usize {
    events.windows(2).rposition(is_gap).map_or(0, |before| before + 1)
}

/// Whether no event is missing, neither at the beginning nor in the middle.
pub fn is_whole(events: &[Event]) -> bool {
    events.first().is_none_or(|event| event.number == 1) && complete_from(events) == 0
}

fn is_gap(pair: &[Event]) -> bool {
    // A violation may be appended to any events.
    pair[1].number.saturating_sub(pair[0].number) > 1
        && !matches!(pair[1].what, EventKind::Violated { .. })
}

/// Whether a run on real threads has kept these events in memory, instead of writing each one.
fn is_from_memory(trace: &Trace) -> bool {
    !trace.header.simulated && trace.events.iter().all(|event| event.thread.is_none())
}

/// Describes the gap in the middle of a file.
pub(crate) fn gap(trace: &Trace) -> Option<String> {
    let events = &trace.events;
    let limit = if is_from_memory(trace) {
        "on real threads, EVENTS=1 keeps them"
    } else {
        "a file holds at most 64 MiB"
    };
    let from = events.windows(2).find(|pair| is_gap(pair)).filter(|_| events[0].number == 1)?[0].at;
    Some(format!(
        "events from {} to {} are left out ({limit})",
        seconds(from),
        seconds(events[complete_from(events)].at),
    ))
}

/// Says which time the events of a run do not cover, if the run failed at `failed_at`. Says nothing
/// if only the beginning is missing, or what real threads usually omit.
pub fn missing_events(trace: &Trace, failed_at: Duration) -> Option<String> {
    let has_failure = trace.events.iter().any(|it| matches!(it.what, EventKind::Violated { .. }));
    let last = trace.events.last()?.at;
    if has_failure || failed_at.saturating_sub(last) <= MAX_SILENCE {
        return gap(trace).filter(|_| !is_from_memory(trace));
    }
    Some(format!(
        "the recorded events end at {0}, but the test failed at {1}. The servers and events below \
         are those of {0}",
        seconds(last),
        seconds(failed_at),
    ))
}

#[test]
fn a_gap_and_an_early_end_are_named() {
    let mut trace = trace_text::trace("at 2000\n-- a\n-- b\nat 24000\n-- c");
    let missing = |trace: &Trace, at| missing_events(trace, Duration::from_secs(at));
    assert_eq!(missing(&trace, 24), None);
    let early = missing(&trace, 101).expect("the end is missing");
    assert!(early.contains("end at 24.000 s, but the test failed at 101.000 s"), "{early}");
    trace.events.remove(trace.events.len() - 2);
    trace.header.simulated = false;
    assert_eq!(missing(&trace, 24), None);
    trace.header.simulated = true;
    let gap = missing(&trace, 24).expect("the middle is missing");
    assert!(gap.contains("from 2.000 s to 24.000 s"), "{gap}");
}
