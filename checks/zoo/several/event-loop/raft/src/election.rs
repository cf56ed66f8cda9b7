//! Terms, votes and changes of role.

use std::collections::BTreeSet;

use labrpc::view::Role;

use crate::event::{Event, Ticket};
use crate::message::{RequestVote, RequestVoteReply};
use crate::node::Node;
use crate::switch;

impl Node {
    /// Moves on to `term`, if it is later than ours.
    pub fn notice(&mut self, term: u64) {
        if term > self.term {
            if self.leads() {
                self.restart_timer();
            }
            self.term = term;
            self.vote = None;
            self.role = Role::Follower;
            self.save();
        }
    }

    /// Accepts the sender of a request as the leader, unless its term is over.
    pub fn follow(&mut self, term: u64) -> bool {
        self.notice(term);
        if term < self.term {
            return false;
        }
        self.role = Role::Follower;
        if self.vote.is_some() && switch::on("following-clears-vote") {
            self.vote = None;
            self.save();
        }
        self.restart_timer();
        true
    }

    pub fn stand(&mut self) {
        self.restart_timer();
        if self.role == Role::Candidate && switch::on("stands-only-once") {
            return;
        }
        self.term += 1;
        self.role = Role::Candidate;
        self.vote = Some(self.me);
        self.supporters = BTreeSet::from([self.me]);
        self.save();
        log::info!("stands in term {}", self.term);
        let end = self.journal.end();
        let request = RequestVote {
            term: self.term,
            candidate: self.me,
            last_log_index: end,
            last_log_term: self.journal.term_of(end),
        };
        for peer in self.others() {
            self.call(peer, end, request.clone(), Event::Voted);
        }
        self.lead_if_elected();
    }

    pub fn on_vote(&mut self, request: RequestVote) -> RequestVoteReply {
        self.notice(request.term);
        let free = self.vote.is_none_or(|vote| vote == request.candidate);
        let granted = request.term == self.term && free && self.is_fit(&request);
        if granted {
            let before = self.vote.replace(request.candidate);
            if before.is_none() && !switch::on("vote-not-saved") {
                self.save();
            }
        }
        if granted || (!self.leads() && switch::on("refusal-restarts-timer")) {
            self.restart_timer();
        }
        RequestVoteReply { term: self.term, granted }
    }

    fn is_fit(&self, request: &RequestVote) -> bool {
        let end = self.journal.end();
        let theirs = (request.last_log_term, request.last_log_index);
        theirs >= (self.journal.term_of(end), end)
            || (request.last_log_index >= end && switch::on("long-log-suffices"))
    }

    pub fn on_voted(&mut self, ticket: Ticket, reply: RequestVoteReply) {
        self.notice(reply.term);
        if self.role != Role::Candidate || !reply.granted || self.supporters.contains(&ticket.peer)
        {
            return;
        }
        if ticket.term == self.term || switch::on("late-vote-counts") {
            self.supporters.insert(ticket.peer);
            self.lead_if_elected();
        }
    }

    fn lead_if_elected(&mut self) {
        if self.supporters.len() * 2 <= self.peers.len() {
            return;
        }
        log::info!("leads in term {}", self.term);
        self.role = Role::Leader;
        let end = self.journal.end();
        let next = switch::pick("resends-last-entry", end + 1, end.max(self.journal.base + 1));
        for link in &mut self.links {
            link.next = next;
            link.acked = switch::pick("acks-outlive-term", 0, link.acked);
        }
        self.heartbeat();
    }
}
