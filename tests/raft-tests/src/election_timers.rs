//! How long a server waits before it stands for election, as its messages show. A wait begins with
//! the last message that must reset the election timer (5.2): a heartbeat, or a vote that the
//! server granted. The wait ends with the server's next candidacy.

use crate::cluster::Cluster;
use crate::shared_watcher::Watched;
use invariants::NeedlessElections;
use labrt::time::Duration;
use labrt::world;
use raft::ServerId;
use std::mem;
use trace::{Call, Event, EventKind, Fact, Reaction, Watcher};

/// The message with which a wait began.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Since {
    /// A message from the leader of the server's term, which the server acknowledged.
    Heartbeat,
    /// A vote that the server granted.
    Vote,
}

/// One wait of one server.
#[derive(Debug, Clone, PartialEq)]
pub struct Gap {
    pub server: ServerId,
    pub since: Since,
    pub length: Duration,
    /// Whether the wait ended with a candidacy. If not, the server is still waiting.
    pub ended: bool,
    /// How many requests for its vote the server refused during the wait.
    pub refused_votes: usize,
    /// How many messages from leaders of earlier terms the server refused during the wait.
    pub stale_heartbeats: usize,
    /// The events with which the wait began and, if it has ended, the candidacy.
    pub events: Vec<u64>,
}

/// Watches the election timers of a cluster's servers. Nothing is known about servers whose
/// messages carry no facts.
pub type ElectionTimers = Watched<TimersWatcher>;

#[derive(Default)]
pub struct TimersWatcher {
    servers: Vec<Timer>,
    /// The waits that have ended.
    gaps: Vec<Gap>,
    needless: NeedlessElections,
}

/// A server's election timer, as its messages show it.
#[derive(Default)]
struct Timer {
    /// The latest term that the server has sent or received.
    term: u64,
    waits: Option<Wait>,
}

struct Wait {
    since: Since,
    /// The term of the message that began the wait.
    term: u64,
    began: Duration,
    event: u64,
    refused_votes: usize,
    stale_heartbeats: usize,
}

impl Cluster {
    /// Starts watching the election timers.
    pub fn watch_election_timers(&self) -> ElectionTimers {
        self.watch_with(TimersWatcher::new(self.size()))
    }
}

impl ElectionTimers {
    /// Forgets all waits that have ended.
    pub fn forget_ended(&self) {
        self.lock().gaps.clear();
    }

    /// Returns the waits that have ended since [`ElectionTimers::forget_ended`], and those that are
    /// still going on. Each server's waits are in order.
    pub fn gaps(&self) -> Vec<Gap> {
        let now = world::elapsed();
        self.lock().gaps_at(now)
    }

    /// The term of the heartbeat that began the server's current wait, if a heartbeat began it.
    pub(crate) fn follows_in(&self, server: ServerId) -> Option<u64> {
        let timers = self.lock();
        let wait = timers.servers[server.0].waits.as_ref();
        wait.filter(|wait| wait.since == Since::Heartbeat).map(|wait| wait.term)
    }

    /// Whether a vote that the server granted began its current wait.
    pub fn has_voted(&self, server: ServerId) -> bool {
        let timers = self.lock();
        timers.servers[server.0].waits.as_ref().is_some_and(|wait| wait.since == Since::Vote)
    }

    /// Describes followers that stood for election although they heard from their leader. Returns
    /// `None` if there were none, or very few.
    pub fn needless_elections(&self) -> Option<String> {
        self.lock().needless.in_words()
    }
}

impl Watcher for TimersWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        self.needless.see(event);
        match &event.what {
            EventKind::Sent { call, .. } => {
                if let Some(sender) = call.sender() {
                    self.sent(sender.server, call, event);
                }
            }
            EventKind::Answered { call, by, fact: reply, .. } => {
                let server = &mut self.servers[by.server];
                match call.fact.as_ref().zip(reply.as_ref()) {
                    Some((request, reply)) => server.answered(request, reply, event),
                    // The answer may or may not have begun a wait.
                    None => server.waits = None,
                }
            }
            EventKind::Crashed { server } => self.servers[server.server].waits = None,
            _ => {}
        }
        None
    }
}

impl TimersWatcher {
    fn new(servers: usize) -> TimersWatcher {
        let servers = (0..servers).map(|_| Timer::default()).collect();
        TimersWatcher { servers, ..TimersWatcher::default() }
    }

    fn gaps_at(&self, now: Duration) -> Vec<Gap> {
        let gap =
            |(server, timer): (usize, &Timer)| Some(timer.waits.as_ref()?.gap(server, now, None));
        let open = self.servers.iter().enumerate().filter_map(gap);
        self.gaps.iter().cloned().chain(open).collect()
    }

    /// Ends the sender's wait if it asks for votes in a later term. A request for an earlier term
    /// was sent late. A request without a fact may or may not be a candidacy, so the wait does not
    /// count.
    fn sent(&mut self, server: usize, call: &Call, event: &Event) {
        let Timer { term, waits } = &mut self.servers[server];
        let stands = match &call.fact {
            Some(Fact::RequestVote { term: asked, .. }) => {
                *term = (*term).max(*asked);
                waits.as_ref().is_some_and(|wait| *asked > wait.term)
            }
            Some(_) => false,
            None => return *waits = None,
        };
        if stands && let Some(wait) = mem::take(waits) {
            self.gaps.push(wait.gap(server, event.at, Some(event.number)));
        }
    }
}

impl Timer {
    fn answered(&mut self, request: &Fact, reply: &Fact, event: &Event) {
        let (asked, told) = (request.term(), reply.term());
        let stale = asked < self.term || asked < told;
        self.term = self.term.max(asked).max(told);
        match (request, reply) {
            (Fact::RequestVote { .. }, Fact::Vote { granted: true, .. }) => {
                self.waits = Some(Wait::new(Since::Vote, asked, event));
            }
            (Fact::RequestVote { .. }, _) => {
                self.waits.iter_mut().for_each(|wait| wait.refused_votes += 1);
            }
            (Fact::AppendEntries { .. } | Fact::InstallSnapshot { .. }, _) if stale => {
                self.waits.iter_mut().for_each(|wait| wait.stale_heartbeats += 1);
            }
            (_, Fact::Appended { matched: true, .. }) => {
                self.waits = Some(Wait::new(Since::Heartbeat, asked, event));
            }
            // Any other message may or may not have reset the timer.
            _ => self.waits = None,
        }
    }
}

impl Wait {
    fn new(since: Since, term: u64, event: &Event) -> Wait {
        Wait {
            since,
            term,
            began: event.at,
            event: event.number,
            refused_votes: 0,
            stale_heartbeats: 0,
        }
    }

    fn gap(&self, server: usize, until: Duration, candidacy: Option<u64>) -> Gap {
        Gap {
            server: ServerId(server),
            since: self.since,
            length: until.saturating_sub(self.began),
            ended: candidacy.is_some(),
            events: [self.event].into_iter().chain(candidacy).collect(),
            refused_votes: self.refused_votes,
            stale_heartbeats: self.stale_heartbeats,
        }
    }
}

#[cfg(test)]
mod tests;
