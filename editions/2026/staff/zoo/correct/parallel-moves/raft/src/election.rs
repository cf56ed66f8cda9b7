//! Elections (5.2, 5.4.1).

use std::collections::BTreeSet;

use crate::message::{RequestVote, RequestVoteReply};
use crate::node::{Node, Role};
use crate::types::{Index, ServerId, Term};

impl Node {
    pub fn start_election(&mut self) {
        let term = Term(self.term.0 + 1);
        self.term = term;
        self.voted_for = Some(self.me);
        self.role = Role::Candidate { voters: BTreeSet::new() };
        self.dirty = true;
        self.save();
        self.reset_timer();
        log::info!("starts an election in term {term}");

        let request = RequestVote {
            term,
            candidate: self.me,
            last_log_index: Index(self.log.last()),
            last_log_term: self.log.last_term(),
        };
        for peer in self.others() {
            self.call(peer, request.clone(), move |node, reply: RequestVoteReply| {
                node.observe(reply.term);
                if reply.granted && node.term == term {
                    node.count_vote(peer);
                }
            });
        }
        self.count_vote(self.me);
    }

    pub fn on_vote(&mut self, request: &RequestVote) -> RequestVoteReply {
        self.observe(request.term);
        let theirs = (request.last_log_term, request.last_log_index.0);
        let granted = request.term == self.term
            && self.voted_for.is_none_or(|server| server == request.candidate)
            && theirs >= (self.log.last_term(), self.log.last());
        if granted {
            self.voted_for = Some(request.candidate);
            self.dirty = true;
            self.reset_timer();
        }
        RequestVoteReply { term: self.term, granted }
    }

    fn count_vote(&mut self, voter: ServerId) {
        let Role::Candidate { voters } = &mut self.role else { return };
        voters.insert(voter);
        if voters.len() >= self.majority() {
            log::info!("leads term {}", self.term);
            self.become_leader();
        }
    }
}
