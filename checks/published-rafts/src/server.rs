//! The handle that the tests call, and the threads that drive a library.

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use bytes::Bytes;
use crossbeam_channel::{Sender, unbounded};
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use parking_lot::Mutex;

use crate::library::{self, Library, TICK};
use crate::message::{Kind, Message};
use crate::store::Store;
use crate::types::{ApplyMsg, Index, ServerId, Term};

/// raft-rs sends a follower no entries until it learns the outcome of its snapshot. A call to a
/// disconnected server would take seconds to fail.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_millis(500);

#[derive(Clone)]
pub struct Raft(Arc<Shared>);

struct Shared {
    peers: Vec<ClientEnd>,
    persister: Arc<Persister>,
    state: Mutex<State>,
}

struct State {
    library: Box<dyn Library>,
    /// The applier's queue, which never blocks. It is `None` once the server is killed.
    committed: Option<Sender<ApplyMsg>>,
}

impl Raft {
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Raft {
        let library = library::start(me.0, peers.len(), Store::load(&persister));
        let state = Mutex::new(State { library, committed: Some(spawn_applier(apply)) });
        let raft = Raft(Arc::new(Shared { peers, persister, state }));
        let ticker = raft.clone();
        thread::spawn(move || ticker.tick_until_killed());
        raft
    }

    pub fn serve(&self, server: &mut Server) {
        let raft = self.clone();
        server.on(move |request: Message| raft.run(|library| library.receive(request)));
    }

    pub fn start(&self, command: impl Into<Bytes>) -> Option<(Index, Term)> {
        let mut position = None;
        self.run(|library| {
            if !library.is_leader() {
                return Vec::new();
            }
            position = Some(next_position(library.store()));
            library.propose(command.into())
        });
        position
    }

    pub fn state(&self) -> (Term, bool) {
        let mut state = self.0.state.lock();
        let is_leader = state.committed.is_some() && state.library.is_leader();
        (Term(state.library.store().ballot().term), is_leader)
    }

    pub fn snapshot(&self, index: Index, snapshot: impl Into<Bytes>) {
        self.run(|library| {
            library.store().compact(index, snapshot.into());
            Vec::new()
        });
    }

    pub fn kill(&self) {
        self.0.state.lock().committed = None;
    }

    fn tick_until_killed(&self) {
        // Servers that tick at the same moments would split their votes more often.
        thread::sleep(rand::random_range(Duration::ZERO..TICK));
        while self.0.state.lock().committed.is_some() {
            self.run(|library| library.tick());
            thread::sleep(TICK);
        }
    }

    /// Calls the library, and sends its requests. Returns its reply, if it has one.
    fn run(&self, action: impl FnOnce(&mut dyn Library) -> Vec<Message>) -> Option<Message> {
        let mut reply = None;
        for message in self.run_and_save(action) {
            if message.is_reply() {
                reply = Some(message);
            } else {
                let raft = self.clone();
                thread::spawn(move || raft.send(&message));
            }
        }
        reply
    }

    fn run_and_save(&self, action: impl FnOnce(&mut dyn Library) -> Vec<Message>) -> Vec<Message> {
        let mut state = self.0.state.lock();
        let State { library, committed: Some(committed) } = &mut *state else {
            return Vec::new();
        };
        let messages = action(library.as_mut());
        library.store().save(&self.0.persister);
        let commit = library.commit_index();
        for message in library.store().take_committed(commit) {
            // The applier ends early if the service is gone.
            let _ = committed.send(message);
        }
        messages
    }

    fn send(&self, request: &Message) {
        let reply = match request.kind {
            Kind::Snapshot => self.send_snapshot(request),
            _ => self.0.peers[request.to].call(request).flatten(),
        };
        if let Some(reply) = reply {
            self.run(|library| library.receive(reply));
        }
    }

    fn send_snapshot(&self, request: &Message) -> Option<Message> {
        let reply = self.0.peers[request.to].call_within(request, SNAPSHOT_TIMEOUT).flatten();
        self.0.state.lock().library.report_snapshot(request.to, reply.is_some());
        reply
    }
}

/// Returns a queue whose messages a thread passes on to the service, which may block.
fn spawn_applier(apply: Sender<ApplyMsg>) -> Sender<ApplyMsg> {
    let (queue, queued) = unbounded();
    thread::spawn(move || queued.iter().try_for_each(|message| apply.send(message)));
    queue
}

fn next_position(store: &Store) -> (Index, Term) {
    let commands = store.service_index(store.last_index());
    (Index(commands + 1), Term(store.ballot().term))
}
