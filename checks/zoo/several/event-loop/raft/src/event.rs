//! Everything that can happen to a server.

use bytes::Bytes;
use crossbeam_channel::Sender;

use crate::message::*;
use crate::types::{Index, Term};

/// What we remember of a request until its reply arrives.
#[derive(Clone, Copy)]
pub struct Ticket {
    pub peer: usize,
    pub term: u64,
    /// The last index that the request covers.
    pub up_to: u64,
}

pub enum Event {
    Vote(RequestVote, Sender<RequestVoteReply>),
    Append(AppendEntries, Sender<AppendEntriesReply>),
    Install(InstallSnapshot, Sender<InstallSnapshotReply>),
    Voted(Ticket, RequestVoteReply),
    Appended(Ticket, AppendEntriesReply),
    Installed(Ticket, InstallSnapshotReply),
    Status(Sender<(Term, bool)>),
    Submit(Bytes, Sender<Option<(Index, Term)>>),
    Compact(u64, Bytes, Sender<()>),
    Timeout,
    Stop,
}
