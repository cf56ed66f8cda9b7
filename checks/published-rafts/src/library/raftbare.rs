//! Drives raftbare, which leaves the timer and the contents of commands to its user.
//!
//! Its bug already shows in 2B, so this module supports no snapshots.

mod convert;

use std::mem;

use bytes::Bytes;
use raftbare::{ClusterConfig, Log, LogEntries, LogEntry, LogPosition, Node, NodeId, Term};

use self::convert::{node_id, server_of};
use super::{ELECTION_TICKS, HEARTBEAT_TICKS, Library};
use crate::message::{Kind, Message};
use crate::store::{Ballot, Entry, Store};

pub struct Raftbare {
    node: Node,
    store: Store,
    ticks_left: usize,
}

impl Raftbare {
    pub fn new(me: usize, servers: usize, store: Store) -> Raftbare {
        let mut config = ClusterConfig::new();
        config.voters.extend((0..servers).map(node_id));
        let entries = (1..=store.last_index()).map(|index| store.entry(index));
        let log = Log::new(config, convert::entries_to_library(LogPosition::ZERO, entries));
        let Ballot { term, voted_for } = store.ballot();
        let node = Node::restart(node_id(me), Term::new(term), voted_for.map(node_id), log);
        Raftbare { node, store, ticks_left: ELECTION_TICKS.start }
    }

    /// `command_at` returns the command for each index that the library has just appended.
    fn handle_actions(&mut self, command_at: impl Fn(u64) -> Option<Bytes>) -> Vec<Message> {
        let actions = mem::take(self.node.actions_mut());
        if actions.set_election_timeout {
            self.restart_timer();
        }
        if actions.save_current_term || actions.save_voted_for {
            self.write_ballot();
        }
        if let Some(entries) = &actions.append_log_entries {
            self.write_entries(entries, command_at);
        }
        // The library truncates a conflicting log without an action.
        self.store.truncate_after(self.node.log().last_position().index.get());
        let broadcast = actions.broadcast_message.iter();
        let to_all = broadcast.flat_map(|message| self.node.peers().map(move |to| (to, message)));
        let to_one = actions.send_messages.iter().map(|(to, message)| (*to, message));
        to_all.chain(to_one).map(|(to, message)| self.addressed(to, message)).collect()
    }

    /// A leader's timeout triggers its heartbeat.
    fn restart_timer(&mut self) {
        self.ticks_left =
            if self.is_leader() { HEARTBEAT_TICKS } else { rand::random_range(ELECTION_TICKS) };
    }

    fn write_ballot(&mut self) {
        let term = self.node.current_term().get();
        let voted_for = self.node.voted_for().map(server_of);
        self.store.set_ballot(Ballot { term, voted_for });
    }

    fn write_entries(&mut self, entries: &LogEntries, command_at: impl Fn(u64) -> Option<Bytes>) {
        self.store.truncate_after(entries.prev_position().index.get());
        for (position, entry) in entries.iter_with_positions() {
            let command = match entry {
                LogEntry::Command => command_at(position.index.get()),
                _ => None,
            };
            self.store.push(Entry { term: position.term.get(), command });
        }
    }

    fn addressed(&self, to: NodeId, message: &raftbare::Message) -> Message {
        Message { to: server_of(to), ..convert::message_from_library(message, &self.store) }
    }

    fn has_entries_of(&self, request: &Message) -> bool {
        self.node.log().entries().contains(convert::entries_of(request).last_position())
    }
}

impl Library for Raftbare {
    fn tick(&mut self) -> Vec<Message> {
        self.ticks_left = self.ticks_left.saturating_sub(1);
        if self.ticks_left == 0 {
            self.node.handle_election_timeout();
        }
        self.handle_actions(|_| None)
    }

    fn receive(&mut self, message: Message) -> Vec<Message> {
        self.node.handle_message(convert::message_to_library(&message));
        let entry_at = |index: u64| &message.entries[(index - message.index - 1) as usize];
        let mut messages = self.handle_actions(|index| entry_at(index).command.clone());
        // The library's reply only names the follower's last entry, but a fact needs a yes or a no.
        for reply in messages.iter_mut().filter(|reply| reply.kind == Kind::AppendReply) {
            reply.is_refusal = !self.has_entries_of(&message);
        }
        messages
    }

    fn propose(&mut self, command: Bytes) -> Vec<Message> {
        self.node.propose_command();
        self.handle_actions(|_| Some(command.clone()))
    }

    fn is_leader(&self) -> bool {
        self.node.role().is_leader()
    }

    fn commit_index(&self) -> u64 {
        self.node.commit_index().get()
    }

    fn store(&mut self) -> &mut Store {
        &mut self.store
    }
}
