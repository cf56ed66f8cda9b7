//! The message that carries both libraries' requests and replies, and its facts.

use labrpc::{Fact, Rpc};
use serde::{Deserialize, Serialize};

use crate::store::{Entry, Snapshot};

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub enum Kind {
    #[default]
    PreVote,
    PreVoteReply,
    Vote,
    VoteReply,
    Append,
    AppendReply,
    Heartbeat,
    HeartbeatReply,
    Snapshot,
}

/// All indexes are the library's own, which count no-ops.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Message {
    pub kind: Kind,
    pub from: usize,
    pub to: usize,
    pub term: u64,
    /// A candidate's last entry, the entry before `entries`, or the entry that a follower reports.
    pub index: u64,
    pub log_term: u64,
    pub entries: Vec<Entry>,
    pub commit: u64,
    pub snapshot: Option<Snapshot>,
    pub is_refusal: bool,
    /// Only raft-rs uses this field.
    pub commit_term: u64,
    /// Only raft-rs uses this field.
    pub reject_hint: u64,
    /// Only raftbare uses this field.
    pub sequence_number: u64,
}

impl Message {
    pub fn is_reply(&self) -> bool {
        use Kind::{AppendReply, HeartbeatReply, PreVoteReply, VoteReply};
        matches!(self.kind, PreVoteReply | VoteReply | AppendReply | HeartbeatReply)
    }

    fn vote_fact(&self) -> Fact {
        Fact::RequestVote {
            term: self.term,
            candidate: self.from as u64,
            last_index: self.index,
            last_term: self.log_term,
        }
    }

    /// A heartbeat of raft-rs names no previous entry. Its `index` is 0, which every log matches.
    fn append_fact(&self) -> Fact {
        Fact::AppendEntries {
            term: self.term,
            leader: self.from as u64,
            previous_index: self.index,
            previous_term: self.log_term,
            entry_terms: self.entries.iter().map(|entry| entry.term).collect(),
            commit: self.commit,
        }
    }

    fn snapshot_fact(&self) -> Option<Fact> {
        let last = self.snapshot.as_ref()?.last;
        Some(Fact::InstallSnapshot {
            term: self.term,
            leader: self.from as u64,
            last_index: last.index,
            last_term: last.term,
        })
    }

    fn fact_as_reply_to(&self, request: &Fact) -> Fact {
        let term = self.term;
        // raft-rs tells a stale leader the later term in a reply that is not marked as a refusal.
        let is_accepted = !self.is_refusal && term == request.term();
        match request {
            Fact::RequestVote { .. } => Fact::Vote { term, granted: !self.is_refusal },
            Fact::AppendEntries { previous_index, entry_terms, .. } => {
                let has_all = self.index >= previous_index + entry_terms.len();
                Fact::Appended { term, matched: is_accepted && has_all }
            }
            Fact::InstallSnapshot { .. } => Fact::Installed { term },
            _ => Fact::Other,
        }
    }
}

/// Describes an ignored request as a refusal that claims nothing, not even a term. As the reply to
/// RequestVote or AppendEntries, `Fact::Other` would count as a missing fact.
fn fact_of_silence(request: &Fact) -> Fact {
    match request {
        Fact::RequestVote { .. } => Fact::Vote { term: 0, granted: false },
        Fact::AppendEntries { .. } => Fact::Appended { term: 0, matched: false },
        _ => Fact::Other,
    }
}

impl Rpc for Message {
    const NAME: &'static str = "Raft.Step";

    /// `None` if the library ignores the request.
    type Reply = Option<Message>;

    fn fact(&self) -> Option<Fact> {
        match self.kind {
            Kind::PreVote => Some(Fact::Other),
            Kind::Vote => Some(self.vote_fact()),
            Kind::Append | Kind::Heartbeat => Some(self.append_fact()),
            Kind::Snapshot => self.snapshot_fact(),
            _ => None,
        }
    }

    fn reply_fact_to(request: Option<&Fact>, reply: &Option<Message>) -> Option<Fact> {
        Some(match reply {
            Some(reply) => reply.fact_as_reply_to(request?),
            None => fact_of_silence(request?),
        })
    }

    fn denies_previous_entry(reply: &Option<Message>) -> bool {
        reply.as_ref().is_some_and(|reply| reply.kind == Kind::AppendReply && reply.is_refusal)
    }
}
