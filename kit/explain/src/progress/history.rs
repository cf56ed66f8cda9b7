//! What one group has done, from the last gap in the events until the failure.

use super::exchange::{self, Exchange};
use super::waits::{Wait, Waits};
use crate::{Finding, Sentence, sentence};
use course::StepKind;
use std::ops::Range;
use std::time::Duration;
use trace::file::Trace;
use trace::{Append, Entries as _, Event, EventKind, Role, Server};
use viewer::gaps::{complete_from, is_whole};
use viewer::{ClusterState, steps, words};

pub(super) struct History<'t> {
    trace: &'t Trace,
    /// No event is missing among these. The last one is the failure.
    pub events: &'t [Event],
    pub group: Range<usize>,
    pub exchanges: Vec<Exchange<'t>>,
    pub waits: Waits<'t>,
    /// All servers at the failure, as the events show them.
    pub servers: Vec<Server>,
    /// Whether a leader's request to a peer, or the reply to it, has no fact.
    lacks_leaders_facts: bool,
}

impl<'t> History<'t> {
    pub(super) fn of(trace: &'t Trace, all: &'t [Event], group: Range<usize>) -> History<'t> {
        let is_own = |event: &&Event| event.what.server().is_none_or(|it| group.contains(&it));
        let (earlier, events) = all.split_at(complete_from(all));
        let mut cluster = ClusterState::new(&trace.header);
        for event in earlier.iter().filter(is_own) {
            cluster.see(event);
        }
        // Only the tests of Raft itself record what they start, and what is applied.
        let sees_services =
            is_whole(all) && events.iter().any(|it| matches!(it.what, EventKind::Took { .. }));
        let mut waits = Waits::new(group.clone().filter(|_| sees_services).collect(), events[0].at);
        let mut lacks_leaders_facts = false;
        for event in events.iter().filter(is_own) {
            cluster.see(event);
            lacks_leaders_facts |= lacks_leaders_fact(event, &cluster.servers, &group);
            waits.see(event, &cluster.servers, group.clone());
        }
        let exchanges = exchange::all(events, &group);
        let servers = cluster.servers;
        History { trace, events, group, exchanges, waits, servers, lacks_leaders_facts }
    }

    /// Whether the events can tell this kind of wait. Without facts, a follower always seems to
    /// wait for a request.
    pub(crate) fn can_tell(&self, wait: Wait) -> bool {
        !self.lacks_leaders_facts || matches!(wait, Wait::Leader | Wait::Commit | Wait::Apply)
    }

    pub(super) fn now(&self) -> Duration {
        self.events.last().map_or(Duration::ZERO, |event| event.at)
    }

    /// Whether events are missing before the first one.
    pub(crate) fn follows_gap(&self) -> bool {
        self.events[0].number > 1
    }

    pub(super) fn name(&self, server: usize) -> String {
        self.trace.header.server_name(server)
    }

    /// When the test last changed a server or the network.
    pub(crate) fn last_fault(&self) -> Duration {
        let is_fault = |event: &&Event| match event.what {
            EventKind::Started { .. }
            | EventKind::Crashed { .. }
            | EventKind::Connected { .. }
            | EventKind::Disconnected { .. } => true,
            _ => steps::kind(event).and_then(steps::network_state).is_some(),
        };
        self.events.iter().rfind(is_fault).unwrap_or(&self.events[0]).at
    }

    fn open_agreement(&self) -> Option<&Event> {
        let kinds = self.events.iter().rev().map(|event| (event, steps::kind(event)));
        let mut open = kinds.take_while(|(_, kind)| *kind != Some(StepKind::Agreed));
        open.find(|(_, kind)| *kind == Some(StepKind::AwaitAgreement)).map(|(event, _)| event)
    }

    pub(crate) fn awaits_agreement(&self) -> bool {
        self.open_agreement().is_some()
    }

    /// When the test began to wait for its last agreement, or else its last fault.
    pub(crate) fn beginning_of_wait(&self) -> Duration {
        self.open_agreement().map_or_else(|| self.last_fault(), |event| event.at)
    }

    /// Whether the test keeps two servers apart that both count as connected.
    pub(crate) fn has_cut_links(&self, since: Duration) -> bool {
        let is_present = |server: usize| super::waits::is_present(&self.servers[server]);
        let mut later = self.exchanges.iter().filter(|it| it.sent.at > since);
        later.any(|it| it.is_unreachable() && is_present(it.from) && is_present(it.to))
    }

    /// The requests with which a server has led another one in a term.
    pub(super) fn requests(&self, leader: usize, follower: usize, term: u64) -> Vec<&Exchange<'t>> {
        let between = self.exchanges.iter().filter(|it| it.from == leader && it.to == follower);
        between.filter(|it| it.request.term() == term && !it.asks_for_vote()).collect()
    }

    /// The last event of a server that is of the wanted kind.
    pub(super) fn last_of(
        &self,
        server: usize,
        is_wanted: fn(&EventKind) -> bool,
    ) -> Option<&'t Event> {
        self.events.iter().rfind(|it| it.what.server() == Some(server) && is_wanted(&it.what))
    }

    /// The server's last restart, unless it came before this event.
    pub(crate) fn restart_after(
        &self,
        server: usize,
        earlier: Option<&Event>,
    ) -> Option<&'t Event> {
        self.last_of(server, |what| matches!(what, EventKind::Crashed { .. }))?;
        let restart = self.last_of(server, |what| matches!(what, EventKind::Started { .. }));
        restart.filter(|restart| earlier.is_none_or(|event| event.number < restart.number))
    }

    pub(crate) fn event_text(&self, event: &Event) -> Sentence {
        sentence!("verbatim", text = words::line(event, &self.trace.header))
    }

    pub(crate) fn exchange_text(&self, exchange: &Exchange<'_>) -> Sentence {
        sentence!(
            "exchange",
            from = self.name(exchange.from),
            to = self.name(exchange.to),
            request = words::request(exchange.call),
            fate = exchange.fate(),
        )
    }

    /// Adds these events and exchanges in the order in which they happened.
    pub(crate) fn add_rows(
        &self,
        events: &[&Event],
        exchanges: &[&Exchange<'_>],
        finding: &mut Finding,
    ) {
        let exchanges = exchanges.iter().map(|it| (it.sent, self.exchange_text(it)));
        let events = events.iter().map(|event| (*event, self.event_text(event)));
        let mut rows: Vec<(&Event, Sentence)> = exchanges.chain(events).collect();
        course::sorted::sort_by_key(&mut rows, |(event, _)| event.number);
        rows.dedup_by_key(|(event, _)| event.number);
        for (event, text) in rows {
            finding.add_event(event, text);
        }
    }

    /// Adds the logs and snapshots of these servers. A view corrects what the messages have shown.
    pub(crate) fn add_logs(&self, servers: [usize; 2], finding: &mut Finding) {
        let failure = &self.events[self.events.len() - 1];
        let viewed = viewer::as_viewed(self.trace, failure, &self.servers);
        for number in servers {
            let known = viewed[number].as_ref().unwrap_or(&self.servers[number]);
            let server = self.name(number);
            let log = log_text(known);
            let text = match viewed[number] {
                Some(_) => sentence!("log-in-view", server, log),
                None => sentence!("log-in-messages", server, log),
            };
            finding.add_detail(sentence!("label-logs"), text, None);
        }
    }
}

