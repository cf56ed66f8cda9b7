//! A Raft server that follows figures 2 and 13, and saves all its state at once.

use super::Rng;
use super::kinds::Kind;
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use trace::{Call, EntryTerms, Fact, Role};

/// For each entry of any log, by its term and index: the members from there on, and the index of
/// the entry that named them.
pub(crate) type Members = Rc<RefCell<BTreeMap<(u64, u64), (Vec<usize>, u64)>>>;

/// What a service receives.
pub(crate) enum Up {
    Command(u64),
    Snapshot(u64),
}

#[derive(Default)]
pub(crate) struct Server {
    kind: Kind,
    pub own: usize,
    /// All servers share this.
    pub members: Members,
    /// A snapshot that was acknowledged but is not installed yet.
    late: Option<(u64, u64)>,
    pub number: u64,
    term: u64,
    voted_for: Option<u64>,
    /// The term and the vote on the disk, while a candidacy is not saved.
    saved_vote: Option<(u64, Option<u64>)>,
    /// The last index of the snapshot.
    pub base: u64,
    /// The terms of the entries from `base` on.
    log: Vec<u64>,
    /// Whether the server has created entries that are not saved.
    is_unsaved: bool,
    commit: u64,
    handed_up: u64,
    pub channel: VecDeque<Up>,
    /// The last index that the service received.
    pub received: u64,
    role: Role,
    votes: Vec<bool>,
    matches: Vec<u64>,
}

impl Server {
    pub(crate) fn new(kind: Kind, servers: usize) -> Server {
        Server {
            kind,
            number: 1,
            log: vec![0],
            votes: vec![false; servers],
            matches: vec![0; servers],
            ..Server::default()
        }
    }

    pub(crate) fn restart(&mut self) {
        if self.is(Kind::LosesLog) && self.log.len() > 1 {
            self.log.pop();
        }
        if let Some(saved) = self.saved_vote.take() {
            (self.term, self.voted_for) = saved;
        }
        self.number += 1;
        self.role = Role::Follower;
        self.channel.clear();
        self.late = None;
        (self.handed_up, self.received) = (self.base, self.base);
        let kept = if self.is(Kind::KeepsCommit) { self.commit } else { 0 };
        self.commit = self.base;
        self.commit_to(kept);
    }

    pub(crate) fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    /// Returns the members, and the index of the entry that named them.
    pub(crate) fn configuration(&self) -> (Vec<usize>, u64) {
        let told = self.members.borrow().get(&self.last_entry()).cloned();
        told.unwrap_or_else(|| ((0..self.votes.len()).collect(), 0))
    }

    /// Names other members as the leader, if it may do so now. Returns the entry.
    pub(crate) fn change(&mut self, members: Vec<usize>) -> Option<(u64, u64)> {
        let (_, named_at) = self.configuration();
        let is_settled = named_at <= self.commit && self.term_of(self.commit) == Some(self.term);
        if self.role != Role::Leader || !is_settled || members.is_empty() {
            return None;
        }
        self.log.push(self.term);
        self.is_unsaved = true;
        let index = self.last();
        self.members.borrow_mut().insert(self.last_entry(), (members, index));
        self.advance_commit();
        Some((index, self.term))
    }

    /// Whether these servers are a majority of the members.
    fn is_majority(&self, has: impl Fn(usize) -> bool) -> bool {
        let (members, _) = self.configuration();
        members.iter().filter(|member| has(**member)).count() * 2 > members.len()
    }

    fn lead_if_elected(&mut self) {
        if self.role == Role::Candidate && self.is_majority(|member| self.votes[member]) {
            self.role = Role::Leader;
            self.saved_vote = None;
            self.matches.fill(0);
        }
    }

    pub(crate) fn stand(&mut self) -> Vec<(usize, Fact)> {
        if self.role == Role::Leader {
            return Vec::new();
        }
        if self.is(Kind::SavesAfterAsking) {
            self.saved_vote.get_or_insert((self.term, self.voted_for));
        }
        self.term += 1;
        self.role = Role::Candidate;
        self.voted_for = Some(self.own as u64);
        self.votes.fill(false);
        self.votes[self.own] = true;
        self.lead_if_elected();
        let (last_term, last_index) = self.last_entry();
        let (term, candidate) = (self.term, self.own as u64);
        let ask = Fact::RequestVote { term, candidate, last_index, last_term };
        (0..self.votes.len()).map(|peer| (peer, ask.clone())).collect()
    }

