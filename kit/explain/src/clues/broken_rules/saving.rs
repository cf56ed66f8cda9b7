//! Tells apart the ways in which a promise fails to survive a crash: it was not saved, or it was
//! saved and not read back.

use super::{Accused, Clue, ClueId, fitting, seconds};
use trace::{Append, Entries as _, Event, EventKind, Fact};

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
    pub(super) fn forgot(&self, what: &str) -> Option<Clue> {
        let own: Vec<&Event> =
            self.events_of_all_lives().filter(|_| self.header.persistence).collect();
        let promise = own.iter().position(|event| event.number == self.first)?;
        let is_start = |event: &&Event| matches!(event.what, EventKind::Started { .. });
        let restart = promise + own[promise..].iter().position(is_start)?;
        // The state changed after this event.
        let earlier = &own[..promise];
        let since = match &own[promise].what {
            EventKind::Answered { call, .. } if what != "currentTerm" => {
                earlier.iter().position(|it| brings_the_same(it, call.fact.as_ref()))?
            }
            _ if what == "the log" => return None,
            _ => {
                let term = term_in(own[promise])?;
                earlier.iter().rposition(|it| term_in(it).is_some_and(|it| it < term)).unwrap_or(0)
            }
        };
        let (name, crash) = (self.name(), seconds(own[restart].at));
        let Some(save) = own[since..restart].iter().rfind(|event| is_save(event)) else {
            let seen = format!(
                "{name} saved nothing between {} and its restart at {crash}",
                seconds(own[since].at)
            );
            let cause = format!("the code that changed {what} then does not save it");
            return Some(Clue::with_causes(ClueId::ChangeNotSaved, &seen, &[&cause]));
        };
        let is_later = save.number > self.first;
        let seen = format!(
            "{name} did save at {}, {} that promise, and restarted at {crash}",
            seconds(save.at),
            if is_later { "after" } else { "before" },
        );
        let unread = format!("{what} is not read back at a restart, or is overwritten after that");
        let left_out = format!("{what} is missing from what is saved");
        let early = format!("it saves before it changes {what}, not after");
        let other =
            format!("the restart is unrelated, and a handler checks or resets {what} wrongly");
        let mut causes = vec![unread.as_str(), &left_out];
        causes.extend((!is_later).then_some(early.as_str()));
        causes.push(&other);
        Some(Clue::with_causes(ClueId::SavedButForgotten, &seen, &causes))
    }

    /// The server answered without a save. Says which parts of its state had changed.
    pub(super) fn unsaved(&self) -> Option<Clue> {
        let EventKind::Answered { call, fact: Some(reply), .. } = &self.events.last()?.what else {
            let seen = format!("{} counted its own copy of an entry before a save", self.name());
            let cause = "start() appends to the leader's log, but does not save it";
            return Some(Clue::with_hunches(ClueId::ChangeNotSaved, &seen, &[cause]));
        };
        let (request, own) = (call.fact.as_ref()?, self.events_of_all_lives().collect::<Vec<_>>());
        let save = own.iter().rposition(|event| is_save(event));
        let learned = own.iter().position(|it| term_in(it) >= Some(request.term()))?;
        let is_new_term = save.is_none_or(|save| save < learned);
        let log = self.state_before().log;
        let has_entries = Append::of(request).is_some_and(|it| {
            !it.entry_terms.is_empty() && log.term_at(it.last()) != Some(it.last_term())
        });
        let changed = fitting([
            (is_new_term, "currentTerm"),
            (matches!(reply, Fact::Vote { granted: true, .. }), "votedFor"),
            (has_entries && matches!(reply, Fact::Appended { matched: true, .. }), "the log"),
        ]);
        let changed = Some(changed.join(" and ")).filter(|it| !it.is_empty())?;
        let since = match save {
            Some(save) => format!("has not saved since {}", seconds(own[save].at)),
            None => String::from("has never saved"),
        };
        let seen = format!("{} changed {changed}, but {since}", self.name());
        let missing = format!("the {:?} handler does not save after this change", request.kind());
        let unnoticed = format!("the check whether a save is needed overlooks {changed}");
        let causes = [&missing, &unnoticed, "it saves only after the reply"];
        Some(Clue::with_causes(ClueId::ChangeNotSaved, &seen, &causes))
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
