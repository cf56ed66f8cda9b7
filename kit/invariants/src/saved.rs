//! What a reply promises is saved first (figure 2: updated on stable storage before responding to
//! RPCs). The rule applies from part 2C on. It judges only answers that grant or acknowledge a
//! request, because a refusal promises nothing.
//!
//! The rule counts the saves to each server's disk. An answer breaks the rule if the server has
//! saved nothing since a moment at which it cannot have had the promised state yet:
//!
//! - *term*: the answer is in the request's term. An earlier request, which the server granted or
//!   acknowledged in a lower term, reached the same incarnation. So the server entered the term
//!   after that arrival.
//! - *entries*: the answer acknowledges entries from the request's own term, and no earlier message
//!   had brought the last of them. Only the leader of that term could create them. A snapshot that
//!   covers entries counts as having brought them.
//! - *vote*: the answer grants a vote, and the candidate's first message from that term reached the
//!   same incarnation. Nobody could vote for the candidate before that.
//!
//! This relies on the order of records: an arrival is recorded before its handler starts, a save
//! before it returns, and an answer after its handler has returned. So a save between the moment
//! and the answer was also recorded between them. Each incarnation is judged separately, because
//! the last save of the previous one may be recorded late.

use crate::broken::{BrokenInvariant, EventStamp};
use crate::handlers::{Answer, Handlers};
use crate::liveness::{Actor, Options};
use course::CauseId;
use trace::{Call, EventKind, Fact};

/// What a violation asks about a vote, and about entries.
const VOTE: &str =
    "was the vote saved? A new term or vote needs a save even if the log is unchanged";
const ENTRIES: &str = "were they appended and saved? A follower must do both before it replies";

/// Checks that servers save their state before they answer.
#[derive(Debug, Default)]
pub(crate) struct PersistenceRules {
    persistence: bool,
    servers: Vec<Disk>,
    handlers: Handlers<HandlerStart>,
}

#[derive(Debug, Default, Clone)]
struct Disk {
    /// The number of saves by all incarnations of the server.
    saves: u64,
    /// The latest term in which this incarnation granted or acknowledged a request, and when the
    /// last such request arrived. The server was in that term after the arrival.
    current: Option<(u64, SaveCheckpoint)>,
    /// The latest term of an AppendEntries that has arrived.
    term: u64,
    /// The last index of that term's entries that a message from that term has brought.
    last_received_index: u64,
    /// The last index that is covered by a snapshot that has arrived.
    snapshot: u64,
    /// For each server: the first message that arrived from its latest term.
    first: Vec<FirstMessageOfTerm>,
}

/// A moment, and the server's number of saves at that moment.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SaveCheckpoint {
    saves: u64,
    at: EventStamp,
}

/// The first message of a server's latest term.
#[derive(Debug, Default, Clone, Copy)]
struct FirstMessageOfTerm {
    term: u64,
    /// The incarnation of the receiver that the message reached.
    incarnation: u64,
    moment: SaveCheckpoint,
}

/// What the rule remembers from a handler's start.
#[derive(Debug, Default, Clone, Copy)]
struct HandlerStart {
    moment: SaveCheckpoint,
    /// Whether the request brought an entry of its own term that no message had brought before.
    brings_new_entry: bool,
}

impl PersistenceRules {
    pub(crate) fn new(options: Options) -> PersistenceRules {
        let disk =
            Disk { first: vec![FirstMessageOfTerm::default(); options.servers], ..Disk::default() };
        let servers = vec![disk; options.servers];
        PersistenceRules {
            persistence: options.persistence,
            servers,
            handlers: Handlers::default(),
        }
    }

