//! Clients of a service (Lab 3). Their messages have no facts. So the events only show the server
//! that received an operation, and that server's role in Raft.

use super::cluster_state::ClusterState;
use course::{Situation, SortedMap};
use trace::{Call, Failure, Incarnation, Party};

#[derive(Debug, Default)]
pub(super) struct Clients {
    /// For each client: the leader that its current operation reached last, and the leader's term.
    at_leader: SortedMap<usize, (usize, u64)>,
    /// The requests that have arrived at a leader and are not answered yet, by arrival: the server,
    /// and the term that it led.
    open: SortedMap<u64, (Incarnation, u64)>,
}

impl Clients {
    /// Called when a client begins or ends an operation.
    pub(super) fn on_operation_boundary(&mut self, client: usize) {
        self.at_leader.remove(&client);
    }

    pub(super) fn on_arrived(
        &mut self,
        call: &Call,
        arrival: u64,
        at: Incarnation,
        known: &mut ClusterState,
    ) {
        let (Some(Party::Client(client)), term) = (call.from, known.led_term(at.server)) else {
            return;
        };
        if term == 0 || !known.is_up(at) {
            return;
        }
        self.open.insert(arrival, (at, term));
        match self.at_leader.insert(client, (at.server, term)) {
            None => {}
            Some(before) if before == (at.server, term) => {
                known.reached.add(Situation::OperationsTwice);
            }
            Some(_) => known.reached.add(Situation::OperationsAtTwoLeaders),
        }
    }

    /// Called when a handler has returned.
    pub(super) fn on_answered(&mut self, arrival: u64, known: &mut ClusterState) {
        if let Some((server, term)) = self.open.remove(&arrival)
            && known.is_up(server)
            && known.servers[server.server].term > term
        {
            known.reached.add(Situation::DeposedWhileWaiting);
        }
    }
}

/// Called when a call returns without a reply.
pub(super) fn on_failed(call: &Call, why: Failure, known: &mut ClusterState) {
    if matches!(call.from, Some(Party::Client(_))) && why == Failure::ReplyLost {
        known.reached.add(Situation::ClientRepliesLost);
    }
}
