//! Remote procedure calls (RPCs), over real networks and over a simulated one, which may lose,
//! delay, reorder or duplicate messages. [`ClientEnd`], [`Server`] and [`Rpc`] are the same on all
//! of them.
//!
//! | network       | connects                                                              |
//! |---------------|-----------------------------------------------------------------------|
//! | [`Network`]   | servers of one process: the simulated network, for tests              |
//! | [`Remote`]    | two processes of one machine; it can put a process on a [`Network`]   |
//! | [`mod@tcp`]   | servers on real machines                                              |
//! | [`Transport`] | anything else that can carry a call                                   |
//!
//! # The simulated network
//!
//! A [`Network`] contains client ends and servers, each with a name. A [`ClientEnd`] sends calls to
//! one server, and works only while it is enabled. A [`Server`] is a set of handlers.
//!
//! ```
//! use labrpc::{Network, Rpc, Server};
//! use serde::{Deserialize, Serialize};
//!
//! #[derive(Serialize, Deserialize)]
//! struct Double(u64);
//!
//! impl Rpc for Double {
//!     const NAME: &'static str = "Arithmetic.Double";
//!     type Reply = u64;
//! }
//!
//! let network = Network::new();
//! let mut server = Server::new();
//! server.on(|Double(number)| number * 2);
//! network.add_server("calculator", server);
//!
//! let end = network.make_end("student");
//! network.connect("student", "calculator");
//! network.enable("student", true);
//! assert_eq!(end.call(&Double(21)), Some(42));
//! ```
//!
//! # The outcomes of a call
//!
//! [`ClientEnd::call`] blocks its thread until the outcome is known. `None` is an ordinary outcome:
//! the request or its reply was lost, the server was unreachable, or it crashed. The caller cannot
//! distinguish these cases, and the handler may have run in all of them.
//!
//! - If the end is disabled or not connected, or if its server does not exist, the call returns
//!   `None` after 0 to 99 ms. With [long delays](Network::set_long_delays) this takes up to 7 s.
//! - If the network is [closed](Network::cleanup) or dropped, the call returns `None` after 1 ms.
//! - On a [reliable](Network::set_reliable) network the request arrives immediately. On an
//!   unreliable one it takes 0 to 26 ms, and one request in ten is lost. (Under simulation every
//!   message takes 0.1 to 0.5 ms more.)
//! - Each request runs on its own thread, so a handler may block for as long as it likes.
//! - A reply counts only if the server still exists and the end is still enabled when the handler
//!   returns. Deleting or replacing the server, or disabling the end, wakes waiting callers
//!   immediately. (The course's network polls every 100 ms, so it misses an end that is disabled
//!   and enabled again in between.)
//! - On an unreliable network one reply in ten is lost. With [long
//!   reordering](Network::set_long_reordering), two replies in three are delayed by 0.2 to 2.2 s.
//!   They arrive even if the server has crashed in the meantime.
//!
//! Two more faults concern restarts. A server may crash at a reply ([`Life`]), and a request that
//! is on its way during a restart may reach the restarted server
//! ([`Network::set_requests_outlive`]).
//!
//! All these numbers come from the course. They are the defaults of [`Faults`], which has further
//! settings. The faults of a call depend on the world's seed, the name of its client end, and the
//! number of calls made over that end before. The n-th call over a link therefore meets the same
//! faults, whatever happens on other links.
//!
//! # The record of a network
//!
//! A network created by [`Network::recorded`] records every call in a stream of events: sent,
//! arrived, answered, delivered or failed. [`Rpc::fact`] and [`Rpc::reply_fact`] describe the
//! content of an RPC. The graded tests use these descriptions to check the rules of the Raft paper.
//!
//! Every message is encoded by `labgob`, so servers share no memory and the network can count
//! bytes.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod calls;
mod client_end;
mod connection;
mod contents;
mod faults;
mod in_flight;
mod interception;
mod life;
mod network;
mod record;
mod remote;
mod server;
#[doc(hidden)]
pub mod step_test;
pub mod tcp;
mod transport;
pub mod view;
#[doc(hidden)]
pub mod view_observer;

pub use client_end::ClientEnd;
pub use connection::{Connection, MAX_FRAME_BYTES, Peer, Request, RequestHandler, Stream};
pub use faults::{Cut, Faults, LinkFaults};
pub use in_flight::CallsInFlight;
#[doc(hidden)]
pub use interception::{Fate, Hold, Interception};
pub use labrt::Simulation;
pub use life::{CrashAtReply, Life};
pub use network::Network;
pub use remote::{NoteListener, Remote};
pub use server::Server;
pub use trace::{EntryTerms, Fact, ShardFact, ShardRecorder};
pub use transport::{Answer, Transport};

use serde::Serialize;
use serde::de::DeserializeOwned;

/// A remote procedure call. The implementing type is the request.
pub trait Rpc: Serialize + DeserializeOwned {
    /// The name of the RPC as `Service.Method`, such as `Raft.RequestVote`.
    const NAME: &'static str;
    /// The type of the reply.
    type Reply: Serialize + DeserializeOwned;

    /// Describes the request in the terms of figures 2 and 13 of the Raft paper, for observers of
    /// the network. This does not affect the call.
    ///
    /// A test fails if this returns `None` for a message between Raft's servers. If you add a
    /// message of your own that carries no entry, commit index, snapshot or vote, return
    /// [`Fact::Other`].
    fn fact(&self) -> Option<Fact> {
        None
    }

    /// Describes the reply in the terms of the Raft paper, for observers of the network.
    fn reply_fact(_reply: &Self::Reply) -> Option<Fact> {
        None
    }

    /// Describes the reply, given the request's fact. Implement this instead of
    /// [`reply_fact`](Rpc::reply_fact) if the meaning of a reply depends on its request.
    ///
    /// By default a reply to [`Fact::Other`] is `Fact::Other`, and any other reply is described by
    /// `reply_fact`.
    fn reply_fact_to(request: Option<&Fact>, reply: &Self::Reply) -> Option<Fact> {
        if request == Some(&Fact::Other) { Some(Fact::Other) } else { Self::reply_fact(reply) }
    }

    /// Whether this reply to AppendEntries says that the follower's log lacks the request's
    /// previous entry. It adds to the fact `Appended`, whose `matched: false` gives no reason.
    ///
    /// A test fails at once if a follower denies an entry that it has acknowledged. So return
    /// `false` for any other refusal, such as that of a follower without room.
    fn denies_previous_entry(_reply: &Self::Reply) -> bool {
        false
    }
}
