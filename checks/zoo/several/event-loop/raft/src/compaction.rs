//! Snapshots, from the service and from the leader.

use std::thread;

use bytes::Bytes;

use crate::event::{Event, Ticket};
use crate::journal::Journal;
use crate::message::{InstallSnapshot, InstallSnapshotReply};
use crate::node::Node;
use crate::switch;
use crate::types::{ApplyMsg, Index};

impl Node {
    pub fn on_compact(&mut self, index: u64, snapshot: Bytes) {
        if index <= self.journal.base {
            return;
        }
        let base_term = self.journal.term_of(index);
        self.journal = Journal { base: index, base_term, entries: self.journal.after(index) };
        self.snapshot = snapshot;
        self.save();
    }

    pub fn send_snapshot(&self, peer: usize) {
        let request = InstallSnapshot {
            term: self.term,
            leader: self.me,
            last_included_index: self.journal.base,
            last_included_term: self.journal.base_term,
            snapshot: self.snapshot.clone(),
        };
        self.call(peer, self.journal.base, request, Event::Installed);
    }

    pub fn on_install(&mut self, request: InstallSnapshot) -> InstallSnapshotReply {
        let index = request.last_included_index;
        if self.follow(request.term)
            && (index > self.committed || switch::on("installs-old-snapshot"))
        {
            self.install(index, request.last_included_term, request.snapshot);
        }
        InstallSnapshotReply { term: self.term }
    }

    fn install(&mut self, base: u64, base_term: u64, snapshot: Bytes) {
        let keep = (self.journal.base..self.journal.end()).contains(&base)
            && self.journal.has(base, base_term)
            && !switch::on("install-drops-tail");
        let entries = if keep { self.journal.after(base) } else { Vec::new() };
        self.journal = Journal { base, base_term, entries };
        self.snapshot = snapshot.clone();
        self.committed = base;
        self.delivered = base;
        self.save();
        let message = ApplyMsg::Snapshot { index: Index(base), snapshot };
        if switch::on("snapshot-skips-queue") {
            let service = self.service.clone();
            thread::spawn(move || service.send(message));
        } else {
            let _ = self.queue.send(message);
        }
    }

    pub fn on_installed(&mut self, ticket: Ticket, reply: InstallSnapshotReply) {
        self.notice(reply.term);
        if self.leads() && ticket.term == self.term {
            self.confirm(ticket.peer, ticket.up_to);
        }
    }
}
