//! An entry in the columns of `lab log`: when something happened, on which server, and about what.
//! An entry is made from an event, or from a line of a log.

use crate::copies::SecondCopies;
use crate::shard_action::ShardAction;
use crate::views::{Change, StepNotes, Views};
use crate::words;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use trace::file::{Header, Trace, name_parts};
use trace::{Call, Event, EventKind, Fact, Party, ShardFact};

/// One thing that happened, in words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// Time since the test began.
    pub at: Duration,
    /// The server whose column contains the entry. `None` if the entry goes across all columns.
    pub server: Option<String>,
    /// The topic: the last part of a log line's topic, or one of [`TOPICS`].
    pub topic: String,
    pub text: String,
    /// The key of the operation that the entry belongs to.
    pub key: Option<String>,
    pub client: Option<usize>,
}

/// The topics of entries that do not come from a log.
pub const TOPICS: [&str; 12] = [
    "test",
    "violation",
    "message",
    "heartbeat",
    "disk",
    "apply",
    "shards",
    "writes",
    "client",
    "change",
    "wrong-step",
    "last-applied",
];

/// Frequent topics that seldom matter. They are shown only on request.
pub const QUIET: [&str; 4] = ["heartbeat", "disk", "writes", "last-applied"];

/// The topic of events that prove a violation, if their own topic is hidden by default.
const EVIDENCE_TOPIC: &str = "evidence";

impl Entry {
    /// Returns the entries of a trace, in order.
    pub fn of_trace(trace: &Trace, notes: Option<&dyn StepNotes>) -> Vec<Entry> {
        let evidence: BTreeSet<u64> = trace.events.iter().flat_map(evidence).copied().collect();
        let mut entries: Vec<Entry> = Vec::new();
        let mut action: Option<ShardAction> = None;
        let mut views = Views::new(trace, notes);
        let mut keys = Keys::default();
        let mut second_copies = SecondCopies::default();
        for event in &trace.events {
            second_copies.see(event);
            let key = keys.of(event);
            while let Some(change) = views.next_before(event) {
                entries.push(Entry::of_change(&change, event, &trace.header));
                action = None;
            }
            let Some(mut entry) = Entry::of_event(event, trace) else { continue };
            entry.key = key.map(String::from);
            entry.text.extend(second_copies.mark(event));
            let next = ShardAction::of(event);
            if let (Some(action), Some(next), Some(last)) = (&mut action, &next, entries.last_mut())
                && action.try_merge(next)
            {
                last.text = action.text();
                continue;
            }
            action = next;
            if evidence.contains(&event.number) && QUIET.contains(&entry.topic.as_str()) {
                entry.topic = String::from(EVIDENCE_TOPIC);
            }
            entries.push(entry);
        }
        entries
    }

    /// Returns the entry of a step that changes the state of a server, before this event.
    fn of_change(change: &Change<'_>, next: &Event, header: &Header) -> Entry {
        let usual = if change.only_applies() { "last-applied" } else { "change" };
        let topic = if change.is_wrong { "wrong-step" } else { usual };
        Entry {
            at: change.time_before(next),
            server: Some(header.server_name(change.step.server.server)),
            topic: String::from(topic),
            text: change.text(),
            key: None,
            client: None,
        }
    }

    /// Returns the entry of an event, unless another event says the same. A message is shown when
    /// it arrives, and when the sender learns of its reply or its loss.
    fn of_event(event: &Event, trace: &Trace) -> Option<Entry> {
        let header = &trace.header;
        let topic = match &event.what {
            EventKind::Arrived { call, .. }
            | EventKind::Delivered { call, .. }
            | EventKind::Failed { call, .. } => message_topic(call),
            EventKind::Saved { .. } | EventKind::Restored { .. } => "disk",
            EventKind::Crashed { .. } | EventKind::Step { .. } => "test",
            EventKind::Took { .. }
            | EventKind::AskedMembers { .. }
            | EventKind::AnsweredMembers { .. }
            | EventKind::Applied { .. }
            | EventKind::TookSnapshot { .. }
            | EventKind::AppliedSnapshot { .. } => "apply",
            EventKind::Sharded { did: ShardFact::Wrote { .. }, .. } => "writes",
            EventKind::Sharded { .. } => "shards",
            EventKind::Called { .. } | EventKind::Returned { .. } => "client",
            EventKind::Violated { .. } => "violation",
            EventKind::Logged { topic, .. } => last_part(topic),
            // The steps of the test already show the other events, and a message is shown when it
            // arrives.
            _ => return None,
        };
        let (who, _, what) = words::parts_with_contents(event, trace);
        let text = match &event.what {
            EventKind::Arrived { call, .. } => {
                format!("<- {}: {what}", words::sender(call, header))
            }
            EventKind::Delivered { call, .. } => {
                format!("{}<- {}: {what}", client(call, header), words::receiver(call, header))
            }
            EventKind::Failed { call, why } => {
                let (client, receiver) = (client(call, header), words::receiver(call, header));
                let contents = trace.requests.get(&call.number).cloned();
                let request = contents.unwrap_or_else(|| words::request(call));
                format!("{client}x {receiver}: {request}, {}", words::failure(*why))
            }
            EventKind::Called { .. } | EventKind::Returned { .. } => format!("{who}: {what}"),
            _ => what,
        };
        let server = match &event.what {
            EventKind::Logged { server, .. } => server.clone(),
            _ => words::server(event, header).map(|server| header.server_name(server)),
        };
        let at = event.at;
        let client = match (&event.what, event.what.call().and_then(|call| call.from)) {
            (&EventKind::Called { client, .. } | &EventKind::Returned { client, .. }, _)
            | (_, Some(Party::Client(client))) => Some(client),
            _ => None,
        };
        Some(Entry { at, server, topic: String::from(topic), text, key: None, client })
    }

