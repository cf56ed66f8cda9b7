//! Finds the messages of a run that have crossed an event.
//!
//! A message has crossed an event if it happened to the caller or the receiver after the call
//! began, and before the message arrived. A change of members or groups counts wherever it happens.

use std::collections::BTreeMap;
use trace::{Call, EventKind, Fact, ShardFact};

pub const EVENTS: [&str; 5] = ["new term", "second leadership", "restart", "snapshot", "change"];

type Crossed = [bool; EVENTS.len()];

/// A server. The fields that end with `_at` are positions in the run.
#[derive(Default)]
struct Server {
    term: u64,
    last_led: Option<u64>,
    state_bytes: usize,
    new_term_at: usize,
    led_again_at: usize,
    started_at: usize,
    snapshot_at: usize,
}

#[derive(Default)]
struct Run {
    now: usize,
    servers: BTreeMap<usize, Server>,
    configuration: u64,
    changed_at: usize,
    sent_at: BTreeMap<u64, usize>,
    /// What each arrival has crossed. Only its reply shows whether it is granted.
    arrivals: BTreeMap<u64, Crossed>,
    found: BTreeMap<String, Crossed>,
}

/// For each kind of message, the events that any such message has crossed.
pub fn crossings<'e>(events: impl Iterator<Item = &'e EventKind>) -> BTreeMap<String, Crossed> {
    let mut run = Run::default();
    for event in events {
        run.now += 1;
        run.follow_servers(event);
        run.follow_messages(event);
    }
    run.found
}

impl Run {
    fn follow_servers(&mut self, event: &EventKind) {
        let now = self.now;
        match event {
            EventKind::Sent { call } => {
                if let Some((sender, fact)) = call.sender().zip(call.fact.as_ref()) {
                    self.server(sender.server).says(fact, now);
                }
            }
            EventKind::Answered { by, fact: Some(fact), .. } => {
                self.server(by.server).says(fact, now);
            }
            EventKind::Started { server } => self.server(server.server).started_at = now,
            EventKind::Saved { server, state_bytes, snapshot_bytes } => {
                let server = self.server(server.server);
                if *snapshot_bytes > 0 && *state_bytes < server.state_bytes {
                    server.snapshot_at = now;
                }
                server.state_bytes = *state_bytes;
            }
            EventKind::AnsweredMembers { entry: Some(_), .. } => self.changed_at = now,
            EventKind::Sharded { did: ShardFact::Configured { configuration, .. }, .. }
                if *configuration > self.configuration =>
            {
                self.configuration = *configuration;
                self.changed_at = now;
            }
            _ => {}
        }
    }

    fn follow_messages(&mut self, event: &EventKind) {
        match event {
            EventKind::Sent { call } => _ = self.sent_at.insert(call.number, self.now),
            EventKind::Arrived { call, arrival, .. } => {
                self.arrivals.insert(*arrival, self.crossed_by(call));
            }
            EventKind::Answered { call, arrival, fact, .. } => {
                let crossed = self.arrivals.remove(arrival).unwrap_or_default();
                self.add(kind(call, "request", fact.as_ref()), crossed);
            }
            EventKind::Delivered { call, fact } => {
                self.add(kind(call, "reply", fact.as_ref()), self.crossed_by(call));
            }
            _ => {}
        }
    }

    fn server(&mut self, number: usize) -> &mut Server {
        self.servers.entry(number).or_default()
    }

    fn crossed_by(&self, call: &Call) -> Crossed {
        let sent_at = self.sent_at.get(&call.number).copied().unwrap_or(self.now);
        let ends = [call.sender().map(|sender| sender.server), call.to];
        let has_happened = |at: fn(&Server) -> usize| {
            ends.iter().flatten().filter_map(|end| self.servers.get(end)).any(|it| at(it) > sent_at)
        };
        // A receiver that merely adopts the request's own term is routine.
        let own_term = call.fact.as_ref().map_or(0, Fact::term);
        let mut servers = ends.iter().flatten().filter_map(|end| self.servers.get(end));
        [
            servers.any(|it| it.new_term_at > sent_at && it.term > own_term),
            has_happened(|it| it.led_again_at),
            has_happened(|it| it.started_at),
            has_happened(|it| it.snapshot_at),
            self.changed_at > sent_at,
        ]
    }

    fn add(&mut self, kind: String, crossed: Crossed) {
        for (found, is_crossed) in self.found.entry(kind).or_default().iter_mut().zip(crossed) {
            *found |= is_crossed;
        }
    }
}

impl Server {
    fn says(&mut self, fact: &Fact, now: usize) {
        let term = fact.term();
        if term > self.term {
            self.term = term;
            self.new_term_at = now;
        }
        let is_new_leader =
            matches!(fact, Fact::AppendEntries { .. }) && self.last_led < Some(term);
        if is_new_leader && self.last_led.replace(term).is_some() {
            self.led_again_at = now;
        }
    }
}

fn kind(call: &Call, direction: &str, reply: Option<&Fact>) -> String {
    let is_granted = match reply {
        Some(Fact::Vote { granted, .. }) => *granted,
        Some(Fact::Appended { matched, .. }) => *matched,
        Some(Fact::Installed { term }) => call.fact.as_ref().map(Fact::term) == Some(*term),
        _ => return format!("{} {direction}", call.rpc),
    };
    format!("{} {direction}, {}", call.rpc, if is_granted { "granted" } else { "refused" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use trace::Incarnation;

    #[test]
    fn only_an_event_at_an_end_of_a_message_in_flight_is_crossed() {
        let server = |server| Incarnation { server, ..Incarnation::default() };
        let call = Call { number: 1, from: None, to: Some(1), rpc: "Get".into(), fact: None };
        let call = Arc::new(call);
        let events = [
            EventKind::Started { server: server(1) },
            EventKind::Sent { call: call.clone() },
            EventKind::Started { server: server(2) },
            EventKind::Arrived { call: call.clone(), arrival: 1, at_server: server(1) },
            EventKind::Answered { call: call.clone(), arrival: 1, by: server(1), fact: None },
            EventKind::Started { server: server(1) },
            EventKind::Delivered { call, fact: None },
        ];
        let found = crossings(events.iter());
        assert_eq!(found["Get request"], [false; 5]);
        assert_eq!(found["Get reply"], [false, false, true, false, false]);
    }
}
