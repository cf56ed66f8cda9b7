//! Terms and elections (5.1, 5.2 and 5.4.1).

use std::collections::HashSet;
use std::time::{Duration, Instant};

use crate::message::{RequestVote, RequestVoteReply};
use crate::node::{Node, Role};

/// Returns the end of a newly drawn election timeout.
pub fn random_deadline() -> Instant {
    Instant::now() + Duration::from_millis(rand::random_range(350..650))
}

impl Node {
    /// Becomes a follower that has not voted, if `term` is later than the node's own.
    pub fn observe_term(&mut self, term: u64) {
        if term <= self.term {
            return;
        }
        if self.leads() {
            self.election_due = random_deadline();
        }
        self.term = term;
        self.voted_for = None;
        self.role = Role::Follower;
    }

    /// Observes the term of a reply, and returns whether the request's term is still the node's.
    pub fn still_current(&mut self, request_term: u64, reply_term: u64) -> bool {
        self.observe_term(reply_term);
        self.term == request_term
    }

    pub fn start_election(&mut self) {
        self.term += 1;
        self.voted_for = Some(self.me);
        self.role = Role::Candidate { voters: HashSet::new() };
        self.election_due = random_deadline();
        log::info!("stands for election in term {}", self.term);

        let term = self.term;
        let request = RequestVote {
            term,
            candidate: self.me,
            last_log_index: self.log.last_index(),
            last_log_term: self.log.last_term(),
        };
        for peer in self.others() {
            self.call(peer, request.clone(), move |node, reply| {
                if node.still_current(term, reply.term) && reply.granted {
                    node.count_vote(peer);
                }
            });
        }
        self.count_vote(self.me);
    }

    pub fn on_request_vote(&mut self, request: RequestVote) -> RequestVoteReply {
        self.observe_term(request.term);
        let own_log = (self.log.last_term(), self.log.last_index());
        let granted = request.term == self.term
            && self.voted_for.is_none_or(|candidate| candidate == request.candidate)
            && (request.last_log_term, request.last_log_index) >= own_log;
        if granted {
            self.voted_for = Some(request.candidate);
            self.election_due = random_deadline();
        }
        RequestVoteReply { term: self.term, granted }
    }

    fn count_vote(&mut self, voter: usize) {
        let Role::Candidate { voters } = &mut self.role else { return };
        voters.insert(voter);
        if voters.len() >= self.majority() {
            self.become_leader();
        }
    }
}
