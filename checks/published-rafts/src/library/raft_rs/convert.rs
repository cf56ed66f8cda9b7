//! Converts between the adapter's types and the protocol buffers of raft-rs.

use bytes::Bytes;
use raft_rs::eraftpb::{self as proto, MessageType};

use crate::message::{Kind, Message};
use crate::store::{Ballot, Entry, Snapshot};

/// The context of a command's entry. Without it, an empty command would look like a no-op.
pub const COMMAND_MARK: &[u8] = b"c";

const KINDS: [(Kind, MessageType); 9] = [
    (Kind::PreVote, MessageType::MsgRequestPreVote),
    (Kind::PreVoteReply, MessageType::MsgRequestPreVoteResponse),
    (Kind::Vote, MessageType::MsgRequestVote),
    (Kind::VoteReply, MessageType::MsgRequestVoteResponse),
    (Kind::Append, MessageType::MsgAppend),
    (Kind::AppendReply, MessageType::MsgAppendResponse),
    (Kind::Heartbeat, MessageType::MsgHeartbeat),
    (Kind::HeartbeatReply, MessageType::MsgHeartbeatResponse),
    (Kind::Snapshot, MessageType::MsgSnapshot),
];

/// raft-rs numbers its servers from 1, because 0 means "nobody".
pub fn node_id(server: usize) -> u64 {
    server as u64 + 1
}

fn server_of(node_id: u64) -> usize {
    node_id as usize - 1
}

pub fn all_voters(servers: usize) -> proto::ConfState {
    proto::ConfState { voters: (0..servers).map(node_id).collect(), ..Default::default() }
}

pub fn ballot_from_library(state: &proto::HardState) -> Ballot {
    let has_voted = state.vote != raft_rs::INVALID_ID;
    Ballot { term: state.term, voted_for: has_voted.then(|| server_of(state.vote)) }
}

pub fn entry_to_library(index: u64, entry: &Entry) -> proto::Entry {
    let mut converted = proto::Entry { index, term: entry.term, ..Default::default() };
    if let Some(command) = &entry.command {
        converted.data = command.clone();
        converted.context = Bytes::from_static(COMMAND_MARK);
    }
    converted
}

pub fn entry_from_library(entry: &proto::Entry) -> Entry {
    let is_command = entry.context == COMMAND_MARK;
    Entry { term: entry.term, command: is_command.then(|| entry.data.clone()) }
}

/// The data contains the whole `Snapshot`, because the metadata has no field for a service's index.
pub fn snapshot_to_library(snapshot: &Snapshot, servers: usize) -> proto::Snapshot {
    let data = labgob::encode(snapshot).into();
    let mut converted = proto::Snapshot { data, ..Default::default() };
    let metadata = converted.mut_metadata();
    metadata.index = snapshot.last.index;
    metadata.term = snapshot.last.term;
    metadata.set_conf_state(all_voters(servers));
    converted
}

pub fn snapshot_from_library(snapshot: &proto::Snapshot) -> Snapshot {
    labgob::decode(&snapshot.data).expect("`snapshot_to_library` wrote the data")
}

pub fn message_to_library(message: &Message, servers: usize) -> proto::Message {
    let pair = KINDS.iter().find(|(kind, _)| *kind == message.kind);
    let entries = (message.index + 1..).zip(&message.entries);
    let snapshot = message.snapshot.as_ref();
    proto::Message {
        msg_type: pair.expect("the table lists every kind").1,
        from: node_id(message.from),
        to: node_id(message.to),
        term: message.term,
        index: message.index,
        log_term: message.log_term,
        entries: entries.map(|(index, entry)| entry_to_library(index, entry)).collect(),
        commit: message.commit,
        snapshot: snapshot.map(|snapshot| snapshot_to_library(snapshot, servers)).into(),
        reject: message.is_refusal,
        commit_term: message.commit_term,
        reject_hint: message.reject_hint,
        ..Default::default()
    }
}

pub fn message_from_library(message: &proto::Message) -> Message {
    let pair = KINDS.iter().find(|(_, message_type)| *message_type == message.msg_type);
    Message {
        kind: pair.expect("the adapter uses no feature that sends other messages").0,
        from: server_of(message.from),
        to: server_of(message.to),
        term: message.term,
        index: message.index,
        log_term: message.log_term,
        entries: message.entries.iter().map(entry_from_library).collect(),
        commit: message.commit,
        snapshot: message.snapshot.as_ref().map(snapshot_from_library),
        is_refusal: message.reject,
        commit_term: message.commit_term,
        reject_hint: message.reject_hint,
        ..Message::default()
    }
}
