//! Snapshots (7, figure 13).

use super::cluster_state::ClusterState;
use course::{Situation, SortedMap};
use trace::{Append, Call, Entries, Fact};

#[derive(Debug, Default)]
pub(super) struct Snapshots {
    latest: SortedMap<usize, LatestRequests>,
}

/// The requests that have arrived at a server from its latest leader.
#[derive(Debug, Default)]
struct LatestRequests {
    /// The leader's term, and its number.
    leader: (u64, usize),
    /// The call number of its latest request with entries.
    append: u64,
    /// The call number of its latest snapshot.
    snapshot: u64,
}

impl Snapshots {
    /// Called when a leader's request has arrived.
    pub(super) fn on_arrived(
        &mut self,
        call: &Call,
        fact: &Fact,
        at: usize,
        known: &mut ClusterState,
    ) {
        let (Some(from), append) = (call.sender(), Append::of(fact)) else { return };
        if append.is_some_and(|append| append.entry_terms.is_empty()) {
            return;
        }
        let latest = self.latest.entry(at).or_default();
        let leader = (fact.term(), from.server);
        if leader > latest.leader {
            *latest = LatestRequests { leader, ..LatestRequests::default() };
        }
        let (own, other) = match append {
            Some(_) => (&mut latest.append, latest.snapshot),
            None => (&mut latest.snapshot, latest.append),
        };
        if leader == latest.leader {
            *own = call.number.max(*own);
            if call.number < other {
                known.reached.add(Situation::SnapshotsCrossed);
            }
        }
        let server = &known.servers[at];
        match *fact {
            Fact::InstallSnapshot { last_index, term, .. } if term >= server.term => {
                if last_index <= server.commit {
                    known.reached.add(Situation::StaleSnapshots);
                } else if server.log.last() > last_index {
                    known.reached.add(Situation::SnapshotsOnLongerLog);
                }
            }
            Fact::AppendEntries { previous_index, .. } if previous_index < server.snapshot => {
                known.reached.add(Situation::EntriesBelowSnapshot);
            }
            _ => {}
        }
    }
}
