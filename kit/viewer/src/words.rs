//! Describes an event in one line, in the words of the paper and of the course. The header of the
//! trace contains the names of the servers.

use std::fmt::Write;
use std::time::Duration;
use trace::file::{Header, Trace};
use trace::{Call, Event, EventKind, Fact, Failure, Party, ShardFact};

/// Formats a time: `3.366 s`.
pub fn seconds(time: Duration) -> String {
    format!("{:.3} s", time.as_secs_f64())
}

/// Returns the name of the one who acts in an event: `S2`, `client 3`, or `--` for the test.
pub(crate) fn actor_name(event: &Event, header: &Header) -> String {
    match server(event, header) {
        Some(server) => header.server_name(server),
        None => match &event.what {
            EventKind::Called { client, .. } | EventKind::Returned { client, .. } => {
                format!("client {client}")
            }
            what => what.call().map_or(String::from("--"), |call| sender(call, header)),
        },
    }
}

/// Returns the server on whose lane an event is shown. A request that arrives is shown on the lane
/// of its receiver.
pub fn server(event: &Event, header: &Header) -> Option<usize> {
    match &event.what {
        EventKind::Logged { server, .. } => header.server_called(server.as_ref()?),
        what => what.server(),
    }
}

/// Describes an event, without its time: `S4 -> S0  RequestVote t5, last entry 3 (t2)`.
pub fn line(event: &Event, header: &Header) -> String {
    let (who, verb, what) = parts(event, header);
    format!("{who}  {verb}{what}")
}

/// Returns the parts of an event's line: who it is about, a verb if a message arrives, and what
/// happens.
pub fn parts(event: &Event, header: &Header) -> (String, &'static str, String) {
    let (verb, what) = match &event.what {
        EventKind::Sent { call, .. } => ("", request(call)),
        EventKind::Planned { call, request_delay, reply_delay, duplicate } => {
            let (requested, replied) = (delay(*request_delay), delay(*reply_delay));
            let mut text =
                format!("{}: request delayed by {requested}, reply by {replied}", call.rpc);
            if let Some(later) = duplicate {
                let _ = write!(text, ", duplicate after another {}", delay(*later));
            }
            ("", text)
        }
        EventKind::Arrived { call, .. } => ("arrives: ", request(call)),
        EventKind::Answered { call, fact, .. } => ("", reply(call, fact)),
        EventKind::Delivered { call, fact, .. } => ("receives: ", reply(call, fact)),
        EventKind::Failed { call, why } => ("", format!("{}: {}", request(call), failure(*why))),
        EventKind::Called { operation, .. } => ("", operation.clone()),
        EventKind::Returned { result, .. } if result.is_empty() => ("", String::from("returns")),
        EventKind::Returned { result, .. } => ("", format!("returns {result}")),
        EventKind::Step { text, .. }
        | EventKind::Violated { text, .. }
        | EventKind::Logged { text, .. } => ("", text.clone()),
        EventKind::AskedMembers { members, .. } => {
            let names = members.iter().map(|member| header.server_name(*member));
            let names = names.collect::<Vec<_>>().join(" ");
            ("", format!("is asked to change the members to {names}"))
        }
        what => ("", action_text(what)),
    };
    let who = match event.what.call().map(|call| (sender(call, header), receiver(call, header))) {
        None => actor_name(event, header),
        Some((from, to)) => match event.what {
            EventKind::Answered { .. } | EventKind::Delivered { .. } => format!("{to} -> {from}"),
            _ => format!("{from} -> {to}"),
        },
    };
    (who, verb, what)
}

/// Like [`parts`], but shows the contents of a service's message, if the trace has them.
pub(crate) fn parts_with_contents(event: &Event, trace: &Trace) -> (String, &'static str, String) {
    let (who, verb, plain) = parts(event, &trace.header);
    let request = event.what.call().and_then(|call| trace.requests.get(&call.number));
    let what = match (&event.what, request, event.what.reply()) {
        (EventKind::Sent { .. } | EventKind::Arrived { .. }, Some(request), _) => request.clone(),
        (EventKind::Failed { why, .. }, Some(request), _) => {
            format!("{request}: {}", failure(*why))
        }
        (EventKind::Answered { .. } | EventKind::Delivered { .. }, _, Some(reply)) => {
            format!("{plain}: {reply}")
        }
        _ => plain,
    };
    (who, verb, what)
}

