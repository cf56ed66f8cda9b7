//! What a server may learn beyond the fields of figure 2.
//!
//! Any request or reply, also a refusal or a student's own message, may tell its receiver:
//!
//! - which entries the sender has. If the leader's log has the same index and term, the logs are
//!   equal up to there (Log Matching), so the leader may count the sender.
//! - how far the sender knows the log to be committed.
//! - from a leader, which of its entries lack only the receiver for a majority.
//!
//! The rules take what the sender may know when the message is received. That only grows, so it
//! includes whatever the message says. It never includes an entry that has not reached the sender,
//! or one of the leader's term that it [cannot have taken](super::refusals). So a leader that
//! trusts an unchecked hint still fails.

use super::{CommitKnowledge, LogRules, ServerLogState};
use crate::liveness::Actor;
use trace::{EventKind, Fact};

impl LogRules {
    /// Called for each event, before it is judged.
    pub(crate) fn pass_on_knowledge(&mut self, what: &EventKind, now: Actor) {
        let (peer, fact) = match what {
            EventKind::Arrived { call, .. } => (call.sender().map(|it| it.server), &call.fact),
            EventKind::Delivered { call, fact, .. } => (call.to, fact),
            _ => return,
        };
        let me = now.by.server;
        let Some(peer) = peer.filter(|peer| *peer != me && *peer < self.servers.len()) else {
            return;
        };
        let theirs = self.servers[peer].known_by_now();
        // In a larger cluster, two servers are a majority only under some configurations.
        let with_leader = if self.servers.len() <= 3 { theirs.counted_with_leader } else { 0 };
        let lacking = self.servers[peer].leader_commits.lacking_only(me, peer);
        let known = &mut self.servers[me].known;
        known.lacking_only_it = known.lacking_only_it.max(lacking);
        known.relayed = known.relayed.max(theirs.shared()).max(with_leader);

        let led = self.servers[me].leader_commits.term;
        let term = match fact {
            Some(Fact::Vote { term, .. }) => led.max(*term),
            _ => led,
        };
        if self.servers[me].leader_commits.is_first_contact(peer, term) {
            let index = self.last_shared_earlier_entry(me, peer, term);
            let server = &mut self.servers[me];
            server.leader_commits.record_first_contact(peer, term, index);
            server.leader_commits.count(me, &mut server.known);
        }
        let entry = self.servers[peer].reportable_entry(led);
        let server = &mut self.servers[me];
        server.leader_commits.record_match(peer, entry, &mut server.known, now);
    }

    /// Returns the index up to which a peer may have the log with which a server stood in this
    /// term.
    fn last_shared_earlier_entry(&self, server: usize, peer: usize, term: u64) -> u64 {
        let Some(end) = self.configurations.log_end(server, term) else { return 0 };
        let runs = self.servers[peer].has.runs().filter(|run| run.term < term);
        let may_share = |index, term| self.log_matching.contains(end, (index, term)) != Some(false);
        runs.filter(|run| may_share(run.first, run.term))
            .filter_map(|run| (run.first..=run.last.min(end.0)).rfind(|i| may_share(*i, run.term)))
            .max()
            .unwrap_or(0)
    }

    /// Whether a server may know that this index is committed, and may have the committed entry.
    /// The latest leader has that entry (5.4.3).
    pub(super) fn may_know_committed_entry(&self, server: usize, index: u64) -> bool {
        let server = &self.servers[server];
        let end = self.leader_logs.latest_entry().filter(|(last, _)| *last >= index);
        let is_other = |term| {
            end.and_then(|end| self.log_matching.contains(end, (index, term))) == Some(false)
        };
        let mut runs = server.has.runs().filter(|run| (run.first..=run.last).contains(&index));
        index <= server.known_by_now().committed() && runs.any(|run| !is_other(run.term))
    }
}

impl ServerLogState {
    /// Returns what the server knows if its running handlers have accepted their requests.
    pub(super) fn known_by_now(&self) -> CommitKnowledge {
        let mut known = self.known.clone();
        self.open_requests().for_each(|call| known.on_accepted(call));
        known
    }
}
