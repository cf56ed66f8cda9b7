//! The operations of a run's clients, and the requests of its services, each with its end.

use super::short;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use trace::file::AnnotatedTrace;
use trace::{Call, Event, EventKind, Failure, Party, ShardFact};
use viewer::mentions;

/// The group that stores the configurations of a sharded service.
const STORE: &str = "C";

pub(super) struct Timeline<'t> {
    pub trace: &'t AnnotatedTrace,
    /// The events up to the failure.
    pub events: &'t [Event],
    /// In the order in which they began, as are the exchanges.
    pub operations: Vec<Operation<'t>>,
    pub exchanges: Vec<Exchange<'t>>,
    /// Each configuration, from the first time that a client has read it or a group has used it.
    pub configurations: Vec<Configuration<'t>>,
    /// The name and the servers of each group.
    pub groups: Vec<(String, Range<usize>)>,
}

pub(super) struct Operation<'t> {
    pub client: usize,
    pub text: &'t str,
    pub key: Option<&'t str>,
    pub called: &'t Event,
    pub returned: Option<&'t Event>,
    pub result: &'t str,
    /// Its last request, apart from those to the store of configurations.
    pub last_exchange: Option<usize>,
}

/// A request and its reply. A request that is answered twice gives two.
#[derive(Clone, Copy)]
pub(super) struct Exchange<'t> {
    pub call: &'t Call,
    pub to: usize,
    pub request: &'t str,
    pub reply: Option<&'t str>,
    pub sent: &'t Event,
    pub has_arrived: bool,
    pub answered: Option<&'t Event>,
    pub failure: Option<Failure>,
    pub operation: Option<usize>,
    /// Whether the sender went on to ask another server of the group for the same.
    pub is_redirected: bool,
}

pub(super) struct Configuration<'t> {
    pub event: &'t Event,
    pub number: u64,
    pub owners: Vec<u64>,
}

/// Positions in a timeline's lists while it is read.
#[derive(Default)]
struct Open<'t> {
    operations: BTreeMap<usize, usize>,
    calls: BTreeMap<u64, usize>,
    requests: BTreeMap<(Option<Party>, &'t str), usize>,
    /// The configurations that controllers were asked for. Those of rivals have the same number.
    asked_for: Vec<(usize, Vec<u64>)>,
}

