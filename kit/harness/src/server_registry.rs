//! The servers of a cluster: which are up, and the term and role that each last reported.
//!
//! A server may crash and restart any number of times, and each start begins a new incarnation. A
//! report counts for the incarnation that was asked, and only if that incarnation has not ended
//! when the report is recorded. What a server says after its crash may never reach the disk from
//! which its next incarnation starts.

use crate::checks::{Sighting, broken};
use course::CauseId;
use course::SortedMap;
use invariants::BrokenInvariant;
use trace::Incarnation;

/// The servers of one cluster. `S` is a handle to a running server, which is cheap to clone.
#[derive(Debug)]
pub struct ServerRegistry<S> {
    servers: Vec<Entry<S>>,
    /// The leader of each term that had one. An entry never changes.
    leaders: SortedMap<u64, usize>,
}

#[derive(Debug)]
struct Entry<S> {
    /// The server's handle, or `None` while the server is down.
    running: Option<S>,
    /// The number of the server's present incarnation. It only grows.
    incarnation: u64,
    /// The highest term that this incarnation reported, or began in. Terms that earlier
    /// incarnations reported do not count, because a server has to save only the terms that it told
    /// others (figure 2).
    known_term: u64,
    /// Whether this incarnation has reported its term.
    has_reported: bool,
    /// The last report of any incarnation. Its term never goes back.
    last: Sighting,
}

/// A poll of one server: ask it for its term and role, then record the answer.
#[derive(Debug)]
pub struct Poll<S> {
    /// The server to ask, with no lock held.
    pub running: S,
    server: usize,
    incarnation: u64,
    known_term: u64,
    /// Whether this is the first poll of the incarnation.
    is_first: bool,
    /// The server's last report, in any incarnation.
    last: Sighting,
}

impl<S> Poll<S> {
    /// Whether the answer differs from the last answer that was recorded before this poll.
    pub fn is_news(&self, seen: Sighting) -> bool {
        self.last != seen
    }

    /// Says where a term that went back came from. `has_sent` is whether this incarnation may have
    /// sent a message. The term on the disk may be right, although `state` returns another.
    pub(crate) fn origin_of_term(&self, term: u64, has_sent: bool) -> String {
        if !self.is_first {
            return String::from("`Raft::state` returned both terms");
        }
        let returned = format!("`Raft::state` returned term {term}, right after `Raft::new`");
        if has_sent {
            return returned;
        }
        format!("{returned}. No message has shown term {term} since the restart")
    }

    pub fn incarnation(&self) -> Incarnation {
        Incarnation { server: self.server, number: self.incarnation }
    }
}

impl<S: Clone> ServerRegistry<S> {
    pub fn new(servers: usize) -> ServerRegistry<S> {
        let last = Sighting::default();
        let entry =
            |_| Entry { running: None, incarnation: 0, known_term: 0, has_reported: false, last };
        ServerRegistry { servers: (0..servers).map(entry).collect(), leaders: SortedMap::new() }
    }

    pub fn size(&self) -> usize {
        self.servers.len()
    }

    pub fn running(&self, server: usize) -> Option<S> {
        self.servers[server].running.clone()
    }

    pub fn is_up(&self, server: usize) -> bool {
        self.servers[server].running.is_some()
    }

    pub fn incarnation(&self, server: usize) -> u64 {
        self.servers[server].incarnation
    }

    /// Ends the server's present incarnation: nothing that it reports or does later counts. Returns
    /// the server's handle, if it was up.
    #[must_use = "the server must be killed"]
    pub(crate) fn end_incarnation(&mut self, server: usize) -> Option<S> {
        let entry = &mut self.servers[server];
        entry.incarnation += 1;
        entry.known_term = 0;
        entry.running.take()
    }

    /// Records that the server is up. `running` is the handle of its present incarnation, and
    /// `term` the term that it found on its disk.
    pub(crate) fn begin_incarnation(&mut self, server: usize, running: S, term: u64) {
        let entry = &mut self.servers[server];
        entry.running = Some(running);
        entry.known_term = term;
        entry.has_reported = false;
    }

    pub fn poll(&self, server: usize) -> Option<Poll<S>> {
        let Entry { ref running, incarnation, known_term, has_reported, last } =
            self.servers[server];
        Some(Poll {
            running: running.clone()?,
            server,
            incarnation,
            known_term,
            is_first: !has_reported,
            last,
        })
    }

    /// Records the answer to a poll. Returns `None` if the incarnation that gave the answer has
    /// ended since.
    pub fn note(&mut self, poll: &Poll<S>, seen: Sighting) -> Option<Result<(), BrokenInvariant>> {
        let Poll { server, incarnation, known_term, .. } = *poll;
        let entry = &mut self.servers[server];
        if entry.incarnation != incarnation {
            return None;
        }
        entry.has_reported = true;
        entry.known_term = entry.known_term.max(seen.term);
        if seen.term >= entry.last.term {
            entry.last = seen;
        }
        // Answers may be recorded out of order, so this answer is compared only with the term that
        // was known when its poll began.
        if seen.term < known_term {
            let term = seen.term;
            let what = format!("S{server} was in term {known_term} and went back to term {term}");
            return Some(Err(broken(CauseId::MonotonicTerms, None, what)));
        }
        Some(if seen.leads { self.note_leader(server, seen.term) } else { Ok(()) })
    }

    /// Records that `server` led `term`: it said so, or took a command as leader of that term.
    pub fn note_leader(&mut self, server: usize, term: u64) -> Result<(), BrokenInvariant> {
        let first = *self.leaders.entry(term).or_insert(server);
        if first == server {
            return Ok(());
        }
        let what = format!("S{first} and S{server} both lead term {term}");
        Err(broken(CauseId::ElectionSafety, None, what))
    }

    /// Checks, before a server's next incarnation starts, that the server has saved something if
    /// its messages told others a term. `term` is the latest such term, or 0. (Later checks show
    /// whether the server saved everything. A server that saved nothing is reported here, because
    /// the resulting failures are harder to understand.)
    pub(crate) fn check_disk(
        &self,
        server: usize,
        term: u64,
        bytes: usize,
    ) -> Result<(), BrokenInvariant> {
        if term == 0 || bytes > 0 {
            return Ok(());
        }
        let what = format!(
            "S{server} had sent term {term} to others when it crashed, but had saved nothing"
        );
        Err(broken(CauseId::Persistence, None, what))
    }

    /// Whether the server is up, and led when it last reported.
    pub(crate) fn is_leader(&self, server: usize) -> bool {
        self.is_up(server) && self.servers[server].last.leads
    }

    /// The last recorded role and term of the server: "leads term 4".
    pub(crate) fn role_and_term(&self, server: usize) -> String {
        let last = self.servers[server].last;
        let role = match (self.is_up(server), last.leads) {
            (false, _) => "down,",
            (true, true) => "leads",
            (true, false) => "in",
        };
        format!("{role} term {}", last.term)
    }
}

#[cfg(test)]
mod tests;
