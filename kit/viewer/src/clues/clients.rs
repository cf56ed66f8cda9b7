//! Finds the request that a client is waiting for.

use super::{Clue, ClueId, seconds};
use crate::cluster::ShownCluster;
use std::collections::BTreeMap;
use std::time::Duration;
use trace::{Event, Party, Role, What};

/// A client that has waited for less time may still get its answer.
const WAITS: Duration = Duration::from_secs(5);

/// The operations that are in progress.
#[derive(Default)]
pub(super) struct Clients {
    waiting: BTreeMap<usize, Waiting>,
}

/// An operation of one client.
struct Waiting {
    since: Duration,
    /// The number of requests that the client has sent.
    requests: usize,
    last: Option<Request>,
}

/// The last request that the client sent.
struct Request {
    call: u64,
    rpc: String,
    /// The server that the request reached, the time, and the term that this server led, if any.
    with: Option<(usize, Duration, Option<u64>)>,
    is_over: bool,
}

impl Clients {
    pub(super) fn see(&mut self, event: &Event, cluster: &ShownCluster) {
        match &event.what {
            What::Called { client, .. } => {
                let waiting = Waiting { since: event.at, requests: 0, last: None };
                self.waiting.insert(*client, waiting);
            }
            What::Returned { client, .. } => drop(self.waiting.remove(client)),
            what => {
                let Some(call) = what.call() else { return };
                let Some(Party::Client(client)) = call.from else { return };
                let Some(waiting) = self.waiting.get_mut(&client) else { return };
                if let What::Sent { .. } = what {
                    let (call, rpc) = (call.number, call.rpc.to_string());
                    waiting.requests += 1;
                    waiting.last = Some(Request { call, rpc, with: None, is_over: false });
                }
                if let Some(last) = waiting.last.as_mut().filter(|last| last.call == call.number) {
                    last.see(event, cluster);
                }
            }
        }
    }

    /// Returns a clue about the client that has waited longest. The others are usually waiting for
    /// the same thing.
    pub(super) fn clue(&self, now: Duration, cluster: &ShownCluster) -> Option<Clue> {
        let waits = |(_, waiting): &(&usize, &Waiting)| now.saturating_sub(waiting.since) >= WAITS;
        let waiting: Vec<_> = self.waiting.iter().filter(waits).collect();
        let (client, longest) = waiting.iter().min_by_key(|(_, waiting)| waiting.since)?;
        let others = match waiting.len() - 1 {
            0 => String::new(),
            1 => String::from("; another client is waiting too"),
            count => format!("; {count} other clients are waiting too"),
        };
        let Clue { id, text } = longest.clue(cluster);
        Some(Clue::new(id, format!("client {client} {text}{others}")))
    }
}

impl Request {
    fn see(&mut self, event: &Event, cluster: &ShownCluster) {
        match &event.what {
            What::Arrived { at_server, .. } => {
                let server = cluster.servers.get(at_server.server);
                let led = server.filter(|server| server.role == Role::Leader).map(|it| it.term);
                self.with = Some((at_server.server, event.at, led));
            }
            What::Answered { .. } | What::Delivered { .. } | What::Failed { .. } => {
                self.is_over = true;
            }
            _ => {}
        }
    }
}

impl Waiting {
    fn clue(&self, cluster: &ShownCluster) -> Clue {
        let since = seconds(self.since);
        match &self.last {
            None => {
                Clue::new(ClueId::ClientSendsNothing, format!("has sent no request since {since}"))
            }
            Some(Request { rpc, with: Some((server, at, led)), is_over: false, .. }) => {
                let (name, known) =
                    (cluster.header.server_name(*server), &cluster.servers[*server]);
                let leads = known.role == Role::Leader && Some(known.term) == *led;
                let lost = match led {
                    Some(term) if !leads => format!("; {name} no longer leads term {term}"),
                    _ => String::new(),
                };
                Clue::new(
                    ClueId::HandlerStuck,
                    format!(
                        "is waiting for {name}: the handler of {rpc} has been running since {}{lost}",
                        seconds(*at)
                    ),
                )
            }
            Some(Request { rpc, .. }) => Clue::new(
                ClueId::NoReplyAccepted,
                format!(
                    "has sent {} requests since {since}, the last to {rpc}, but has accepted no reply",
                    self.requests
                ),
            ),
        }
    }
}
