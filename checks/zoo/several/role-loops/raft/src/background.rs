//! The thread that advances the commit index, and the thread that applies.

use crossbeam_channel::Sender;

use crate::state::{Role, State};
use crate::{ApplyMsg, Index, Raft, switch};

impl Raft {
    pub(crate) fn committer(&self) {
        loop {
            let mut st = self.lock();
            if st.dead {
                return;
            }
            if let Some(index) = self.next_commit(&st) {
                st.commit_index = index;
                st.has_news = true;
                self.apply_cond.notify_one();
            } else {
                drop(self.commit_cond.wait(st).unwrap());
            }
        }
    }

    /// Looks for entries of this term that a majority has.
    fn next_commit(&self, st: &State) -> Option<u64> {
        if st.role != Role::Leader {
            return None;
        }
        let copies = |n| 1 + self.others().filter(|&peer| st.match_index[peer] >= n).count();
        let mut ready = (st.commit_index + 1..=st.last_index())
            .take_while(|&n| copies(n) >= self.majority())
            .filter(|&n| st.at(n).term == st.current_term);
        let lowest = ready.next()?;
        if lowest > st.commit_index + 1 && switch::on("old-entry-stops-commits") {
            return None;
        }
        Some(switch::pick("commits-one-by-one", ready.last().unwrap_or(lowest), lowest))
    }

    pub(crate) fn applier(&self, apply: Sender<ApplyMsg>) {
        let mut st = self.lock();
        while !st.dead {
            let (index, msg) = if st.snapshot_waits {
                st.snapshot_waits = false;
                let snapshot = st.snapshot.clone();
                (st.offset, ApplyMsg::Snapshot { index: Index(st.offset), snapshot })
            } else if st.last_applied < st.commit_index {
                let index = st.last_applied + 1;
                let command = st.at(index).command.clone();
                (index, ApplyMsg::Command { index: Index(index), command })
            } else {
                st = self.apply_cond.wait(st).unwrap();
                continue;
            };
            let is_command = matches!(msg, ApplyMsg::Command { .. });
            let held = switch::on("applier-holds-lock").then_some(st);
            if apply.send(msg).is_err() {
                return;
            }
            st = held.unwrap_or_else(|| self.lock());
            // A snapshot may have been installed during the send.
            if is_command && (st.last_applied < index || switch::on("applied-counts-blindly")) {
                st.last_applied += 1;
            }
        }
    }
}
