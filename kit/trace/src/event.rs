//! The events that can happen in a test.

mod queries;

use crate::about::About;
use crate::fact::Fact;
use crate::file::StepLabel;
use crate::shards::ShardFact;
use serde::{Deserialize, Deserializer, Serialize};
use std::borrow::Cow;
use std::fmt;
use std::ops::Not;
use std::sync::Arc;
use std::time::Duration;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// The position in the stream, from 1.
    pub number: u64,
    /// The time since the test's world began. It never decreases along the stream, and events often
    /// have equal times under simulation. The file stores it in seconds.
    #[serde(with = "seconds")]
    pub at: Duration,
    /// The thread that recorded the event, such as `S1/ticker`. `None` unless events are written to
    /// a file as they happen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub thread: Option<String>,
    #[serde(flatten)]
    pub what: EventKind,
}

/// One incarnation of a server, from a start to the next crash.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct Incarnation {
    /// The server's number, from 0.
    pub server: usize,
    /// The number of the incarnation. It grows with each start, but may skip numbers.
    pub number: u64,
}

/// The sender of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Party {
    Server(Incarnation),
    /// A client of the service, by its number.
    Client(usize),
}

/// A call: a request to a server, and its outcome.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Call {
    /// The number of the call, unique in its network.
    pub number: u64,
    /// The sender, if the network knows it.
    pub from: Option<Party>,
    /// The number of the receiving server, if the network knows it.
    pub to: Option<usize>,
    /// The name of the RPC, such as `Raft.RequestVote`.
    pub rpc: Cow<'static, str>,
    /// The content of the request, if its type provides it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<Fact>,
}

