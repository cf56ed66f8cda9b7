//! Raft as an event loop: one thread owns the state, and all others send it events.

#![forbid(unsafe_code)]

mod compaction;
mod election;
mod event;
mod journal;
mod message;
mod node;
mod replication;
mod switch;
mod types;

use std::sync::Arc;
use std::thread;

use crossbeam_channel::{Sender, bounded, unbounded};
use labdisk::Persister;
use labrpc::{ClientEnd, Server};

pub use bytes::Bytes;

use crate::event::Event;
use crate::message::{AppendEntries, InstallSnapshot, RequestVote};
use crate::node::Node;
pub use crate::types::{ApplyMsg, Index, ServerId, Term};

/// A handle on one server. Clones are the same server.
#[derive(Clone)]
pub struct Raft {
    events: Sender<Event>,
}

impl Raft {
    /// Starts a server.
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Raft {
        let (events, inbox) = unbounded();
        let mut node = Node::new(peers, me.0, persister, events.clone(), apply);
        node.load();
        thread::spawn(move || node.run(inbox));
        Raft { events }
    }

    /// Sends an event, and waits for its answer. There is none if the loop has ended.
    fn ask<T>(&self, event: impl FnOnce(Sender<T>) -> Event) -> Option<T> {
        let (to, answer) = bounded(1);
        self.events.send(event(to)).ok()?;
        answer.recv().ok()
    }

    /// Registers the RPC handlers.
    pub fn serve(&self, server: &mut Server) {
        let raft = self.clone();
        server.on(move |request: RequestVote| raft.ask(|to| Event::Vote(request, to)));
        let raft = self.clone();
        server.on(move |request: AppendEntries| raft.ask(|to| Event::Append(request, to)));
        let raft = self.clone();
        server.on(move |request: InstallSnapshot| raft.ask(|to| Event::Install(request, to)));
    }

    /// Returns the term, and whether this server leads.
    pub fn state(&self) -> (Term, bool) {
        self.ask(Event::Status).unwrap_or((Term(0), false))
    }

    /// Ends the loop.
    pub fn kill(&self) {
        let _ = self.events.send(Event::Stop);
    }

    /// Appends a command, if this server leads.
    pub fn start(&self, command: Vec<u8>) -> Option<(Index, Term)> {
        self.ask(|to| Event::Submit(command.into(), to)).flatten()
    }

    /// Replaces the log up to `index` by a snapshot.
    pub fn snapshot(&self, index: Index, snapshot: Vec<u8>) {
        self.ask(|to| Event::Compact(index.0, snapshot.into(), to));
    }
}
