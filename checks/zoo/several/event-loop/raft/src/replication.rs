//! AppendEntries on both sides, and commits.

use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::event::{Event, Ticket};
use crate::message::{AppendEntries, AppendEntriesReply, Entry};
use crate::node::Node;
use crate::switch;
use crate::types::{Index, Term};

const HEARTBEAT: Duration = Duration::from_millis(110);
/// How soon the followers hear of a commit.
const COMMIT_NEWS: Duration = Duration::from_millis(25);

impl Node {
    pub fn on_submit(&mut self, command: Bytes) -> Option<(Index, Term)> {
        if !self.leads() {
            return None;
        }
        self.journal.entries.push(Entry { term: self.term, command });
        self.save();
        for peer in self.others() {
            if !self.links[peer].busy {
                self.update(peer);
            }
        }
        self.try_commit();
        Some((Index(self.journal.end()), Term(self.term)))
    }

    pub fn heartbeat(&mut self) {
        self.heartbeat_at = Instant::now() + HEARTBEAT;
        for peer in self.others() {
            self.update(peer);
        }
    }

    /// Sends a follower all that it lacks.
    fn update(&mut self, peer: usize) {
        self.links[peer].busy = true;
        let previous_index = self.links[peer].next - 1;
        if previous_index < self.journal.base {
            return self.send_snapshot(peer);
        }
        let request = AppendEntries {
            term: self.term,
            leader: self.me,
            previous_index,
            previous_term: self.journal.term_of(previous_index),
            entries: self.journal.after(previous_index),
            leader_commit: self.committed,
        };
        self.call(peer, self.journal.end(), request, Event::Appended);
    }

    pub fn on_append(&mut self, request: AppendEntries) -> AppendEntriesReply {
        if !self.follow(request.term) {
            return AppendEntriesReply { term: self.term, success: false, retry_from: 0 };
        }
        let previous = request.previous_index;
        let heartbeat = request.entries.is_empty();
        let covered = previous < self.journal.base && !switch::on("looks-inside-snapshot");
        let fits = covered
            || self.journal.has(previous, request.previous_term)
            || (heartbeat && previous <= self.journal.end() && switch::on("heartbeat-unchecked"));
        if !fits {
            let retry_from = switch::pick("backs-up-by-one", self.retry_point(previous), previous);
            return AppendEntriesReply { term: self.term, success: false, retry_from };
        }
        let up_to = previous + request.entries.len() as u64;
        self.merge(previous, request.entries);
        if !covered && up_to < self.journal.end() && switch::on("always-truncates") {
            self.journal.cut_from(up_to + 1);
            self.save();
        }
        let commit = self.committed.max(request.leader_commit.min(up_to));
        let cautious = self.committed.max(commit.min(previous));
        self.committed = switch::pick("commits-only-up-to-previous", commit, cautious);
        AppendEntriesReply { term: self.term, success: true, retry_from: 0 }
    }

    /// The index after our log, or the beginning of the term that conflicts.
    fn retry_point(&self, previous: u64) -> u64 {
        if previous > self.journal.end() {
            return self.journal.end() + 1;
        }
        let term = self.journal.term_of(previous);
        let mut index = previous;
        while index > self.journal.base + 1 && self.journal.term_of(index - 1) == term {
            index -= 1;
        }
        index
    }

    fn merge(&mut self, previous: u64, entries: Vec<Entry>) {
        let old_end = self.journal.end();
        let mut changed = false;
        for (index, entry) in (previous + 1..).zip(entries) {
            if index > self.journal.base && !self.journal.has(index, entry.term) {
                self.journal.cut_from(index);
                self.journal.entries.push(entry);
                changed = true;
            }
        }
        if changed && (self.journal.end() > old_end || !switch::on("saves-only-growth")) {
            self.save();
        }
    }

    pub fn on_appended(&mut self, ticket: Ticket, reply: AppendEntriesReply) {
        self.notice(reply.term);
        if !self.leads() || ticket.term != self.term {
            return;
        }
        let link = &mut self.links[ticket.peer];
        if reply.success {
            let up_to = ticket.up_to.max(link.acked);
            let whole = self.journal.end().max(link.acked);
            self.confirm(ticket.peer, switch::pick("ack-covers-whole-log", up_to, whole));
        } else {
            let next = reply.retry_from.max(link.acked + 1);
            if next < link.next {
                link.next = next;
                self.update(ticket.peer);
            }
        }
    }

    /// Notes that a follower has our log up to an index.
    pub fn confirm(&mut self, peer: usize, up_to: u64) {
        let link = &mut self.links[peer];
        let is_news = up_to > link.acked;
        link.acked = link.acked.max(up_to);
        link.next = link.next.max(up_to + 1);
        link.busy = false;
        self.try_commit();
        if is_news && self.links[peer].next <= self.journal.end() {
            self.update(peer);
        }
    }

    fn try_commit(&mut self) {
        let mut ends: Vec<u64> = self.links.iter().map(|link| link.acked).collect();
        ends[self.me] = self.journal.end();
        ends.sort_unstable();
        let index = ends[(ends.len() - 1) / 2].min(self.journal.end());
        if index > self.committed
            && (self.journal.term_of(index) == self.term || switch::on("commits-any-term"))
        {
            self.committed = index;
            self.heartbeat_at = self.heartbeat_at.min(Instant::now() + COMMIT_NEWS);
        }
    }
}