/// The reason why a caller got no reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Failure {
    Closed,
    /// The client end is disabled or its link is cut, or the server does not exist.
    Unreachable,
    RequestLost,
    /// The network lost the reply, after the handler had run.
    ReplyLost,
    /// The server was replaced or removed, or the end disabled, before the handler returned.
    ReceiverGone,
    /// The caller stopped waiting. The handler may still run.
    GaveUp,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum EventKind {
    /// A request is sent: `call` was entered.
    Sent {
        call: Arc<Call>,
        /// The shortened contents. If the call has a fact, only the watchers get them.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        contents: Option<String>,
    },
    /// The network has decided how to treat a call. All delays are in seconds.
    Planned {
        call: Arc<Call>,
        request_delay: f64,
        reply_delay: f64,
        /// The additional delay of the second request, if the request arrives twice.
        duplicate: Option<f64>,
    },
    /// A request has arrived, and its handler is about to start.
    Arrived {
        call: Arc<Call>,
        /// The number of the arrival, unique in the network. A request may arrive twice.
        arrival: u64,
        at_server: Incarnation,
    },
    /// A handler has returned.
    Answered {
        call: Arc<Call>,
        /// The arrival to which this handler replies.
        arrival: u64,
        by: Incarnation,
        /// The content of the reply, if its type provides it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        fact: Option<Fact>,
        /// The shortened contents. If the call has a fact, only the watchers get them.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        contents: Option<String>,
        /// Whether the reply says that its sender lacks the previous entry of the request.
        #[serde(default, skip_serializing_if = "Not::not")]
        denies: bool,
    },
    /// A reply is delivered: `call` is about to return it.
    Delivered {
        call: Arc<Call>,
        /// The content of the reply, if its type provides it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        fact: Option<Fact>,
        /// The reader of a file copies these from the answer.
        #[serde(skip)]
        contents: Option<String>,
    },
    /// A call returns without a reply.
    Failed { call: Arc<Call>, why: Failure },

    /// A server starts. Its disk was copied, and none of its code has run yet.
    Started { server: Incarnation },
    /// A server crashes. From now on nothing that it says or does counts.
    Crashed { server: Incarnation },
    /// A server is connected to all other connected servers.
    Connected { server: usize },
    /// A server is disconnected from all others.
    Disconnected { server: usize },
    /// A server has saved its Raft state and its snapshot, which have these sizes.
    Saved { server: Incarnation, state_bytes: usize, snapshot_bytes: usize },

    /// A server accepted a command that a test passed to `start`, which returned this index and
    /// term.
    Took { server: Incarnation, index: u64, term: u64 },
    /// A test is about to ask a server to change the members of its group to these. The members
    /// that a group begins with are asked for before any server starts.
    AskedMembers { server: Incarnation, members: Vec<usize> },
    /// The server has answered the last request to change the members: with the index and term of
    /// the entry that names them, or with a refusal. `Took` has recorded that entry before. The
    /// first members are entry 0 of term 0.
    AnsweredMembers { server: Incarnation, entry: Option<(u64, u64)> },
    /// A server's service starts from the snapshot on its disk, which ends with this index.
    Restored { server: Incarnation, index: u64 },
    /// A server's service received a committed command.
    Applied { server: Incarnation, index: u64 },
    /// A server's service is about to give its Raft a snapshot up to this index.
    TookSnapshot { server: Incarnation, index: u64 },
    /// A server's service received a snapshot up to this index from its Raft.
    AppliedSnapshot { server: Incarnation, index: u64 },
    /// A server reported its term and role, and one of them has changed since its last report.
    Said { server: Incarnation, term: u64, leads: bool },

    /// A server of a sharded service did something with its shards.
    Sharded { server: Incarnation, did: ShardFact },

    /// A client of the service begins an operation. The text is the one that the test logs, or
    /// empty if events are not kept.
    Called {
        client: usize,
        operation: String,
        #[serde(default, deserialize_with = "if_known", skip_serializing_if = "Option::is_none")]
        about: Option<Box<About>>,
    },
    /// A client's operation has returned. `result` is also the text that the test logs.
    Returned {
        client: usize,
        result: String,
        #[serde(default, deserialize_with = "if_known", skip_serializing_if = "Option::is_none")]
        about: Option<Box<About>>,
    },

    /// The test does something: a step of its scenario, a change to the network, or a check.
    Step {
        text: String,
        #[serde(flatten)]
        label: Option<StepLabel>,
        #[serde(default, deserialize_with = "if_known", skip_serializing_if = "Option::is_none")]
        about: Option<Box<About>>,
    },
    /// A property was violated.
    Violated {
        text: String,
        /// The numbers of the events that contradict each other, if known.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        evidence: Vec<u64>,
        /// The index of the log entry concerned, if there is one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        index: Option<u64>,
        #[serde(default, deserialize_with = "if_known", skip_serializing_if = "Option::is_none")]
        about: Option<Box<About>>,
        /// The id of the check that has failed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        cause: Option<String>,
    },
    /// A line of the log, recorded only if a log is written. `server` is the one whose thread
    /// logged it.
    Logged {
        server: Option<String>,
        topic: String,
        text: String,
        #[serde(default, deserialize_with = "if_known", skip_serializing_if = "Option::is_none")]
        about: Option<Box<About>>,
    },
}

/// Values that another version has written are left out, and the event keeps its text.
fn if_known<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Box<About>>, D::Error> {
    Ok(About::deserialize(from).ok().map(Box::new))
}

/// Stores a duration as a number of seconds. It is exact to the nanosecond for several days.
mod seconds {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
    use std::time::Duration;

    pub(super) fn serialize<S: Serializer>(duration: &Duration, to: S) -> Result<S::Ok, S::Error> {
        duration.as_secs_f64().serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Duration, D::Error> {
        Duration::try_from_secs_f64(f64::deserialize(from)?).map_err(de::Error::custom)
    }
}

impl Call {
    /// Returns the sender if it is a server.
    #[must_use]
    #[inline]
    pub fn sender(&self) -> Option<Incarnation> {
        match self.from {
            Some(Party::Server(incarnation)) => Some(incarnation),
            _ => None,
        }
    }

    /// Only Raft's messages have facts that describe them.
    #[must_use]
    pub fn is_described_by_fact(&self) -> bool {
        !matches!(self.fact, None | Some(Fact::Other))
    }

    /// Whether a server sends this to itself.
    #[must_use]
    #[inline]
    pub fn is_to_itself(&self) -> bool {
        self.sender().is_some_and(|sender| Some(sender.server) == self.to)
    }
}

/// Prints the server's name, such as `S2`.
impl fmt::Display for Incarnation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "S{}", self.server)
    }
}
