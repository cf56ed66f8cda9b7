//! The leader's loop, and the threads that it starts for each round.

use std::thread;
use std::time::{Duration, Instant};

use crate::message::{AppendEntries, AppendEntriesReply, InstallSnapshot};
use crate::roles::POLL;
use crate::state::{Role, State};
use crate::{Raft, switch};

const HEARTBEAT: Duration = Duration::from_millis(100);

impl Raft {
    pub(crate) fn run_leader(&self, term: u64) {
        let mut due = Instant::now();
        loop {
            let mut st = self.lock();
            if !st.still(Role::Leader, term) {
                return;
            }
            let has_news = std::mem::take(&mut st.has_news);
            drop(st);
            if has_news || Instant::now() >= due {
                due = Instant::now() + HEARTBEAT;
                for peer in self.others() {
                    let rf = self.clone();
                    thread::spawn(move || while rf.replicate(peer, term) {});
                }
            }
            thread::sleep(POLL);
        }
    }

    /// Sends one request. Returns whether another should follow at once.
    fn replicate(&self, peer: usize, term: u64) -> bool {
        let st = self.lock();
        if st.dead || (!st.still(Role::Leader, term) && !switch::on("sender-skips-role-check")) {
            return false;
        }
        let next = st.next_index[peer];
        if next <= st.offset {
            drop(st);
            self.send_snapshot(peer, term);
            return false;
        }
        let args = AppendEntries {
            term: st.current_term,
            leader: self.me,
            previous_index: next - 1,
            previous_term: st.at(next - 1).term,
            entries: st.log[st.pos(next)..].to_vec(),
            leader_commit: st.commit_index,
        };
        drop(st);
        self.peers[peer].call(&args).is_some_and(|reply| self.handle_reply(peer, &args, &reply))
    }

    fn handle_reply(&self, peer: usize, args: &AppendEntries, reply: &AppendEntriesReply) -> bool {
        let mut st = self.lock();
        st.check_term(reply.term);
        if !st.still(Role::Leader, args.term) {
            return false;
        }
        let next = st.next_index[peer];
        if reply.success {
            let count = args.entries.len() as u64;
            let matched = st.match_index[peer].max(args.previous_index + count);
            st.match_index[peer] = matched;
            st.next_index[peer] =
                switch::pick("next-grows-by-count", next.max(matched + 1), next + count);
            self.commit_cond.notify_one();
            return false;
        }
        if next != args.previous_index + 1 {
            return false;
        }
        st.next_index[peer] =
            back_up(&st, reply).max(st.match_index[peer] + 1).min(st.last_index() + 1);
        st.next_index[peer] != next
    }

    fn send_snapshot(&self, peer: usize, term: u64) {
        let st = self.lock();
        if !st.still(Role::Leader, term) {
            return;
        }
        let args = InstallSnapshot {
            term,
            leader: self.me,
            last_included_index: st.offset,
            last_included_term: st.log[0].term,
            snapshot: st.snapshot.clone(),
        };
        let held = switch::on("snapshot-call-holds-lock").then_some(st);
        let Some(reply) = self.peers[peer].call(&args) else { return };
        let mut st = held.unwrap_or_else(|| self.lock());
        st.check_term(reply.term);
        if st.still(Role::Leader, term) {
            let index = args.last_included_index;
            st.match_index[peer] = st.match_index[peer].max(index);
            if st.next_index[peer] <= index && !switch::on("next-stays-after-snapshot") {
                st.next_index[peer] = index + 1;
                st.has_news = true;
            }
        }
    }
}

/// Continues after our last entry of the conflicting term, or else where the follower says.
fn back_up(st: &State, reply: &AppendEntriesReply) -> u64 {
    match st.log.iter().rposition(|entry| Some(entry.term) == reply.x_term) {
        Some(pos) => st.offset + pos as u64 + 1,
        None => reply.x_index,
    }
}
