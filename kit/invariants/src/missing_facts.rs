//! Notes the messages between servers that have no fact. If there are any, the rules that need
//! every fact are not checked.
//!
//! The fact `Other` is for messages outside the paper, but could hide the paper's too. So a
//! server's requests with `Other` count as having no fact in three cases:
//!
//! - It has sent them as a leader, and no request of the whole run has the fact AppendEntries. A
//!   pre-vote cannot cause that: a server that has led sends one only an election timeout after its
//!   term has ended, and must have sent a heartbeat before. A single member needs no heartbeats, so
//!   this does not apply once the group may have had only one.
//! - It sends the group's first AppendEntries after them, but no server has sent a RequestVote.
//!   Only a single member leads without one, so this does not apply once the members may have
//!   changed.
//! - It has sent them as the latest leader, no request has had the fact InstallSnapshot, and a
//!   server applies a snapshot that breaks the rules. Such a run fails in any case.

use course::MissingFact;
use std::borrow::Cow;
use std::collections::BTreeMap;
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
    pub(crate) has_seen_append_entries: bool,
    /// Until then: the servers that have said that they lead, and their RPCs with the fact `Other`.
    leaders: Vec<usize>,
    others_of_leaders: Vec<Cow<'static, str>>,
    may_have_one_member: bool,
    /// Until then: the RPCs with that fact from each server, and whether a leader may have arisen
    /// without them.
    others: BTreeMap<usize, Vec<Cow<'static, str>>>,
    may_have_leader: bool,
    has_seen_snapshot: bool,
    /// Until then: the last sender of AppendEntries, and the RPCs with `Other` from such servers.
    latest_leader: Option<usize>,
    others_beside_entries: Vec<Cow<'static, str>>,
}

impl MissingFacts {
    /// Notes a message without a fact, before the message can have an effect.
    pub(crate) fn see(&mut self, event: &Event) {
        if !self.has_seen_append_entries {
            self.see_before_append_entries(&event.what);
        }
        if let (EventKind::Sent { call, .. }, false) = (&event.what, self.has_seen_snapshot) {
            self.see_before_snapshot(call);
        }
        match &event.what {
            EventKind::Sent { call, .. } => match &call.fact {
                Some(fact) => self.latest_term = self.latest_term.max(fact.term()),
                None => add(&mut self.requests, call),
            },
            EventKind::Took { term, .. } => self.latest_term = self.latest_term.max(*term),
            EventKind::Answered { call, fact: None, .. }
            | EventKind::Delivered { call, fact: None, contents: None }
                if call.fact.is_some() =>
            {
                add(&mut self.replies, call);
            }
            _ => {}
        }
    }

    fn see_before_append_entries(&mut self, what: &EventKind) {
        match what {
            EventKind::Said { server, leads: true, .. } | EventKind::Took { server, .. }
                if !self.leaders.contains(&server.server) =>
            {
                self.leaders.push(server.server);
            }
            EventKind::AskedMembers { members, .. } => {
                self.may_have_leader = true;
                self.may_have_one_member |= members.len() == 1;
            }
            EventKind::Sent { call, .. } => match (call.sender().map(|it| it.server), &call.fact) {
                (_, Some(Fact::RequestVote { .. })) => self.may_have_leader = true,
                (Some(sender), Some(Fact::AppendEntries { .. })) => {
                    self.has_seen_append_entries = true;
                    let hidden = self.others.remove(&sender).filter(|_| !self.may_have_leader);
                    self.requests.extend(hidden.unwrap_or_default());
                }
                (Some(sender), Some(Fact::Other)) if self.leaders.contains(&sender) => {
                    add(&mut self.others_of_leaders, call);
                }
                (Some(sender), Some(Fact::Other)) => {
                    add(self.others.entry(sender).or_default(), call)
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn see_before_snapshot(&mut self, call: &Call) {
        let sender = call.sender().map(|it| it.server);
        match call.fact {
            Some(Fact::AppendEntries { .. }) => self.latest_leader = sender,
            Some(Fact::InstallSnapshot { .. }) => self.has_seen_snapshot = true,
            Some(Fact::Other) if sender == self.latest_leader => {
                add(&mut self.others_beside_entries, call);
            }
            _ => {}
        }
    }

    /// Notes the requests that may have carried a snapshot, which no fact explains.
    pub(crate) fn see_unexplained_snapshot(&mut self) {
        if !self.has_seen_snapshot {
            self.requests.append(&mut self.others_beside_entries);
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

    #[cfg(test)]
    pub(crate) fn missing(&self) -> Vec<String> {
        self.values(self.has_seen_append_entries).map(|fact| fact.to_string()).collect()
    }

    /// `has_append_entries` says whether any group of the run has seen that fact.
    pub(crate) fn values(&self, has_append_entries: bool) -> impl Iterator<Item = MissingFact> {
        let lacks_heartbeats = !has_append_entries && !self.may_have_one_member;
        let hidden = self.others_of_leaders.iter().filter(move |_| lacks_heartbeats);
        let requests =
            self.requests.iter().chain(hidden).map(|rpc| MissingFact::Request(rpc.to_string()));
        requests.chain(self.replies.iter().map(|rpc| MissingFact::Reply(rpc.to_string())))
    }
}

fn add(names: &mut Vec<Cow<'static, str>>, call: &Call) {
    let is_between_servers = call.sender().is_some() && call.to.is_some();
    if is_between_servers && names.len() < MAX_RPC_NAMES && !names.contains(&call.rpc) {
        names.push(call.rpc.clone());
    }
}
