//! Counts the work of a Raft: elections, and rounds in which a leader and a follower look for the
//! last entry that they share (5.3). Also keeps the latest terms that replies have carried.
//!
//! Leaders that stand for election although a majority replies to them are counted, too. In figure
//! 4, a leader can become a candidate again only after it has seen a later term.

use crate::cluster::Cluster;
use crate::shared_watcher::Watched;
use labrt::time::Duration;
use raft::{ServerId, Term};
use std::collections::BTreeSet;
use trace::{Call, Event, EventKind, Fact, Reaction, Watcher};

/// A leader counts as answered if a majority, including itself, has replied within this time.
const RECENT_REPLY: Duration = Duration::from_millis(200);

/// Counts a cluster's messages. Messages that carry no facts are not counted. After a leader gets
/// such a message, it does not count as answered until it sends its next AppendEntries.
pub type ProtocolCounts = Watched<CountsWatcher>;

pub struct CountsWatcher {
    /// The servers that stood for election, each with its term.
    candidacies: BTreeSet<(usize, u64)>,
    /// How many of these elections an answered leader began.
    of_answered_leaders: usize,
    servers: Vec<ServerCounts>,
}

/// What the messages show of one server.
#[derive(Default, Clone)]
struct ServerCounts {
    /// How many AppendEntries it refused because it lacked the previous entry.
    conflicts: usize,
    /// The latest term that a reply has carried to it.
    told: u64,
    /// The latest term that it has sent or received.
    term: u64,
    /// If it leads that term, the time of each other server's last reply in that term.
    last_reply_times: Option<Vec<Option<Duration>>>,
}

impl Cluster {
    /// Starts counting.
    pub fn count_protocol(&self) -> ProtocolCounts {
        self.watch_with(CountsWatcher::new(self.size()))
    }
}

impl ProtocolCounts {
    /// How many elections the servers other than `absent` have started.
    pub fn elections_without(&self, absent: ServerId) -> usize {
        let counts = self.lock();
        counts.candidacies.iter().filter(|(server, _)| *server != absent.0).count()
    }

    /// How many elections this server has started.
    pub fn elections_of(&self, server: ServerId) -> usize {
        self.lock().candidacies.iter().filter(|(candidate, _)| *candidate == server.0).count()
    }

    /// How many times a leader stood for election although a majority had just replied to it and it
    /// had heard of no later term.
    pub fn elections_of_answered_leaders(&self) -> usize {
        self.lock().of_answered_leaders
    }

    /// How many AppendEntries from its own term the server has refused because it lacked the
    /// previous entry.
    pub fn conflicts_of(&self, server: ServerId) -> usize {
        self.lock().servers[server.0].conflicts
    }

    /// The latest term that a reply has carried to the server, or 0 if none has. (Some solutions
    /// answer a refused request with an earlier term, or with 0.)
    pub fn told_by_replies(&self, server: ServerId) -> Term {
        Term(self.lock().servers[server.0].told)
    }
}

impl Watcher for CountsWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        match &event.what {
            EventKind::Sent { call, .. } => {
                if let (Some(sender), Some(fact)) = (call.sender(), &call.fact) {
                    self.sent(sender.server, fact, event.at);
                }
            }
            EventKind::Arrived { call, at_server, .. } => {
                self.servers[at_server.server].note_received(call.fact.as_ref());
            }
            EventKind::Answered {
                call, by, fact: Some(Fact::Appended { term, matched }), ..
            } => {
                let in_its_term = call.fact.as_ref().is_some_and(|told| told.term() == *term);
                self.servers[by.server].conflicts += usize::from(in_its_term && !matched);
            }
            EventKind::Delivered { call, fact, .. } => {
                self.delivered(call, fact.as_ref(), event.at)
            }
            EventKind::Crashed { server } => self.servers[server.server].last_reply_times = None,
            _ => {}
        }
        None
    }
}

impl CountsWatcher {
    fn new(servers: usize) -> CountsWatcher {
        let servers = vec![ServerCounts::default(); servers];
        CountsWatcher { candidacies: BTreeSet::new(), of_answered_leaders: 0, servers }
    }

    fn sent(&mut self, server: usize, fact: &Fact, at: Duration) {
        let size = self.servers.len();
        let sender = &mut self.servers[server];
        let term = fact.term();
        match fact {
            Fact::AppendEntries { .. }
                if term > sender.term || sender.last_reply_times.is_none() =>
            {
                sender.last_reply_times = (term >= sender.term).then(|| vec![None; size]);
            }
            Fact::RequestVote { .. } => {
                self.candidacies.insert((server, term));
                let replies = sender.last_reply_times.take_if(|_| term > sender.term);
                let is_recent = |reply: &&Duration| at.saturating_sub(**reply) <= RECENT_REPLY;
                let is_answered = replies.is_some_and(|replies| {
                    replies.iter().flatten().filter(is_recent).count() >= size / 2
                });
                self.of_answered_leaders += usize::from(is_answered);
            }
            _ => {}
        }
        sender.term = sender.term.max(term);
    }

    fn delivered(&mut self, call: &Call, reply: Option<&Fact>, at: Duration) {
        let (Some(sender), Some(to)) = (call.sender(), call.to) else { return };
        let server = &mut self.servers[sender.server];
        server.note_received(reply);
        let Some(told) = reply.map(Fact::term) else { return };
        server.told = server.told.max(told);
        let is_append = matches!(call.fact, Some(Fact::AppendEntries { .. }));
        if let Some(replies) =
            server.last_reply_times.as_mut().filter(|_| told == server.term && is_append)
        {
            replies[to] = Some(at);
        }
    }
}

impl ServerCounts {
    /// Records that a message reaches the server. If the message has no facts, the server may learn
    /// anything from it.
    fn note_received(&mut self, fact: Option<&Fact>) {
        let term = fact.map(Fact::term);
        if term.is_none_or(|term| term > self.term) {
            self.last_reply_times = None;
        }
        self.term = self.term.max(term.unwrap_or_default());
    }
}

#[cfg(test)]
mod tests;
