//! The operations of a run's clients, and the requests of its services, each with its end.

use super::contents;
use super::exchange::{Exchange, Fate};
use crate::gaps::Gaps;
use course::SortedSet;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use trace::file::Trace;
use trace::{About, Event, Party};

mod read;

/// The group that stores the configurations of a sharded service.
const STORE: &str = "C";

/// One of so many queries in a row has reached the leader of the controllers.
const LAST_QUERIES: usize = 10;

const OPERATION_CHARS: usize = 48;

pub(super) struct Timeline<'t> {
    pub trace: &'t Trace,
    /// The events up to the failure.
    pub events: &'t [Event],
    /// In the order in which they began, as are the exchanges.
    pub operations: Vec<Operation<'t>>,
    pub exchanges: Vec<Exchange<'t>>,
    /// Each configuration, from the first time that a client has read it or a group has used it.
    pub configurations: Vec<Configuration<'t>>,
    /// The name and the servers of each group.
    pub groups: Vec<(String, Range<usize>)>,
    /// The first event that shows the leader of each term, with that term.
    pub elections: Vec<(&'t Event, u64)>,
    /// From this time on, no operation and no request of a service is missing.
    pub complete_since: Duration,
    pub gaps: Gaps<'t>,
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
    /// Its requests. Those in which a clerk looks up its key's group do not count.
    attempts: Vec<usize>,
}

pub(super) struct Configuration<'t> {
    pub event: &'t Event,
    pub number: u64,
    pub owners: &'t [u64],
}

impl<'t> Timeline<'t> {
    /// Whether a reply only says that its server does not lead. The kit does not know a student's
    /// replies, so it takes the one after which senders most often ask another server.
    pub(crate) fn is_from_follower(&self, exchange: &Exchange<'_>) -> bool {
        let replies = self.redirections.iter().filter(|((rpc, _), _)| *rpc == exchange.call.rpc);
        let usual = replies.max_by_key(|(_, count)| **count).map(|((_, reply), _)| reply);
        exchange.reply.is_some_and(|reply| usual == Some(&without_digits(reply)))
    }

