//! What a follower does with its leader's requests (figures 2 and 13).

use crate::message::{
    AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply, Refusal,
};
use crate::node::{Node, Role};
use crate::types::{ApplyMsg, Index, Term};

impl Node {
    pub fn on_append(&mut self, request: AppendEntries) -> AppendEntriesReply {
        let refusal = self.append(request).err();
        AppendEntriesReply { term: self.term, refusal }
    }

    pub fn on_install(&mut self, request: InstallSnapshot) -> InstallSnapshotReply {
        let index = request.last_included_index;
        if self.follow(request.term) && index.0 > self.commit {
            self.log.rebase(index.0, request.last_included_term);
            self.snapshot = request.snapshot.clone();
            self.commit = index.0;
            self.dirty = true;
            self.save();
            let _ = self.committed.send(ApplyMsg::Snapshot { index, snapshot: request.snapshot });
        }
        InstallSnapshotReply { term: self.term }
    }

    /// Follows the leader of `term`. Returns false if that term is over.
    fn follow(&mut self, term: Term) -> bool {
        self.observe(term);
        if term < self.term {
            return false;
        }
        self.role = Role::Follower;
        self.reset_timer();
        true
    }

    fn append(&mut self, request: AppendEntries) -> Result<(), Refusal> {
        if !self.follow(request.term) {
            return Err(Refusal::Stale);
        }
        let mut index = request.previous_index.0;
        if index > self.log.last() {
            return Err(Refusal::Short { last: Index(self.log.last()) });
        }
        // Entries inside the snapshot are committed, so they match.
        if let Some(term) = self.log.term_at(index)
            && term != request.previous_term
        {
            return Err(Refusal::Conflict { term, first: Index(self.log.first_of(term)) });
        }
        for entry in request.entries {
            index += 1;
            if index > self.log.base() && self.log.term_at(index) != Some(entry.term) {
                self.log.truncate(index);
                self.log.push(entry);
                self.dirty = true;
            }
        }
        self.save();
        self.commit_to(request.leader_commit.0.min(index));
        Ok(())
    }
}
