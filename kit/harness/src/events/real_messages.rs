//! The messages behind the facts. The rules see only facts, which the solution's own functions
//! make, and a wrong fact can fail a correct Raft. So a violation shows the real messages of its
//! evidence, and names these functions.

use std::collections::VecDeque;
use std::sync::Arc;
use trace::file::Header;
use trace::{Call, Event, EventKind, Fact};

/// The number of events of messages that are remembered, if the network describes the messages.
const REMEMBERED: usize = 5_000;

/// The last messages of the evidence decide, and a report has room for this many.
const SHOWN: usize = 2;

pub(super) struct RealMessages {
    header: Header,
    recent: VecDeque<Sighting>,
    /// Whether the network describes messages. If not, only the last one is remembered.
    are_described: bool,
}

/// An event of a message that has a fact.
struct Sighting {
    event: u64,
    call: Arc<Call>,
    /// The fact of the reply, or `None` if the message is the request.
    reply: Option<Fact>,
    denies: bool,
    /// Only the event in which the message is sent has them.
    contents: Option<String>,
}

impl Sighting {
    /// A request that arrives twice may get two replies, so their facts must agree too.
    fn is_of_same_message(&self, other: &Sighting) -> bool {
        self.call.number == other.call.number && self.reply == other.reply
    }
}

impl RealMessages {
    pub(super) fn new(header: Header) -> RealMessages {
        RealMessages { header, recent: VecDeque::new(), are_described: false }
    }

    pub(super) fn see(&mut self, event: &Event) {
        let (call, reply) = match &event.what {
            EventKind::Sent { call, .. } | EventKind::Arrived { call, .. } => (call, None),
            EventKind::Answered { call, fact: Some(fact), .. }
            | EventKind::Delivered { call, fact: Some(fact), .. } => (call, Some(fact.clone())),
            _ => return,
        };
        if call.fact.is_none() {
            return;
        }
        self.are_described |= event.what.contents().is_some();
        if self.recent.len() >= if self.are_described { REMEMBERED } else { 1 } {
            self.recent.pop_front();
        }
        self.recent.push_back(Sighting {
            event: event.number,
            call: call.clone(),
            reply,
            denies: event.what.denies(),
            contents: event.what.contents().map(String::from),
        });
    }

    /// Returns the lines about the messages among these events. Each begins with a line break.
    pub(super) fn behind(&self, evidence: &[u64]) -> String {
        let is_evidence = |it: &&Sighting| evidence.contains(&it.event);
        let sightings: Vec<&Sighting> = self.recent.iter().filter(is_evidence).collect();
        let last = &sightings[sightings.len().saturating_sub(SHOWN)..];
        last.iter().map(|sighting| self.lines(sighting)).collect()
    }

    fn lines(&self, sighting: &Sighting) -> String {
        let Sighting { call, reply, denies, .. } = sighting;
        let (sender, message, function) = match (reply, denies) {
            (None, _) => (call.sender().map(|it| it.server), "request", "`fact`"),
            (Some(_), false) => (call.to, "reply", "`reply_fact`"),
            (Some(_), true) => (call.to, "reply", "`denies_previous_entry`"),
        };
        let sender = sender.map_or(String::from("a client"), |it| self.header.server_name(it));
        let source =
            format!("\nthe test saw {sender}'s {message} through {function} of {}", call.rpc);
        let earlier = self.recent.iter().filter(|it| it.event <= sighting.event);
        let mut same = earlier.filter(|it| it.is_of_same_message(sighting)).rev();
        match same.find_map(|it| it.contents.as_ref()) {
            Some(contents) => format!("{source}:\n  {contents}"),
            None => source,
        }
    }
}

#[test]
fn the_last_messages_of_the_evidence_are_shown_with_their_functions() {
    let trace = trace_text::trace(
        "not started\nS0 -> S1 AppendEntries t1 [1] matched unsaved\n\
         S0 -> S1 AppendEntries t1 after 1(t1) denied unsaved",
    );
    let mut messages = RealMessages::new(trace.header.clone());
    for mut event in trace.events {
        if let EventKind::Sent { contents, .. } | EventKind::Answered { contents, .. } =
            &mut event.what
        {
            *contents = Some(format!("contents {}", event.number));
        }
        messages.see(&event);
    }
    let expected = [
        "",
        "the test saw S1's reply through `reply_fact` of Raft.AppendEntries:",
        "  contents 3",
        "the test saw S1's reply through `denies_previous_entry` of Raft.AppendEntries:",
        "  contents 7",
    ];
    assert_eq!(messages.behind(&[1, 4, 7]), expected.join("\n"));
    let request = "\nthe test saw S0's request through `fact` of Raft.AppendEntries:\n  contents 5";
    assert_eq!(messages.behind(&[6]), request);
}
