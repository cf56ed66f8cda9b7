//! Votes and candidates (5.2, 5.4.1).

use super::cluster_state::ClusterState;
use course::{Situation, SortedMap};
use trace::{Call, Incarnation};

#[derive(Debug, Default)]
pub(super) struct Elections {
    /// The latest term with an election.
    term: u64,
    /// For each candidate of that term: the number of other servers that voted for it.
    candidates: SortedMap<usize, usize>,
    /// Whether a server refused its vote in that term because it had voted for another candidate.
    contested: bool,
    /// For each server: its latest vote.
    votes: SortedMap<usize, Vote>,
}

#[derive(Debug, Default, Clone, Copy)]
struct Vote {
    term: u64,
    candidate: usize,
    /// The incarnation that voted.
    number: u64,
}

impl Elections {
    /// Called when a server asks for votes in a term. It has voted for itself.
    pub(super) fn on_candidacy(&mut self, by: Incarnation, term: u64, known: &mut ClusterState) {
        if term > self.term {
            let has_lost = |votes: &usize| votes + 1 < known.quorum();
            if self.contested && self.candidates.values().all(has_lost) {
                known.reached.add(Situation::SplitVotes);
            }
            self.candidates.clear();
            (self.term, self.contested) = (term, false);
        }
        if term == self.term {
            self.candidates.entry(by.server).or_default();
        }
        self.record_vote(by, by.server, term);
    }

    pub(super) fn on_granted(&mut self, by: Incarnation, candidate: usize, term: u64) {
        if term == self.term
            && self.vote(by.server).term != term
            && let Some(votes) = self.candidates.get_mut(&candidate)
        {
            *votes += 1;
        }
        self.record_vote(by, candidate, term);
    }

    fn vote(&self, server: usize) -> Vote {
        self.votes.get(&server).copied().unwrap_or_default()
    }

    fn record_vote(&mut self, by: Incarnation, candidate: usize, term: u64) {
        if term > self.vote(by.server).term {
            self.votes.insert(by.server, Vote { term, candidate, number: by.number });
        }
    }

    /// Called when a server has refused its vote in the candidate's own term. `last` is the
    /// candidate's last entry: first the term, then the index.
    pub(super) fn on_refused(
        &mut self,
        by: usize,
        term: u64,
        last: (u64, u64),
        known: &mut ClusterState,
    ) {
        let has_voted = self.vote(by).term == term;
        self.contested |= has_voted && term == self.term;
        if !has_voted && last < known.servers[by].log.end() {
            known.reached.add(Situation::VotesRefusedForLog);
        }
    }

    /// Called when a request for a vote has arrived.
    pub(super) fn on_vote_requested(
        &self,
        call: &Call,
        at: Incarnation,
        term: u64,
        known: &mut ClusterState,
    ) {
        let vote = self.vote(at.server);
        let is_another = call.sender().is_some_and(|candidate| candidate.server != vote.candidate);
        if vote.term == term && vote.number < at.number && is_another {
            known.reached.add(Situation::VotersAskedAgain);
        }
    }

    pub(super) fn on_started(&self, server: usize, known: &mut ClusterState) {
        let vote = self.vote(server);
        if known.has_run(server) && vote.term > 0 && vote.term == known.servers[server].term {
            known.reached.add(Situation::VotersRestarted);
        }
    }
}
