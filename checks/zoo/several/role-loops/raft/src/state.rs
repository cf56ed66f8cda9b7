//! What the mutex guards.

use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use labdisk::Persister;
use labrpc::view::{self, View};

use crate::message::Entry;
use crate::switch;

#[derive(Clone, Copy, PartialEq)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

pub struct State {
    persister: Arc<Persister>,
    pub current_term: u64,
    pub voted_for: Option<usize>,
    /// `log[0]` stands for the last entry of the snapshot, whose index is `offset`.
    pub log: Vec<Entry>,
    pub offset: u64,
    pub snapshot: Bytes,
    pub snapshot_waits: bool,
    pub role: Role,
    pub last_heard: Instant,
    pub commit_index: u64,
    pub last_applied: u64,
    pub next_index: Vec<u64>,
    pub match_index: Vec<u64>,
    /// Whether the leader should send before the next heartbeat is due.
    pub has_news: bool,
    pub dead: bool,
}

impl State {
    pub fn new(servers: usize, persister: Arc<Persister>) -> State {
        State {
            persister,
            current_term: 0,
            voted_for: None,
            log: vec![Entry { term: 0, command: Bytes::new() }],
            offset: 0,
            snapshot: Bytes::new(),
            snapshot_waits: false,
            role: Role::Follower,
            last_heard: Instant::now(),
            commit_index: 0,
            last_applied: 0,
            next_index: vec![1; servers],
            match_index: vec![0; servers],
            has_news: false,
            dead: false,
        }
    }

    pub fn persist(&self) {
        let data = labgob::encode(&(self.current_term, self.voted_for, self.offset, &self.log));
        self.persister.save(data, self.snapshot.clone());
    }

    pub fn read_persist(&mut self) {
        let data = self.persister.state();
        if data.is_empty() {
            return;
        }
        let (term, vote, offset, log): (u64, Option<usize>, u64, Vec<Entry>) =
            labgob::decode(&data).unwrap();
        self.current_term = term;
        self.voted_for = switch::pick("vote-not-restored", vote, None);
        self.offset = offset;
        self.log = log;
        self.snapshot = self.persister.snapshot();
        self.commit_index = offset;
        self.last_applied = switch::pick("applied-restarts-at-zero", offset, 0);
    }

    pub fn pos(&self, index: u64) -> usize {
        (index - self.offset) as usize
    }

    pub fn at(&self, index: u64) -> &Entry {
        &self.log[self.pos(index)]
    }

    pub fn last_index(&self) -> u64 {
        self.offset + self.log.len() as u64 - 1
    }

    pub fn last_term(&self) -> u64 {
        self.at(self.last_index()).term
    }

    pub fn still(&self, role: Role, term: u64) -> bool {
        !self.dead && self.role == role && self.current_term == term
    }

    /// Steps down if `term` is later than ours.
    pub fn check_term(&mut self, term: u64) {
        if term <= self.current_term {
            return;
        }
        if self.role == Role::Leader {
            self.last_heard = Instant::now();
        }
        self.current_term = term;
        self.role = Role::Follower;
        self.voted_for = None;
        self.persist();
    }

    /// Puts a snapshot in the place of the entries up to `index`.
    pub fn trim(&mut self, index: u64, term: u64, snapshot: Bytes) {
        let mut log = vec![Entry { term, command: Bytes::new() }];
        if index < self.last_index()
            && (self.at(index).term == term || switch::on("wrong-tail-stays"))
        {
            log.extend_from_slice(&self.log[self.pos(index + 1)..]);
        }
        self.log = log;
        self.offset = index;
        self.snapshot = snapshot;
    }

    pub fn view(&self) -> View {
        View {
            current_term: self.current_term,
            voted_for: self.voted_for,
            role: match self.role {
                Role::Follower => view::Role::Follower,
                Role::Candidate => view::Role::Candidate,
                Role::Leader => view::Role::Leader,
            },
            election_timer: Some(self.last_heard),
            log_terms: self.log[1..].iter().map(|entry| entry.term).collect(),
            commit_index: self.commit_index,
            last_applied: self.last_applied,
            next_index: self.next_index.iter().copied().enumerate().collect(),
            match_index: self.match_index.iter().copied().enumerate().collect(),
            snapshot_index: self.offset,
            snapshot_term: self.log[0].term,
            ..View::default()
        }
    }
}
