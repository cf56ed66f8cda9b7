//! Makes the events of a case, step by step.

use crate::facts::{OUTCOMES, fact, shard_fact};
use crate::words::{Words, entry, number};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use trace::file::{Group, Header, name_parts};
use trace::{Call, Event, EventKind, Fact, Failure, Incarnation, Party};

#[derive(Default)]
pub(crate) struct EventBuilder {
    pub header: Header,
    /// The events of the last step.
    pub events: Vec<Event>,
    /// Whether the servers start only when a line says so.
    starts_manually: bool,
    number: u64,
    now: Duration,
    /// The current or latest incarnation of each server.
    incarnations: Vec<u64>,
    calls: u64,
    arrivals: u64,
    /// The messages that have a name.
    named: BTreeMap<String, Message>,
}

#[derive(Clone)]
struct Message {
    call: Arc<Call>,
    /// The number of the arrival, and the incarnation that it reached.
    arrived: (u64, Incarnation),
}

impl EventBuilder {
    pub(crate) fn new() -> EventBuilder {
        let header = Header { servers: 3, persistence: true, ..Header::default() };
        EventBuilder { header, ..EventBuilder::default() }
    }

    /// Applies a line if it is a setting. Returns whether it is one.
    pub(crate) fn set(&mut self, line: &str) -> Result<bool, String> {
        let count = line.strip_suffix(" servers").and_then(|count| count.parse().ok());
        if let Some(count) = count {
            self.header.servers = count;
        } else if let Some(groups) = line.strip_prefix("groups ") {
            for group in groups.split(' ') {
                let (name, servers) = group.split_once(':').unwrap_or((group, "3"));
                let group = Group { name: name.to_owned(), servers: number(servers)? };
                self.header.groups.push(group);
            }
            self.header.servers = self.header.groups.iter().map(|group| group.servers).sum();
        } else {
            match line {
                "no persistence" => self.header.persistence = false,
                "not started" => self.starts_manually = true,
                _ => return Ok(false),
            }
        }
        Ok(true)
    }

    /// Starts all servers, unless the settings say otherwise.
    pub(crate) fn begin(&mut self) {
        self.incarnations = vec![0; self.header.servers];
        if !self.starts_manually {
            (0..self.header.servers).for_each(|server| self.start(server));
        }
    }

    pub(crate) fn step(&mut self, line: &str) -> Result<(), String> {
        if let Some((from, request)) = line.split_once(" -> ") {
            return self.message(from, Words::of(request));
        }
        if let Some(text) = line.strip_prefix("-- ") {
            self.see(EventKind::Step { text: text.to_owned(), label: None, about: None });
            return Ok(());
        }
        let mut words = Words::of(line);
        if words.take("!!") {
            let (evidence, index) =
                (words.list()?, words.take_after("index").map(number).transpose()?);
            let text = words.rest().collect::<Vec<_>>().join(" ");
            self.see(EventKind::Violated { text, evidence, index, about: None, cause: None });
            return Ok(());
        }
        if let Some(message) = self.named.get(words.first()).cloned() {
            let name = words.next()?;
            return self.advance_message(name, message, words);
        }
        if words.take("at") {
            let at = Duration::from_millis(number(words.next()?)?);
            if at <= self.now {
                return Err(format!("the time is already {} ms", self.now.as_millis()));
            }
            self.now = at - Duration::from_millis(1);
            return words.end();
        }
        if let Some(client) = words.take_after("client") {
            let (client, does) = (number(client)?, words.next()?);
            match does {
                "called" => {
                    self.see(EventKind::Called { client, operation: String::new(), about: None })
                }
                "appends" => {
                    let operation = format!("append {:?}", words.next()?);
                    self.see(EventKind::Called { client, operation, about: None })
                }
                "returned" => {
                    self.see(EventKind::Returned { client, result: String::new(), about: None })
                }
                _ => return Err(format!("unknown client event {does:?}")),
            }
            return words.end();
        }
        let mut servers = vec![self.incarnation(words.next()?)?];
        while let Ok(server) = self.incarnation(words.first()) {
            servers.push(server);
            words.next()?;
        }
        servers.into_iter().try_for_each(|server| self.server_action(server, words.clone()))
    }

