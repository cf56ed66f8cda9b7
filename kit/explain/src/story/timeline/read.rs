//! Builds a timeline from the events of a run.

use super::{Configuration, Operation, Timeline, without_digits};
use crate::gaps::Gaps;
use crate::story::contents;
use crate::story::exchange::Exchange;
use course::SortedSet;
use std::collections::BTreeMap;
use std::time::Duration;
use trace::file::Trace;
use trace::{About, Call, Event, EventKind, Fact, Party, ShardFact};

/// Positions in a timeline's lists while it is read.
#[derive(Default)]
struct Open<'t> {
    operations: BTreeMap<usize, usize>,
    calls: BTreeMap<u64, usize>,
    leaders: SortedSet<usize>,
    /// Each server that has led, with its term.
    elected: SortedSet<(usize, u64)>,
    requests: BTreeMap<(Option<Party>, &'t str), usize>,
    /// The configurations that controllers were asked for. Those of rivals have the same number.
    asked_for: Vec<(u64, &'t [u64])>,
}

impl<'t> Timeline<'t> {
    pub(crate) fn of(trace: &'t Trace, events: &'t [Event]) -> Timeline<'t> {
        let groups = trace.header.all_groups().into_iter();
        let gaps = Gaps::of(trace, events);
        let mut timeline = Timeline {
            trace,
            events,
            operations: Vec::new(),
            exchanges: Vec::new(),
            configurations: Vec::new(),
            elections: Vec::new(),
            complete_since: gaps.complete_since(Duration::MAX),
            gaps,
            redirections: BTreeMap::new(),
            groups: groups.map(|(group, servers)| (group.name, servers)).collect(),
        };
        let mut open = Open::default();
        for event in events {
            timeline.see(event, &mut open);
        }
        timeline
    }

    fn see(&mut self, event: &'t Event, open: &mut Open<'t>) -> Option<()> {
        let about = event.what.about();
        if let Some(About::Configuration { number, owners }) = about {
            match event.what {
                EventKind::Returned { .. } => self.add_configuration(event, *number, owners),
                _ => open.asked_for.push((*number, owners)),
            }
        }
        match &event.what {
            EventKind::Called { client, operation, .. } => {
                open.operations.insert(*client, self.operations.len());
                self.operations.push(Operation {
                    client: *client,
                    text: operation,
                    key: about.and_then(About::key),
                    about,
                    answer: None,
                    called: event,
                    returned: None,
                    result: "",
                    attempts: Vec::new(),
                });
            }
            EventKind::Returned { client, result, .. } => {
                let operation = &mut self.operations[open.operations.remove(client)?];
                operation.returned = Some(event);
                operation.result = result;
                operation.answer = about;
            }
            EventKind::Sharded { did: ShardFact::Configured { configuration, owners }, .. } => {
                self.add_configuration(event, *configuration, owners);
            }
            EventKind::Sent { call, .. } => match call.fact {
                Some(Fact::AppendEntries { term, .. }) => self.add_leader(event, term, open)?,
                _ => self.add_request(event, call, open)?,
            },
            EventKind::Arrived { call, .. } => {
                let exchange = &mut self.exchanges[*open.calls.get(&call.number)?];
                exchange.arrived.get_or_insert(event);
                exchange.is_to_leader = open.leaders.contains(&exchange.to);
            }
            EventKind::Said { term, leads: true, .. } => self.add_leader(event, *term, open)?,
            EventKind::Said { server, .. } | EventKind::Crashed { server } => {
                open.leaders.remove(&server.server);
            }
            EventKind::Answered { call, .. } => self.add_reply(event, call, open)?,
            EventKind::Failed { call, why } => {
                self.exchanges[*open.calls.get(&call.number)?].failure = Some(*why);
            }
            _ => {}
        }
        Some(())
    }

    fn add_leader(&mut self, event: &'t Event, term: u64, open: &mut Open<'t>) -> Option<()> {
        let server = event.what.server()?;
        if open.elected.insert((server, term)) {
            open.leaders.insert(server);
            self.elections.push((event, term));
        }
        Some(())
    }

    fn add_reply(&mut self, event: &'t Event, call: &Call, open: &Open<'t>) -> Option<()> {
        let known = &mut self.exchanges[*open.calls.get(&call.number)?];
        let reply = event.what.reply();
        let answered = Exchange { answered: Some(event), reply, ..*known };
        match known.answered {
            None => *known = answered,
            Some(_) => self.add_exchange(Exchange {
                is_copy: true,
                failure: None,
                arrived: Some(event),
                ..answered
            }),
        }
        // A clerk may read a configuration that no query of the test has returned.
        self.operations[answered.operation?].key?;
        let number = contents::configuration_in(reply?)?;
        let mut asked_for = open.asked_for.iter().filter(|it| it.0 == number);
        let (_, owners) = asked_for.next().filter(|it| asked_for.all(|other| other == *it))?;
        self.add_configuration(event, number, owners);
        Some(())
    }

    fn add_exchange(&mut self, exchange: Exchange<'t>) {
        if let Some(own) = exchange.operation
            && (self.operations[own].key.is_none() || !self.is_store(exchange.to))
        {
            self.operations[own].attempts.push(self.exchanges.len());
        }
        self.exchanges.push(exchange);
    }

    fn add_configuration(&mut self, event: &'t Event, number: u64, owners: &'t [u64]) {
        if self.configurations.last().is_none_or(|last| last.number < number) {
            self.configurations.push(Configuration { event, number, owners });
        }
    }

    fn add_request(&mut self, sent: &'t Event, call: &'t Call, open: &mut Open<'t>) -> Option<()> {
        let to = call.to?;
        let group = self.group_of(to)?;
        let operation = match call.from? {
            Party::Client(client) => open.operations.get(&client).copied(),
            // Only Raft sends messages inside a group.
            Party::Server(from) if self.group_of(from.server) == Some(group) => return None,
            Party::Server(_) => None,
        };
        let position = self.exchanges.len();
        let request = self.trace.requests.get(&call.number).map_or(&*call.rpc, String::as_str);
        if let Some(earlier) = open.requests.insert((call.from, request), position) {
            let earlier = &self.exchanges[earlier];
            let is_redirected = earlier.operation == operation
                && earlier.failure.is_none()
                && earlier.to != to
                && self.groups[group].1.contains(&earlier.to);
            if let Some(reply) = earlier.reply.filter(|_| is_redirected) {
                *self.redirections.entry((&call.rpc, without_digits(reply))).or_default() += 1;
            }
        }
        open.calls.insert(call.number, position);
        self.add_exchange(Exchange {
            call,
            to,
            request,
            reply: None,
            sent,
            arrived: None,
            is_to_leader: false,
            is_copy: false,
            answered: None,
            failure: None,
            operation,
        });
        Some(())
    }
}