    /// Returns the entry for a line of `log.txt`: `  2.290134 S3 raft::election     votes
    /// [ticker]`.
    pub fn of_log(line: &str) -> Option<Entry> {
        let (seconds, rest) = line.trim_start().split_once(' ')?;
        let at = Duration::try_from_secs_f64(seconds.parse().ok()?).ok()?;
        let (server, rest) = rest.trim_start().split_once(' ')?;
        let server = match server {
            "--" => None,
            server => name_parts(server).map(|_| Some(String::from(server)))?,
        };
        let (topic, rest) = rest.trim_start().split_once(' ')?;
        let (text, _thread) = rest.trim_start().rsplit_once("  [")?;
        let topic = if topic == "cluster" { "test" } else { last_part(topic) };
        let text = text.trim().to_owned();
        Some(Entry { at, server, topic: String::from(topic), text, key: None, client: None })
    }
}

/// The key of each client's open operation, and that of each call.
#[derive(Default)]
struct Keys<'t> {
    of_clients: BTreeMap<usize, &'t str>,
    of_calls: BTreeMap<u64, &'t str>,
}

impl<'t> Keys<'t> {
    /// Takes the next event, and returns its key.
    fn of(&mut self, event: &'t Event) -> Option<&'t str> {
        match &event.what {
            EventKind::Called { client, .. } => {
                let key = event.what.about()?.key()?;
                self.of_clients.insert(*client, key);
                Some(key)
            }
            EventKind::Returned { client, .. } => self.of_clients.remove(client),
            EventKind::Sent { call, .. } => {
                let Party::Client(client) = call.from? else { return None };
                Some(self.of_calls.entry(call.number).or_insert(self.of_clients.get(&client)?))
            }
            what => self.of_calls.get(&what.call()?.number).copied(),
        }
    }
}

/// Returns the numbers of the events that show a violation.
fn evidence(event: &Event) -> &[u64] {
    match &event.what {
        EventKind::Violated { evidence, .. } => evidence,
        _ => &[],
    }
}

/// Returns the last part of a topic: `election` for `raft::election`.
fn last_part(topic: &str) -> &str {
    topic.rsplit("::").next().unwrap_or(topic)
}

/// Returns the name of the client that called. A client has no column of its own.
fn client(call: &Call, header: &Header) -> String {
    if call.sender().is_some() {
        String::new()
    } else {
        format!("{} ", words::sender(call, header))
    }
}

fn message_topic(call: &Call) -> &'static str {
    match &call.fact {
        Some(Fact::AppendEntries { entry_terms, .. }) if entry_terms.is_empty() => "heartbeat",
        _ => "message",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_of_the_log_is_read_without_its_thread() {
        let line = "  2.290134 S3 raft::election     votes for S0 [again]  [ticker/spawn@a.rs:5]";
        let entry = Entry::of_log(line).expect("a line of the log");
        assert_eq!((entry.server, entry.topic.as_str()), (Some(String::from("S3")), "election"));
        assert_eq!(
            (entry.at.as_micros(), entry.text.as_str()),
            (2_290_134, "votes for S0 [again]")
        );
        let step = Entry::of_log("  0.000017 -- cluster            start S0  [test]");
        assert_eq!(step.map(|step| (step.server, step.topic)), Some((None, String::from("test"))));
    }

    #[test]
    fn what_is_no_line_of_the_log_is_none() {
        for line in [
            "",
            "  ",
            "1.2 S3",
            "thread 'x' panicked at a.rs:3:",
            "1e999 S0 raft x  [test]",
            "-1 S0 a b  [test]",
            "1 2 a b  [test]",
            "1 S3 a b",
        ] {
            assert_eq!(Entry::of_log(line), None, "{line:?}");
        }
    }
}
