//! What a server may know about commit indexes and snapshots, in all its incarnations.

use trace::{Append, Call, Entries};

#[derive(Debug, Default, Clone)]
pub(crate) struct CommitKnowledge {
    /// The last index of the snapshots that the server took or received.
    pub snapshot: u64,
    /// The highest commit index that a leader has told the server.
    pub heard: u64,
    /// The highest index that the server, as a leader, may have committed by counting.
    pub counted: u64,
    /// The highest index that the sender of any message may have known to be committed.
    pub relayed: u64,
    /// Whether the server and a leader may be a majority.
    pub is_majority_with_leader: bool,
    /// The term and the index of a leader's last entry that lacks only this server for a majority.
    pub lacking_only_it: (u64, u64),
    /// The highest index that the server may have committed as a follower that completes a
    /// majority.
    pub counted_with_leader: u64,
    /// Whether the server may have committed alone, as the only member.
    pub is_alone: bool,
}

impl CommitKnowledge {
    /// Returns the highest index that a leader or a snapshot reported to the server as committed.
    pub(crate) fn reported_commit(&self) -> u64 {
        self.snapshot.max(self.heard)
    }

    /// Called when the server has accepted a request, or may have. If it completes a majority,
    /// this commits an entry of the request's term.
    pub(crate) fn on_accepted(&mut self, call: &Call) {
        if let Some(append) = Append::of_call(call)
            && !call.is_to_itself()
            && append.last_term() == append.term
        {
            let completed = match self.lacking_only_it {
                _ if self.is_majority_with_leader => append.last(),
                (term, index) if term == append.term => index.min(append.last()),
                _ => 0,
            };
            self.counted_with_leader = self.counted_with_leader.max(completed);
        }
    }

    /// Returns the highest index that the server's messages may report as committed.
    pub(crate) fn shared(&self) -> u64 {
        self.reported_commit().max(self.counted).max(self.relayed)
    }

    /// Returns the highest index that the server may have committed by the rules of the paper.
    pub(crate) fn told_or_counted(&self) -> u64 {
        if self.is_alone { u64::MAX } else { self.reported_commit().max(self.counted) }
    }

    /// Returns the highest index that the server may have committed at all.
    pub(crate) fn committed(&self) -> u64 {
        if self.is_alone { u64::MAX } else { self.shared().max(self.counted_with_leader) }
    }
}
