//! A server's term (5.1).
//!
//! *Stale requests are refused*: a server that showed a later term before a request arrived neither
//! grants nor acknowledges the request. *Terms do not go back in messages*: the term of a reply
//! that says yes is not below a term that the server showed before the request arrived, and a
//! request's term is not below a term that an earlier incarnation of its sender promised.
//!
//! Both rely on the order in which events are recorded. A server decides on a message before the
//! message is recorded. If a request arrives after that, its handler starts in the same term or a
//! later one. Hence:
//!
//! - Within one incarnation, a request proves nothing, because a thread may send late.
//! - A positive reply in a term above the request's proves nothing by itself: the handler may have
//!   read the term for its reply after it released the lock. But if the server had shown a later
//!   term before the request arrived, its handler should have refused, whatever term it read
//!   afterwards.
//! - Any other reply only shows that the server has reached its term, and only if that is above the
//!   request's. It may repeat the request's term, contain none, or have the last one that was
//!   saved.
//! - The next incarnation starts from the disk, which must contain what the previous one promised.
//!   An incarnation promises the terms of the requests that it sends as a leader, and of those that
//!   it grants or acknowledges. It need not save any other term that it shows, because nobody
//!   relies on a refusal, or on a candidacy until the candidate leads.

use crate::broken::{BrokenInvariant, EventStamp};
use crate::handlers::{Answer, Handlers};
use crate::liveness::{Actor, Options};
use course::CauseId;
use trace::{EventKind, Fact};

/// Checks the terms of the servers.
#[derive(Debug, Default)]
pub(crate) struct TermRules {
    persistence: bool,
    servers: Vec<ServerTerms>,
    /// What each server had shown when a request arrived.
    handlers: Handlers<ObservedTerm>,
}

#[derive(Debug, Default, Clone, Copy)]
struct ServerTerms {
    /// The latest term that this incarnation showed, or that an earlier one promised.
    shown: ObservedTerm,
    /// The latest term that any incarnation promised.
    promised: ObservedTerm,
    /// The latest term that an earlier incarnation promised.
    earlier_promise: ObservedTerm,
}

/// A term, and when it was first seen.
#[derive(Debug, Default, Clone, Copy)]
struct ObservedTerm {
    term: u64,
    at: EventStamp,
}

impl ObservedTerm {
    fn raise(&mut self, term: u64, at: EventStamp) {
        if term > self.term {
            *self = ObservedTerm { term, at };
        }
    }
}

impl TermRules {
    pub(crate) fn new(options: Options) -> TermRules {
        let servers = vec![ServerTerms::default(); options.servers];
        TermRules { persistence: options.persistence, servers, handlers: Handlers::default() }
    }

    /// Returns the latest term that must have been saved.
    pub(crate) fn promised(&self, server: usize) -> u64 {
        let server = self.servers.get(server).filter(|_| self.persistence);
        server.map_or(0, |server| server.promised.term)
    }

    /// Returns a term that the server has certainly reached.
    pub(crate) fn shown(&self, server: usize) -> u64 {
        self.servers[server].shown.term
    }

    pub(crate) fn see(&mut self, what: &EventKind, now: Actor) -> Option<BrokenInvariant> {
        let server = &mut self.servers[now.by.server];
        match what {
            EventKind::Started { .. } => {
                let kept = if self.persistence { server.promised } else { ObservedTerm::default() };
                *server = ServerTerms { shown: kept, promised: kept, earlier_promise: kept };
            }
            EventKind::Sent { call, .. } => return server.on_sent(call.fact.as_ref()?, now),
            EventKind::Arrived { call, arrival, .. } if call.fact.is_some() => {
                self.handlers.insert(*arrival, server.shown);
            }
            EventKind::Answered { .. } => {
                return server.on_answered(&Answer::of(what, now, &mut self.handlers)?);
            }
            EventKind::Said { term, .. } | EventKind::Took { term, .. } => {
                server.shown.raise(*term, now.at)
            }
            _ => {}
        }
        None
    }
}

impl ServerTerms {
    fn on_sent(&mut self, fact: &Fact, now: Actor) -> Option<BrokenInvariant> {
        let (Actor { by, at, .. }, term, earlier_promise) =
            (now, fact.term(), self.earlier_promise);
        self.shown.raise(term, at);
        if !matches!(fact, Fact::RequestVote { .. }) {
            self.promised.raise(term, at);
        }
        if term >= earlier_promise.term {
            return None;
        }
        let what = format!(
            "{by} sent {:?} in term {term} at {at}, but had already been in term {} at {}",
            fact.kind(),
            earlier_promise.term,
            earlier_promise.at,
        );
        Some(now.contradiction(earlier_promise.at, CauseId::TermsInMessages, what, ("term", "")))
    }

    fn on_answered(&mut self, answer: &Answer<'_, ObservedTerm>) -> Option<BrokenInvariant> {
        let Answer { now, request, reply, start: before, .. } = *answer;
        let Actor { by, at, .. } = now;
        if !answer.says_yes() {
            if reply.term() > request.term() {
                self.shown.raise(reply.term(), at);
            }
            return None;
        }
        self.shown.raise(reply.term(), at);
        if reply.term() == request.term() {
            self.promised.raise(reply.term(), at);
        }
        let is_stale = request.term() < before.term;
        if !is_stale && reply.term() >= before.term {
            return None;
        }
        let (rule, did, with) = match (is_stale, reply) {
            (true, Fact::Vote { .. }) => (CauseId::StaleRequestsRefused, "granted", String::new()),
            (true, _) => (CauseId::StaleRequestsRefused, "acknowledged", String::new()),
            (false, _) => {
                (CauseId::TermsInMessages, "answered", format!(" with term {}", reply.term()))
            }
        };
        let what = format!(
            "{by} {did} {} of term {}{with} at {at}, but had already been in term {} at {}, before \
             the request arrived",
            answer.request_name(),
            request.term(),
            before.term,
            before.at,
        );
        Some(now.contradiction(before.at, rule, what, ("term", "")))
    }
}
