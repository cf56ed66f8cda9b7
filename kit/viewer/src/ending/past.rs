//! Finds the earlier events that matter for the one that shows a failure.

use crate::evidence;
use course::SortedMap;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::replace;
use trace::{Event, EventKind, Fact, Party};

/// Returns the last event of each kind that replaces much of a server's state: a snapshot that
/// arrives, is taken or is saved, and a restart. The server is the one that the `explained` event
/// accuses. If a client saw the failure, it is the one that answered last.
pub(super) fn turning_points(events: &[Event], explained: u64) -> BTreeSet<u64> {
    let last = evidence::of(events).iter().copied().max().unwrap_or(explained);
    let mut before = events.iter().rev().skip_while(|event| event.number > last).peekable();
    let accused = match before.peek().map(|event| &event.what) {
        Some(EventKind::Returned { client, .. }) => before.find_map(|event| {
            event.what.call().filter(|call| call.from == Some(Party::Client(*client)))?.to
        }),
        Some(EventKind::Violated { index: Some(wrong), .. }) => {
            before.find_map(|it| match it.what {
                EventKind::Applied { server, index } if index == *wrong => Some(server.server),
                _ => None,
            })
        }
        what => what.and_then(EventKind::server),
    };
    let (mut found, mut saved, mut has_started) = (SortedMap::new(), 0, false);
    for event in events.iter().filter(|it| accused.is_some() && it.what.server() == accused) {
        let kind = match &event.what {
            EventKind::Arrived { call, .. }
                if matches!(call.fact, Some(Fact::InstallSnapshot { .. })) =>
            {
                "arrived"
            }
            EventKind::TookSnapshot { .. } => "taken",
            EventKind::Saved { snapshot_bytes, .. }
                if replace(&mut saved, *snapshot_bytes) != *snapshot_bytes =>
            {
                "saved"
            }
            EventKind::Started { .. } if replace(&mut has_started, true) => "restarted",
            _ => continue,
        };
        found.insert(kind, event.number);
    }
    found.into_values().collect()
}

/// Returns the numbers of the events that led to an event, including the event itself. If there are
/// more than `limit`, returns those that are the fewest steps away. `causes` contains the direct
/// causes of every event that is known.
pub(super) fn causal_past(
    causes: &BTreeMap<u64, Vec<u64>>,
    event: u64,
    limit: usize,
) -> BTreeSet<u64> {
    let mut found = BTreeSet::from([event]);
    let mut open = VecDeque::from([event]);
    while let Some(next) = open.pop_front() {
        for cause in causes.get(&next).into_iter().flatten().rev() {
            if found.len() == limit {
                return found;
            }
            if causes.contains_key(cause) && found.insert(*cause) {
                open.push_back(*cause);
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_snapshot_and_restart_of_the_accused_server_are_turning_points() {
        let steps = "S0 took snapshot 2\nS0 took snapshot 4\nS1 took snapshot 4\nS0 restarted";
        let trace = trace_text::trace(&format!("{steps}\nS0 applied 7"));
        // Events 1 to 3 start the servers, and event 7 is the crash.
        assert_eq!(turning_points(&trace.events, 9), BTreeSet::from([5, 8]));
    }

    #[test]
    fn the_nearest_come_first_and_what_the_file_lacks_is_left_out() {
        // Events 10 to 14: 14 follows from 13 and 11, 13 from 12, and 11 from 3, which is missing.
        let causes = (10..).zip([vec![], vec![3], vec![10], vec![12], vec![11, 13]]).collect();
        assert_eq!(causal_past(&causes, 14, 9), BTreeSet::from([10, 11, 12, 13, 14]));
        assert_eq!(causal_past(&causes, 14, 4), BTreeSet::from([11, 12, 13, 14]));
        assert_eq!(causal_past(&causes, 99, 4), BTreeSet::from([99]));
    }
}
