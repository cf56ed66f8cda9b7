//! Clues for votes that a server should have refused.

use super::{Accused, finding, fitting};
use crate::{Finding, sentence};
use trace::{Event, EventKind, Fact};

impl Accused<'_> {
    /// The server voted twice in a term, without a restart.
    pub(super) fn second_vote(&self) -> Option<Finding> {
        let term = self.events.last()?.what.call()?.fact.as_ref()?.term();
        let first = self.own_events().find(|event| event.number == self.first)?;
        let stood = matches!(first.what, EventKind::Sent { .. });
        let is_leaders = |event: &&Event| match &event.what {
            EventKind::Arrived { call, .. } if event.number > self.first => {
                matches!(call.fact, Some(Fact::AppendEntries { term: it, .. }) if it == term)
            }
            _ => false,
        };
        let heard = self.own_events().find(is_leaders);
        let seen = match heard {
            Some(event) => sentence!("heard-between-votes", server = self.name(), at = event.at),
            None => sentence!("nothing-between-votes", server = self.name()),
        };
        let stands = matches!(self.events.last()?.what, EventKind::Sent { .. });
        let mistakes = fitting([
            (stands, "request-term-read-late"),
            (heard.is_some(), "vote-cleared-in-same-term"),
            (stood, "own-vote-not-recorded"),
            (!stood, "vote-not-recorded"),
            (true, "vote-not-checked"),
            (true, "vote-cleared-in-same-term"),
        ]);
        Some(finding(seen, mistakes))
    }

    /// The server voted for a log that is behind its own.
    pub(super) fn wrong_comparison(&self) -> Option<Finding> {
        let request = self.events.last()?.what.call()?.fact.as_ref()?;
        let Fact::RequestVote { last_index, last_term, .. } = *request else { return None };
        let known = self.state_before();
        let (term, index) = known.log.end();
        let server = self.name();
        let (seen, likely) = match (last_term < term, last_index < index) {
            _ if (last_term, last_index) >= (term, index) => return None,
            (true, false) => (sentence!("log-is-older", server), "logs-compared-by-length"),
            (false, _) => (sentence!("log-is-shorter", server), "log-length-ignored"),
            (true, true) => (sentence!("log-is-older-and-shorter", server), "logs-not-compared"),
        };
        let mistakes = fitting([
            (true, likely),
            (true, "logs-not-compared"),
            (known.saved.1 > 0, "offset-ignored"),
            (known.saved.1 > 0, "snapshot-term-not-used"),
            (true, "wrong-values-compared"),
        ]);
        Some(finding(seen, mistakes))
    }
}
