//! The configurations that a server may use: the members, who vote and whose logs count (part 5A).
//!
//! A change of the members is an entry of the log, and a server uses the latest one in its log,
//! committed or not (6). Messages do not show which entries these are, so the test tells the rules
//! what it asks for and what the servers answer. If it never does, all servers are members.
//!
//! There may be several possible configurations. The one that the server uses is always among them,
//! and a rule is broken only if it is broken under each of them:
//!
//! - Before the answer to a request is recorded, any log may contain the change.
//! - A candidate names the last entry of its log, which does not change while it stands. It uses
//!   the latest change that this log surely contains ([`LogMatching::contains`]), or a later one
//!   that it may contain. If the candidate asks nobody for a vote, it may use any.
//! - A leader changes the members only if the test asks it to. Until then, it uses what it used as
//!   a candidate.
//!
//! The only member of a group commits alone, and no message shows how far. So nothing is concluded
//! from the commits of a server that may have been the only member.

use super::log_matching::LogMatching;
use crate::liveness::quorum;
use course::SortedMap;
use trace::{EventKind, Incarnation};

/// The numbers of the members.
pub(crate) type Members = Vec<usize>;

#[derive(Debug, Default)]
pub(crate) struct Configurations {
    /// The members from each of these entries on, by its index and term.
    entries: SortedMap<(u64, u64), Members>,
    /// The members that servers were asked for, without an answer yet.
    asked: SortedMap<Incarnation, Members>,
    /// For each server: the latest term in which it asked for votes or changed the members, and the
    /// last entry of its log at that moment.
    logs: SortedMap<usize, (u64, (u64, u64))>,
}

impl Configurations {
    pub(crate) fn new(servers: usize) -> Configurations {
        let entries = SortedMap::from_iter([((0, 0), (0..servers).collect())]);
        Configurations { entries, ..Configurations::default() }
    }

    /// Called when the test asks a server for other members, and when the server has answered.
    pub(crate) fn see(&mut self, what: &EventKind) {
        if let EventKind::AskedMembers { server, members } = what {
            self.asked.insert(*server, members.clone());
        } else if let EventKind::AnsweredMembers { server, entry } = what
            && let (Some(members), Some(entry)) = (self.asked.remove(server), entry)
        {
            self.entries.insert(*entry, members);
            self.record_log_end(server.server, entry.1, *entry);
        }
    }

    /// Called when a candidate or leader has this as its last entry: the index, then the term.
    pub(crate) fn record_log_end(&mut self, server: usize, term: u64, last: (u64, u64)) {
        let known = self.logs.entry(server).or_default();
        *known = (term, last).max(*known);
    }

    /// Called when a server starts. If it had not saved its candidacy, it may stand in the same
    /// term again, with another log.
    pub(crate) fn forget_log_end(&mut self, server: usize) {
        self.logs.remove(&server);
    }

    /// Returns the last entry of the server's log when it asked for votes in this term, or else
    /// when it last changed the members in it.
    pub(crate) fn log_end(&self, server: usize, term: u64) -> Option<(u64, u64)> {
        self.logs.get(&server).filter(|(latest, _)| *latest == term).map(|(_, last)| *last)
    }

    /// Whether the server may be the only member, or may have been.
    pub(crate) fn may_be_alone(&self, server: usize) -> bool {
        self.entries.values().chain(self.asked.values()).any(|members| members[..] == [server])
    }

    /// Whether two servers may be a majority, or may have been.
    pub(crate) fn may_two_decide(&self) -> bool {
        self.entries.values().chain(self.asked.values()).any(|members| quorum(members.len()) <= 2)
    }

    /// Returns what a server may use as the candidate or leader of this term. The most likely
    /// configuration is the last.
    pub(crate) fn of(&self, server: usize, term: u64, matching: &LogMatching) -> Vec<Members> {
        let last = self.log_end(server, term);
        let mut possible: Vec<Members> = self.asked.values().cloned().collect();
        for (entry, members) in self.entries.iter().rev() {
            let is_there = last.and_then(|last| matching.contains(last, *entry));
            if is_there != Some(false) {
                possible.push(members.clone());
            }
            if is_there == Some(true) {
                break;
            }
        }
        possible
    }
}

/// Returns ` S0 S1 S2`.
pub(crate) fn names(servers: &[usize]) -> String {
    servers.iter().map(|server| format!(" S{server}")).collect()
}

/// Returns ` of S0 S1 S2`, or nothing if all servers are members.
pub(crate) fn members_suffix(members: &[usize], servers: usize) -> String {
    if members.len() == servers { String::new() } else { format!(" of{}", names(members)) }
}
