//! A service that works, but too slowly: how much it has done, and where the time of a typical
//! operation went.

use super::exchange::{self, Exchange};
use super::timeline::{Operation, Timeline};
use super::{Row, Story, operations};
use crate::sentence;
use course::CauseId;
use std::time::Duration;
use trace::{Append, Entries as _, Event, EventKind, Fact};

/// The typical operation is among the last ones, because a long run keeps all events only there.
const RECENT: usize = 21;

/// Whether operations still return, and none has waited much longer than the recent ones took.
pub(super) fn is_progressing(timeline: &Timeline<'_>, cause: CauseId) -> bool {
    // The call that has waited too long may be among the missing events.
    let first = timeline.events.first();
    let is_whole =
        first.is_some_and(|first| first.number == 1 && first.at == timeline.complete_since);
    if cause == CauseId::ClerkAnswered && !is_whole {
        return false;
    }
    let recent = recent(timeline);
    let Some(longest) = recent.last() else { return false };
    let is_fresh = |event: &Event| event.at + 2 * duration(longest) > timeline.end();
    let mut pending = timeline.pending().into_iter().map(|own| timeline.operations[own].called);
    recent.len() == RECENT
        && recent.iter().any(|operation| is_fresh(operation.event()))
        && pending.all(is_fresh)
}

pub(super) fn story<'t>(timeline: &Timeline<'t>) -> Option<Story<'t>> {
    let recent = recent(timeline);
    let typical = *recent.get(recent.len() / 2)?;
    let attempts: Vec<&Exchange<'t>> = timeline.attempts(typical).collect();
    let counted = timeline.operations.iter().filter(|operation| {
        operation.returned.is_some() && operation.called.at >= timeline.complete_since
    });
    let heading = sentence!(
        "story-slow",
        count = counted.count(),
        time = timeline.end().saturating_sub(timeline.complete_since),
        each = duration(typical),
        requests = attempts.len(),
        handlers = attempts.iter().map(|attempt| attempt.time_in_handler()).sum::<Duration>(),
    );
    let who = sentence!("story-client", client = typical.client);
    let what = sentence!("story-begins", what = typical.short_text());
    let called = Row { event: typical.called, text: sentence!("story-does", who, what) };
    let mut rows = vec![operations::row(timeline, typical), called];
    if let Some(first) = attempts.first() {
        rows.push(Row { event: first.sent, text: sentence!("story-first-request") });
    }
    let longest = attempts.iter().max_by_key(|attempt| attempt.time_in_handler());
    rows.extend(longest.map(|longest| stages(timeline, longest)).unwrap_or_default());
    rows.extend(attempts.iter().rev().map(|attempt| exchange::row(timeline, &[attempt])));
    Some(Story { heading, rows })
}

/// Returns the last operations that have returned, the quickest first.
fn recent<'o, 't>(timeline: &'o Timeline<'t>) -> Vec<&'o Operation<'t>> {
    let done = timeline.operations.iter().rev().filter(|operation| operation.returned.is_some());
    let mut recent: Vec<_> = done.take(RECENT).collect();
    course::sorted::sort_by_key(&mut recent, |operation| duration(operation));
    recent
}

fn duration(operation: &Operation<'_>) -> Duration {
    operation.event().at.saturating_sub(operation.called.at)
}

/// Returns when the handler began, and when its Raft first sent and replicated its newest entry.
fn stages<'t>(timeline: &Timeline<'t>, attempt: &Exchange<'t>) -> Vec<Row<'t>> {
    let Some(arrived) = attempt.arrived else { return Vec::new() };
    let server = &timeline.name(attempt.to);
    let mut rows = vec![Row { event: arrived, text: sentence!("story-handler-begins", server) }];
    let last_entry = |event: &Event| {
        let append = Append::of(event.what.call()?.fact.as_ref()?)?;
        let is_own = event.what.server() == Some(attempt.to) && !append.entry_terms.is_empty();
        is_own.then(|| append.last())
    };
    let during = timeline.between(arrived.number, attempt.event().number);
    let Some(index) = during.iter().filter_map(last_entry).max() else { return rows };
    let mut carrying = during.iter().filter(|event| last_entry(event) == Some(index));
    if let Some(event) = carrying.find(|event| matches!(event.what, EventKind::Sent { .. })) {
        rows.push(Row { event, text: sentence!("story-entry-sent", server, index) });
    }
    let is_accepted = |event: &&Event| {
        let EventKind::Delivered { fact, .. } = &event.what else { return false };
        matches!(fact, Some(Fact::Appended { matched: true, .. }))
    };
    if let Some(event) = carrying.find(is_accepted) {
        rows.push(Row { event, text: sentence!("story-entry-accepted", server, index) });
    }
    rows
}
