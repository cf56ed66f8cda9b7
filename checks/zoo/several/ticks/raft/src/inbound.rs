//! How the machine answers requests.

use crate::machine::Machine;
use crate::message::*;
use crate::switch;

impl Machine {
    pub fn step_vote(&mut self, req: RequestVote) -> RequestVoteReply {
        if req.term > self.term {
            self.become_follower(req.term);
        }
        let can_vote = req.term == self.term && self.vote.is_none_or(|id| id == req.candidate);
        let granted = can_vote && self.is_up_to_date(req.last_log_index, req.last_log_term);
        if granted {
            self.vote = Some(req.candidate);
            self.reset_election();
        }
        RequestVoteReply { term: self.term, granted }
    }

    fn is_up_to_date(&self, index: u64, term: u64) -> bool {
        let own = self.log.last_term();
        if term != own {
            return term > own;
        }
        index >= self.log.last_index() || switch::on("compares-only-terms")
    }

    fn hear_leader(&mut self, term: u64, leader: usize) {
        self.become_follower(term);
        self.reset_election();
        if self.vote.is_none() && term == self.term && switch::on("leader-gets-spare-vote") {
            self.vote = Some(leader);
        }
    }

    pub fn step_append(&mut self, req: AppendEntries) -> AppendEntriesReply {
        if req.term < self.term && (self.is_leader() || !switch::on("obeys-old-leader")) {
            return self.append_resp(false, 0);
        }
        self.hear_leader(req.term, req.leader);
        let prev = req.previous_index;
        if prev >= self.log.snap_index && self.log.term(prev) != Some(req.previous_term) {
            return self.append_resp(false, self.log.skip_later_terms(prev, req.previous_term));
        }
        self.log.accept(prev, &req.entries);
        let commit_to = |limit: u64| self.log.committed.max(req.leader_commit.min(limit));
        let last_new = prev + req.entries.len() as u64;
        self.log.committed = switch::pick(
            "commits-to-own-end",
            commit_to(last_new),
            commit_to(self.log.last_index()),
        );
        self.append_resp(true, 0)
    }

    fn append_resp(&self, success: bool, hint_index: u64) -> AppendEntriesReply {
        let hint_term = self.log.term(hint_index).unwrap_or(0);
        AppendEntriesReply { term: self.term, success, hint_index, hint_term }
    }

    pub fn step_snap(&mut self, req: InstallSnapshot) -> InstallSnapshotReply {
        if req.term >= self.term {
            self.hear_leader(req.term, req.leader);
            let index = req.last_included_index;
            if index > self.log.committed
                && (index > self.log.last_index() || !switch::on("long-log-ignores-snap"))
            {
                self.log.restore(index, req.last_included_term, req.snapshot);
            }
        }
        InstallSnapshotReply { term: self.term }
    }
}
