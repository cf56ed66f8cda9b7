//! Raft with one mutex, and a main thread that runs a loop for each role.

#![forbid(unsafe_code)]

mod background;
mod handlers;
mod leader;
mod message;
mod roles;
mod state;
mod switch;
mod types;

use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread;

use crossbeam_channel::Sender;
use labdisk::Persister;
use labrpc::{ClientEnd, Server, view};

pub use bytes::Bytes;

use crate::message::{AppendEntries, Entry, InstallSnapshot, RequestVote};
use crate::state::{Role, State};
pub use crate::types::{ApplyMsg, Index, ServerId, Term};

/// A handle on one server. Clones are the same server.
#[derive(Clone)]
pub struct Raft {
    me: usize,
    peers: Arc<Vec<ClientEnd>>,
    mu: Arc<Mutex<State>>,
    commit_cond: Arc<Condvar>,
    apply_cond: Arc<Condvar>,
}

impl Raft {
    /// Starts a server and its three threads.
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Raft {
        let mut st = State::new(peers.len(), persister);
        st.read_persist();
        let raft = Raft {
            me: me.0,
            peers: Arc::new(peers),
            mu: Arc::new(Mutex::new(st)),
            commit_cond: Arc::new(Condvar::new()),
            apply_cond: Arc::new(Condvar::new()),
        };
        view::watch(&raft.mu, |mu| mu.lock().unwrap().view());
        let rf = raft.clone();
        thread::spawn(move || rf.main_loop());
        let rf = raft.clone();
        thread::spawn(move || rf.committer());
        let rf = raft.clone();
        thread::spawn(move || rf.applier(apply));
        raft
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.mu.lock().unwrap()
    }

    fn majority(&self) -> usize {
        self.peers.len() / 2 + 1
    }

    fn others(&self) -> impl Iterator<Item = usize> {
        (0..self.peers.len()).filter(|&peer| peer != self.me)
    }

    /// Registers the RPC handlers.
    pub fn serve(&self, server: &mut Server) {
        let rf = self.clone();
        server.on(move |args: RequestVote| rf.request_vote(args));
        let rf = self.clone();
        server.on(move |args: AppendEntries| rf.append_entries(args));
        let rf = self.clone();
        server.on(move |args: InstallSnapshot| rf.install_snapshot(args));
    }

    /// Returns the term, and whether this server leads.
    pub fn state(&self) -> (Term, bool) {
        let st = self.lock();
        (Term(st.current_term), st.role == Role::Leader && !st.dead)
    }

    /// Lets the threads end.
    pub fn kill(&self) {
        self.lock().dead = true;
        self.commit_cond.notify_all();
        self.apply_cond.notify_all();
    }

    /// Appends a command, if this server leads.
    pub fn start(&self, command: Vec<u8>) -> Option<(Index, Term)> {
        let mut st = self.lock();
        if st.dead || st.role != Role::Leader {
            return None;
        }
        let (index, term) = (st.last_index() + 1, st.current_term);
        if switch::on("start-locks-twice") {
            drop(st);
            st = self.lock();
        }
        st.log.push(Entry { term, command: command.into() });
        if !switch::on("start-does-not-persist") {
            st.persist();
        }
        st.has_news = true;
        self.commit_cond.notify_one();
        Some((Index(index), Term(term)))
    }

    /// Replaces the log up to `index` by a snapshot.
    pub fn snapshot(&self, index: Index, snapshot: Vec<u8>) {
        let mut st = self.lock();
        if index.0 > st.offset {
            let term = st.at(index.0).term;
            st.trim(index.0, term, snapshot.into());
            st.persist();
        }
    }
}