impl<'t> Timeline<'t> {
    pub fn of(trace: &'t AnnotatedTrace, events: &'t [Event]) -> Timeline<'t> {
        let groups = trace.header.all_groups().into_iter();
        let mut timeline = Timeline {
            trace,
            events,
            operations: Vec::new(),
            exchanges: Vec::new(),
            configurations: Vec::new(),
            groups: groups.map(|(group, servers)| (group.name, servers)).collect(),
        };
        let mut open = Open::default();
        for event in events {
            timeline.see(event, &mut open);
        }
        timeline
    }

    fn see(&mut self, event: &'t Event, open: &mut Open<'t>) -> Option<()> {
        match &event.what {
            EventKind::Called { client, operation } => {
                open.asked_for.extend(mentions::configuration(operation));
                open.operations.insert(*client, self.operations.len());
                self.operations.push(Operation {
                    client: *client,
                    text: operation,
                    key: mentions::key(operation),
                    called: event,
                    returned: None,
                    result: "",
                    last_exchange: None,
                });
            }
            EventKind::Returned { client, result } => {
                let operation = &mut self.operations[open.operations.remove(client)?];
                operation.returned = Some(event);
                operation.result = result;
                if operation.key.is_none() {
                    let (number, owners) = mentions::configuration(result)?;
                    self.add_configuration(event, number as u64, owners);
                }
            }
            EventKind::Sharded { did: ShardFact::Configured { configuration, owners }, .. } => {
                self.add_configuration(event, *configuration, owners.clone());
            }
            EventKind::Sent { call } => self.add_request(event, call, open)?,
            EventKind::Arrived { call, .. } => {
                self.exchanges[*open.calls.get(&call.number)?].has_arrived = true;
            }
            EventKind::Step { text } => open.asked_for.extend(mentions::configuration(text)),
            EventKind::Answered { call, .. } => {
                let known = &mut self.exchanges[*open.calls.get(&call.number)?];
                let reply = self.trace.replies.get(&event.number).map(String::as_str);
                let answered = Exchange { answered: Some(event), reply, ..*known };
                match known.answered {
                    None => *known = answered,
                    Some(_) => self.exchanges.push(answered),
                }
                // A clerk may read a configuration that no query of the test has returned.
                self.operations[answered.operation?].key?;
                let number = short::configuration_in(reply?)?;
                let mut asked_for = open.asked_for.iter().filter(|it| it.0 == number);
                let (_, owners) =
                    asked_for.next().filter(|it| asked_for.all(|other| other == *it))?;
                self.add_configuration(event, number as u64, owners.clone());
            }
            EventKind::Failed { call, why } => {
                self.exchanges[*open.calls.get(&call.number)?].failure = Some(*why);
            }
            _ => {}
        }
        Some(())
    }

    fn add_configuration(&mut self, event: &'t Event, number: u64, owners: Vec<u64>) {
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
            let earlier = &mut self.exchanges[earlier];
            earlier.is_redirected = earlier.operation == operation
                && earlier.to != to
                && self.groups[group].1.contains(&earlier.to);
        }
        if let Some(operation) = operation.filter(|_| !self.is_store(to)) {
            self.operations[operation].last_exchange = Some(position);
        }
        open.calls.insert(call.number, position);
        self.exchanges.push(Exchange {
            call,
            to,
            request,
            reply: None,
            sent,
            has_arrived: false,
            answered: None,
            failure: None,
            operation,
            is_redirected: false,
        });
        Some(())
    }

    pub fn end(&self) -> Duration {
        self.events.last().map_or(Duration::ZERO, |event| event.at)
    }

    pub fn group_of(&self, server: usize) -> Option<usize> {
        self.groups.iter().position(|(_, servers)| servers.contains(&server))
    }

    pub fn is_sharded(&self) -> bool {
        self.groups.len() > 1
    }

    pub fn is_store(&self, server: usize) -> bool {
        self.is_sharded() && self.group_of(server).is_some_and(|it| self.groups[it].0 == STORE)
    }

    /// A story of several groups names groups, and any other names servers.
    pub fn name(&self, server: usize) -> String {
        match self.group_of(server).filter(|_| self.is_sharded() && !self.is_store(server)) {
            Some(group) => self.groups[group].0.clone(),
            None => self.trace.header.server_name(server),
        }
    }

    /// Returns the group that a configuration means with this number.
    pub fn group_with_id(&self, id: u64) -> Option<usize> {
        self.groups.iter().position(|(name, _)| name.trim_start_matches('G').parse() == Ok(id))
    }

    /// Returns the shard of a quoted key, as the handout of the run's edition computes it. Only in
    /// the edition of 2026 do the names of groups begin with a letter.
    pub fn shard_of(&self, key: &str) -> Option<usize> {
        let mut bytes = key.trim_matches('"').bytes();
        let (name, _) = self.groups.last().filter(|_| self.is_sharded())?;
        if !name.starts_with('G') {
            return Some(bytes.next().map_or(0, usize::from) % 10);
        }
        let add = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(16_777_619);
        Some(bytes.fold(2_166_136_261, add) as usize % 12)
    }
}

impl Operation<'_> {
    pub fn is_read(&self) -> bool {
        self.text.starts_with("get ")
    }

    /// Returns the value that it writes, with its quotes.
    pub fn value(&self) -> Option<&str> {
        mentions::key(self.text.split_once(self.key?)?.1)
    }
}

impl<'t> Exchange<'t> {
    /// The event at which a story lists it.
    pub fn event(&self) -> &'t Event {
        self.answered.unwrap_or(self.sent)
    }

    pub fn has_lost_reply(&self) -> bool {
        self.answered.is_some() && self.failure.is_some()
    }
}
