//! The state of a server as events show it, for the failure report, the picture and the situations.

use crate::{Incarnation, Log};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The role that a server claims (5.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Also the role of a server that has not shown any.
    #[default]
    Follower,
    Candidate,
    Leader,
}

/// The state of a server, as far as its messages, its disk and its service show it. For example, an
/// entry that a leader has created may appear here only when the leader sends it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Server {
    pub is_up: bool,
    /// The incarnation that is up, or was up last.
    pub life: u64,
    pub is_connected: bool,
    /// The latest term that it has shown.
    pub term: u64,
    /// Its role in that term.
    pub role: Role,
    /// The candidate that it voted for in that term.
    pub vote: Option<usize>,
    pub log: Log,
    /// The last index that it knows to be committed.
    pub commit: u64,
    /// The last index that its service received.
    pub applied: u64,
    /// The last index that its latest snapshot covers.
    pub snapshot: u64,
    /// On a leader, for each server: the last index that the server has acknowledged in this term.
    pub matched: Vec<u64>,
    /// On a leader, for each server: the next index to send to the server.
    pub next: Vec<u64>,
    /// The sizes that it saved last, in bytes: the Raft state and the snapshot.
    pub saved: (usize, usize),
    /// The members that its log names last. Empty if no test has named any.
    pub members: Vec<usize>,
}

impl Server {
    /// Whether this incarnation of the server is up. What other incarnations do or say is ignored.
    pub fn is(&self, it: Incarnation) -> bool {
        self.is_up && self.life == it.number
    }

    /// Starts the server with the state that it saved or, without persistence, with nothing.
    pub fn start_incarnation(&mut self, life: u64, persistence: bool) {
        let (servers, is_connected) = (self.matched.len(), self.is_connected);
        let before = std::mem::take(self);
        if persistence {
            let Server { term, vote, log, snapshot, saved, .. } = before;
            *self = Server { term, vote, log, snapshot, saved, ..Server::default() };
        }
        (self.is_up, self.life, self.is_connected) = (true, life, is_connected);
        (self.matched, self.next) = (vec![0; servers], vec![0; servers]);
    }

    /// Called when the server shows its term. If the term is a later one, the server is now a
    /// follower that has not voted. Returns whether the server was the leader until then.
    pub fn observe_term(&mut self, term: u64) -> bool {
        if term <= self.term {
            return false;
        }
        (self.term, self.vote) = (term, None);
        std::mem::take(&mut self.role) == Role::Leader
    }

    /// Called when the server leads its term.
    pub fn become_leader(&mut self) {
        if self.role != Role::Leader {
            self.role = Role::Leader;
            self.matched.fill(0);
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(match self {
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
        })
    }
}