    /// Reads a line in which a server does something, or something is done to it.
    fn server_action(&mut self, server: Incarnation, mut words: Words<'_>) -> Result<(), String> {
        let what = match words.next()? {
            "started" => {
                self.start(server.server);
                return words.end();
            }
            "restarted" => {
                self.see(EventKind::Crashed { server });
                self.start(server.server);
                return words.end();
            }
            "applied" if !words.take("snapshot") => {
                for index in words.rest() {
                    self.see(EventKind::Applied { server, index: number(index)? });
                }
                return Ok(());
            }
            "applied" => EventKind::AppliedSnapshot { server, index: number(words.next()?)? },
            "took" if words.take("snapshot") => {
                EventKind::TookSnapshot { server, index: number(words.next()?)? }
            }
            "took" => {
                let (index, term) = entry(words.next()?)?;
                EventKind::Took { server, index, term }
            }
            "asked" => {
                let members = words.rest().map(|name| Ok(self.incarnation(name)?.server));
                let members = members.collect::<Result<_, String>>()?;
                self.see(EventKind::AskedMembers { server, members });
                return Ok(());
            }
            "refused" => EventKind::AnsweredMembers { server, entry: None },
            "changed" => EventKind::AnsweredMembers { server, entry: Some(entry(words.next()?)?) },
            "crashed" => EventKind::Crashed { server },
            "connected" => EventKind::Connected { server: server.server },
            "disconnected" => EventKind::Disconnected { server: server.server },
            "restored" => EventKind::Restored { server, index: number(words.next()?)? },
            "saved" => {
                let snapshot_bytes = usize::from(words.take("snapshot"));
                EventKind::Saved { server, state_bytes: 1, snapshot_bytes }
            }
            "said" => {
                let term =
                    words.take_prefixed_number('t').ok_or("\"said\" has no term such as t7")?;
                EventKind::Said { server, term, leads: words.take("leads") }
            }
            "logged" => {
                let (server, text) = (self.header.server_name(server.server), words.rest());
                let (topic, text) = ("raft".to_owned(), text.collect::<Vec<_>>().join(" "));
                self.see(EventKind::Logged { server: Some(server), topic, text, about: None });
                return Ok(());
            }
            verb => EventKind::Sharded { server, did: shard_fact(verb, &mut words)? },
        };
        self.see(what);
        words.end()
    }

    /// Reads a line in which a request is sent, and gives the request the outcome that the line
    /// names.
    fn message(&mut self, from: &str, mut words: Words<'_>) -> Result<(), String> {
        let (name, from) = from.split_once(": ").unwrap_or(("", from));
        let to = self.incarnation(words.next()?)?;
        let is_saved = !words.take("unsaved");
        let outcome = words.split_before(&OUTCOMES);
        let (rpc, by) = (words.first(), name_parts(from).map_or(0, |(_, number)| number as u64));
        let fact = fact(words, by, None)?;
        let from = match from.strip_prefix("client ") {
            Some(client) => Some(Party::Client(number(client)?)),
            None if from == "?" => None,
            None => Some(Party::Server(self.incarnation(from)?)),
        };
        let rpc = match &fact {
            Some(fact) => format!("Raft.{:?}", fact.kind()),
            None => rpc.to_owned(),
        };
        self.calls += 1;
        let number = self.calls;
        let call = Arc::new(Call { number, from, to: Some(to.server), rpc: rpc.into(), fact });
        if let Some(sender) = call.sender().filter(|_| is_saved) {
            self.save(sender);
        }
        self.see(EventKind::Sent { call: call.clone(), contents: None });
        let mut message = Message { call, arrived: (0, to) };
        if !outcome.first().is_empty() {
            message.arrived = self.arrive(&message.call);
        }
        if !["", "arrived"].contains(&outcome.first()) {
            let reply = self.answer(&message, outcome, is_saved)?;
            self.see(EventKind::Delivered {
                call: message.call.clone(),
                fact: reply,
                contents: None,
            });
        }
        if !name.is_empty() {
            self.named.insert(name.to_owned(), message);
        }
        Ok(())
    }

