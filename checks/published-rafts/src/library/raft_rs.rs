//! Drives TiKV's raft-rs through `RawNode`, with PreVote and CheckQuorum on.

mod convert;
mod storage;

use bytes::Bytes;
use raft_rs::{Config, RawNode, Ready, SnapshotStatus, StateRole};

use self::convert::{COMMAND_MARK, node_id};
use self::storage::Disk;
use super::{ELECTION_TICKS, HEARTBEAT_TICKS, Library};
use crate::message::Message;
use crate::store::Store;

/// The default of 0 would allow only one entry per message.
const MAX_MESSAGE_BYTES: u64 = 1 << 20;

pub struct RaftRs {
    node: RawNode<Disk>,
    election_ticks: usize,
    /// The term and the role for which `election_ticks` was drawn.
    drawn_for: Option<(u64, StateRole)>,
}

impl RaftRs {
    pub fn new(me: usize, servers: usize, store: Store) -> RaftRs {
        let config = Config {
            id: node_id(me),
            heartbeat_tick: HEARTBEAT_TICKS,
            election_tick: ELECTION_TICKS.start,
            max_election_tick: ELECTION_TICKS.end,
            applied: store.snapshot().last.index,
            max_size_per_msg: MAX_MESSAGE_BYTES,
            pre_vote: true,
            check_quorum: true,
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = RawNode::new(&config, Disk { store, servers }, &logger);
        RaftRs { node: node.expect("the settings are valid"), election_ticks: 0, drawn_for: None }
    }

    /// Overrides the library's election timeout. The library draws it from the real `rand`, whose
    /// state outlives a run, so a seed would not repeat its run. Only `tick` reads the timeout.
    fn use_seeded_timeout(&mut self) {
        let raft = &mut self.node.raft;
        let current = Some((raft.term, raft.state));
        if self.drawn_for != current {
            self.drawn_for = current;
            self.election_ticks = rand::random_range(ELECTION_TICKS);
        }
        raft.set_randomized_election_timeout(self.election_ticks);
    }

    /// Nothing leaves the server before the store is saved, so `advance` may come before the save.
    fn handle_ready(&mut self) -> Vec<Message> {
        let mut messages = Vec::new();
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            write_changes(&ready, self.store());
            messages.extend(ready.take_messages());
            messages.extend(ready.take_persisted_messages());
            messages.extend(self.node.advance(ready).take_messages());
            self.node.advance_apply();
        }
        messages.iter().map(convert::message_from_library).collect()
    }
}

fn write_changes(ready: &Ready, store: &mut Store) {
    if !ready.snapshot().is_empty() {
        store.install(convert::snapshot_from_library(ready.snapshot()));
    }
    for entry in ready.entries() {
        store.truncate_after(entry.index - 1);
        store.push(convert::entry_from_library(entry));
    }
    if let Some(hard_state) = ready.hs() {
        store.set_ballot(convert::ballot_from_library(hard_state));
    }
}

impl Library for RaftRs {
    fn tick(&mut self) -> Vec<Message> {
        self.use_seeded_timeout();
        self.node.tick();
        self.handle_ready()
    }

    fn receive(&mut self, message: Message) -> Vec<Message> {
        let message = convert::message_to_library(&message, self.node.store().servers);
        self.node.step(message).expect("the message is from a member");
        self.handle_ready()
    }

    fn propose(&mut self, command: Bytes) -> Vec<Message> {
        let outcome = self.node.propose(COMMAND_MARK.to_vec(), command.to_vec());
        outcome.expect("a leader accepts every command");
        self.handle_ready()
    }

    fn report_snapshot(&mut self, to: usize, has_arrived: bool) {
        let status = if has_arrived { SnapshotStatus::Finish } else { SnapshotStatus::Failure };
        self.node.report_snapshot(node_id(to), status);
    }

    fn is_leader(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    fn commit_index(&self) -> u64 {
        self.node.raft.raft_log.committed
    }

    fn store(&mut self) -> &mut Store {
        &mut self.node.mut_store().store
    }
}
