//! Replication and commitment (5.3, 5.4.2).

use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::message::{
    AppendEntries, AppendEntriesReply, Entry, InstallSnapshot, InstallSnapshotReply, Refusal,
};
use crate::node::{Node, Role};
use crate::types::{Index, ServerId, Term};

const HEARTBEAT: Duration = Duration::from_millis(110);
/// News of a commit waits this long for a message with entries.
const COMMIT_DELAY: Duration = Duration::from_millis(15);
const MOST_ENTRIES: usize = 1000;

/// What a leader knows about one follower.
pub struct Progress {
    pub peer: ServerId,
    pub next: u64,
    pub matched: u64,
    /// The latest request, if there was one.
    latest: Option<Sent>,
    awaits_reply: bool,
}

/// What a leader remembers about a request.
#[derive(Clone, Copy, PartialEq)]
struct Sent {
    at: Instant,
    term: Term,
    previous: u64,
    last: u64,
    commit: u64,
}

impl Progress {
    /// When the next request is due. `None` means at once.
    fn due(&self, last: u64, commit: u64) -> Option<Instant> {
        let latest = self.latest?;
        if self.awaits_reply {
            Some(latest.at + HEARTBEAT)
        } else if self.next <= last {
            None
        } else if latest.commit < commit {
            Some(latest.at + COMMIT_DELAY)
        } else {
            Some(latest.at + HEARTBEAT)
        }
    }
}

impl Node {
    pub fn become_leader(&mut self) {
        let next = self.log.last() + 1;
        let begin = |peer| Progress { peer, next, matched: 0, latest: None, awaits_reply: false };
        self.role = Role::Leader { followers: self.others().into_iter().map(begin).collect() };
    }

    pub fn start(&mut self, command: Bytes) -> Option<(Index, Term)> {
        if !self.leads() {
            return None;
        }
        self.log.push(Entry { term: self.term, command });
        self.dirty = true;
        self.save();
        self.advance_commit();
        Some((Index(self.log.last()), self.term))
    }

    /// When the next request to any follower is due.
    pub fn next_send(&self) -> Instant {
        let now = Instant::now();
        let due = |follower: &Progress| follower.due(self.log.last(), self.commit).unwrap_or(now);
        self.followers().iter().map(due).min().unwrap_or(now + HEARTBEAT)
    }

    /// Sends the requests that are due.
    pub fn replicate(&mut self) {
        let now = Instant::now();
        for place in 0..self.followers().len() {
            let follower = &self.followers()[place];
            if follower.due(self.log.last(), self.commit).is_some_and(|due| due > now) {
                continue;
            }
            let peer = follower.peer;
            let sent = if follower.next > self.log.base() {
                self.send_entries(peer, follower.next - 1, now)
            } else {
                self.send_snapshot(peer, now)
            };
            if let Some(follower) = self.follower_mut(peer) {
                follower.latest = Some(sent);
                follower.awaits_reply = true;
            }
        }
    }

    fn send_entries(&self, peer: ServerId, previous: u64, at: Instant) -> Sent {
        let entries: Vec<Entry> =
            self.log.entries_after(previous).iter().take(MOST_ENTRIES).cloned().collect();
        let last = previous + entries.len() as u64;
        let sent = Sent { at, term: self.term, previous, last, commit: self.commit };
        let request = AppendEntries {
            term: self.term,
            leader: self.me,
            previous_index: Index(previous),
            previous_term: self.log.term_at(previous).expect("the entry is in the log"),
            entries,
            leader_commit: Index(self.commit),
        };
        self.call(peer, request, move |node, reply: AppendEntriesReply| {
            node.on_reply(peer, sent, reply.term, reply.refusal);
        });
        sent
    }

    fn send_snapshot(&self, peer: ServerId, at: Instant) -> Sent {
        let last = self.log.base();
        let sent = Sent { at, term: self.term, previous: 0, last, commit: last };
        let request = InstallSnapshot {
            term: self.term,
            leader: self.me,
            last_included_index: Index(last),
            last_included_term: self.log.base_term(),
            snapshot: self.snapshot.clone(),
        };
        self.call(peer, request, move |node, reply: InstallSnapshotReply| {
            node.on_reply(peer, sent, reply.term, None);
        });
        sent
    }

    fn on_reply(&mut self, peer: ServerId, sent: Sent, term: Term, refusal: Option<Refusal>) {
        self.observe(term);
        if sent.term != self.term {
            return;
        }
        let retry_from = match refusal {
            None => None,
            Some(Refusal::Stale) => return,
            Some(Refusal::Short { last }) => Some(last.0 + 1),
            Some(Refusal::Conflict { term, first }) => {
                Some(self.log.last_of(term).map_or(first.0, |last| last + 1))
            }
        };
        let Some(follower) = self.follower_mut(peer) else { return };
        if follower.latest == Some(sent) {
            follower.awaits_reply = false;
        }
        match retry_from {
            None => {
                follower.matched = follower.matched.max(sent.last);
                follower.next = follower.next.max(sent.last + 1);
                self.advance_commit();
            }
            Some(index) if sent.previous + 1 == follower.next => {
                follower.next = index.min(sent.previous).max(follower.matched + 1);
                follower.awaits_reply = false;
            }
            // A later reply has moved `next` already.
            Some(_) => {}
        }
    }

    fn advance_commit(&mut self) {
        let mut matched: Vec<u64> = self.followers().iter().map(|it| it.matched).collect();
        matched.push(self.log.last());
        matched.sort_unstable();
        let index = matched[matched.len() - self.majority()];
        if self.log.term_at(index) == Some(self.term) {
            self.commit_to(index);
        }
    }

    fn followers(&self) -> &[Progress] {
        match &self.role {
            Role::Leader { followers } => followers,
            _ => &[],
        }
    }

    fn follower_mut(&mut self, peer: ServerId) -> Option<&mut Progress> {
        let Role::Leader { followers } = &mut self.role else { return None };
        followers.iter_mut().find(|follower| follower.peer == peer)
    }
}
