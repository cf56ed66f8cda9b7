//! The state, and the loop that owns it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use bytes::Bytes;
use crossbeam_channel::{Receiver, Sender, unbounded};
use labdisk::Persister;
use labrpc::view::{self, Digest, Role, View};
use labrpc::{ClientEnd, Rpc};

use crate::event::{Event, Ticket};
use crate::journal::Journal;
use crate::switch;
use crate::types::{ApplyMsg, Index, Term};

/// What a leader knows about one follower.
#[derive(Clone, Default)]
pub struct Link {
    pub next: u64,
    pub acked: u64,
    pub busy: bool,
}

pub struct Node {
    pub me: usize,
    pub peers: Vec<ClientEnd>,
    disk: Arc<Persister>,
    events: Sender<Event>,
    pub service: Sender<ApplyMsg>,
    /// Leads to a thread that waits for the service in our place.
    pub queue: Sender<ApplyMsg>,
    pub term: u64,
    pub vote: Option<usize>,
    pub journal: Journal,
    pub snapshot: Bytes,
    pub role: Role,
    pub supporters: BTreeSet<usize>,
    pub links: Vec<Link>,
    pub committed: u64,
    pub delivered: u64,
    pub election_at: Instant,
    pub heartbeat_at: Instant,
}

impl Node {
    pub fn new(
        peers: Vec<ClientEnd>,
        me: usize,
        disk: Arc<Persister>,
        events: Sender<Event>,
        service: Sender<ApplyMsg>,
    ) -> Node {
        let (queue, queued) = unbounded();
        let apply = service.clone();
        thread::spawn(move || {
            while let Ok(message) = queued.recv() {
                if apply.send(message).is_err() {
                    break;
                }
            }
        });
        Node {
            links: vec![Link::default(); peers.len()],
            me,
            peers,
            disk,
            events,
            service,
            queue,
            term: 0,
            vote: None,
            journal: Journal::default(),
            snapshot: Bytes::new(),
            role: Role::Follower,
            supporters: BTreeSet::new(),
            committed: 0,
            delivered: 0,
            election_at: Instant::now(),
            heartbeat_at: Instant::now(),
        }
    }

    pub fn load(&mut self) {
        let saved = self.disk.state();
        if saved.is_empty() {
            return;
        }
        (self.term, self.vote, self.journal) = labgob::decode(&saved).expect("a readable state");
        self.snapshot = switch::pick("snapshot-not-loaded", self.disk.snapshot(), Bytes::new());
        self.delivered = self.journal.base;
        self.committed = switch::pick("restart-commits-all", self.journal.base, self.journal.end());
    }

    pub fn save(&self) {
        let state = labgob::encode(&(self.term, self.vote, &self.journal));
        self.disk.save(state, self.snapshot.clone());
    }

    pub fn run(mut self, inbox: Receiver<Event>) {
        self.restart_timer();
        loop {
            view::show(|| self.view());
            let due = if self.leads() { self.heartbeat_at } else { self.election_at };
            let left = due.saturating_duration_since(Instant::now());
            let event = if left.is_zero() { None } else { inbox.recv_timeout(left).ok() };
            match event.unwrap_or(Event::Timeout) {
                Event::Vote(request, to) => answer(to, self.on_vote(request)),
                Event::Append(request, to) => answer(to, self.on_append(request)),
                Event::Install(request, to) => answer(to, self.on_install(request)),
                Event::Voted(ticket, reply) => self.on_voted(ticket, reply),
                Event::Appended(ticket, reply) => self.on_appended(ticket, reply),
                Event::Installed(ticket, reply) => self.on_installed(ticket, reply),
                Event::Status(to) => answer(to, (Term(self.term), self.leads())),
                Event::Submit(command, to) => answer(to, self.on_submit(command)),
                Event::Compact(index, snapshot, to) => {
                    self.on_compact(index, snapshot);
                    answer(to, ());
                }
                Event::Timeout if self.leads() => self.heartbeat(),
                Event::Timeout => self.stand(),
                Event::Stop => return,
            }
            self.deliver();
        }
    }

    fn deliver(&mut self) {
        while self.delivered < self.committed {
            self.delivered += 1;
            let command = self.journal.get(self.delivered).command.clone();
            let to = if switch::on("loop-applies") { &self.service } else { &self.queue };
            let _ = to.send(ApplyMsg::Command { index: Index(self.delivered), command });
        }
    }

    /// Calls a peer on a new thread. The reply comes back as an event.
    pub fn call<R, A>(&self, peer: usize, up_to: u64, request: R, event: fn(Ticket, A) -> Event)
    where
        R: Rpc<Reply = Option<A>> + Send + 'static,
        A: 'static,
    {
        let ticket = Ticket { peer, term: self.term, up_to };
        let (end, events) = (self.peers[peer].clone(), self.events.clone());
        thread::spawn(move || {
            if let Some(reply) = end.call(&request).flatten() {
                let _ = events.send(event(ticket, reply));
            }
        });
    }

    pub fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    pub fn others(&self) -> Vec<usize> {
        (0..self.peers.len()).filter(|&peer| peer != self.me).collect()
    }

    pub fn restart_timer(&mut self) {
        self.election_at = Instant::now() + Duration::from_millis(rand::random_range(350..700));
    }

    fn view(&self) -> View {
        View {
            current_term: self.term,
            voted_for: self.vote,
            role: self.role,
            election_timer: Some(self.election_at),
            log_terms: self.journal.entries.iter().map(|entry| entry.term).collect(),
            commit_index: self.committed,
            last_applied: self.delivered,
            next_index: self.links.iter().map(|link| link.next).enumerate().collect(),
            match_index: self.links.iter().map(|link| link.acked).enumerate().collect(),
            snapshot_index: self.journal.base,
            snapshot_term: self.journal.base_term,
            snapshot: Some(Digest::of(&self.snapshot)),
            ..View::default()
        }
    }
}

fn answer<T>(to: Sender<T>, value: T) {
    let _ = to.send(value);
}
