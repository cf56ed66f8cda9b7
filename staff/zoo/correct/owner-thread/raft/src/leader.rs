//! How a leader takes commands, replicates them and commits them (5.3 and 5.4.2).

use std::time::Instant;

use bytes::Bytes;

use crate::message::{AppendEntries, Entry, InstallSnapshot, Outcome};
use crate::node::{Node, Role};
use crate::progress::Progress;
use crate::types::{Index, Term};

/// A request takes no further entry once its commands have this many bytes.
const BATCH_BYTES: usize = 128 * 1024;

impl Node {
    pub fn become_leader(&mut self) {
        log::info!("leads term {}", self.term);
        let followers = self.others().into_iter().map(|peer| (peer, Progress::new(&self.log)));
        self.role = Role::Leader { followers: followers.collect() };
    }

    /// Appends the command if this node leads, and returns its place.
    pub fn propose(&mut self, command: Bytes) -> Option<(Index, Term)> {
        if !self.leads() {
            return None;
        }
        self.log.push(Entry { term: self.term, command });
        Some((Index(self.log.last_index()), Term(self.term)))
    }

    /// Commits the last entry that a majority has, if it is from this term. The leader counts its
    /// whole log, because the round saves it before anyone learns about the commit.
    pub fn advance_commit(&mut self) {
        let Role::Leader { followers } = &self.role else { return };
        let mut ends: Vec<u64> = followers.values().map(|follower| follower.matched).collect();
        ends.push(self.log.last_index());
        ends.sort_unstable();
        let index = ends[ends.len() - self.majority()];
        if index > self.commit && self.log.term_at(index) == Some(self.term) {
            self.commit = index;
        }
    }

    /// Sends a request to each follower for which one is due.
    pub fn replicate(&mut self) {
        let now = Instant::now();
        let (base, _) = self.log.base();
        for peer in self.others() {
            let Role::Leader { followers } = &mut self.role else { return };
            let follower = followers.get_mut(&peer).expect("every other server is a follower");
            if follower.due(&self.log, self.commit) > now {
                continue;
            }
            let number = follower.begin_request(self.commit);
            let previous = follower.next - 1;
            if previous >= base {
                self.send_entries(peer, number, previous, batch(self.log.after(previous)));
            } else if follower.begin_snapshot() {
                self.send_snapshot(peer, number);
            } else {
                // A snapshot is on its way. This heartbeat is accepted once it has arrived.
                self.send_entries(peer, number, base, Vec::new());
            }
        }
    }

    fn send_snapshot(&mut self, peer: usize, number: u64) {
        let (term, (base_index, base_term)) = (self.term, self.log.base());
        let request = InstallSnapshot {
            term,
            leader: self.me,
            last_included_index: base_index,
            last_included_term: base_term,
            snapshot: self.log.snapshot(),
        };
        self.call(peer, request, move |node, reply| {
            if node.still_current(term, reply.term) {
                node.on_outcome(peer, number, base_index, Outcome::Accepted);
            }
        });
    }

    fn send_entries(&mut self, peer: usize, number: u64, previous: u64, entries: Vec<Entry>) {
        let (term, last) = (self.term, previous + entries.len() as u64);
        let request = AppendEntries {
            term,
            leader: self.me,
            previous_index: previous,
            previous_term: self.log.term_at(previous).expect("the previous entry is in the log"),
            entries,
            leader_commit: self.commit,
        };
        self.call(peer, request, move |node, reply| {
            if node.still_current(term, reply.term) {
                node.on_outcome(peer, number, last, reply.outcome);
            }
        });
    }

    /// Handles the outcome of request `number`, whose entries ended at `last`.
    fn on_outcome(&mut self, peer: usize, number: u64, last: u64, outcome: Outcome) {
        let Role::Leader { followers } = &mut self.role else { return };
        let follower = followers.get_mut(&peer).expect("every other server is a follower");
        match outcome {
            Outcome::Accepted => follower.acknowledge(number, last),
            Outcome::Stale => {}
            Outcome::TooShort { last_index } => follower.back_up(last_index + 1),
            Outcome::Conflict { term, first_index } => {
                follower.back_up(self.log.end_of_term(term).map_or(first_index, |end| end + 1));
            }
        }
    }
}

/// Returns as many of the first entries as one request may carry.
fn batch(entries: &[Entry]) -> Vec<Entry> {
    let mut bytes = 0;
    let fits = |entry: &&Entry| {
        let has_room = bytes < BATCH_BYTES;
        bytes += entry.command.len();
        has_room
    };
    entries.iter().take_while(fits).cloned().collect()
}
