//! Raft, after Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended
//! Version)".
//!
//! One thread owns the state. Handlers, replies and the service reach it through a [`Mailbox`].

#![forbid(unsafe_code)]

mod election;
mod entries;
mod follower;
mod leader;
mod mailbox;
mod message;
mod node;
mod types;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread;

use crossbeam_channel::{Receiver, Sender, unbounded};
use labdisk::Persister;
use labrpc::{ClientEnd, Server, view};

pub use bytes::Bytes;

use crate::mailbox::{Event, Mailbox};
use crate::message::{AppendEntries, InstallSnapshot, RequestVote};
use crate::node::Node;
pub use crate::types::{ApplyMsg, Index, ServerId, Term};

/// A handle on one server of a Raft cluster. Clones are the same server.
#[derive(Clone)]
pub struct Raft {
    mailbox: Mailbox,
    ending: Arc<Ending>,
}

/// What outlives the thread that owns the state.
#[derive(Default)]
struct Ending {
    killed: AtomicBool,
    last_term: AtomicU64,
}

impl Raft {
    /// Starts a server, and returns immediately. `peers` has an end to every server, in the same
    /// order on all of them, and `me` is this server's place. Committed commands go to `apply`.
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Raft {
        let (mailbox, events) = Mailbox::new();
        let (committed, queue) = unbounded();
        let node = Node::restore(peers, me, persister, mailbox.clone(), committed);
        let ending = Arc::new(Ending::default());

        let shared = Arc::clone(&ending);
        spawn("owner", move || own(node, &events, &shared));
        let shared = Arc::clone(&ending);
        spawn("applier", move || forward(&queue, &apply, &shared));
        Raft { mailbox, ending }
    }

    /// Registers the RPC handlers.
    pub fn serve(&self, server: &mut Server) {
        let mailbox = self.mailbox.clone();
        server.on(move |request: RequestVote| mailbox.ask(move |node| node.on_vote(&request)));
        let mailbox = self.mailbox.clone();
        server.on(move |request: AppendEntries| mailbox.ask(move |node| node.on_append(request)));
        let mailbox = self.mailbox.clone();
        server.on(move |request: InstallSnapshot| mailbox.ask(|node| node.on_install(request)));
    }

    /// Returns the current term, and whether this server believes that it is the leader.
    pub fn state(&self) -> (Term, bool) {
        let state = self.mailbox.ask(|node| (node.term, node.leads()));
        state.unwrap_or_else(|| (Term(self.ending.last_term.load(Ordering::SeqCst)), false))
    }

    /// Ends this server without waiting.
    pub fn kill(&self) {
        self.ending.killed.store(true, Ordering::SeqCst);
        self.mailbox.tell(|_| {});
    }

    /// A leader appends the command to its log, and immediately returns its index and term. The
    /// command may never be committed. Any other server, and a killed one, returns `None`.
    pub fn start(&self, command: Vec<u8>) -> Option<(Index, Term)> {
        self.mailbox.ask(move |node| node.start(command.into())).flatten()
    }

    /// Takes the service's snapshot of all commands up to and including `index`.
    pub fn snapshot(&self, index: Index, snapshot: Vec<u8>) {
        self.mailbox.ask(move |node| node.compact(index.0, snapshot.into()));
    }
}

/// Runs events and timers until the server is killed.
fn own(mut node: Node, events: &Receiver<Event>, ending: &Ending) {
    view::show(|| node.view());
    loop {
        let event = events.recv_deadline(node.next_deadline());
        if ending.killed.load(Ordering::SeqCst) {
            break;
        }
        if let Ok(event) = event {
            event(&mut node);
            view::show(|| node.view());
        }
        node.tick();
        view::show(|| node.view());
    }
    ending.last_term.store(node.term.0, Ordering::SeqCst);
}

/// Passes committed messages on, so that a slow service never blocks the owner.
fn forward(queue: &Receiver<ApplyMsg>, apply: &Sender<ApplyMsg>, ending: &Ending) {
    for message in queue {
        if ending.killed.load(Ordering::SeqCst) || apply.send(message).is_err() {
            return;
        }
    }
}

fn spawn(name: &str, work: impl FnOnce() + Send + 'static) {
    thread::Builder::new().name(name.to_owned()).spawn(work).expect("cannot start a thread");
}
