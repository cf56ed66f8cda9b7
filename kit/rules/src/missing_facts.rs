//! Notes the messages between servers that have no fact. If there are any, the rules that need
//! every fact are not checked.

use course::MissingFact;
use std::borrow::Cow;
use trace::{Call, Event, EventKind, Fact};

/// The largest number of RPC names that are kept.
const MAX_RPC_NAMES: usize = 16;

/// The RPCs between servers whose requests or replies have no facts.
#[derive(Debug, Default)]
pub(crate) struct MissingFacts {
    /// The latest term of any request or accepted command.
    latest_term: u64,
    requests: Vec<Cow<'static, str>>,
    replies: Vec<Cow<'static, str>>,
}

impl MissingFacts {
    /// Notes a message without a fact, before the message can have an effect.
    pub(crate) fn see(&mut self, event: &Event) {
        match &event.what {
            EventKind::Sent { call } => match &call.fact {
                Some(fact) => self.latest_term = self.latest_term.max(fact.term()),
                None => add(&mut self.requests, call),
            },
            EventKind::Took { term, .. } => self.latest_term = self.latest_term.max(*term),
            EventKind::Answered { call, fact: None, .. }
            | EventKind::Delivered { call, fact: None }
                if call.fact.is_some() =>
            {
                add(&mut self.replies, call);
            }
            _ => {}
        }
    }

    /// Notes a reply whose fact does not say whether a vote was granted or entries were accepted.
    /// Must not be called for the replies of a crashed server, which need not say anything.
    pub(crate) fn see_reply(&mut self, what: &EventKind) {
        if let EventKind::Answered { call, fact: Some(Fact::Other), .. } = what
            && let Some(Fact::RequestVote { .. } | Fact::AppendEntries { .. }) = call.fact
        {
            add(&mut self.replies, call);
        }
    }

    /// Whether all entries, commit indexes, snapshots and votes that passed between servers are
    /// known.
    pub(crate) fn is_complete(&self) -> bool {
        self.requests.is_empty() && self.replies.is_empty()
    }

    /// Returns the latest term of any request or accepted command, or `None` if some requests have
    /// no fact.
    pub(crate) fn latest_term(&self) -> Option<u64> {
        self.requests.is_empty().then_some(self.latest_term)
    }

    /// Returns the missing facts: "no fact for Raft.RequestVote".
    pub(crate) fn missing(&self) -> Vec<String> {
        self.values().map(|fact| fact.to_string()).collect()
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = MissingFact> {
        let requests = self.requests.iter().map(|rpc| MissingFact::Request(rpc.to_string()));
        requests.chain(self.replies.iter().map(|rpc| MissingFact::Reply(rpc.to_string())))
    }
}

fn add(names: &mut Vec<Cow<'static, str>>, call: &Call) {
    let is_between_servers = call.sender().is_some() && call.to.is_some();
    if is_between_servers && names.len() < MAX_RPC_NAMES && !names.contains(&call.rpc) {
        names.push(call.rpc.clone());
    }
}