    /// Handles the next event of a message that has a name.
    fn advance_message(
        &mut self,
        name: &str,
        message: Message,
        mut words: Words<'_>,
    ) -> Result<(), String> {
        let call = message.call.clone();
        let is_saved = !words.take("unsaved");
        match words.next()? {
            "arrived" => {
                let name = words.take_after("as").unwrap_or(name).to_owned();
                let arrived = self.arrive(&call);
                self.named.insert(name, Message { call, arrived });
            }
            "answered" => {
                self.answer(&message, words, is_saved)?;
                return Ok(());
            }
            "delivered" => {
                let fact = self.reply(&message, words)?;
                self.see(EventKind::Delivered { call, fact, contents: None });
                return Ok(());
            }
            "lost" => {
                let why = match words.next()? {
                    "request" => Failure::RequestLost,
                    "reply" => Failure::ReplyLost,
                    part => return Err(format!("unknown part of a call: {part:?}")),
                };
                self.see(EventKind::Failed { call, why });
            }
            "planned" => {
                let duplicate = words.take("twice").then_some(0.1);
                self.see(EventKind::Planned {
                    call,
                    request_delay: 0.0,
                    reply_delay: 0.0,
                    duplicate,
                });
            }
            verb => return Err(format!("unknown message event {verb:?}")),
        }
        words.end()
    }

    fn reply(&self, message: &Message, words: Words<'_>) -> Result<Option<Fact>, String> {
        fact(words, 0, message.call.fact.as_ref())
    }

    fn arrive(&mut self, call: &Arc<Call>) -> (u64, Incarnation) {
        self.arrivals += 1;
        let (arrival, server) = (self.arrivals, call.to.unwrap_or_default());
        let at_server = Incarnation { server, number: self.incarnations[server] };
        self.see(EventKind::Arrived { call: call.clone(), arrival, at_server });
        (arrival, at_server)
    }

    /// Returns the fact of the reply.
    fn answer(
        &mut self,
        message: &Message,
        words: Words<'_>,
        is_saved: bool,
    ) -> Result<Option<Fact>, String> {
        let denies = words.first() == "denied";
        let fact = self.reply(message, words)?;
        let (arrival, by) = message.arrived;
        if is_saved {
            self.save(by);
        }
        self.see(EventKind::Answered {
            call: message.call.clone(),
            arrival,
            by,
            fact: fact.clone(),
            contents: None,
            denies,
        });
        Ok(fact)
    }

    fn start(&mut self, server: usize) {
        self.incarnations[server] += 1;
        self.see(EventKind::Started {
            server: Incarnation { server, number: self.incarnations[server] },
        });
    }

    fn save(&mut self, server: Incarnation) {
        if self.header.persistence {
            self.see(EventKind::Saved { server, state_bytes: 1, snapshot_bytes: 0 });
        }
    }

    fn see(&mut self, what: EventKind) {
        self.number += 1;
        self.now += Duration::from_millis(1);
        self.events.push(Event { number: self.number, at: self.now, thread: None, what });
    }

    /// Returns the incarnation of a server by its name: `S1` is the current one, `S1#1` the first.
    fn incarnation(&self, name: &str) -> Result<Incarnation, String> {
        let (server, life) = name.split_once('#').unwrap_or((name, ""));
        let unknown = || format!("unknown server {name:?}");
        let server = self.header.server_called(server).ok_or_else(unknown)?;
        let number = if life.is_empty() { self.incarnations[server] } else { number(life)? };
        Ok(Incarnation { server, number })
    }
}
