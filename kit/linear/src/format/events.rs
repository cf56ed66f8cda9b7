//! The order of a history's events in the formats with one line per event.

use std::collections::BTreeSet;
use std::time::Duration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct EventLine {
    pub operation: usize,
    /// The process that the line names.
    pub process: u64,
    /// Whether this is the return of the operation and not its call.
    pub is_return: bool,
}

/// Returns the events of operations in chronological order. Calls come before returns of the same
/// moment, so that touching intervals stay concurrent. If a client has two open calls, one of them
/// gets another process.
#[inline]
pub(super) fn chronological_events(times: &[(u64, Duration, Option<Duration>)]) -> Vec<EventLine> {
    let mut events: Vec<(Duration, bool, usize)> = Vec::new();
    for (operation, &(_, call, returned)) in times.iter().enumerate() {
        events.push((call, false, operation));
        events.extend(returned.map(|returned| (returned, true, operation)));
    }
    events.sort_unstable();
    let mut processes: Vec<u64> = times.iter().map(|&(client, ..)| client).collect();
    let mut busy = BTreeSet::new();
    // The numbers of all clients and of the added processes.
    let mut known: BTreeSet<u64> = processes.iter().copied().collect();
    let mut added_last = known.last().copied().unwrap_or(0);
    let entry = |(_, is_return, operation): (Duration, bool, usize)| {
        let mut process = processes[operation];
        if is_return {
            busy.remove(&process);
        } else if !busy.insert(process) {
            // The next number that no client has. After the largest number comes 0.
            while !known.insert(added_last) {
                added_last = added_last.wrapping_add(1);
            }
            process = added_last;
            busy.insert(process);
            processes[operation] = process;
        }
        EventLine { operation, process, is_return }
    };
    events.into_iter().map(entry).collect()
}
