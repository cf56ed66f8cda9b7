//! Finds the earlier events that an event follows from.

use super::{CallEvents, ClusterState};
use trace::{Call, Event, EventKind, Fact, Incarnation, Role};

impl ClusterState {
    /// Returns the numbers of the events that this one follows from directly. 0 stands for none.
    pub(super) fn causes(&self, event: &Event) -> Vec<u64> {
        let no_call = CallEvents::default();
        let since = |server: &Incarnation| &self.since[server.server];
        let steps = |call: &Call| self.calls.get(&call.number).unwrap_or(&no_call);
        match &event.what {
            EventKind::Sent { call, .. } => self.causes_of_request(call),
            EventKind::Planned { call, .. } | EventKind::Arrived { call, .. } => {
                vec![steps(call).sent]
            }
            // The request may still have arrived and taken effect.
            EventKind::Failed { call, .. } => {
                let CallEvents { sent, arrived, .. } = steps(call);
                vec![*sent, arrived.last().map_or(0, |(_, event)| *event)]
            }
            EventKind::Answered { call, arrival, by, fact, .. } => {
                let (its, arrived) = (since(by), steps(call).arrival(*arrival));
                let known = &self.servers[by.server];
                let because = match fact {
                    // A second vote in a term also follows from the first one.
                    Some(Fact::Vote { granted: true, term })
                        if known.term == *term && known.vote.is_some() =>
                    {
                        its.vote
                    }
                    Some(Fact::Vote { granted: false, .. }) => its.vote,
                    Some(Fact::Appended { matched: false, .. }) => its.log,
                    // A client is answered when its command is committed, so the cause is the last
                    // reply or commit.
                    None if call.sender().is_none() => {
                        let last = its.replies.last().copied().unwrap_or_default().max(its.commit);
                        if last > arrived { last } else { 0 }
                    }
                    _ => 0,
                };
                vec![arrived, because]
            }
            EventKind::Delivered { call, .. } => vec![steps(call).answered],
            EventKind::Started { server } => vec![since(server).up, since(server).saved],
            EventKind::Crashed { server } => vec![since(server).up],
            EventKind::Restored { server, .. } => vec![since(server).saved],
            EventKind::Took { server, .. } | EventKind::Said { server, .. } => {
                vec![since(server).role]
            }
            EventKind::Applied { server, index } => {
                let (its, known) = (since(server), &self.servers[server.server]);
                let mut causes = match known.commit >= *index {
                    true => vec![its.commit],
                    false => its.replies.last().copied().into_iter().collect(),
                };
                // The first thing that its service receives depends on how the server started.
                if its.has_restarted && known.applied == 0 {
                    causes.push(its.up);
                }
                causes
            }
            EventKind::AppliedSnapshot { server, .. } | EventKind::TookSnapshot { server, .. } => {
                vec![since(server).log]
            }
            EventKind::Violated { evidence, .. } if !evidence.is_empty() => evidence.clone(),
            EventKind::Violated { index: Some(index), .. } => self.causes_of_entry(*index),
            EventKind::Violated { .. } if self.clients.has_clients() => {
                let complaint = self.clients.causes_of_failed_check(event.at).into_iter();
                complaint.chain(self.causes_of_missing()).collect()
            }
            EventKind::Violated { .. } => self.causes_of_failed_check(event),
            EventKind::Returned { client, .. } => self.clients.causes_of_return(*client),
            EventKind::Sharded { server, did } => self.causes_of_move(server.server, did),
            _ => Vec::new(),
        }
    }

    /// A check on a server's thread is about what that server has just been given.
    fn causes_of_failed_check(&self, event: &Event) -> Vec<u64> {
        let thread = event.thread.as_deref().and_then(|thread| thread.split_once('/'));
        match thread.and_then(|(name, _)| self.header.server_called(name)) {
            Some(server) => vec![self.since[server].log],
            None => self.causes_of_standstill(),
        }
    }

    /// Returns the events of an entry. If no server has applied it, adds what is holding the
    /// servers up.
    fn causes_of_entry(&self, index: u64) -> Vec<u64> {
        let is_applied = self.servers.iter().any(|server| server.applied >= index);
        // A test that complains about an entry has only one group.
        let mut events = self.entries.get(&(0, index)).cloned().unwrap_or_default();
        if !is_applied {
            events.extend(self.causes_of_standstill());
        }
        events
    }

    /// Returns the numbers of the events that explain why nothing happens: how each server that is
    /// up got its role, and what it refused last.
    fn causes_of_standstill(&self) -> Vec<u64> {
        let up = self.since.iter().zip(&self.servers).filter(|(_, server)| server.is_up);
        up.flat_map(|(since, _)| [since.role, since.refused]).collect()
    }

    /// Returns the reason why a server sends this request.
    fn causes_of_request(&self, call: &Call) -> Vec<u64> {
        let Some(server) = call.sender().and_then(|by| self.of(by)) else {
            return self.clients.causes_of_request(call);
        };
        let (known, since) = (&self.servers[server], &self.since[server]);
        match &call.fact {
            // A new election follows from the last message that the server accepted from a leader.
            Some(Fact::RequestVote { term, .. }) if *term > known.term => {
                vec![since.heard, since.up]
            }
            Some(Fact::AppendEntries { entry_terms, commit, .. }) => {
                let mut causes = vec![since.role];
                if known.role != Role::Leader || *commit > known.commit {
                    causes.extend(&since.replies);
                }
                if !entry_terms.is_empty() {
                    causes.push(since.log);
                }
                causes
            }
            _ => vec![since.role, self.cause_of_request_to_group(server, call.to)],
        }
    }
}