    pub(crate) fn see(&mut self, what: &EventKind, now: Actor) -> Option<BrokenInvariant> {
        let disk = &mut self.servers[now.by.server];
        match what {
            _ if !self.persistence => {}
            EventKind::Started { .. } => disk.current = None,
            EventKind::Saved { .. } => disk.saves += 1,
            EventKind::Arrived { call, arrival, .. } => {
                let start = disk.on_arrived(call, call.fact.as_ref()?, now);
                self.handlers.insert(*arrival, start);
            }
            EventKind::Answered { .. } => {
                let answer = Answer::of(what, now, &mut self.handlers)?;
                if answer.says_yes() && answer.request.term() == answer.reply.term() {
                    return disk.on_answered(&answer);
                }
            }
            _ => {}
        }
        None
    }
}

impl Disk {
    fn on_arrived(&mut self, call: &Call, request: &Fact, now: Actor) -> HandlerStart {
        let moment = SaveCheckpoint { saves: self.saves, at: now.at };
        if let Some(sender) = call.sender()
            && let Some(first) = self.first.get_mut(sender.server)
            && request.term() > first.term
        {
            *first =
                FirstMessageOfTerm { term: request.term(), incarnation: now.by.number, moment };
        }
        HandlerStart { moment, brings_new_entry: self.record_received(request) }
    }

    /// Notes what a request brings. Returns whether that includes a new entry from its own term.
    fn record_received(&mut self, request: &Fact) -> bool {
        match request {
            Fact::AppendEntries { term, previous_index, entry_terms, .. } => {
                if *term > self.term {
                    (self.term, self.last_received_index) = (*term, 0);
                }
                let is_own = entry_terms.runs().next_back().is_some_and(|(last, _)| last == *term);
                let last = previous_index.saturating_add(entry_terms.len());
                if *term < self.term || !is_own || last <= self.last_received_index {
                    return false;
                }
                self.last_received_index = last;
                last > self.snapshot
            }
            Fact::InstallSnapshot { last_index, .. } => {
                self.snapshot = self.snapshot.max(*last_index);
                false
            }
            _ => false,
        }
    }

    /// Called when the server has said yes in the request's term. Returns a violation if it
    /// promised something without saving it.
    fn on_answered(&mut self, answer: &Answer<'_, HandlerStart>) -> Option<BrokenInvariant> {
        let problem = self.check_term_saved(answer).or_else(|| self.check_promise_saved(answer));
        self.current = self.current.max(Some((answer.reply.term(), answer.start.moment)));
        let (what, since) = problem?;
        Some(BrokenInvariant::of(CauseId::SavedBeforeReply, what, [since]))
    }

    fn check_term_saved(&self, answer: &Answer<'_, HandlerStart>) -> Option<(String, EventStamp)> {
        let (Actor { by, at, .. }, term) = (answer.now, answer.request.term());
        let (at_most, lower) = self.current.filter(|(current, _)| *current < term)?;
        if lower.saves != self.saves {
            return None;
        }
        let (asked, since) = (answer.request_name(), lower.at);
        let what = format!(
            "{by} answered {asked} in term {term} at {at}, but had saved nothing since {since}, \
             when its term was at most {at_most}: was the term saved?"
        );
        Some((what, since))
    }

    fn check_promise_saved(
        &self,
        answer: &Answer<'_, HandlerStart>,
    ) -> Option<(String, EventStamp)> {
        let (Actor { by, at, .. }, term) = (answer.now, answer.request.term());
        let (did, since, came, question) = match answer.reply {
            Fact::Vote { granted: true, .. } => {
                let first = self.first.get(answer.call.sender()?.server)?;
                let is_known = first.term == term && first.incarnation == by.number;
                let since = is_known.then_some(first.moment)?;
                ("granted", since, "the candidate's first message of that term", VOTE)
            }
            Fact::Appended { matched: true, .. } if answer.start.brings_new_entry => {
                ("acknowledged the entries of", answer.start.moment, "they", ENTRIES)
            }
            _ => return None,
        };
        if since.saves != self.saves {
            return None;
        }
        let (asked, since) = (answer.request_name(), since.at);
        let what = format!(
            "{by} {did} {asked} of term {term} at {at}, but had saved nothing since {came} arrived \
             at {since}: {question}"
        );
        Some((what, since))
    }
}
