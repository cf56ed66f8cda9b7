//! Derives the state of a test's servers from its events, one event at a time. Groups are
//! independent: each has its own terms, votes and logs.

mod causes;
mod clients;
mod moves;
mod server_updates;
mod snapshots;
mod truncated_start;

use crate::shards::Shards;
use clients::Clients;
use course::{SortedMap, sorted};
use std::collections::BTreeMap;
use trace::file::Header;
use trace::{Append, Entries as _, Event, EventKind, Fact, Incarnation, Role, Server};
use truncated_start::KnownStatus;

/// A larger term or index comes from a subtraction that went below 0, and is ignored.
const MAX_TERM_OR_INDEX: u64 = u64::MAX / 4;

/// What is known about all servers, and which events showed it.
#[derive(Debug, Clone, Default)]
pub struct ClusterState {
    pub header: Header,
    pub servers: Vec<Server>,
    since: Vec<LastEvents>,
    /// For each server: the first server of its group. Messages number the servers from there.
    first: Vec<usize>,
    /// The steps of each call, by the call's number.
    calls: SortedMap<u64, CallEvents>,
    /// By the first server of the group, and the index: the events in which leaders accepted a
    /// command for this index, and those in which servers applied it.
    entries: BTreeMap<(usize, u64), Vec<u64>>,
    clients: Clients,
    /// The groups of a sharded service, and their shards.
    pub shards: Shards,
    /// The members from each of these entries on, by its index and term.
    pub members: BTreeMap<(u64, u64), Vec<usize>>,
    /// The last term of each snapshot that has arrived, by its receiver and its last index.
    snapshot_terms: SortedMap<(usize, u64), u64>,
    /// The members that a server was last asked for.
    asked: Vec<usize>,
    /// The last message from one group to another: the event in which a request arrived or a reply
    /// was delivered. The key contains the first server of each group, with the receiving group
    /// first.
    told: SortedMap<(usize, usize), u64>,
    /// The servers that the current event has changed so far, as they were before it.
    changed: Vec<(usize, Server)>,
    /// Whether the beginning of the run is missing. `None` before the first event.
    lacks_beginning: Option<bool>,
}

/// The effects of an event.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct EventEffects {
    /// The servers that changed, as they were before the event.
    pub changed: Vec<(usize, Server)>,
    /// The numbers of the earlier events that this event follows from directly.
    pub causes: Vec<u64>,
    /// Whether the event reports something new about a group's shards, which no server of the group
    /// has reported before.
    pub moves_shards: bool,
}

/// The events that brought a server to its current state. 0 stands for none.
#[derive(Debug, Clone, Default)]
struct LastEvents {
    /// Whether this is not the server's first incarnation.
    has_restarted: bool,
    /// The server started or crashed.
    up: u64,
    /// Its term or its role changed.
    role: u64,
    vote: u64,
    log: u64,
    commit: u64,
    saved: u64,
    /// The server accepted a message from a leader.
    heard: u64,
    /// The last index of the last AppendEntries that this incarnation accepted.
    accepted_up_to: Option<u64>,
    /// The server refused a vote or entries.
    refused: u64,
    /// The replies that the server's next action may follow from: the votes that a candidate was
    /// granted or refused, or the last acknowledgement to a leader.
    replies: Vec<u64>,
    known_status: KnownStatus,
    /// Whether this incarnation has reported its term.
    has_said: bool,
    /// Whether this incarnation has received any request or reply.
    has_received: bool,
}

/// The events of one call.
#[derive(Debug, Clone, Default)]
struct CallEvents {
    sent: u64,
    /// By the number of the arrival, because a request may arrive twice.
    arrived: Vec<(u64, u64)>,
    /// The first reply, because the caller never gets a later one.
    answered: u64,
}

impl ClusterState {
    /// Creates the cluster of a trace, before its first event.
    pub fn new(header: &Header) -> ClusterState {
        let count = header.servers;
        let server = Server { matched: vec![0; count], next: vec![0; count], ..Server::default() };
        let groups = header.all_groups().into_iter();
        ClusterState {
            servers: vec![server; count],
            since: vec![LastEvents::default(); count],
            first: groups.flat_map(|(_, servers)| vec![servers.start; servers.len()]).collect(),
            shards: Shards::new(header),
            header: header.clone(),
            ..ClusterState::default()
        }
    }

