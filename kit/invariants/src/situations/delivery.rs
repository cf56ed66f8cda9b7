//! What the network does to requests: it duplicates them, reorders them, or delivers them after the
//! sender has crashed or the receiver has restarted.

use super::cluster_state::ClusterState;
use course::{Situation, SortedMap};
use trace::{Append, Call};

#[derive(Debug, Default)]
pub(super) struct Delivery {
    /// The calls that the network delivers twice, and whether one copy has arrived.
    duplicated: Vec<(u64, bool)>,
    /// For each pair of servers: the leader's term, and the number of the latest request with
    /// entries that has arrived.
    latest: SortedMap<(usize, usize), (u64, u64)>,
}

impl Delivery {
    /// Called when the network is going to deliver this request twice.
    pub(super) fn on_duplicated(&mut self, call: &Call) {
        self.duplicated.push((call.number, false));
    }

    pub(super) fn on_arrived(&mut self, call: &Call, at: usize, known: &mut ClusterState) {
        if call.sender().is_some_and(|sender| !known.is_up(sender)) {
            known.reached.add(Situation::SenderCrashed);
        }
        if known.predates_restart(call.number, at) {
            known.reached.add(Situation::ReceiverRestarted);
        }
        if !known.reached.has(Situation::Duplicates)
            && let Some((_, once)) = self.duplicated.iter_mut().find(|(it, _)| *it == call.number)
            && std::mem::replace(once, true)
        {
            known.reached.add(Situation::Duplicates);
        }
        let (Some(append), Some(from)) = (Append::of_call(call), call.sender()) else { return };
        if !append.entry_terms.is_empty() {
            let latest = self.latest.entry((from.server, at)).or_default();
            if latest.0 == append.term && call.number < latest.1 {
                known.reached.add(Situation::RequestsOvertaken);
            }
            *latest = (append.term, call.number).max(*latest);
        }
    }
}
