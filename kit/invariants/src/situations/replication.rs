//! Conflicts and commits (5.3, 5.4.2).

use super::cluster_state::ClusterState;
use course::{Situation, SortedMap};
use trace::{Append, Call, Entries};

#[derive(Debug, Default)]
pub(super) struct Replication {
    /// For each follower: the leader's term, and the term of the previous entry that it refused
    /// last.
    refused: SortedMap<usize, (u64, u64)>,
}

impl Replication {
    /// Called when a follower lacks the previous entry, and refuses the request in the leader's
    /// term.
    pub(super) fn on_refused(&mut self, by: usize, append: &Append, known: &mut ClusterState) {
        if append.previous_index == 0 {
            return;
        }
        known.reached.add(Situation::Conflicts);
        let before = self.refused.insert(by, (append.term, append.previous_term));
        if before.is_some_and(|(by, term)| by == append.term && term != append.previous_term) {
            known.reached.add(Situation::ConflictsOverTerms);
        }
    }
}

/// Called when a leader sends entries of its log, and its commit index.
pub(super) fn on_sent(by: usize, append: &Append, known: &mut ClusterState) {
    let log = &mut known.servers[by].log;
    if !append.entry_terms.is_empty() {
        log.merge(append);
    }
    let next = known.committed.saturating_add(1);
    if append.commit >= next
        && log.term_at(next).is_some_and(|term| (1..append.term).contains(&term))
    {
        known.reached.add(Situation::OldCommitted);
    }
    known.committed = known.committed.max(append.commit);
    known.record_commit(by, append.commit);
}

/// Called when a leader learns that a follower has these entries.
pub(super) fn on_delivered(call: &Call, to: usize, known: &mut ClusterState) {
    let (Some(append), Some(peer)) = (Append::of_call(call), call.to) else { return };
    if append.term != known.led_term(to) || known.reached.has(Situation::OldOnMajority) {
        return;
    }
    let (quorum, leader) = (known.quorum(), &mut known.servers[to]);
    let Some(told) = leader.matched.get_mut(peer).filter(|told| **told < append.last()) else {
        return;
    };
    *told = append.last();
    let mut matches = leader.matched.clone();
    matches.sort_unstable_by(|left, right| right.cmp(left));
    let Some(counted) = quorum.checked_sub(2).and_then(|at| matches.get(at)) else { return };
    let is_old = leader.log.term_at(*counted).is_some_and(|term| term < append.term);
    if *counted > known.committed.max(leader.commit) && is_old {
        known.reached.add(Situation::OldOnMajority);
    }
}
