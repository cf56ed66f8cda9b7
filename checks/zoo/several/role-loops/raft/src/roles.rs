//! The main thread, and its loops for a follower and a candidate.

use std::thread;
use std::time::{Duration, Instant};

use crossbeam_channel::{Sender, unbounded};

use crate::message::RequestVote;
use crate::state::{Role, State};
use crate::{Raft, switch};

/// How often the main thread looks at the state.
pub const POLL: Duration = Duration::from_millis(15);

fn election_timeout() -> Duration {
    Duration::from_millis(rand::random_range(320..650))
}

impl Raft {
    pub(crate) fn main_loop(&self) {
        loop {
            let st = self.lock();
            if st.dead {
                return;
            }
            let (role, term) = (st.role, st.current_term);
            drop(st);
            match role {
                Role::Follower => self.run_follower(),
                Role::Candidate => self.run_candidate(term),
                Role::Leader => self.run_leader(term),
            }
        }
    }

    /// Sleeps until the timer elapses, and becomes a candidate unless it was reset meanwhile.
    fn run_follower(&self) {
        let heard = self.lock().last_heard;
        thread::sleep(election_timeout().saturating_sub(heard.elapsed()));
        let mut st = self.lock();
        if !st.dead && st.last_heard == heard {
            self.become_candidate(&mut st);
        }
    }

    fn become_candidate(&self, st: &mut State) {
        st.role = Role::Candidate;
        st.current_term += 1;
        st.voted_for = Some(self.me);
        st.last_heard = Instant::now();
        st.persist();
        log::info!("candidate in term {}", st.current_term);
    }

    fn run_candidate(&self, term: u64) {
        let st = self.lock();
        if !st.still(Role::Candidate, term) {
            return;
        }
        let last_log_index =
            switch::pick("candidate-omits-offset", st.last_index(), st.log.len() as u64 - 1);
        let args =
            RequestVote { term, candidate: self.me, last_log_index, last_log_term: st.last_term() };
        drop(st);
        let (ballot_box, ballots) = unbounded();
        for peer in self.others() {
            let (rf, args, ballot_box) = (self.clone(), args.clone(), ballot_box.clone());
            thread::spawn(move || rf.ask_for_vote(peer, args, ballot_box));
        }
        let timeout = election_timeout();
        let (mut votes, mut answers) = (1, 1);
        while votes < self.majority()
            || (answers < self.peers.len() && switch::on("waits-for-all-ballots"))
        {
            if let Ok(granted) = ballots.recv_timeout(POLL) {
                answers += 1;
                votes += usize::from(granted);
                continue;
            }
            let mut st = self.lock();
            if !st.still(Role::Candidate, term) {
                return;
            }
            if st.last_heard.elapsed() >= timeout {
                return self.become_candidate(&mut st);
            }
        }
        let mut st = self.lock();
        if st.still(Role::Candidate, term) || (!st.dead && switch::on("leads-without-recheck")) {
            log::info!("leader in term {}", st.current_term);
            let next = st.last_index() + 1;
            st.role = Role::Leader;
            st.next_index.fill(next);
            st.match_index.fill(0);
        }
    }

    fn ask_for_vote(&self, peer: usize, args: RequestVote, ballot_box: Sender<bool>) {
        let mut granted = false;
        if let Some(reply) = self.peers[peer].call(&args) {
            let mut st = self.lock();
            st.check_term(reply.term);
            granted = reply.granted;
            if granted && st.still(Role::Candidate, args.term) && switch::on("ballot-resets-timer")
            {
                st.last_heard = Instant::now();
            }
        }
        let _ = ballot_box.send(granted);
    }
}
