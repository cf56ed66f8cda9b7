//! Finds the request that a client is waiting for.

use super::names;
use crate::{Finding, sentence};
use course::{SortedMap, SortedSet};
use std::time::Duration;
use trace::file::Header;
use trace::{Event, EventKind, Party, Role};
use viewer::ClusterState;

/// A client that has waited for less time may still get its answer.
const MIN_CLIENT_WAIT: Duration = Duration::from_secs(5);

/// A handler that has run for less time may be just the latest of many retries.
const MIN_HANDLER_TIME: Duration = Duration::from_secs(2);

/// The operations that are in progress.
#[derive(Default)]
pub(super) struct Clients {
    waiting: SortedMap<usize, PendingOperation>,
}

/// An operation of one client.
struct PendingOperation {
    since: Duration,
    /// The number of requests that the client has sent.
    requests: usize,
    /// The servers that it has sent them to.
    asked: SortedSet<usize>,
    last: Option<Request>,
}

/// The last request that the client sent.
struct Request {
    call: u64,
    rpc: String,
    /// The server that the request reached, the time, and the term that this server led, if any.
    arrival: Option<(usize, Duration, Option<u64>)>,
    has_returned: bool,
}

impl Clients {
    pub(super) fn see(&mut self, event: &Event, cluster: &ClusterState) {
        match &event.what {
            EventKind::Called { client, .. } => {
                let (since, asked) = (event.at, SortedSet::new());
                let waiting = PendingOperation { since, requests: 0, asked, last: None };
                self.waiting.insert(*client, waiting);
            }
            EventKind::Returned { client, .. } => drop(self.waiting.remove(client)),
            what => {
                let Some(call) = what.call() else { return };
                let Some(Party::Client(client)) = call.from else { return };
                let Some(waiting) = self.waiting.get_mut(&client) else { return };
                if let EventKind::Sent { .. } = what {
                    waiting.asked.extend(call.to);
                    let (call, rpc) = (call.number, call.rpc.to_string());
                    waiting.requests += 1;
                    waiting.last = Some(Request { call, rpc, arrival: None, has_returned: false });
                }
                if let Some(last) = waiting.last.as_mut().filter(|last| last.call == call.number) {
                    last.see(event, cluster);
                }
            }
        }
    }

    /// Returns a clue about the client that has waited longest. The others are usually waiting for
    /// the same thing.
    pub(super) fn clue(&self, now: Duration, cluster: &ClusterState) -> Option<Finding> {
        let waits = |(_, waiting): &(&usize, &PendingOperation)| {
            now.saturating_sub(waiting.since) >= MIN_CLIENT_WAIT
        };
        let waiting: Vec<_> = self.waiting.iter().filter(waits).collect();
        let (client, longest) = waiting.iter().min_by_key(|(_, waiting)| waiting.since)?;
        let mut clue = longest.clue(**client, now, cluster);
        clue.seen = match waiting.len() - 1 {
            0 => clue.seen,
            1 => sentence!("another-client-waits", seen = clue.seen),
            count => sentence!("other-clients-wait", seen = clue.seen, count),
        };
        Some(clue)
    }
}

impl Request {
    fn see(&mut self, event: &Event, cluster: &ClusterState) {
        match &event.what {
            EventKind::Arrived { at_server, .. } => {
                let server = cluster.servers.get(at_server.server);
                let led = server.filter(|server| server.role == Role::Leader).map(|it| it.term);
                self.arrival = Some((at_server.server, event.at, led));
            }
            EventKind::Answered { .. } | EventKind::Delivered { .. } | EventKind::Failed { .. } => {
                self.has_returned = true;
            }
            _ => {}
        }
    }
}

impl PendingOperation {
    fn clue(&self, client: usize, now: Duration, cluster: &ClusterState) -> Finding {
        let since = self.since;
        match &self.last {
            None => {
                let seen = sentence!("client-sends-nothing", client, since);
                Finding::clue("client-sends-nothing", seen, [])
            }
            Some(Request {
                rpc, arrival: Some((server, at, led)), has_returned: false, ..
            }) if now.saturating_sub(*at) >= MIN_HANDLER_TIME => {
                let known = &cluster.servers[*server];
                let server = cluster.header.server_name(*server);
                let leads = known.role == Role::Leader && Some(known.term) == *led;
                let mut seen =
                    sentence!("handler-runs", client, server = &server, rpc, since = *at);
                if let Some(term) = led.filter(|_| !leads) {
                    seen = sentence!("handler-must-give-up", seen, server, term);
                }
                Finding::clue("handler-stuck", seen, [])
            }
            Some(Request { rpc, .. }) => {
                let servers = names(self.asked.iter().copied(), &cluster.header);
                let count = self.requests;
                let seen = sentence!("no-reply-accepted", client, count, servers, since, rpc);
                Finding::clue("no-reply-accepted", seen, [])
            }
        }
    }
}

/// Describes the last server that lost its leadership without a crash, if it is still up.
pub(super) fn deposed_leader(events: &[Event], header: &Header) -> Option<Finding> {
    let (mut cluster, mut last) = (ClusterState::new(header), None);
    for event in events {
        for (server, before) in cluster.see(event).changed {
            let now = &cluster.servers[server];
            if before.role == Role::Leader && now.role != Role::Leader && now.term > before.term {
                last = Some((server, before.term, event.at));
            }
        }
    }
    let (server, term, at) = last.filter(|(server, ..)| cluster.servers[*server].is_up)?;
    let seen = sentence!("leader-was-deposed", server = header.server_name(server), term, at);
    let mistakes = ["submit-never-gives-up", "submit-registered-late"];
    Some(Finding::hunch("deposed-leader-waits", seen, mistakes))
}
