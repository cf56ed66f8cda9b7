//! Writes a trace for Perfetto (<https://ui.perfetto.dev>), in the JSON format of Chrome's tracing.
//! Each server has a track with its role and term, messages are arrows, and the test's steps have
//! their own track. If there are groups, the tracks of a group are together, and each shard has a
//! track that shows its owner.
//!
//! The slices of a track must be nested or must not overlap, or the importer drops them. Times are
//! whole microseconds, which the importer reads exactly.

use crate::cluster::ClusterState;
use crate::shards::{ShardState, Shards};
use crate::words;
use course::{SortedMap, sorted};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;
use trace::file::{Header, Trace};
use trace::{Event, EventKind, Server};

/// The longest duration of an instantaneous event. It makes the event visible, and gives arrows a
/// place to end.
const INSTANT_MICROSECONDS: u64 = 20;

/// Where a slice is shown: a "process", which has a heading, and a "thread" in it. No two tracks
/// have the same thread, and none has thread 0, which stands for the process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Track {
    process: usize,
    thread: usize,
}

/// The track of the test's steps. The servers and the groups come after it.
const TEST_TRACK: Track = Track { process: 1, thread: 1 };

/// Something that lasts, or an instantaneous event.
struct Slice {
    track: Track,
    from: u64,
    until: u64,
    name: String,
    event: Option<u64>,
}

/// Returns the text of the file.
pub fn json(trace: &Trace) -> String {
    let mut cluster = ClusterState::new(&trace.header);
    let (mut list, tracks) = tracks(&trace.header);
    let mut slices: Vec<Slice> = Vec::new();
    let mut spans: SortedMap<Track, Span> = SortedMap::new();
    let after_servers = TEST_TRACK.thread + trace.header.servers + 1;
    let process = trace.header.groups.len() + 2;
    let of_shard = |shard| Track { process, thread: after_servers + shard };
    for event in &trace.events {
        let seen = cluster.see(event);
        let (servers, shards) = (&cluster.servers, &cluster.shards);
        let roles = seen.changed.iter().filter(|(it, before)| role(before) != role(&servers[*it]));
        let roles = roles.map(|(server, _)| (tracks[*server], role(&servers[*server])));
        let moved = if seen.moves_shards { shards.count() } else { 0 };
        let owners = (0..moved).map(|shard| (of_shard(shard), shard_location(shards, shard)));
        for (track, name) in roles.chain(owners) {
            slices.extend(spans.entry(track).or_default().switch_to(name, event.at, track));
        }
        let (slice, arrow) = of_event(event, &trace.header, &tracks);
        slices.extend(slice);
        list.extend(arrow);
    }
    let end = trace.events.last().map_or(Duration::ZERO, |event| event.at);
    for (track, mut span) in spans {
        slices.extend(span.switch_to(String::new(), end, track));
    }
    for shard in 0..cluster.shards.count() {
        list.push(named("thread_name", of_shard(shard), &format!("shard {shard}")));
    }
    if cluster.shards.has_reports() {
        list.push(named("process_name", of_shard(0), "shard owners"));
    }
    list.extend(sort_for_nesting(slices));
    json!({ "displayTimeUnit": "ms", "traceEvents": list }).to_string()
}

/// Sorts the slices so that a state comes before the events that happen during it. An event ends
/// where the next slice of its track begins, or where the slice around it ends.
fn sort_for_nesting(mut slices: Vec<Slice>) -> Vec<Value> {
    let mut borders: SortedMap<Track, BTreeSet<u64>> = SortedMap::new();
    for slice in &slices {
        let ends = slice.event.is_none().then_some(slice.until);
        borders.entry(slice.track).or_default().extend([slice.from].into_iter().chain(ends));
    }
    for slice in slices.iter_mut().filter(|slice| slice.event.is_some()) {
        let next = borders[&slice.track].range(slice.from + 1..).next();
        slice.until = next.map_or(slice.until, |next| slice.until.min(*next));
    }
    sorted::sort_by_key(&mut slices, |it| (it.from, Reverse(it.until), it.event));
    let in_json = |Slice { track, from, until, name, event }: Slice| {
        let mut slice = json!({
            "ph": "X", "pid": track.process, "tid": track.thread, "name": name, "ts": from,
            "dur": until - from,
        });
        if let Some(event) = event {
            slice["args"] = json!({ "event": event });
        }
        slice
    };
    slices.into_iter().map(in_json).collect()
}

/// Returns the tracks of all servers, and the records that name them.
fn tracks(header: &Header) -> (Vec<Value>, Vec<Track>) {
    let mut names = vec![named("thread_name", TEST_TRACK, "test")];
    let mut tracks = Vec::new();
    for ((group, servers), process) in header.all_groups().into_iter().zip(2..) {
        // Servers without groups are listed below the test.
        let process = if header.groups.is_empty() { TEST_TRACK.process } else { process };
        if process != TEST_TRACK.process {
            names.push(named("process_name", Track { process, thread: 0 }, &group.name));
        }
        for server in servers {
            let track = Track { process, thread: TEST_TRACK.thread + 1 + server };
            names.push(named("thread_name", track, &header.server_name(server)));
            tracks.push(track);
        }
    }
    (names, tracks)
}

/// Returns who serves a shard: `100`, or `100 -> 102` while nobody does.
fn shard_location(shards: &Shards, shard: usize) -> String {
    let group_with_state = |hold| shards.group_with_state(shard, hold).map(|(group, _)| group);
    match (
        group_with_state(ShardState::Serves),
        group_with_state(ShardState::Keeps),
        group_with_state(ShardState::Waits),
    ) {
        (Some(group), ..) => group.to_string(),
        (None, Some(from), Some(to)) => format!("{from} -> {to}"),
        (None, Some(from), None) => format!("{from} -> ?"),
        (None, None, Some(to)) => format!("? -> {to}"),
        _ => String::new(),
    }
}

