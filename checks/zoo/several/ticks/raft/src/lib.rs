//! Raft in the style of etcd: a machine counts ticks, and returns the messages to send.

#![forbid(unsafe_code)]

mod driver;
mod inbound;
mod machine;
mod message;
mod progress;
mod raft_log;
mod switch;
mod types;

use std::sync::Arc;

use crossbeam_channel::Sender;
use labdisk::Persister;
use labrpc::{ClientEnd, Server};

pub use bytes::Bytes;

use crate::driver::Driver;
use crate::message::{AppendEntries, InstallSnapshot, RequestVote};
pub use crate::types::{ApplyMsg, Index, ServerId, Term};

/// A handle on one server. Clones are the same server.
#[derive(Clone)]
pub struct Raft {
    driver: Arc<Driver>,
}

impl Raft {
    /// Starts a server.
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Raft {
        Raft { driver: Driver::launch(peers, me.0, persister, apply) }
    }

    /// Registers the RPC handlers.
    pub fn serve(&self, server: &mut Server) {
        let driver = self.driver.clone();
        server.on(move |req: RequestVote| driver.step(|m| m.step_vote(req)));
        let driver = self.driver.clone();
        server.on(move |req: AppendEntries| driver.step(|m| m.step_append(req)));
        let driver = self.driver.clone();
        server.on(move |req: InstallSnapshot| driver.step(|m| m.step_snap(req)));
    }

    /// Returns the term, and whether this server leads.
    pub fn state(&self) -> (Term, bool) {
        let m = self.driver.machine.lock();
        (Term(m.term), m.is_leader())
    }

    /// Lets the threads end.
    pub fn kill(&self) {
        self.driver.step(|m| m.stopped = true);
    }

    /// Appends a command, if this server leads.
    pub fn start(&self, command: Vec<u8>) -> Option<(Index, Term)> {
        let (index, term, msgs) = self.driver.step(|m| m.propose(command.into()))?;
        self.driver.dispatch(msgs);
        Some((Index(index), Term(term)))
    }

    /// Replaces the log up to `index` by a snapshot.
    pub fn snapshot(&self, index: Index, snapshot: Vec<u8>) {
        self.driver.step(|m| m.log.compact(index.0, snapshot.into()));
    }
}