    pub(crate) fn command(&mut self) {
        if self.role != Role::Leader {
            return;
        }
        let last = self.last();
        let own = self.term;
        if self.is(Kind::ChangesLog) && last > self.commit && self.term_of(last) < Some(own) {
            self.log.pop();
        }
        let is_old = self.is(Kind::OldTerms) && self.term_of(last) < Some(own - 1);
        let configuration = self.configuration();
        self.log.push(if is_old { own - 1 } else { own });
        self.members.borrow_mut().insert(self.last_entry(), configuration);
        self.is_unsaved = !self.is(Kind::SavesNothing);
        self.advance_commit();
    }

    /// Whether the server saves now.
    pub(crate) fn saves(&mut self, it_sends: bool) -> bool {
        let is_time = it_sends || !self.is(Kind::SavesToSend);
        is_time && std::mem::take(&mut self.is_unsaved)
    }

    pub(crate) fn message_for(&self, peer: usize, dice: &mut Rng) -> Option<Fact> {
        if self.role != Role::Leader {
            return None;
        }
        let (term, leader) = (self.term, self.own as u64);
        let known = self.matches[peer].clamp(self.base, self.last());
        let is_behind = self.matches[peer] < self.base;
        if dice.one_in(if is_behind { 2 } else { 12 }) {
            let last_term = self.term_of(self.base)?;
            return Some(Fact::InstallSnapshot { term, leader, last_index: self.base, last_term });
        }
        // Begin anywhere between the last entry known to match and the end of the log, like a
        // leader that is still looking for the match.
        let previous_index = known + dice.below((self.last() - known + 1) as usize) as u64;
        let rest = (self.last() - previous_index) as usize;
        let count = if dice.one_in(3) { dice.below(rest + 1) } else { rest };
        let from = (previous_index - self.base) as usize;
        let entry_terms: EntryTerms = self.log[from + 1..=from + count].iter().copied().collect();
        let previous_term = self.log[from];
        let commit = self.commit;
        Some(Fact::AppendEntries {
            term,
            leader,
            previous_index,
            previous_term,
            entry_terms,
            commit,
        })
    }

    pub(crate) fn handle(&mut self, request: &Fact, dice: &mut Rng) -> Fact {
        self.saved_vote = None;
        let is_stale = request.term() < self.term;
        self.adopt(request.term());
        let term = self.term;
        match request {
            Fact::RequestVote { candidate, last_index, last_term, .. } => {
                let is_free = self.voted_for.is_none_or(|other| other == *candidate);
                let is_good = (*last_term, *last_index) >= self.last_entry();
                let granted = !is_stale && is_free && (is_good || self.is(Kind::VotesForAll));
                if granted {
                    self.voted_for = Some(*candidate);
                }
                Fact::Vote { term, granted }
            }
            Fact::AppendEntries { previous_index, previous_term, entry_terms, commit, .. } => {
                let previous = (*previous_index, *previous_term);
                let matched = !is_stale && self.append(previous, entry_terms, *commit, dice);
                let says_zero = self.is(Kind::RefusesWithTermZero) && !matched;
                Fact::Appended { term: if says_zero { 0 } else { term }, matched }
            }
            Fact::InstallSnapshot { last_index, last_term, .. } => {
                if !is_stale {
                    self.role = Role::Follower;
                    self.late = Some((*last_index, *last_term));
                    if !self.is(Kind::InstallsLate) {
                        self.install_late();
                    }
                }
                Fact::Installed { term }
            }
            reply => reply.clone(),
        }
    }

    fn append(
        &mut self,
        previous: (u64, u64),
        terms: &EntryTerms,
        commit: u64,
        dice: &mut Rng,
    ) -> bool {
        self.role = Role::Follower;
        let (mut index, previous_term) = previous;
        let does_match = match self.term_of(index) {
            Some(term) => term == previous_term,
            // The log is compacted here. Entries of the request beyond the snapshot are valid, but
            // the server may refuse them.
            None => index < self.base && dice.one_in(2),
        };
        if !does_match && !self.is(Kind::MatchesAll) {
            if self.is(Kind::CommitsAll) {
                self.commit_to(commit.min(self.last()));
            }
            return false;
        }
        for term in terms.runs().flat_map(|(term, count)| (0..count).map(move |_| term)) {
            index += 1;
            let is_kept = self.is(Kind::KeepsConflicts) && self.term_of(index).is_some();
            if index > self.base && self.term_of(index) != Some(term) && !is_kept {
                let keep = (index - self.base) as usize;
                self.log.truncate(keep);
                self.log.push(term);
            }
        }
        if self.is(Kind::CutsAlways) && index > self.base {
            self.log.truncate((index - self.base + 1) as usize);
        }
        let matched = if self.is(Kind::CommitsAll) { self.last() } else { index };
        self.commit_to(commit.min(matched));
        let is_majority = self.votes.len() == 3 && self.term_of(index) == Some(self.term);
        if is_majority && self.is(Kind::TellsAll) {
            self.commit_to(index);
        }
        true
    }