/// Describes a request and the reply that is sent in this event, if the trace has their contents:
/// `101.0 -> 100.0  Push { config: 2, shard: 5 } -> NotYet`.
pub fn exchange(event: &Event, trace: &Trace) -> Option<String> {
    let EventKind::Answered { call, .. } = &event.what else { return None };
    let request = shortened(trace.requests.get(&call.number)?);
    let reply = shortened(event.what.reply()?);
    let header = &trace.header;
    Some(format!("{} -> {}  {request} -> {reply}", sender(call, header), receiver(call, header)))
}

/// Cuts the contents of a message for a report, after a field if possible.
fn shortened(contents: &str) -> String {
    const CHARACTERS: usize = 100;
    let Some((limit, _)) = contents.char_indices().nth(CHARACTERS) else {
        return contents.to_owned();
    };
    let end = contents[..limit].rfind(", ").map_or(limit, |comma| comma + 2);
    format!("{}..", &contents[..end])
}

/// Describes what a server does, or what is done to it, in a few words.
pub fn action_text(what: &EventKind) -> String {
    match what {
        EventKind::Started { server } if server.number <= 1 => String::from("starts"),
        EventKind::Started { .. } => String::from("restarts"),
        EventKind::Crashed { .. } => String::from("crashes"),
        EventKind::Connected { .. } => String::from("is connected"),
        EventKind::Disconnected { .. } => String::from("is disconnected"),
        EventKind::Saved { state_bytes, snapshot_bytes: 0, .. } => {
            format!("saves {state_bytes} bytes of state")
        }
        EventKind::Saved { state_bytes, snapshot_bytes, .. } => {
            format!("saves {state_bytes} bytes of state and a snapshot of {snapshot_bytes}")
        }
        EventKind::Took { index, term, .. } => {
            format!("accepts a command: entry {index} (t{term})")
        }
        EventKind::AnsweredMembers { entry: Some((0, _)), .. } => {
            String::from("begins with these members")
        }
        EventKind::AnsweredMembers { entry: Some((index, term)), .. } => {
            format!("changes the members: entry {index} (t{term})")
        }
        EventKind::AnsweredMembers { entry: None, .. } => {
            String::from("refuses to change the members")
        }
        EventKind::Restored { index, .. } => format!("restores its snapshot up to {index}"),
        EventKind::Applied { index, .. } => format!("applies {index}"),
        EventKind::TookSnapshot { index, .. } => format!("takes a snapshot up to {index}"),
        EventKind::AppliedSnapshot { index, .. } => format!("receives a snapshot up to {index}"),
        EventKind::Said { term, leads: true, .. } => format!("says that it leads term {term}"),
        EventKind::Said { term, .. } => format!("says that it is in term {term}"),
        EventKind::Sharded { did, .. } => shard_action_text(did, &[]),
        _ => String::new(),
    }
}

/// Describes what a server of a sharded service does with its shards. If it does the same with
/// several shards, `all` contains them.
pub(crate) fn shard_action_text(did: &ShardFact, all: &[usize]) -> String {
    let (verb, shard, when, configuration) = match did {
        ShardFact::Configured { configuration, .. } => {
            return format!("adopts configuration {configuration}");
        }
        ShardFact::Wrote { shard, configuration, .. } => ("writes to", shard, "", configuration),
        ShardFact::GaveUp { shard, configuration, .. } => ("gives up", shard, "", configuration),
        ShardFact::Installed { shard, configuration, .. } => ("installs", shard, "", configuration),
        ShardFact::Deleted { shard, configuration } => {
            ("deletes", shard, ", given up", configuration)
        }
    };
    let shards = match all {
        [] | [_] => format!("shard {shard}"),
        all => format!("shards {}", shard_list(all)),
    };
    format!("{verb} {shards}{when} in configuration {configuration}")
}

