//! The leader: what each follower has, what to send it, and what is committed.

use bytes::Bytes;

use crate::machine::{HEARTBEAT_TICKS, Machine, Msg};
use crate::message::*;
use crate::switch;

#[derive(Clone, Default)]
pub struct Progress {
    pub matched: u64,
    pub next: u64,
    /// Ticks since the last request.
    pub idle: u32,
    /// The commit index in the last request.
    pub told: u64,
    /// Whether we wait for a response. If so, only the heartbeat sends.
    pub paused: bool,
    pub snap_pending: bool,
    /// Whether the follower has accepted a request in this term.
    pub active: bool,
}

impl Machine {
    /// Returns the index and the term of the new entry, and the messages to send.
    pub fn propose(&mut self, command: Bytes) -> Option<(u64, u64, Vec<Msg>)> {
        if !self.is_leader() {
            return None;
        }
        self.log.ents.push(Entry { term: self.term, command });
        self.log.unstable = true;
        let index = self.log.last_index();
        self.prs[self.id].matched = index;
        self.prs[self.id].next = index + 1;
        Some((index, self.term, self.broadcast(|pr| !pr.paused)))
    }

    pub fn tick_leader(&mut self) -> Vec<Msg> {
        for pr in &mut self.prs {
            pr.idle += 1;
        }
        if let Some(index) = self.committable() {
            self.log.committed = index;
        }
        let (committed, last) = (self.log.committed, self.log.last_index());
        self.broadcast(|pr| {
            pr.idle >= HEARTBEAT_TICKS || (!pr.paused && (pr.told < committed || pr.next <= last))
        })
    }

    pub fn broadcast(&mut self, is_due: impl Fn(&Progress) -> bool) -> Vec<Msg> {
        let mut msgs = Vec::new();
        for to in 0..self.prs.len() {
            if to != self.id && is_due(&self.prs[to]) {
                msgs.extend(self.message_for(to));
            }
        }
        msgs
    }

    fn message_for(&mut self, to: usize) -> Option<Msg> {
        let (pr, log) = (&mut self.prs[to], &self.log);
        // Until a follower has matched, the first try at each index has no entries.
        let probe = !pr.active && !pr.paused;
        pr.idle = 0;
        pr.paused = true;
        if pr.next < log.snap_index
            || (pr.next == log.snap_index && !switch::on("snap-boundary-off-by-one"))
        {
            if pr.snap_pending && switch::on("snap-sent-only-once") {
                return None;
            }
            pr.snap_pending = true;
            let req = InstallSnapshot {
                term: self.term,
                leader: self.id,
                last_included_index: log.snap_index,
                last_included_term: log.snap_term,
                snapshot: log.snap.clone(),
            };
            return Some(Msg::Snap(to, req));
        }
        pr.told = log.committed;
        let prev = pr.next - 1;
        let req = AppendEntries {
            term: self.term,
            leader: self.id,
            previous_index: prev,
            previous_term: log.term(prev).expect("the previous entry is in the log"),
            entries: log.slice(prev, if probe { prev } else { log.last_index() }).to_vec(),
            leader_commit: log.committed,
        };
        Some(Msg::Append(to, req))
    }

    pub fn step_append_resp(
        &mut self,
        from: usize,
        req: &AppendEntries,
        resp: &AppendEntriesReply,
    ) -> Vec<Msg> {
        let is_current = self.is_current(req.term, resp.term);
        if !self.is_leader() {
            return Vec::new();
        }
        let pr = &mut self.prs[from];
        if resp.success {
            let index = req.previous_index + req.entries.len() as u64;
            if is_current || (index > pr.matched && switch::on("old-term-ack-counts")) {
                return self.advance(from, index);
            }
        } else if is_current && req.previous_index + 1 == pr.next {
            let hint = self.log.skip_later_terms(resp.hint_index, resp.hint_term);
            let next = (hint + 1).min(req.previous_index).max(pr.matched + 1);
            if next < pr.next {
                pr.next = next;
                pr.paused = false;
                return self.message_for(from).into_iter().collect();
            }
        }
        Vec::new()
    }

    pub fn step_snap_resp(
        &mut self,
        from: usize,
        req: &InstallSnapshot,
        resp: &InstallSnapshotReply,
    ) -> Vec<Msg> {
        if !self.is_current(req.term, resp.term) || !self.is_leader() {
            return Vec::new();
        }
        self.prs[from].snap_pending = false;
        self.advance(from, req.last_included_index)
    }

    fn advance(&mut self, from: usize, index: u64) -> Vec<Msg> {
        let pr = &mut self.prs[from];
        pr.paused = false;
        pr.active = true;
        if index <= pr.matched {
            return Vec::new();
        }
        pr.matched = index;
        pr.next = pr.next.max(index + 1);
        if let Some(index) = self.committable()
            && !switch::on("commits-on-tick")
        {
            self.log.committed = index;
        }
        if self.prs[from].next > self.log.last_index() {
            return Vec::new();
        }
        self.message_for(from).into_iter().collect()
    }

    /// The highest index that a quorum has, if it is new and of our term.
    fn committable(&self) -> Option<u64> {
        let mut matched: Vec<u64> = self.prs.iter().map(|pr| pr.matched).collect();
        let with_own = self.quorum_index(matched.clone());
        matched[self.id] = 0;
        switch::pick("own-copy-not-counted", with_own, self.quorum_index(matched))
    }

    fn quorum_index(&self, mut matched: Vec<u64>) -> Option<u64> {
        matched.sort_unstable();
        let index = matched[matched.len() - self.quorum()];
        (index > self.log.committed && self.log.term(index) == Some(self.term)).then_some(index)
    }
}