    /// Uses the further fields in a message of [`Kind::TellsAll`].
    pub(crate) fn hear_from(&mut self, sender: &Server) {
        let agrees = |index| self.term_of(index) == sender.term_of(index);
        let is_match = self.leads() && self.term == sender.term && agrees(sender.last());
        if agrees(sender.commit) {
            self.commit_to(sender.commit);
        }
        if is_match {
            self.matches[sender.own] = self.matches[sender.own].max(sender.last());
            self.advance_commit();
        }
    }

    /// Installs a snapshot that was acknowledged earlier.
    pub(crate) fn install_late(&mut self) {
        if let Some((index, term)) = self.late.take() {
            self.install(index, term);
        }
    }

    fn install(&mut self, index: u64, term: u64) {
        if index <= self.commit {
            if self.is(Kind::OldSnapshot) {
                self.channel.push_back(Up::Snapshot(index));
            }
            return;
        }
        if self.term_of(index) == Some(term) {
            self.compact(index);
        } else {
            (self.base, self.log) = (index, vec![term]);
        }
        (self.commit, self.handed_up) = (index, index);
        self.channel.push_back(Up::Snapshot(index));
    }

    pub(crate) fn compact(&mut self, index: u64) {
        if index > self.base {
            self.log.drain(..((index - self.base) as usize).min(self.log.len() - 1));
            self.base = index;
        }
    }

    /// Handles a reply.
    pub(crate) fn learn(&mut self, call: &Call, reply: &Fact) {
        self.adopt(reply.term());
        let (Some(request), Some(peer)) = (&call.fact, call.to) else { return };
        if request.term() != self.term {
            return;
        }
        match (request, reply) {
            (Fact::RequestVote { .. }, Fact::Vote { granted: true, .. }) => {
                self.votes[peer] = true;
                self.lead_if_elected();
            }
            (
                Fact::AppendEntries { previous_index, entry_terms, .. },
                Fact::Appended { matched: true, .. },
            ) => self.matched(peer, previous_index + entry_terms.len()),
            (Fact::InstallSnapshot { last_index, .. }, _) => self.matched(peer, *last_index),
            _ => {}
        }
    }

    fn matched(&mut self, peer: usize, index: u64) {
        if self.role != Role::Leader {
            return;
        }
        self.matches[peer] = self.matches[peer].max(index);
        self.advance_commit();
    }

    fn advance_commit(&mut self) {
        let has = |peer: usize, index: u64| peer == self.own || self.matches[peer] >= index;
        let indexes = self.matches.iter().copied().chain([self.last()]);
        let on_majority = indexes.filter(|index| self.is_majority(|peer| has(peer, *index))).max();
        let all = self.is(Kind::CommitsAlone).then(|| self.last());
        let index = all.or(on_majority).unwrap_or(0);
        if self.term_of(index) == Some(self.term) || self.is(Kind::CommitsOld) {
            self.commit_to(index);
        }
        if self.is(Kind::CommitsOnAll) {
            let peers = (0..self.matches.len()).filter(|peer| *peer != self.own);
            self.commit_to(peers.map(|peer| self.matches[peer]).min().unwrap_or(0));
        }
    }

    fn commit_to(&mut self, index: u64) {
        self.commit = index.min(self.last()).max(self.commit);
        for index in self.handed_up + 1..=self.commit {
            self.channel.push_back(Up::Command(index));
        }
        self.handed_up = self.handed_up.max(self.commit);
    }

    fn adopt(&mut self, term: u64) {
        if term > self.term {
            self.term = term;
            self.voted_for = None;
            self.role = Role::Follower;
        }
    }

    pub(crate) fn is(&self, kind: Kind) -> bool {
        self.kind.includes(kind)
    }

    fn last(&self) -> u64 {
        self.base + self.log.len() as u64 - 1
    }

    fn last_entry(&self) -> (u64, u64) {
        (self.log.last().copied().unwrap_or(0), self.last())
    }

    fn term_of(&self, index: u64) -> Option<u64> {
        self.log.get(index.checked_sub(self.base)? as usize).copied()
    }
}
