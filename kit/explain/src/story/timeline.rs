//! The operations of a run's clients, and the requests of its services, each with its end.

use super::contents;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use trace::file::AnnotatedTrace;
use trace::{About, Call, Event, EventKind, Failure, Party, ShardFact};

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
    /// For each RPC and reply: how often its sender went on to ask another server of the group.
    redirections: BTreeMap<(&'t str, String), usize>,
}

pub(super) struct Operation<'t> {
    pub client: usize,
    pub text: &'t str,
    pub key: Option<&'t str>,
    /// The values behind `text`, and those behind `result`.
    pub about: Option<&'t About>,
    pub answer: Option<&'t About>,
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
}

pub(super) struct Configuration<'t> {
    pub event: &'t Event,
    pub number: u64,
    pub owners: &'t [u64],
}

/// Positions in a timeline's lists while it is read.
#[derive(Default)]
struct Open<'t> {
    operations: BTreeMap<usize, usize>,
    calls: BTreeMap<u64, usize>,
    requests: BTreeMap<(Option<Party>, &'t str), usize>,
    /// The configurations that controllers were asked for. Those of rivals have the same number.
    asked_for: Vec<(u64, &'t [u64])>,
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
        let about = self.trace.about.get(&event.number);
        if let Some(About::Configuration { number, owners }) = about {
            match event.what {
                EventKind::Returned { .. } => self.add_configuration(event, *number, owners),
                _ => open.asked_for.push((*number, owners)),
            }
        }
        match &event.what {
            EventKind::Called { client, operation } => {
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
                    last_exchange: None,
                });
            }
            EventKind::Returned { client, result } => {
                let operation = &mut self.operations[open.operations.remove(client)?];
                operation.returned = Some(event);
                operation.result = result;
                operation.answer = about;
            }
            EventKind::Sharded { did: ShardFact::Configured { configuration, owners }, .. } => {
                self.add_configuration(event, *configuration, owners);
            }
            EventKind::Sent { call } => self.add_request(event, call, open)?,
            EventKind::Arrived { call, .. } => {
                self.exchanges[*open.calls.get(&call.number)?].has_arrived = true;
            }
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
                let number = contents::configuration_in(reply?)? as u64;
                let mut asked_for = open.asked_for.iter().filter(|it| it.0 == number);
                let (_, owners) =
                    asked_for.next().filter(|it| asked_for.all(|other| other == *it))?;
                self.add_configuration(event, number, owners);
            }
            EventKind::Failed { call, why } => {
                self.exchanges[*open.calls.get(&call.number)?].failure = Some(*why);
            }
            _ => {}
        }
        Some(())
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
        });
        Some(())
    }

    /// Whether a reply only says that its server does not lead. The kit does not know a student's
    /// replies, so it takes the one after which senders most often ask another server.
    pub fn is_from_follower(&self, exchange: &Exchange<'_>) -> bool {
        let replies = self.redirections.iter().filter(|((rpc, _), _)| *rpc == exchange.call.rpc);
        let usual = replies.max_by_key(|(_, count)| **count).map(|((_, reply), _)| reply);
        exchange.reply.is_some_and(|reply| usual == Some(&without_digits(reply)))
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

    /// Returns the shard of a key, as the handout of the run's edition computes it. Only in
    /// the edition of 2026 do the names of groups begin with a letter.
    pub fn shard_of(&self, key: &str) -> Option<usize> {
        let mut bytes = key.bytes();
        let (name, _) = self.groups.last().filter(|_| self.is_sharded())?;
        if !name.starts_with('G') {
            return Some(bytes.next().map_or(0, usize::from) % 10);
        }
        let add = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(16_777_619);
        Some(bytes.fold(2_166_136_261, add) as usize % 12)
    }
}

/// A follower's reply may name the leader.
fn without_digits(reply: &str) -> String {
    reply.replace(|character: char| character.is_ascii_digit(), "")
}

impl Operation<'_> {
    pub fn is_read(&self) -> bool {
        matches!(self.about, Some(About::Get { .. }))
    }

    /// Returns the value that it writes, or an empty one.
    pub fn value(&self) -> &str {
        match self.about {
            Some(About::Put { value, .. } | About::Append { value, .. }) => value,
            _ => "",
        }
    }

    /// Whether it is a versioned put that says so. `None` stands for `Maybe`.
    pub fn says_done(&self, is_done: Option<bool>) -> bool {
        self.answer == Some(&About::Status { is_done })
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
