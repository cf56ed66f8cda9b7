//! Clients of a key/value service: students' clerks whose operations are all recorded.

use crate::appends::{describe_difference, describe_value, spoiled_byte, surplus};
use crate::cluster::{Cluster, Shared};
use crate::group::Group;
use crate::links::{ClientLinks, MakeEnd, make_end};
use harness::process::own_processes;
use harness::{CheckFailure, failure};
use labrpc::ClientEnd;
use labrt::rand::{rng, seq::SliceRandom};
use log::debug;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::sync::Arc;
use trace::{About, EventKind, Party};

/// An operation of a [`Clerk`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Operation {
    pub kind: Kind,
    pub key: String,
    /// The value to write, or empty for a Get.
    pub value: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    Get,
    Put,
    Append,
}

/// A student's clerk for a key/value service.
pub trait Clerk: Send + 'static {
    /// Returns the value that a Get read, or an empty string for a write.
    fn perform(&mut self, operation: &Operation) -> String;
}

/// A client that reads and writes keys through a student's clerk. Its operations go into the
/// history that is checked at the end. They also count on the passed line, unless the client is
/// [`uncounted`](Client::uncounted).
pub struct Client {
    /// The client's number in failure reports and in the history.
    number: usize,
    clerk: Box<dyn Clerk>,
    links: ClientLinks,
    shared: Arc<Shared>,
    counts: bool,
}

impl Group {
    /// Creates a client of this service that can reach these servers. Its clerk gets the ends in
    /// random order, so it cannot tell the servers apart.
    pub fn make_client<C: Clerk>(
        &self,
        number: usize,
        servers: impl IntoIterator<Item = usize>,
        make_clerk: impl FnOnce(Vec<ClientEnd>) -> C,
    ) -> Client {
        let (links, mut ends) = self.client_ends(number);
        self.connect_client(&links, servers);
        ends.shuffle(&mut rng());
        if own_processes() {
            return Client::new(
                &self.cluster,
                number,
                links,
                self.group.spawn_client(number, ends),
            );
        }
        Client::new(&self.cluster, number, links, make_clerk(ends))
    }

    /// Creates ends for client `number`, one to each server in order. [`Group::connect_client`]
    /// enables them through the links.
    pub fn client_ends(&self, number: usize) -> (ClientLinks, Vec<ClientEnd>) {
        let (ends, client_ends) = self.group.make_client_ends(number);
        (ClientLinks { ends }, client_ends)
    }
}

impl Cluster {
    /// Creates ends for client `number` that reach any server by its name. They are always enabled.
    pub fn make_end(&self, number: usize) -> MakeEnd {
        make_end(&self.shared, Party::Client(number))
    }
}

impl Client {
    /// Creates a client whose clerk uses these links.
    pub fn new(cluster: &Cluster, number: usize, links: ClientLinks, clerk: impl Clerk) -> Client {
        let (clerk, shared) = (Box::new(clerk), cluster.shared.clone());
        Client { number, clerk, links, shared, counts: true }
    }

    /// Leaves this client's operations out of the count on the passed line. They are still
    /// recorded. The course's speed tests do not count them either, because they call the clerk
    /// directly.
    pub fn uncounted(self) -> Client {
        Client { counts: false, ..self }
    }

    /// The client's links, for a thread that changes them while the client is waiting for an
    /// answer.
    pub fn links(&self) -> ClientLinks {
        self.links.clone()
    }

    /// Returns the key's value, or an empty string if the key was never written.
    pub fn get(&mut self, key: &str) -> String {
        self.perform(Kind::Get, key, "")
    }

    pub fn put(&mut self, key: &str, value: &str) {
        self.perform(Kind::Put, key, value);
    }

    pub fn append(&mut self, key: &str, value: &str) {
        self.perform(Kind::Append, key, value);
    }

    fn perform(&mut self, kind: Kind, key: &str, value: &str) -> String {
        let (number, history, events) =
            (self.number, &self.shared.history, self.shared.testbed.events());
        let operation = Operation { kind, key: key.to_owned(), value: value.to_owned() };
        let ticket = history.begin(number, &operation);
        // If the events are not kept, nobody will read this text, so it stays empty.
        let called = match kind {
            _ if !events.is_kept() => String::new(),
            Kind::Get => format!("get {key:?}"),
            _ => format!("{kind} {key:?} {value:?}"),
        };
        let called = EventKind::Called { client: number, operation: called, about: None };
        events.record_about(called, &|| Some(operation.about()));
        let read = self.clerk.perform(&operation);
        let has_read = kind == Kind::Get && events.is_kept();
        let result = if has_read { describe_value(&read) } else { String::new() };
        let event = events.record(EventKind::Returned { client: number, result, about: None });
        match kind {
            Kind::Get => {
                debug!(target: "client", "client {number} got {key:?}: {} bytes", read.len());
            }
            Kind::Put => debug!(target: "client", "client {number} put {key:?}: {value:?}"),
            Kind::Append => {
                debug!(target: "client", "client {number} appended to {key:?}: {value:?}");
            }
        }
        history.end(ticket, &read, event);
        if self.counts {
            self.shared.count_operation();
        }
        read
    }

    /// Reads the key and checks that it has this value.
    #[track_caller]
    pub fn check(&mut self, key: &str, expected: &str) {
        let found = self.get(key);
        self.ensure(found == expected, key, || {
            let (number, difference) = (self.number, describe_difference(expected, &found));
            let byte = spoiled_byte(expected, &found);
            let (surplus_byte, surplus_text) = surplus(expected, &found).unzip();
            failure!(ReadsLastWrite, "client {number} read key {key:?}: {difference}")
                .with_value(byte.map(|byte| ("spoiled_byte", byte.to_string())))
                .with_value(surplus_byte.map(|byte| ("surplus_byte", byte.to_string())))
                .with_value(surplus_text.map(|text| ("surplus_text", text)))
        });
    }

    /// Fails the test at the last read of this key, unless the condition held.
    #[track_caller]
    pub fn ensure(&self, held: bool, key: &str, otherwise: impl FnOnce() -> CheckFailure) {
        if !held {
            self.shared.fail_at_read(key, otherwise());
        }
    }
}

impl Operation {
    fn about(&self) -> About {
        let Operation { kind, key, value } = self.clone();
        match kind {
            Kind::Get => About::Get { key },
            Kind::Put => About::Put { key, value, version: None },
            Kind::Append => About::Append { key, value },
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Kind::Get => "get",
            Kind::Put => "put",
            Kind::Append => "append",
        })
    }
}
