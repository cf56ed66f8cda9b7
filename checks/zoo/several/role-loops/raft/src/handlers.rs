//! The three RPC handlers.

use std::time::Instant;

use crate::message::*;
use crate::state::{Role, State};
use crate::{Raft, switch};

impl Raft {
    pub(crate) fn request_vote(&self, args: RequestVote) -> RequestVoteReply {
        let mut st = self.lock();
        st.check_term(args.term);
        let mut reply = RequestVoteReply { term: st.current_term, granted: false };
        if args.term < st.current_term || st.voted_for.is_some_and(|id| id != args.candidate) {
            return reply;
        }
        if args.last_log_term < st.last_term() {
            return reply;
        }
        if args.last_log_index < st.last_index()
            && (args.last_log_term == st.last_term() || switch::on("shorter-log-refused"))
        {
            return reply;
        }
        st.voted_for = Some(args.candidate);
        st.last_heard = Instant::now();
        st.persist();
        reply.granted = true;
        reply
    }

    pub(crate) fn append_entries(&self, args: AppendEntries) -> AppendEntriesReply {
        let mut st = self.lock();
        st.check_term(args.term);
        let mut reply =
            AppendEntriesReply { term: st.current_term, success: false, x_term: None, x_index: 0 };
        if args.term < st.current_term {
            return reply;
        }
        st.role = Role::Follower;
        st.last_heard = Instant::now();

        let prev = args.previous_index;
        if prev > st.last_index() {
            reply.x_index = st.last_index() + 1;
            return reply;
        }
        if prev >= st.offset && st.at(prev).term != args.previous_term {
            let term = st.at(prev).term;
            let mut index = prev;
            while st.at(index).term == term
                && (index > st.offset || switch::on("scan-passes-snapshot"))
            {
                index -= 1;
            }
            reply.x_term = Some(term);
            reply.x_index = index + 1;
            let commit = args.leader_commit.min(st.last_index());
            if commit > st.commit_index && switch::on("commits-despite-conflict") {
                st.commit_index = commit;
                self.apply_cond.notify_one();
            }
            return reply;
        }

        store_entries(&mut st, &args);
        let commit = args.leader_commit.min(prev + args.entries.len() as u64);
        if commit > st.commit_index {
            st.commit_index = commit;
            self.apply_cond.notify_one();
        }
        reply.success = true;
        reply
    }

    pub(crate) fn install_snapshot(&self, args: InstallSnapshot) -> InstallSnapshotReply {
        let mut st = self.lock();
        st.check_term(args.term);
        let reply = InstallSnapshotReply { term: st.current_term };
        if args.term < st.current_term {
            return reply;
        }
        st.role = Role::Follower;
        st.last_heard = Instant::now();
        if args.last_included_index > st.commit_index {
            st.trim(args.last_included_index, args.last_included_term, args.snapshot);
            st.commit_index = args.last_included_index;
            st.last_applied = args.last_included_index;
            st.snapshot_waits = true;
            if !switch::on("install-does-not-persist") {
                st.persist();
            }
            self.apply_cond.notify_one();
        }
        reply
    }
}

fn store_entries(st: &mut State, args: &AppendEntries) {
    let mut changed = false;
    for (i, entry) in args.entries.iter().enumerate() {
        let index = args.previous_index + 1 + i as u64;
        if index > st.last_index() {
            st.log.push(entry.clone());
            changed = true;
        } else if index > st.offset && st.at(index).term != entry.term {
            let pos = st.pos(index);
            st.log[pos] = entry.clone();
            let is_longer = st.last_index() > args.previous_index + args.entries.len() as u64;
            if !(is_longer && switch::on("overwrites-in-place")) {
                st.log.truncate(pos + 1);
            }
            changed = true;
        }
    }
    if changed {
        st.persist();
    }
}