fn lacks_leaders_fact(event: &Event, servers: &[Server], group: &Range<usize>) -> bool {
    let call = match &event.what {
        EventKind::Sent { call, .. } if call.fact.is_none() => call,
        EventKind::Delivered { call, fact: None, .. } if Append::of_call(call).is_some() => call,
        _ => return false,
    };
    let sender = call.sender().and_then(|sender| servers.get(sender.server));
    sender.is_some_and(|sender| sender.role == Role::Leader)
        && call.to.is_some_and(|to| group.contains(&to))
}

/// The snapshot, and the entries of the last terms: `snapshot to 9, 10-12 (t1), 13 (t3)`.
fn log_text(server: &Server) -> Vec<Sentence> {
    const TERMS: usize = 4;
    let after = server.snapshot.saturating_add(1);
    let runs: Vec<_> = server.log.runs_from(after).filter(|run| run.last >= after).collect();
    let mut parts = Vec::new();
    if server.snapshot > 0 {
        parts.push(sentence!("log-snapshot", index = server.snapshot));
    }
    if runs.len() > TERMS {
        parts.push(sentence!("verbatim", text = ".."));
    }
    for run in &runs[runs.len().saturating_sub(TERMS)..] {
        let first = run.first.max(after);
        let from = if first < run.last { format!("{first}-") } else { String::new() };
        parts.push(sentence!("verbatim", text = format!("{from}{} (t{})", run.last, run.term)));
    }
    if server.applied > 0 {
        parts.push(sentence!("log-applied", index = server.applied));
    } else if parts.is_empty() {
        parts.push(sentence!("log-without-entries"));
    }
    parts
}
