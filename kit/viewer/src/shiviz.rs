//! Writes a trace as a log that ShiViz draws (<https://bestchai.bitbucket.io/shiviz/>). Each event
//! has a line of text, and a line with its host and its vector clock. The first line of the file is
//! the pattern that reads the events. The second line is empty, because it would be the pattern
//! that separates several runs.
//!
//! A host is a server, a client or the test. Its clock counts its events. A message carries the
//! clock of the event in which it was sent.

use crate::words;
use std::collections::BTreeMap;
use std::fmt::Write;
use trace::file::{Header, Trace};
use trace::{Event, EventKind};

/// The first two lines.
const PATTERNS: &str = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n";

/// A vector clock: for each host, the number of its events that are known.
type Clock = BTreeMap<String, u64>;

/// Returns the log. A call has up to four events: its request is sent and arrives, and its reply is
/// sent and delivered.
pub fn log(trace: &Trace) -> String {
    let mut clocks: BTreeMap<String, Clock> = BTreeMap::new();
    // By the number of the call: the clock of its request, and of its reply.
    let mut requests: BTreeMap<u64, Clock> = BTreeMap::new();
    let mut replies: BTreeMap<u64, Clock> = BTreeMap::new();
    let mut text = String::from(PATTERNS);
    for event in &trace.events {
        if matches!(
            event.what,
            EventKind::Planned { .. } | EventKind::Said { .. } | EventKind::Saved { .. }
        ) {
            continue;
        }
        let host = host(event, &trace.header);
        let known = match &event.what {
            EventKind::Arrived { call, .. } => requests.get(&call.number),
            EventKind::Delivered { call, .. } => replies.get(&call.number),
            _ => None,
        };
        let clock = clocks.entry(host.clone()).or_default();
        for (other, count) in known.into_iter().flatten() {
            let mine = clock.entry(other.clone()).or_default();
            *mine = (*mine).max(*count);
        }
        *clock.entry(host.clone()).or_default() += 1;
        match &event.what {
            EventKind::Sent { call } => drop(requests.insert(call.number, clock.clone())),
            EventKind::Answered { call, .. } => drop(replies.insert(call.number, clock.clone())),
            _ => {}
        }
        let clock = serde_json::to_string(&clock).expect("cannot serialize the clock");
        let line = words::line(event, &trace.header).replace(['\n', '\r'], " ");
        let _ = writeln!(text, "{:.4} {line}\n{host} {clock}", event.at.as_secs_f64());
    }
    text
}

/// Returns the host as one word, because ShiViz cannot read names with spaces.
fn host(event: &Event, header: &Header) -> String {
    match words::actor_name(event, header).as_str() {
        "--" => String::from("test"),
        who => who.replace(' ', "-"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_brings_the_clock_of_the_one_who_gave_it() {
        let steps = "S2 -> S0 RequestVote t4 granted\n-- connect S0";
        let log = log(&trace_text::trace(&format!("not started\nno persistence\n{steps}")));
        let clocks: Vec<&str> = log.lines().skip(3).step_by(2).collect();
        assert_eq!(
            clocks,
            [
                r#"S2 {"S2":1}"#,
                r#"S0 {"S0":1,"S2":1}"#,
                r#"S0 {"S0":2,"S2":1}"#,
                r#"S2 {"S0":2,"S2":2}"#,
                r#"test {"test":1}"#,
            ]
        );
        let beginning = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n\
                         0.0010 S2 -> S0  RequestVote t4, empty log\n";
        assert!(log.starts_with(beginning), "{log}");
    }
}