    pub(super) fn attempts<'s>(
        &'s self,
        operation: &'s Operation<'_>,
    ) -> impl DoubleEndedIterator<Item = &'s Exchange<'t>> {
        operation.attempts.iter().map(|position| &self.exchanges[*position])
    }

    pub(crate) fn last_attempt<'s>(
        &'s self,
        operation: &'s Operation<'_>,
    ) -> Option<&'s Exchange<'t>> {
        self.attempts(operation).rfind(|attempt| !attempt.is_copy)
    }

    /// Returns the reply that an operation has got between its last request and its return.
    pub(super) fn answer<'s>(&'s self, operation: &'s Operation<'_>) -> Option<&'s Exchange<'t>> {
        let end = self.last_attempt(operation)?.sent.number..operation.returned?.number;
        let answers = self.attempts(operation).filter(|attempt| {
            attempt.fate() == Fate::Answered && end.contains(&attempt.event().number)
        });
        answers.max_by_key(|answer| (answer.is_to_leader, answer.event().number))
    }

    /// Returns the operations that have not returned. A full file lacks some returns, but then the
    /// client has gone on to another key.
    pub(super) fn pending(&self) -> Vec<usize> {
        let is_pending = |position: &usize| {
            let own = &self.operations[*position];
            let goes_on = |later: &Operation| later.client == own.client && later.key.is_some();
            own.returned.is_none() && !self.operations[position + 1..].iter().any(goes_on)
        };
        (0..self.operations.len()).filter(is_pending).collect()
    }

    /// Returns the events with these numbers, and those between them.
    pub(super) fn between(&self, first: u64, last: u64) -> &'t [Event] {
        let events = &self.events[self.events.partition_point(|event| event.number < first)..];
        &events[..events.partition_point(|event| event.number <= last)]
    }

    pub(super) fn end(&self) -> Duration {
        self.events.last().map_or(Duration::ZERO, |event| event.at)
    }

    pub(super) fn group_of(&self, server: usize) -> Option<usize> {
        self.groups.iter().position(|(_, servers)| servers.contains(&server))
    }

    /// Returns the event that shows a group's latest leader, with its term.
    pub(crate) fn last_election(&self, group: usize) -> Option<(&'t Event, u64)> {
        let servers = &self.groups[group].1;
        let is_own = |event: &Event| event.what.server().is_some_and(|it| servers.contains(&it));
        let own = self.elections.iter().filter(|(event, _)| is_own(event));
        own.max_by_key(|(_, term)| *term).copied()
    }

    /// Returns the number of the newest configuration that is known, and its owner of a shard. A
    /// waiting client may have read one that no group has adopted.
    pub(crate) fn newest_owner(&self, shard: usize, waiting: Option<usize>) -> Option<(u64, u64)> {
        let is_query = |it: &&Exchange| {
            waiting.is_some() && it.call.from == waiting.map(Party::Client) && self.is_store(it.to)
        };
        let queries = self.exchanges.iter().rev().filter(is_query).take(LAST_QUERIES);
        let read = queries.filter_map(|query| contents::owners_in(query.reply?));
        let known = self.configurations.last().map(|it| (it.number, it.owners.to_vec()));
        let (number, owners) = read.chain(known).max_by_key(|(number, _)| *number)?;
        Some((number, *owners.get(shard)?))
    }

    pub(crate) fn is_sharded(&self) -> bool {
        self.groups.len() > 1
    }

    pub(crate) fn is_store(&self, server: usize) -> bool {
        self.is_sharded() && self.group_of(server).is_some_and(|it| self.groups[it].0 == STORE)
    }

    pub(super) fn name(&self, server: usize) -> String {
        self.trace.header.server_name(server)
    }

    pub(super) fn names(&self, servers: SortedSet<usize>) -> String {
        servers.into_iter().map(|server| self.name(server)).collect::<Vec<_>>().join(" ")
    }

    /// Names the group of a server that holds shards, and any other server itself.
    pub(super) fn group_name(&self, server: usize) -> String {
        match self.group_of(server).filter(|_| self.is_sharded() && !self.is_store(server)) {
            Some(group) => self.groups[group].0.clone(),
            None => self.trace.header.server_name(server),
        }
    }

    /// Returns the group that a configuration means with this number.
    pub(crate) fn group_with_id(&self, id: u64) -> Option<usize> {
        self.groups.iter().position(|(name, _)| name.trim_start_matches('G').parse() == Ok(id))
    }

    pub(super) fn shard_of(&self, key: &str) -> Option<usize> {
        viewer::shard_of(&self.trace.header, key)
    }
}

/// A follower's reply may name the leader.
pub(super) fn without_digits(reply: &str) -> String {
    reply.replace(|character: char| character.is_ascii_digit(), "")
}

impl<'t> Operation<'t> {
    /// The event at which a story lists it.
    pub(super) fn event(&self) -> &'t Event {
        self.returned.unwrap_or(self.called)
    }

    pub(crate) fn short_text(&self) -> String {
        match self.about {
            Some(About::Put { key, value, version: Some(version) }) => {
                format!(
                    "put {key:?} {:?} at version {version}",
                    contents::cut(value, contents::STRING_CHARS)
                )
            }
            _ => contents::cut(self.text, OPERATION_CHARS),
        }
    }

    /// Returns what its row says, so that the rows of its requests need not repeat it.
    pub(super) fn words(&self) -> Vec<&'t str> {
        match self.about {
            Some(About::Get { key }) => vec!["Get", key],
            Some(About::Put { key, value, .. }) => vec!["Put", key, value],
            Some(About::Append { key, value }) => vec!["Append", key, value],
            _ => Vec::new(),
        }
    }

    /// Among the operations without a key, only a query has a result.
    pub(super) fn is_read(&self) -> bool {
        matches!(self.about, Some(About::Get { .. }))
            || self.key.is_none() && !self.result.is_empty()
    }

    /// Returns the value that it writes, or an empty one.
    pub(super) fn value(&self) -> &str {
        match self.about {
            Some(About::Put { value, .. } | About::Append { value, .. }) => value,
            _ => "",
        }
    }

    /// Whether it is a versioned put that says so. `None` stands for `Maybe`.
    pub(crate) fn says_done(&self, is_done: Option<bool>) -> bool {
        self.answer == Some(&About::Status { is_done })
    }
}