    /// Handles the next event. Ignores servers that the cluster does not have.
    pub fn see(&mut self, event: &Event) -> EventEffects {
        if event.what.server().is_some_and(|server| server >= self.servers.len()) {
            return EventEffects::default();
        }
        let mut causes = self.causes(event);
        causes.retain(|cause| *cause > 0);
        sorted::sort(&mut causes);
        causes.dedup();
        self.record_call(event);
        self.clients.see(event);
        let moves_shards = self.shards.see(event);
        self.record_group_message(event);
        self.infer_from(event);
        self.record_silent_election(event);
        self.record_changes(event);
        self.record_snapshot(event);
        self.record_members(event);
        let changed = std::mem::take(&mut self.changed);
        for (server, before) in &changed {
            self.since[*server].note(before, &self.servers[*server], event.number);
        }
        if let EventKind::Took { server, index, .. } | EventKind::Applied { server, index } =
            event.what
        {
            let entry = (self.first[server.server], index);
            self.entries.entry(entry).or_default().push(event.number);
        }
        EventEffects { changed, causes, moves_shards }
    }

    fn record_call(&mut self, event: &Event) {
        let Some(call) = event.what.call() else { return };
        let steps = self.calls.entry(call.number).or_default();
        match event.what {
            EventKind::Sent { .. } => steps.sent = event.number,
            EventKind::Arrived { arrival, .. } => steps.arrived.push((arrival, event.number)),
            EventKind::Answered { .. } if steps.answered == 0 => steps.answered = event.number,
            _ => {}
        }
    }

    /// If the term of a server rises although the server has never received a message, it has begun
    /// an election. A single server sends no request that would show this.
    fn record_silent_election(&mut self, event: &Event) {
        let Some(server) = event.what.incarnation().and_then(|by| self.of(by)) else { return };
        let since = &mut self.since[server];
        match event.what {
            EventKind::Arrived { .. } | EventKind::Delivered { .. } => since.has_received = true,
            EventKind::Said { term, leads: false, .. } => {
                let is_alone = std::mem::replace(&mut since.has_said, true) && !since.has_received;
                if is_alone
                    && self.lacks_beginning != Some(true)
                    && term > self.servers[server].term
                {
                    self.change(server, |known| {
                        known.observe_term(term);
                        known.role = Role::Candidate;
                    });
                }
            }
            _ => {}
        }
    }

    fn record_changes(&mut self, event: &Event) {
        match event.what {
            EventKind::Started { server } => self.on_started(server, event.number),
            EventKind::Connected { server } => self.change(server, |it| it.is_connected = true),
            EventKind::Disconnected { server } => self.change(server, |it| it.is_connected = false),
            _ => {}
        }
        let Some(server) = event.what.incarnation().and_then(|it| self.of(it)) else { return };
        match &event.what {
            EventKind::Sent { call, .. } => {
                if let Some(fact) = plausible_fact(&call.fact) {
                    self.change(server, |it| {
                        server_updates::on_request_sent(it, fact, server, call.to)
                    });
                }
            }
            EventKind::Answered { call, arrival, fact, .. } => {
                if let (Some(request), Some(reply)) =
                    (plausible_fact(&call.fact), plausible_fact(fact))
                {
                    let arrived = self.calls[&call.number].arrival(*arrival);
                    self.on_answered(server, request, reply, (arrived, event.number));
                }
            }
            EventKind::Delivered { call, fact, .. } => {
                if let (Some(request), Some(reply)) =
                    (plausible_fact(&call.fact), plausible_fact(fact))
                {
                    self.on_delivered(server, request, reply, (call.to, event.number));
                }
            }
            what if what.call().is_none() => {
                self.change(server, |it| server_updates::on_local_event(it, what))
            }
            _ => {}
        }
    }

    /// Notes which entries change the members, and the members that the server's log names last.
    fn record_members(&mut self, event: &Event) {
        match &event.what {
            EventKind::AskedMembers { members, .. } => self.asked.clone_from(members),
            EventKind::AnsweredMembers { entry: Some(entry), .. } => {
                self.members.insert(*entry, self.asked.clone());
            }
            _ => {}
        }
        let Some(server) = event.what.server().filter(|_| !self.members.is_empty()) else { return };
        let log = &self.servers[server].log;
        let is_there = |((index, term), _): &(&(u64, u64), &Vec<usize>)| {
            *index <= log.last() && log.term_at(*index).is_none_or(|it| it == *term)
        };
        let members = self.members.iter().rfind(is_there).map(|(_, members)| members.clone());
        self.change(server, |it| it.members = members.unwrap_or_default());
    }

