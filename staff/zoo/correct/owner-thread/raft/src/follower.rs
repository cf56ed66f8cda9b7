//! How a follower handles the requests of a leader.

use crate::election::random_deadline;
use crate::message::{
    AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply, Outcome,
};
use crate::node::{Node, Role};

impl Node {
    pub fn on_append_entries(&mut self, request: AppendEntries) -> AppendEntriesReply {
        let outcome = if self.follow(request.term) { self.append(request) } else { Outcome::Stale };
        AppendEntriesReply { term: self.term, outcome }
    }

    pub fn on_install_snapshot(&mut self, request: InstallSnapshot) -> InstallSnapshotReply {
        let index = request.last_included_index;
        if self.follow(request.term) && index > self.commit {
            self.log.rebase(index, request.last_included_term, request.snapshot);
            self.commit = index;
        }
        InstallSnapshotReply { term: self.term }
    }

    fn append(&mut self, request: AppendEntries) -> Outcome {
        let previous = request.previous_index;
        if previous > self.log.last_index() {
            return Outcome::TooShort { last_index: self.log.last_index() };
        }
        // An index before the base has no term. It is committed, so it matches every leader's log.
        if let Some(term) = self.log.term_at(previous)
            && term != request.previous_term
        {
            return Outcome::Conflict { term, first_index: self.log.start_of_term(term) };
        }
        let confirmed = previous + request.entries.len() as u64;
        self.log.merge(previous, request.entries);
        self.commit = self.commit.max(request.leader_commit.min(confirmed));
        Outcome::Accepted
    }

    /// Follows the leader of `term`. Returns false if that term is over.
    fn follow(&mut self, term: u64) -> bool {
        self.observe_term(term);
        if term < self.term {
            return false;
        }
        self.role = Role::Follower;
        self.election_due = random_deadline();
        true
    }
}
