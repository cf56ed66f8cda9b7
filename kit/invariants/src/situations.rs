//! Recognizes from the events which situations a run reached ([`course::Situation`]).
//!
//! A situation counts only if the events show it. Most events of a run are heartbeats and their
//! answers, so the code looks at only a few of their fields.

mod clients;
mod cluster_state;
mod delivery;
mod elections;
mod replication;
mod snapshots;
#[cfg(test)]
mod tests;

use clients::Clients;
use cluster_state::ClusterState;
use course::{Reached, Situation};
use delivery::Delivery;
use elections::Elections;
use replication::Replication;
use snapshots::Snapshots;
use trace::{Append, Call, Event, EventKind, Fact, Incarnation};

/// Watches the events of one cluster.
#[derive(Debug, Default)]
pub struct Situations {
    known: ClusterState,
    elections: Elections,
    replication: Replication,
    delivery: Delivery,
    snapshots: Snapshots,
    clients: Clients,
}

impl Situations {
    /// Creates a watcher for a cluster of `servers` servers.
    pub fn new(servers: usize) -> Situations {
        Situations { known: ClusterState::new(servers), ..Situations::default() }
    }

    /// Returns the situations that were reached so far.
    pub fn reached(&self) -> Reached {
        self.known.reached
    }

    /// Handles the next event of the stream. An event about a server that the cluster does not have
    /// is ignored.
    pub fn see(&mut self, event: &Event) {
        if event.what.server().is_some_and(|server| server >= self.known.servers.len()) {
            return;
        }
        match &event.what {
            EventKind::Sent { call, .. } => {
                self.known.number = self.known.number.max(call.number);
                self.on_sent(call);
            }
            EventKind::Planned { call, duplicate: Some(_), .. } => {
                self.delivery.on_duplicated(call)
            }
            EventKind::Arrived { call, arrival, at_server } => {
                self.on_arrived(call, *arrival, *at_server);
            }
            EventKind::Answered { call, arrival, by, fact, .. } => {
                if let Some(fact) = fact.as_ref().filter(|_| !call.is_to_itself()) {
                    self.on_answered(call, *by, fact);
                }
                if call.sender().is_none() {
                    self.clients.on_answered(*arrival, &mut self.known);
                }
            }
            EventKind::Delivered { call, fact: Some(reply), .. } if !call.is_to_itself() => {
                self.on_delivered(call, reply);
            }
            EventKind::Failed { call, why } => clients::on_failed(call, *why, &mut self.known),
            EventKind::Called { client, .. } | EventKind::Returned { client, .. } => {
                self.clients.on_operation_boundary(*client);
            }
            other => self.server(other),
        }
    }

    /// Handles the events of a server that are not about messages.
    fn server(&mut self, what: &EventKind) {
        let known = &mut self.known;
        match *what {
            EventKind::Started { server } => {
                self.elections.on_started(server.server, known);
                known.on_started(server);
            }
            EventKind::Crashed { server } => known.on_crashed(server),
            EventKind::Saved { server, state_bytes, snapshot_bytes } if known.is_up(server) => {
                known.servers[server.server].saved = (state_bytes, snapshot_bytes);
            }
            EventKind::Took { server, index, term } => {
                known.record_entry(server.server, index, term)
            }
            EventKind::Said { server, term, leads } if known.is_up(server) => {
                known.observe_term(server.server, term);
                if leads {
                    known.become_leader(server.server, term);
                }
            }
            EventKind::TookSnapshot { server, index } => {
                known.on_snapshot_taken(server.server, index)
            }
            EventKind::Restored { server, index } => {
                known.record_commit(server.server, index);
                known.on_snapshot_taken(server.server, index);
            }
            _ => {}
        }
    }

    fn on_sent(&mut self, call: &Call) {
        let (Some(by), Some(fact)) = (call.sender(), &call.fact) else { return };
        let (known, term) = (&mut self.known, fact.term());
        if !known.is_up(by) || call.is_to_itself() {
            return;
        }
        known.observe_term(by.server, term);
        match fact {
            Fact::RequestVote { .. } => self.elections.on_candidacy(by, term, known),
            Fact::AppendEntries { .. } | Fact::InstallSnapshot { .. } => {
                if known.latest_leader > term {
                    known.reached.add(Situation::TwoLeaders);
                }
                known.become_leader(by.server, term);
                if let Some(append) = Append::of(fact) {
                    replication::on_sent(by.server, &append, known);
                }
            }
            _ => {}
        }
    }

    fn on_arrived(&mut self, call: &Call, arrival: u64, at: Incarnation) {
        if call.is_to_itself() {
            return;
        }
        self.delivery.on_arrived(call, at.server, &mut self.known);
        match &call.fact {
            None => self.clients.on_arrived(call, arrival, at, &mut self.known),
            Some(Fact::RequestVote { term, .. }) => {
                self.elections.on_vote_requested(call, at, *term, &mut self.known);
            }
            Some(fact @ (Fact::AppendEntries { .. } | Fact::InstallSnapshot { .. })) => {
                self.snapshots.on_arrived(call, fact, at.server, &mut self.known);
            }
            _ => {}
        }
    }

    fn on_answered(&mut self, call: &Call, by: Incarnation, reply: &Fact) {
        let known = &mut self.known;
        let Some(request) = call.fact.as_ref().filter(|_| known.is_up(by)) else { return };
        known.observe_term(by.server, reply.term());
        match (request, reply) {
            (Fact::RequestVote { term, .. }, Fact::Vote { granted: true, .. }) => {
                if let Some(candidate) = call.sender() {
                    self.elections.on_granted(by, candidate.server, *term);
                }
            }
            (
                Fact::RequestVote { term, last_index, last_term, .. },
                Fact::Vote { granted: false, term: own },
            ) if own == term && call.sender().is_some() => {
                self.elections.on_refused(by.server, *term, (*last_term, *last_index), known);
            }
            (Fact::AppendEntries { term, .. }, Fact::Appended { term: own, matched }) => {
                let Some(append) = Append::of(request) else { return };
                if *matched {
                    known.on_acknowledged(by.server, &append);
                } else if own == term {
                    self.replication.on_refused(by.server, &append, known);
                }
            }
            (
                Fact::InstallSnapshot { term, last_index, last_term, .. },
                Fact::Installed { term: own },
            ) if own == term => known.on_installed(by.server, *last_index, *last_term),
            _ => {}
        }
    }

    fn on_delivered(&mut self, call: &Call, reply: &Fact) {
        let (Some(to), Some(request)) = (call.sender(), &call.fact) else { return };
        let known = &mut self.known;
        if !known.is_up(to) {
            return;
        }
        let is_late = request.term() < known.servers[to.server].term;
        match reply {
            Fact::Vote { granted: true, .. } if is_late => known.reached.add(Situation::LateVotes),
            Fact::Appended { .. } | Fact::Installed { .. } if is_late => {
                known.reached.add(Situation::LateReplies);
            }
            Fact::Appended { matched: true, .. } => {
                replication::on_delivered(call, to.server, known);
            }
            _ => {}
        }
    }
}