/// The state of a server or of a shard for a while.
#[derive(Debug, Clone, Default)]
struct Span {
    since: Duration,
    name: String,
}

impl Span {
    /// Begins the next state, if it is another one. Returns the slice of the previous one.
    fn switch_to(&mut self, name: String, at: Duration, track: Track) -> Option<Slice> {
        if name == self.name {
            return None;
        }
        let Span { since, name } = std::mem::replace(self, Span { since: at, name });
        let (from, until) = (microseconds(since), microseconds(at));
        (from < until && !name.is_empty()).then_some(Slice {
            track,
            from,
            until,
            name,
            event: None,
        })
    }
}

fn role(server: &Server) -> String {
    if server.is_up { format!("{} t{}", server.role, server.term) } else { String::from("crashed") }
}

fn microseconds(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX / 2)
}

fn named(what: &str, Track { process, thread }: Track, name: &str) -> Value {
    json!({ "ph": "M", "pid": process, "tid": thread, "name": what, "args": { "name": name } })
}

/// Returns a slice for the event and, if a message is sent or delivered, one end of its arrow.
fn of_event(event: &Event, header: &Header, tracks: &[Track]) -> (Option<Slice>, Option<Value>) {
    // Requests and replies of one call are two arrows.
    let arrow = match &event.what {
        EventKind::Sent { call } => Some(("s", call.number * 2)),
        EventKind::Arrived { call, .. } => Some(("f", call.number * 2)),
        EventKind::Answered { call, .. } => Some(("s", call.number * 2 + 1)),
        EventKind::Delivered { call, .. } => Some(("f", call.number * 2 + 1)),
        EventKind::Planned { .. } | EventKind::Said { .. } => return (None, None),
        _ => None,
    };
    let from = microseconds(event.at);
    let track = words::server(event, header).and_then(|server| tracks.get(server).copied());
    let track = track.unwrap_or(TEST_TRACK);
    let name = words::line(event, header);
    let until = from + INSTANT_MICROSECONDS;
    let arrow = arrow.map(|(phase, id)| {
        json!({
            "ph": phase, "bp": "e", "pid": track.process, "tid": track.thread, "name": "message",
            "cat": "message", "id": id, "ts": from,
        })
    });
    (Some(Slice { track, from, until, name, event: Some(event.number) }), arrow)
}

#[cfg(test)]
mod tests {
    use super::*;

    const VOTE: &str = "no persistence\nS2 -> S0 RequestVote t4 granted";

    #[test]
    fn roles_are_slices_and_messages_arrows() {
        let file: Value =
            serde_json::from_str(&json(&trace_text::trace(VOTE))).expect("valid JSON");
        let list = file["traceEvents"].as_array().expect("a list");
        let of = |phase: &str| list.iter().filter(|event| event["ph"] == phase).count();
        assert_eq!((of("M"), of("s"), of("f")), (4, 2, 2));
        let candidate = list.iter().find(|event| event["name"] == "candidate t4");
        assert_eq!(candidate.map(|it| it["tid"].clone()), Some(json!(4)));
    }

    #[test]
    fn a_group_has_its_tracks_together_and_a_shard_says_who_serves_it() {
        let file = json(&trace_text::trace(
            "groups C:1 100:3 102:3\nat 1000\n100.0 configured c1 [100]\nat 3000\n\
             100.0 released c2\nat 4000\n102.0 installed c2",
        ));
        let file: Value = serde_json::from_str(&file).expect("valid JSON");
        let list = file["traceEvents"].as_array().expect("a list");
        let named = |name: &str| list.iter().find(|event| event["args"]["name"] == name);
        let (group, server) = (named("102").expect("a group"), named("102.2").expect("a server"));
        assert_eq!(group["pid"], server["pid"]);
        let shard = named("shard 0").expect("a shard");
        let slices = list.iter().filter(|it| it["pid"] == shard["pid"] && it["ph"] == "X");
        let slices: Vec<_> = slices.map(|it| (it["name"].clone(), it["dur"].clone())).collect();
        assert_eq!(
            slices,
            [(json!("100"), json!(2_000_000)), (json!("100 -> ?"), json!(1_000_000))]
        );
    }

    /// The importer's rule: a slice that is open when another one begins must not end before it.
    #[test]
    fn slices_nest_and_no_thread_is_a_process() {
        let mut trace = trace_text::trace(&format!("{VOTE}\nS2 -> S0 RequestVote t4 granted"));
        for (event, count) in trace.events.iter_mut().zip(0..) {
            event.at = Duration::from_micros(1000 + count * 7 / 3);
        }
        let file = json(&trace);
        let file: Value = serde_json::from_str(&file).expect("valid JSON");
        let slices = file["traceEvents"].as_array().expect("a list").iter();
        let mut open: SortedMap<u64, Vec<u64>> = SortedMap::new();
        for slice in slices.filter(|it| it["ph"] == "X") {
            let number = |field: &str| slice[field].as_u64().expect("a number");
            let (thread, from, until) = (number("tid"), number("ts"), number("ts") + number("dur"));
            assert!(thread > 0);
            let around = open.entry(thread).or_default();
            around.retain(|end| *end > from);
            assert!(around.iter().all(|end| until <= *end), "{slice} overlaps {around:?}");
            around.push(until);
        }
    }
}