/// Lists shards: `0 1 5`.
pub fn shard_list<'s>(shards: impl IntoIterator<Item = &'s usize>) -> String {
    shards.into_iter().map(usize::to_string).collect::<Vec<_>>().join(" ")
}

pub fn receiver(call: &Call, header: &Header) -> String {
    call.to.map_or_else(|| String::from("?"), |server| header.server_name(server))
}

pub fn sender(call: &Call, header: &Header) -> String {
    match call.from {
        Some(Party::Server(it)) => header.server_name(it.server),
        Some(Party::Client(client)) => format!("client {client}"),
        None => String::from("?"),
    }
}

pub fn request(call: &Call) -> String {
    match &call.fact {
        Some(Fact::RequestVote { term, last_index, last_term, .. }) => match last_index {
            0 => format!("RequestVote t{term}, empty log"),
            _ => format!("RequestVote t{term}, last entry {}", entry(*last_index, *last_term)),
        },
        Some(Fact::AppendEntries {
            term,
            previous_index,
            previous_term,
            entry_terms,
            commit,
            ..
        }) => {
            let entries = entries(call).unwrap_or_else(|| String::from("no entries"));
            let mut text = format!("AppendEntries t{term}, {entries}");
            if !entry_terms.is_empty() {
                let _ = write!(text, " ({})", terms(entry_terms));
            }
            if *previous_index > 0 {
                let _ = write!(text, " after {}", entry(*previous_index, *previous_term));
            }
            let _ = write!(text, ", commit {commit}");
            text
        }
        Some(Fact::InstallSnapshot { term, last_index, last_term, .. }) => {
            format!("InstallSnapshot t{term}, up to {}", entry(*last_index, *last_term))
        }
        _ => call.rpc.to_string(),
    }
}

pub fn reply(call: &Call, fact: &Option<Fact>) -> String {
    match fact {
        Some(Fact::Vote { term, granted: true }) => format!("vote granted, t{term}"),
        Some(Fact::Vote { term, .. }) => format!("vote refused, t{term}"),
        Some(Fact::Appended { term, matched: true }) => {
            format!(
                "{} accepted, t{term}",
                entries(call).unwrap_or_else(|| String::from("heartbeat"))
            )
        }
        Some(Fact::Appended { term, .. }) => format!("entries refused, t{term}"),
        Some(Fact::Installed { term }) => format!("snapshot acknowledged, t{term}"),
        _ => format!("reply to {}", call.rpc),
    }
}

/// Returns the entries that an AppendEntries request carries: `entry 7`, `entries 7 to 9`.
fn entries(call: &Call) -> Option<String> {
    let Some(Fact::AppendEntries { previous_index, entry_terms, .. }) = &call.fact else {
        return None;
    };
    let (first, count) = (previous_index.saturating_add(1), entry_terms.len());
    match count {
        0 => None,
        1 => Some(format!("entry {first}")),
        _ => Some(format!("entries {first} to {}", previous_index.saturating_add(count))),
    }
}

/// Describes an entry: `7 (t3)`.
fn entry(index: u64, term: u64) -> String {
    format!("{index} (t{term})")
}

/// Lists the terms of entries: `t3, t4`. If there are more than two, shows only the first and the
/// last: `t3 .. t7`.
fn terms(entries: &trace::EntryTerms) -> String {
    let terms: Vec<u64> = entries.runs().map(|(term, _)| term).collect();
    match terms.as_slice() {
        [term] => format!("t{term}"),
        [first, last] => format!("t{first}, t{last}"),
        [first, .., last] => format!("t{first} .. t{last}"),
        [] => String::new(),
    }
}

fn delay(seconds: f64) -> String {
    format!("{:.1} ms", seconds * 1000.0)
}

/// Describes why a call returned without a reply.
pub fn failure(why: Failure) -> &'static str {
    match why {
        Failure::Closed => "the network is closed",
        Failure::Unreachable => "the receiver cannot be reached",
        Failure::RequestLost => "the request is lost",
        Failure::ReplyLost => "the reply is lost",
        Failure::ReceiverGone => "the receiver is gone",
        Failure::GaveUp => "the caller gave up",
    }
}
