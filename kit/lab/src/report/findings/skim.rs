//! Reads only what explains the failure of a service, if its run is long. A clerk that retries for
//! a minute leaves 40 MB of events. Most are Raft's, and parsing them takes longer than the run.

use course::{CauseGroup, CauseId, Run, SortedMap, SortedSet};
use std::ops::RangeInclusive;
use std::path::Path;
use trace::file::{self, Trace};
use trace::{Append, Entries as _, Event, EventKind, Fact};
use viewer::gaps::complete_from;

pub(crate) mod states;

/// The unoptimized runner explains and draws this many bytes of events in about a second.
const LONG_BYTES: u64 = 2 << 20;

/// The end of a file is read in full, because it shows the state of the servers.
const END_BYTES: u64 = 1 << 20;

/// Whether this file of events takes seconds to read.
pub(crate) fn is_long(path: &Path) -> bool {
    path.metadata().is_ok_and(|file| file.len() > LONG_BYTES)
}

/// Returns `None` if the whole file is needed, or is quick to read.
pub(crate) fn read(path: &Path, run: &Run) -> Option<Trace> {
    let id = CauseId::from_id(&run.failure_cause().id)?;
    // The story of a submit needs Raft's messages.
    if !id.is_of_service() || id.group() == CauseGroup::Submits || !is_long(path) {
        return None;
    }
    read_needed(path, END_BYTES).filter(|trace| !is_raft_stuck(trace))
}

/// Also keeps Raft's last messages on each link, because they show the state of a server that is
/// silent at the end.
fn read_needed(path: &Path, end_bytes: u64) -> Option<Trace> {
    let mut left = path.metadata().ok()?.len();
    let mut with_snapshot = SortedSet::new();
    let mut last_messages = SortedMap::new();
    let mut unbroken = Vec::new();
    let mut is_wanted = |line: &[u8]| {
        left = left.saturating_sub(line.len() as u64 + 1);
        let line = String::from_utf8_lossy(line);
        extend_ranges(&mut unbroken, &line);
        let is_wanted = left < end_bytes || is_needed(&line, &mut with_snapshot);
        if !is_wanted && let Some(link) = link_of(&line) {
            last_messages.insert(link, line.into_owned());
        }
        is_wanted
    };
    let mut trace = file::read_chosen(path, &mut is_wanted).ok()?;
    trace.thinned.extend(unbroken);
    let events = &mut trace.events;
    for line in last_messages.values() {
        let event: Event = serde_json::from_str(line).ok()?;
        events.insert(events.partition_point(|known| known.number < event.number), event);
    }
    Some(trace)
}

/// Adds the event of this line to the ranges in which the file lacks no event.
fn extend_ranges(ranges: &mut Vec<RangeInclusive<u64>>, line: &str) {
    let field = line.strip_prefix("{\"number\":").and_then(|rest| rest.split(',').next());
    let Some(number) = field.and_then(|digits| digits.parse::<u64>().ok()) else { return };
    match ranges.last_mut() {
        Some(last) if number.checked_sub(1) == Some(*last.end()) => *last = *last.start()..=number,
        _ => ranges.push(number..=number),
    }
}

/// For a request, or a reply that accepts one, returns its sender, receiver and RPC, and whether it
/// is the reply.
fn link_of(line: &str) -> Option<(String, bool)> {
    let is_reply = line.ends_with("true}}}");
    if !is_reply && !line.ends_with("}}}}") {
        return None;
    }
    let mut fields = line.split(',').skip_while(|field| !field.starts_with("\"what\":"));
    let is_sent = fields.next()? != "\"what\":\"delivered\"";
    is_sent.then(|| (fields.skip(1).take(4).collect(), is_reply))
}

/// Looks at the line as the kit writes it. Any other line is parsed. Quotes inside texts are
/// escaped, so no text can pass for a field.
fn is_needed(line: &str, with_snapshot: &mut SortedSet<String>) -> bool {
    let Some(kind) = line.split(',').skip(2).find_map(|field| field.strip_prefix("\"what\":"))
    else {
        return true;
    };
    match kind {
        "\"planned\"" | "\"delivered\"" | "\"logged\"" => false,
        // Raft's requests end with their facts, and most of its replies with `true` or `false`.
        "\"arrived\"" => line.rsplit(',').nth(3).is_none_or(|call| !call.ends_with("}}}")),
        "\"sent\"" => !line.ends_with("}}}}"),
        "\"answered\"" => !line.ends_with("e}}}"),
        "\"saved\"" if line.ends_with(":0}") => false,
        // One save is enough to show that a server has a snapshot.
        "\"saved\"" => with_snapshot.insert(line.rsplit(',').nth(3).unwrap_or(line).to_owned()),
        _ => true,
    }
}

/// Whether a group has had no leader at the end, or a leader that has not committed what it had.
fn is_raft_stuck(trace: &Trace) -> bool {
    let end = &trace.events[complete_from(&trace.events)..];
    trace.header.all_groups().into_iter().any(|(_, servers)| {
        let own = |event: &&Event| event.what.server().is_some_and(|it| servers.contains(&it));
        let requests = end.iter().filter(own).filter_map(|event| match &event.what {
            EventKind::Arrived { call, .. } => call.fact.as_ref(),
            _ => None,
        });
        let mut appends = requests.clone().filter_map(Append::of);
        match (appends.next(), appends.next_back()) {
            (Some(first), Some(last)) => last.commit < first.last(),
            _ => requests.clone().any(|fact| matches!(fact, Fact::RequestVote { .. })),
        }
    })
}

#[cfg(test)]
mod tests;
