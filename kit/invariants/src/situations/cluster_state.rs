//! What is known about the servers: their terms, their logs, who leads, and what is committed. Some
//! situations are recognized here.

use crate::liveness::quorum;
use course::{Reached, Situation};
use trace::{Append, Entries, Incarnation, Role, Server};

#[derive(Debug, Default)]
pub(super) struct ClusterState {
    pub(super) reached: Reached,
    /// The servers. Their logs contain the entries that they acknowledged or, as leaders, sent.
    pub(super) servers: Vec<Server>,
    /// For each server: the highest call number before its last restart, or 0 if it has not
    /// restarted. `None` if it has not run yet.
    started_after: Vec<Option<u64>>,
    /// The latest term that is known to have had a leader.
    pub(super) latest_leader: u64,
    /// The highest commit index that a leader has sent.
    pub(super) committed: u64,
    /// The highest call number so far.
    pub(super) number: u64,
}

impl ClusterState {
    pub(super) fn new(servers: usize) -> ClusterState {
        let server = Server { matched: vec![0; servers], ..Server::default() };
        let started_after = vec![None; servers];
        ClusterState { servers: vec![server; servers], started_after, ..ClusterState::default() }
    }

    pub(super) fn quorum(&self) -> usize {
        quorum(self.servers.len())
    }

    pub(super) fn is_up(&self, server: Incarnation) -> bool {
        self.servers.get(server.server).is_some_and(|it| it.is(server))
    }

    pub(super) fn has_run(&self, server: usize) -> bool {
        self.started_after[server].is_some()
    }

    /// Returns the term that the server leads, or 0 if it leads none.
    pub(super) fn led_term(&self, server: usize) -> u64 {
        let server = &self.servers[server];
        if server.is_up && server.role == Role::Leader { server.term } else { 0 }
    }

    /// Whether the call with this number was sent before the server last restarted.
    pub(super) fn predates_restart(&self, number: u64, server: usize) -> bool {
        Some(number) <= self.started_after[server]
    }

    pub(super) fn on_started(&mut self, server: Incarnation) {
        let slot = &mut self.servers[server.server];
        if slot.saved.1 > 0 && self.started_after[server.server].is_some() {
            self.reached.add(Situation::SnapshotRestarts);
        }
        slot.start_incarnation(server.number, true);
        let after = &mut self.started_after[server.server];
        *after = Some(after.map_or(0, |_| self.number));
    }

    pub(super) fn on_crashed(&mut self, server: Incarnation) {
        let slot = &mut self.servers[server.server];
        if slot.is(server) && slot.log.last() > self.committed {
            self.reached.add(Situation::CrashesUncommitted);
        }
        slot.is_up = false;
    }

    /// Called when a server shows its term.
    pub(super) fn observe_term(&mut self, server: usize, term: u64) {
        if self.servers[server].observe_term(term) {
            self.reached.add(Situation::LeadersDeposed);
        }
    }

    /// Called when a server leads its term. A delayed message from an earlier term changes nothing.
    pub(super) fn become_leader(&mut self, server: usize, term: u64) {
        self.latest_leader = self.latest_leader.max(term);
        if term >= self.servers[server].term {
            self.servers[server].become_leader();
        }
    }

    /// Called when a server's log contains this entry, which may be new.
    pub(super) fn record_entry(&mut self, server: usize, index: u64, term: u64) {
        let log = &mut self.servers[server].log;
        if index > log.last() {
            log.push(index, term);
        }
    }

    /// Records that a server has these entries, and no others at their indexes.
    pub(super) fn on_acknowledged(&mut self, server: usize, append: &Append) {
        self.record_commit(server, append.commit.min(append.last()));
        let log = &mut self.servers[server].log;
        if append.entry_terms.is_empty() && append.previous_index <= log.last() {
            return;
        }
        let Some((index, term)) = log.merge(append) else { return };
        self.reached.add(Situation::EntriesThrownAway);
        let others = self.servers.iter().filter(|it| it.log.term_at(index) == Some(term)).count();
        if others + 1 >= self.quorum() {
            self.reached.add(Situation::MajorityThrownAway);
        }
    }

    pub(super) fn record_commit(&mut self, server: usize, index: u64) {
        let slot = &mut self.servers[server];
        slot.commit = slot.commit.max(index);
    }

    /// Records that a server has a snapshot up to this index.
    pub(super) fn on_snapshot_taken(&mut self, server: usize, index: u64) {
        let slot = &mut self.servers[server];
        slot.snapshot = slot.snapshot.max(index);
    }

    /// Called when a follower has answered InstallSnapshot in its own term.
    pub(super) fn on_installed(&mut self, server: usize, index: u64, term: u64) {
        if self.servers[server].log.last() < index {
            self.reached.add(Situation::SnapshotsInstalled);
        }
        self.record_commit(server, index);
        self.record_entry(server, index, term);
        self.on_snapshot_taken(server, index);
    }
}
