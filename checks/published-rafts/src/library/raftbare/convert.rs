//! Converts between the adapter's messages and those of raftbare.

use raftbare::Message::{AppendEntriesCall, AppendEntriesReply, RequestVoteCall, RequestVoteReply};
use raftbare::{LogEntries, LogEntry, LogIndex, LogPosition};
use raftbare::{MessageHeader, MessageSeqNo, NodeId, Term};

use crate::message::{Kind, Message};
use crate::store::{Entry, Store};

pub fn node_id(server: usize) -> NodeId {
    NodeId::new(server as u64)
}

pub fn server_of(node_id: NodeId) -> usize {
    node_id.get() as usize
}

/// In raftbare, each term begins with a no-op, and a command has the term of the entry before it.
pub fn entries_to_library<'e>(
    previous: LogPosition,
    entries: impl Iterator<Item = &'e Entry>,
) -> LogEntries {
    let entries = entries.map(|entry| match entry.command {
        Some(_) => LogEntry::Command,
        None => LogEntry::Term(Term::new(entry.term)),
    });
    LogEntries::from_iter(previous, entries)
}

pub fn entries_of(message: &Message) -> LogEntries {
    entries_to_library(position_of(message), message.entries.iter())
}

fn position_of(message: &Message) -> LogPosition {
    LogPosition { index: LogIndex::new(message.index), term: Term::new(message.log_term) }
}

pub fn message_to_library(message: &Message) -> raftbare::Message {
    let header = MessageHeader {
        from: node_id(message.from),
        term: Term::new(message.term),
        seqno: MessageSeqNo::new(message.sequence_number),
    };
    let commit_index = LogIndex::new(message.commit);
    match message.kind {
        Kind::Vote => RequestVoteCall { header, last_position: position_of(message) },
        Kind::VoteReply => RequestVoteReply { header, vote_granted: !message.is_refusal },
        Kind::Append => AppendEntriesCall { header, commit_index, entries: entries_of(message) },
        Kind::AppendReply => AppendEntriesReply { header, last_position: position_of(message) },
        other => unreachable!("raftbare does not send {other:?}"),
    }
}

/// The commands come from the store. The caller sets the receiver.
pub fn message_from_library(message: &raftbare::Message, store: &Store) -> Message {
    Message {
        from: server_of(message.from()),
        term: message.term().get(),
        sequence_number: message.seqno().get(),
        ..body_from_library(message, store)
    }
}

fn body_from_library(message: &raftbare::Message, store: &Store) -> Message {
    match message {
        RequestVoteCall { last_position, .. } => with_position(Kind::Vote, *last_position),
        RequestVoteReply { vote_granted, .. } => {
            Message { kind: Kind::VoteReply, is_refusal: !vote_granted, ..Message::default() }
        }
        AppendEntriesCall { commit_index, entries, .. } => Message {
            entries: entries_from_library(entries, store),
            commit: commit_index.get(),
            ..with_position(Kind::Append, entries.prev_position())
        },
        AppendEntriesReply { last_position, .. } => {
            with_position(Kind::AppendReply, *last_position)
        }
    }
}

fn entries_from_library(entries: &LogEntries, store: &Store) -> Vec<Entry> {
    let indexes = entries.iter_with_positions().map(|(position, _)| position.index.get());
    indexes.map(|index| store.entry(index).clone()).collect()
}

fn with_position(kind: Kind, position: LogPosition) -> Message {
    let LogPosition { index, term } = position;
    Message { kind, index: index.get(), log_term: term.get(), ..Message::default() }
}
