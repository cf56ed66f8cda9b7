//! What several kinds of events have in common.

use super::{Call, EventKind, Incarnation};
use crate::about::About;
use crate::shards::ShardFact;

impl EventKind {
    /// A number that is the same in a run and in its replay. `None` for an event that only readers
    /// need, which a run may leave out. The contents of a message are compared elsewhere.
    #[must_use]
    pub fn digest(&self) -> Option<u64> {
        let (kind, first, second) = match self {
            EventKind::Planned { duplicate: None, .. }
            | EventKind::Step { .. }
            | EventKind::Violated { .. }
            | EventKind::Logged { .. } => return None,
            EventKind::Sent { call, .. } => (0, call.to.unwrap_or(0) as u64, call.rpc.len() as u64),
            EventKind::Planned { call, .. } => (1, call.number, 0),
            EventKind::Arrived { call, .. } => (2, call.number, 0),
            EventKind::Answered { call, .. } => (3, call.number, 0),
            EventKind::Delivered { call, .. } => (4, call.number, 0),
            EventKind::Failed { call, why } => (5, call.number, *why as u64),
            EventKind::Started { server } => (6, server.server as u64, 0),
            EventKind::Crashed { server } => (7, server.server as u64, 0),
            EventKind::Connected { server } => (8, *server as u64, 0),
            EventKind::Disconnected { server } => (9, *server as u64, 0),
            EventKind::Saved { state_bytes, snapshot_bytes, .. } => {
                (10, *state_bytes as u64, *snapshot_bytes as u64)
            }
            EventKind::Took { index, term, .. } => (11, *index, *term),
            EventKind::AskedMembers { members, .. } => (12, members.len() as u64, 0),
            EventKind::AnsweredMembers { entry, .. } => (13, entry.unwrap_or_default().0, 0),
            EventKind::Restored { index, .. } => (14, *index, 0),
            EventKind::Applied { index, .. } => (15, *index, 0),
            EventKind::TookSnapshot { index, .. } => (16, *index, 0),
            EventKind::AppliedSnapshot { index, .. } => (17, *index, 0),
            EventKind::Said { term, leads, .. } => (18, *term, *leads as u64),
            EventKind::Sharded { server, .. } => (19, server.server as u64, 0),
            EventKind::Called { client, .. } => (20, *client as u64, 0),
            EventKind::Returned { client, .. } => (21, *client as u64, 0),
        };
        Some(kind ^ first.rotate_left(8) ^ second.rotate_left(36))
    }

    /// Returns the call that this event belongs to, if any.
    #[must_use]
    #[inline]
    pub fn call(&self) -> Option<&Call> {
        match self {
            EventKind::Sent { call, .. }
            | EventKind::Planned { call, .. }
            | EventKind::Arrived { call, .. }
            | EventKind::Answered { call, .. }
            | EventKind::Delivered { call, .. }
            | EventKind::Failed { call, .. } => Some(call),
            _ => None,
        }
    }

    /// Returns the server that acts in this event, or that a message reaches. `None` for clients
    /// and the test, which also connects the servers.
    #[must_use]
    #[inline]
    pub fn incarnation(&self) -> Option<Incarnation> {
        match self {
            EventKind::Sent { call, .. }
            | EventKind::Planned { call, .. }
            | EventKind::Delivered { call, .. }
            | EventKind::Failed { call, .. } => call.sender(),
            EventKind::Arrived { at_server: server, .. }
            | EventKind::Answered { by: server, .. }
            | EventKind::Started { server }
            | EventKind::Crashed { server }
            | EventKind::Saved { server, .. }
            | EventKind::Took { server, .. }
            | EventKind::AskedMembers { server, .. }
            | EventKind::AnsweredMembers { server, .. }
            | EventKind::Restored { server, .. }
            | EventKind::Applied { server, .. }
            | EventKind::TookSnapshot { server, .. }
            | EventKind::AppliedSnapshot { server, .. }
            | EventKind::Said { server, .. }
            | EventKind::Sharded { server, .. } => Some(*server),
            _ => None,
        }
    }

    /// Returns the number of the server that this event is about.
    #[must_use]
    #[inline]
    pub fn server(&self) -> Option<usize> {
        match self {
            EventKind::Connected { server } | EventKind::Disconnected { server } => Some(*server),
            _ => self.incarnation().map(|it| it.server),
        }
    }

    /// Whether this event is part of a run's outcome. Two runs with the same milestones have the
    /// same outcome, even if their messages took different times.
    #[must_use]
    pub fn is_milestone(&self) -> bool {
        matches!(
            self,
            EventKind::Started { .. }
                | EventKind::Crashed { .. }
                | EventKind::Connected { .. }
                | EventKind::Disconnected { .. }
                | EventKind::Took { .. }
                | EventKind::AnsweredMembers { .. }
                | EventKind::Said { .. }
                | EventKind::Applied { .. }
                | EventKind::AppliedSnapshot { .. }
        )
    }

    /// Whether this event may still describe the current state long after it happened. A shard may
    /// stay where it is for a long time, and no message shows where.
    #[must_use]
    pub fn stays_relevant(&self) -> bool {
        matches!(self, EventKind::Sharded { did, .. } if !matches!(did, ShardFact::Wrote { .. }))
    }

    /// Returns the values behind the text of an operation, a result or a step.
    #[must_use]
    pub fn about(&self) -> Option<&About> {
        match self {
            EventKind::Called { about, .. }
            | EventKind::Returned { about, .. }
            | EventKind::Step { about, .. }
            | EventKind::Violated { about, .. }
            | EventKind::Logged { about, .. } => about.as_deref(),
            _ => None,
        }
    }

    /// # Panics
    /// If there are values, but the event has no text.
    pub fn set_about(&mut self, values: Option<About>) {
        match self {
            EventKind::Called { about, .. }
            | EventKind::Returned { about, .. }
            | EventKind::Step { about, .. }
            | EventKind::Violated { about, .. }
            | EventKind::Logged { about, .. } => *about = values.map(Box::new),
            _ => assert!(values.is_none(), "this event has no text"),
        }
    }

    /// Returns the shortened contents of a request that is sent, or of a reply.
    #[must_use]
    pub fn contents(&self) -> Option<&str> {
        match self {
            EventKind::Sent { contents, .. }
            | EventKind::Answered { contents, .. }
            | EventKind::Delivered { contents, .. } => contents.as_deref(),
            _ => None,
        }
    }

    /// Returns the shortened contents of a reply.
    #[must_use]
    pub fn reply(&self) -> Option<&str> {
        self.contents().filter(|_| !matches!(self, EventKind::Sent { .. }))
    }

    /// Leaves out the contents of a message that a fact describes, as a file does.
    pub fn drop_described_contents(&mut self) {
        if let EventKind::Sent { call, contents } | EventKind::Answered { call, contents, .. } =
            self
        {
            contents.take_if(|_| call.is_described_by_fact());
        }
    }

    /// Whether this is a reply that denies the previous entry of its request.
    #[must_use]
    #[inline]
    pub fn denies(&self) -> bool {
        matches!(self, EventKind::Answered { denies: true, .. })
    }
}