    /// Changes a server, and notes how it was before the event.
    fn change<T>(&mut self, server: usize, how: impl FnOnce(&mut Server) -> T) -> T {
        let it = &mut self.servers[server];
        let before = it.clone();
        let result = how(it);
        if before != *it && self.changed.iter().all(|(other, _)| *other != server) {
            self.changed.push((server, before));
        }
        result
    }

    /// Returns the server of this incarnation, if the incarnation is up. What other incarnations
    /// say is ignored.
    fn of(&self, it: Incarnation) -> Option<usize> {
        self.servers.get(it.server).filter(|server| server.is(it)).map(|_| it.server)
    }

    fn on_started(&mut self, it: Incarnation, event: u64) {
        let since = &mut self.since[it.server];
        since.has_restarted = since.up > 0;
        // The server starts as a follower, and does not know any committed entry.
        (since.role, since.commit) = (event, event);
        since.replies.clear();
        since.accepted_up_to = None;
        since.has_said = false;
        since.has_received = false;
        let persistence = self.header.persistence;
        self.change(it.server, |server| server.start_incarnation(it.number, persistence));
    }

    /// Called when a server has answered a request. The events are those of the arrival and of the
    /// answer.
    fn on_answered(&mut self, server: usize, request: &Fact, reply: &Fact, events: (u64, u64)) {
        let (first, (arrived, event)) = (self.first[server], events);
        let accepted =
            self.change(server, |it| server_updates::on_reply_sent(it, request, reply, first));
        // A request that arrived before the log changed may also have been refused before that.
        if matches!(reply, Fact::Appended { matched: false, .. })
            && reply.term() == request.term()
            && arrived > self.since[server].log
        {
            let shown = self.since[server].accepted_up_to;
            self.change(server, |it| server_updates::on_missing_previous_entry(it, request, shown));
        }
        let since = &mut self.since[server];
        if accepted && !matches!(reply, Fact::Appended { matched: false, .. }) {
            since.accepted_up_to = Append::of(request).map(|append| append.last());
        }
        match reply {
            Fact::Vote { granted: false, .. } | Fact::Appended { matched: false, .. } => {
                since.refused = event;
            }
            _ if accepted => since.heard = event,
            _ => {}
        }
    }

    /// Called when a server learns the reply of a peer, in this event.
    fn on_delivered(
        &mut self,
        server: usize,
        request: &Fact,
        reply: &Fact,
        (peer, event): (Option<usize>, u64),
    ) {
        if request.term() != self.servers[server].term {
            return;
        }
        match (request, reply, peer) {
            // Refusals are included, because a candidate that counts one by mistake may become
            // leader.
            (Fact::RequestVote { .. }, Fact::Vote { .. }, _) => {
                self.since[server].replies.push(event);
            }
            (_, Fact::Appended { matched: true, .. } | Fact::Installed { .. }, Some(peer)) => {
                self.since[server].replies = vec![event];
                self.change(server, |it| server_updates::on_acknowledged(it, request, peer));
            }
            _ => {}
        }
    }
}

impl CallEvents {
    /// Returns the event of an arrival, given the arrival's number, or 0 if it is unknown.
    fn arrival(&self, number: u64) -> u64 {
        let arrived = self.arrived.iter().find(|(arrival, _)| *arrival == number);
        arrived.map_or(0, |(_, event)| *event)
    }
}

impl LastEvents {
    /// Notes what this event has changed.
    fn note(&mut self, before: &Server, now: &Server, event: u64) {
        let is_new_term = before.term != now.term;
        let changes = [
            (&mut self.up, before.is_up != now.is_up),
            (&mut self.role, is_new_term || before.role != now.role),
            (&mut self.vote, before.vote != now.vote && now.vote.is_some()),
            (&mut self.log, before.log != now.log),
            (&mut self.commit, before.commit != now.commit),
            (&mut self.saved, before.saved != now.saved),
        ];
        for (since, _) in changes.into_iter().filter(|(_, is_changed)| *is_changed) {
            *since = event;
        }
        if is_new_term {
            self.replies.clear();
        }
    }
}

/// Returns the fact if its numbers can be terms and indexes.
fn plausible_fact(fact: &Option<Fact>) -> Option<&Fact> {
    fact.as_ref().filter(|fact| fact.largest() <= MAX_TERM_OR_INDEX)
}
