//! The state of figure 2, and what all roles do with it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use crossbeam_channel::Sender;
use labdisk::Persister;
use labgob::Decoder;
use labrpc::view::{self, Digest, View};
use labrpc::{ClientEnd, Rpc};
use serde::{Deserialize, Serialize};

use crate::entries::Log;
use crate::leader::Progress;
use crate::mailbox::Mailbox;
use crate::types::{ApplyMsg, Index, ServerId, Term};

const CALL_TIMEOUT: Duration = Duration::from_millis(2500);

pub enum Role {
    Follower,
    Candidate { voters: BTreeSet<ServerId> },
    Leader { followers: Vec<Progress> },
}

/// The saved state begins with this. The entries follow.
#[derive(Serialize, Deserialize)]
struct Header {
    term: Term,
    voted_for: Option<ServerId>,
    base: u64,
    base_term: Term,
}

pub struct Node {
    pub me: ServerId,
    pub term: Term,
    pub voted_for: Option<ServerId>,
    pub log: Log,
    pub snapshot: Bytes,
    /// Whether the persistent state has changed since the last save.
    pub dirty: bool,
    pub role: Role,
    /// Everything up to here has been queued for the service.
    pub commit: u64,
    pub election_deadline: Instant,
    pub committed: Sender<ApplyMsg>,
    peers: Vec<ClientEnd>,
    persister: Arc<Persister>,
    mailbox: Mailbox,
}

impl Node {
    /// Creates a follower with whatever the persister has saved.
    pub fn restore(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        mailbox: Mailbox,
        committed: Sender<ApplyMsg>,
    ) -> Node {
        let saved = persister.state();
        let mut decoder = Decoder::new(&saved);
        let header = if saved.is_empty() {
            Header { term: Term(0), voted_for: None, base: 0, base_term: Term(0) }
        } else {
            decoder.decode().expect("the saved state begins with a header")
        };
        let mut log = Log::after(header.base, header.base_term);
        while !decoder.is_empty() {
            log.push(decoder.decode().expect("entries follow the header"));
        }
        Node {
            me,
            term: header.term,
            voted_for: header.voted_for,
            log,
            snapshot: persister.snapshot(),
            dirty: false,
            role: Role::Follower,
            commit: header.base,
            election_deadline: new_deadline(),
            committed,
            peers,
            persister,
            mailbox,
        }
    }

    /// Saves the persistent state if it has changed.
    pub fn save(&mut self) {
        if !std::mem::take(&mut self.dirty) {
            return;
        }
        let mut state = labgob::encode(&Header {
            term: self.term,
            voted_for: self.voted_for,
            base: self.log.base(),
            base_term: self.log.base_term(),
        });
        state.extend_from_slice(self.log.encoded());
        self.persister.save(state, self.snapshot.clone());
    }

    pub fn leads(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    pub fn majority(&self) -> usize {
        self.peers.len() / 2 + 1
    }

    pub fn others(&self) -> Vec<ServerId> {
        (0..self.peers.len()).map(ServerId).filter(|peer| *peer != self.me).collect()
    }

    pub fn reset_timer(&mut self) {
        self.election_deadline = new_deadline();
    }

    /// Becomes a follower if `term` is later than the current one.
    pub fn observe(&mut self, term: Term) {
        if term <= self.term {
            return;
        }
        if self.leads() {
            self.reset_timer();
        }
        self.term = term;
        self.voted_for = None;
        self.role = Role::Follower;
        self.dirty = true;
    }

    /// When `tick` next has work.
    pub fn next_deadline(&self) -> Instant {
        if self.leads() { self.next_send() } else { self.election_deadline }
    }

    /// Does what is due: an election, or messages to followers.
    pub fn tick(&mut self) {
        if self.leads() {
            self.replicate();
        } else if Instant::now() >= self.election_deadline {
            self.start_election();
        }
    }

    /// Commits up to `index`, and queues the new commands for the service.
    pub fn commit_to(&mut self, index: u64) {
        while self.commit < index {
            let command = self.log.entries_after(self.commit)[0].command.clone();
            self.commit += 1;
            let _ = self.committed.send(ApplyMsg::Command { index: Index(self.commit), command });
        }
    }

    /// Replaces the entries up to `index` with the service's snapshot, unless that is old.
    pub fn compact(&mut self, index: u64, snapshot: Bytes) {
        if index > self.log.base()
            && let Some(term) = self.log.term_at(index)
        {
            self.log.rebase(index, term);
            self.snapshot = snapshot;
            self.dirty = true;
        }
    }

    /// Calls a peer on a new thread. Its reply comes back as an event.
    pub fn call<R, T>(
        &self,
        peer: ServerId,
        request: R,
        on_reply: impl FnOnce(&mut Node, T) + Send + 'static,
    ) where
        R: Rpc<Reply = Option<T>> + Send + 'static,
        T: Send + 'static,
    {
        let end = self.peers[peer.0].clone();
        let mailbox = self.mailbox.clone();
        crate::spawn("call", move || {
            if let Some(reply) = end.call_within(&request, CALL_TIMEOUT).flatten() {
                mailbox.tell(move |node| {
                    on_reply(node, reply);
                    node.save();
                });
            }
        });
    }

    pub fn view(&self) -> View {
        let (role, followers) = match &self.role {
            Role::Follower => (view::Role::Follower, &[][..]),
            Role::Candidate { .. } => (view::Role::Candidate, &[][..]),
            Role::Leader { followers } => (view::Role::Leader, &followers[..]),
        };
        let entries = self.log.entries_after(self.log.base());
        View {
            current_term: self.term.0,
            voted_for: self.voted_for.map(|server| server.0),
            role,
            election_timer: Some(self.election_deadline),
            log_terms: entries.iter().map(|entry| entry.term.0).collect(),
            commit_index: self.commit,
            next_index: followers.iter().map(|it| (it.peer.0, it.next)).collect(),
            match_index: followers.iter().map(|it| (it.peer.0, it.matched)).collect(),
            snapshot_index: self.log.base(),
            snapshot_term: self.log.base_term().0,
            snapshot: Some(Digest::of(&self.snapshot)),
            ..View::default()
        }
    }
}

fn new_deadline() -> Instant {
    Instant::now() + Duration::from_millis(rand::random_range(350..700))
}
