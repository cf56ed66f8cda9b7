//! Tells apart the ways in which a promise fails to survive a crash: it was not saved, or it was
//! saved and not read back.

use super::{Accused, fitting};
use crate::{Finding, Sentence, sentence};
use trace::{Append, Entries as _, Event, EventKind, Fact};

/// A part of the persistent state on which a message relies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Promise {
    Term,
    Vote,
    Log,
}

impl Promise {
    fn name(self) -> Sentence {
        match self {
            Promise::Term => sentence!("verbatim", text = "currentTerm"),
            Promise::Vote => sentence!("verbatim", text = "votedFor"),
            Promise::Log => sentence!("the-log"),
        }
    }

    fn not_saved(self) -> &'static str {
        match self {
            Promise::Term => "term-not-saved",
            Promise::Vote => "vote-not-saved",
            Promise::Log => "log-not-saved",
        }
    }

    fn not_restored(self) -> &'static str {
        match self {
            Promise::Term => "term-not-restored",
            Promise::Vote => "vote-not-restored",
            Promise::Log => "log-not-restored",
        }
    }

    /// The usual way to break the promise without a restart.
    fn broken_by_handler(self) -> &'static str {
        match self {
            Promise::Term => "earlier-term-adopted",
            Promise::Vote => "vote-cleared-in-same-term",
            Promise::Log => "truncates-without-conflict",
        }
    }
}

fn is_save(event: &Event) -> bool {
    matches!(event.what, EventKind::Saved { .. })
}

/// Returns the latest term that the server sees or uses in this event.
fn term_in(event: &Event) -> Option<u64> {
    match &event.what {
        EventKind::Said { term, .. } | EventKind::Took { term, .. } => Some(*term),
        EventKind::Delivered { fact, .. } => fact.as_ref().map(Fact::term),
        what => what.call()?.fact.as_ref().map(Fact::term),
    }
}

impl Accused<'_> {
    /// The server restarted between a promise and its contradiction. `what` is the promised state.
    pub(super) fn forgot(&self, what: Promise) -> Option<Finding> {
        let own: Vec<&Event> =
            self.events_of_all_lives().filter(|_| self.header.persistence).collect();
        let promise = own.iter().position(|event| event.number == self.first)?;
        let is_start = |event: &&Event| matches!(event.what, EventKind::Started { .. });
        let restart = promise + own[promise..].iter().position(is_start)?;
        // The state changed after this event.
        let earlier = &own[..promise];
        let since = match &own[promise].what {
            EventKind::Answered { call, .. } if what != Promise::Term => {
                earlier.iter().position(|it| brings_the_same(it, call.fact.as_ref()))?
            }
            _ if what == Promise::Log => return None,
            _ => {
                let term = term_in(own[promise])?;
                earlier.iter().rposition(|it| term_in(it).is_some_and(|it| it < term)).unwrap_or(0)
            }
        };
        let server = self.name();
        let crash = own[restart].at;
        let Some(save) = own[since..restart].iter().rfind(|event| is_save(event)) else {
            let seen = sentence!("saved-nothing", server, since = own[since].at, crash);
            let mistakes = [what.not_saved(), "saved-too-late"];
            return Some(Finding::clue("change-not-saved", seen, mistakes));
        };
        let is_later = save.number > self.first;
        let seen = if is_later {
            sentence!("saved-after-promise", server, at = save.at, crash)
        } else {
            sentence!("saved-before-promise", server, at = save.at, crash)
        };
        let mistakes = fitting([
            (true, what.not_restored()),
            (true, what.not_saved()),
            (!is_later, "saved-too-early"),
            (true, what.broken_by_handler()),
        ]);
        Some(Finding::clue("saved-but-forgotten", seen, mistakes))
    }

    /// The server answered without a save. Says which parts of its state had changed.
    pub(super) fn unsaved(&self) -> Option<Finding> {
        let EventKind::Answered { call, fact: Some(reply), .. } = &self.events.last()?.what else {
            let seen = sentence!("counted-unsaved-entry", server = self.name());
            return Some(Finding::hunch(
                "change-not-saved",
                seen,
                ["log-not-saved", "saved-too-late"],
            ));
        };
        let (request, own) = (call.fact.as_ref()?, self.events_of_all_lives().collect::<Vec<_>>());
        let save = own.iter().rposition(|event| is_save(event));
        if !self.is_whole_since(save.map(|save| own[save])) {
            return None;
        }
        let learned = own.iter().position(|it| term_in(it) >= Some(request.term()))?;
        let is_new_term = save.is_none_or(|save| save < learned);
        let log = self.state_before().log;
        let has_entries = Append::of(request).is_some_and(|it| {
            !it.entry_terms.is_empty() && log.term_at(it.last()) != Some(it.last_term())
        });
        let changed = fitting([
            (is_new_term, Promise::Term),
            (matches!(reply, Fact::Vote { granted: true, .. }), Promise::Vote),
            (has_entries && matches!(reply, Fact::Appended { matched: true, .. }), Promise::Log),
        ]);
        // A reply does not show whether the log has changed.
        if changed == [Promise::Log] {
            let seen = sentence!("acknowledged-unsaved", server = self.name());
            let mistakes = ["log-not-saved", "saved-too-late", "entries-not-appended"];
            return Some(Finding::clue("change-not-saved", seen, mistakes));
        }
        let parts = changed.iter().filter(|part| **part != Promise::Log).map(|part| part.name());
        let parts = parts.reduce(|one, other| sentence!("both", one, other))?;
        let server = self.name();
        let seen = match save {
            Some(save) => sentence!("not-saved-since", server, parts, since = own[save].at),
            None => sentence!("never-saved", server, parts),
        };
        let mut mistakes: Vec<_> = changed.iter().map(|part| part.not_saved()).collect();
        mistakes.push("saved-too-late");
        mistakes.push(if save.is_some() { "saved-too-early" } else { "nothing-saved" });
        Some(Finding::clue("change-not-saved", seen, mistakes))
    }
}

/// Whether this event is the arrival of a request that asks for the same promise as `request`. The
/// first such request changed the state, and the others needed no save.
fn brings_the_same(event: &Event, request: Option<&Fact>) -> bool {
    let EventKind::Arrived { call, .. } = &event.what else { return false };
    match (call.fact.as_ref(), request.and_then(Append::of)) {
        (Some(Fact::InstallSnapshot { last_index, .. }), Some(it)) => *last_index >= it.last(),
        (Some(other), Some(it)) => Append::of(other).is_some_and(|other| {
            other.previous_index < it.last() && other.term_at(it.last()) == Some(it.last_term())
        }),
        (other, _) => other == request,
    }
}
