//! A service that works, but too slowly: how much it has done, and where the time of a typical
//! operation went.

use super::exchange::{self, Exchange};
use super::timeline::{Operation, Timeline};
use super::waiting::LONG_WAIT;
use super::{Row, Story, operations, repeated};
use crate::{Sentence, sentence};
use course::CauseId;
use std::time::Duration;
use trace::{About, Append, Entries as _, Event, EventKind, Fact, LongestWait};

/// The typical operation is among the last ones, because a long run keeps all events only there.
const RECENT: usize = 21;

/// Whether operations still return, and none has waited much longer than the recent ones took.
pub(super) fn is_progressing(timeline: &Timeline<'_>, cause: CauseId) -> bool {
    // The call that has waited too long may be among the missing events.
    if cause == CauseId::ClerkAnswered && !timeline.gaps.is_empty() {
        return false;
    }
    let recent = recent(timeline);
    let Some(longest) = recent.last() else { return false };
    // An operation that has waited through a fault is not typical of the others.
    let patience = (2 * duration(longest)).min(10 * duration(recent[recent.len() / 2]) + LONG_WAIT);
    let is_fresh = |event: &Event| event.at + patience > timeline.end();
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
    let mut heading = sentence!(
        "story-slow",
        count = counted.count(),
        time = timeline.end().saturating_sub(timeline.complete_since),
        each = duration(typical),
        requests = attempts.len(),
    );
    if let Some(wait) = longest_wait(timeline, typical) {
        heading = sentence!("story-verdict", thing = heading, verdict = wait);
    }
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

/// Says at which line of the solution an operation has spent the most time.
fn longest_wait(timeline: &Timeline<'_>, operation: &Operation<'_>) -> Option<Sentence> {
    let About::LongestWaits(waits) = timeline.events.last()?.what.about()? else {
        return None;
    };
    let wait = waits.iter().find(|wait| wait.returned == operation.event().number)?;
    // If no line has taken much of the time, the network has.
    if wait.time * 4 < duration(operation) {
        return None;
    }
    let LongestWait { time, count, place, .. } = wait;
    let who =
        if wait.is_in_handler { sentence!("story-handler") } else { sentence!("story-clerk") };
    Some(repeated(sentence!("story-longest-wait", who, time = *time, place), *count))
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

/// Returns when the handler began, and when its Raft saved, sent and replicated its newest entry.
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
        if let Some(event) = only_append(timeline, attempt.to, arrived, event) {
            rows.push(Row { event, text: sentence!("story-entry-saved", server, index) });
        }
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

/// Returns the save with which a server's Raft state has grown between two events, if there is just
/// one. Raft saves an entry when it has put it into its log.
fn only_append<'t>(
    timeline: &Timeline<'t>,
    server: usize,
    first: &Event,
    last: &Event,
) -> Option<&'t Event> {
    let saves = timeline.between(0, last.number).iter().filter_map(|event| match event.what {
        EventKind::Saved { server: own, state_bytes, .. } if own.server == server => {
            Some((event, state_bytes))
        }
        _ => None,
    });
    let saves: Vec<(&Event, usize)> = saves.collect();
    let grown = saves.windows(2).filter(|pair| pair[1].1 > pair[0].1).map(|pair| pair[1].0);
    match grown.filter(|event| event.number > first.number).collect::<Vec<_>>()[..] {
        [only] => Some(only),
        _ => None,
    }
}
