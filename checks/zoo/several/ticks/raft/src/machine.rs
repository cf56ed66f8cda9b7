//! The machine's state, its ticks and its campaigns. It never waits.

use bytes::Bytes;
use labrpc::view::{Digest, Role, View};

use crate::message::{AppendEntries, Entry, InstallSnapshot, RequestVote, RequestVoteReply};
use crate::progress::Progress;
use crate::raft_log::RaftLog;
use crate::switch;

const ELECTION_TICKS: u32 = 18;
pub const HEARTBEAT_TICKS: u32 = 5;

/// A request, and the server that should get it.
pub enum Msg {
    Vote(usize, RequestVote),
    Append(usize, AppendEntries),
    Snap(usize, InstallSnapshot),
}

#[derive(Default)]
pub struct Machine {
    pub id: usize,
    pub term: u64,
    pub vote: Option<usize>,
    pub role: Role,
    pub log: RaftLog,
    pub prs: Vec<Progress>,
    pub stopped: bool,
    granted: Vec<bool>,
    election_elapsed: u32,
    election_timeout: u32,
}

impl Machine {
    pub fn new(id: usize, size: usize) -> Machine {
        let mut m = Machine {
            id,
            role: Role::Follower,
            prs: vec![Progress::default(); size],
            granted: vec![false; size],
            ..Machine::default()
        };
        m.reset_election();
        m
    }

    pub fn encode(&self) -> Vec<u8> {
        let log = &self.log;
        labgob::encode(&(self.term, self.vote, log.snap_index, log.snap_term, &log.ents))
    }

    pub fn recover(&mut self, state: &[u8], snap: Bytes) {
        let (term, vote, snap_index, snap_term, ents): (u64, Option<usize>, u64, u64, Vec<Entry>) =
            labgob::decode(state).expect("the saved state decodes");
        self.term = term;
        self.vote = vote;
        self.log = RaftLog {
            snap,
            snap_index,
            snap_term: switch::pick("snap-term-not-recovered", snap_term, 0),
            ents,
            committed: snap_index,
            applied: snap_index,
            unstable: false,
        };
    }

    pub fn is_leader(&self) -> bool {
        self.role == Role::Leader && !self.stopped
    }

    pub fn quorum(&self) -> usize {
        self.prs.len() / 2 + 1
    }

    pub fn reset_election(&mut self) {
        self.election_elapsed = 0;
        self.election_timeout = rand::random_range(ELECTION_TICKS..2 * ELECTION_TICKS);
    }

    pub fn tick(&mut self) -> Vec<Msg> {
        if self.stopped {
            return Vec::new();
        }
        self.election_elapsed += 1;
        if self.election_elapsed >= self.election_timeout {
            self.reset_election();
            if !self.is_leader() || switch::on("leader-times-out") {
                return self.campaign();
            }
        }
        if self.is_leader() { self.tick_leader() } else { Vec::new() }
    }

    pub fn become_follower(&mut self, term: u64) {
        if self.role == Role::Leader {
            self.reset_election();
        }
        if term > self.term {
            self.term = term;
            self.vote = None;
        }
        self.role = Role::Follower;
    }

    /// Takes in the term of a response, and says whether its request is of the present term.
    pub fn is_current(&mut self, asked_in: u64, answered_in: u64) -> bool {
        if answered_in > self.term {
            if self.is_leader() && switch::on("leader-adopts-term") {
                self.term = answered_in;
                self.vote = None;
            } else {
                self.become_follower(answered_in);
            }
        }
        asked_in == self.term
    }

    fn campaign(&mut self) -> Vec<Msg> {
        self.granted[self.id] = false;
        if self.granted.contains(&true) && !switch::on("tally-not-cleared") {
            self.granted.fill(false);
        }
        self.term += 1;
        self.role = Role::Candidate;
        self.vote = switch::pick("own-vote-not-noted", Some(self.id), None);
        log::info!("campaigns at term {}", self.term);
        let req = RequestVote {
            term: self.term,
            candidate: self.id,
            last_log_index: self.log.last_index(),
            last_log_term: self.log.last_term(),
        };
        let others = (0..self.prs.len()).filter(|&to| to != self.id);
        let mut msgs: Vec<Msg> = others.map(|to| Msg::Vote(to, req.clone())).collect();
        msgs.extend(self.poll(self.id));
        msgs
    }

    pub fn step_vote_resp(
        &mut self,
        from: usize,
        req: &RequestVote,
        resp: &RequestVoteReply,
    ) -> Vec<Msg> {
        if self.is_current(req.term, resp.term) && self.role == Role::Candidate && resp.granted {
            return self.poll(from);
        }
        Vec::new()
    }

    /// Counts a vote, and leads once there is a quorum.
    fn poll(&mut self, from: usize) -> Vec<Msg> {
        self.granted[from] = true;
        if self.granted.iter().filter(|&&granted| granted).count() < self.quorum() {
            return Vec::new();
        }
        log::info!("became leader at term {}", self.term);
        self.role = Role::Leader;
        self.granted.fill(false);
        self.prs.fill(Progress { next: self.log.last_index() + 1, ..Progress::default() });
        self.prs[self.id].matched = self.log.last_index();
        self.broadcast(|_| true)
    }

    pub fn view(&self) -> View {
        View {
            current_term: self.term,
            voted_for: self.vote,
            role: self.role,
            log_terms: self.log.ents.iter().map(|ent| ent.term).collect(),
            commit_index: self.log.committed,
            last_applied: self.log.applied,
            next_index: self.prs.iter().map(|pr| pr.next).enumerate().collect(),
            match_index: self.prs.iter().map(|pr| pr.matched).enumerate().collect(),
            snapshot_index: self.log.snap_index,
            snapshot_term: self.log.snap_term,
            snapshot: Some(Digest::of(&self.log.snap)),
            ..View::default()
        }
    }
}
