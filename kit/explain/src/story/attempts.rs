//! The requests behind the operations that a failure names.

use super::exchange::{self, Exchange, Fate};
use super::operations::MAX_NAMED;
use super::subject::Subject;
use super::timeline::{Operation, Timeline};
use super::{Row, contents, folded};
use crate::sentence;
use std::time::Duration;
use trace::About;

/// If an operation has more different attempts, those in the middle are left out.
const MAX_ATTEMPTS: usize = 5;

/// A row says how long a handler took if that is at least about a heartbeat interval.
const LONG_HANDLER: Duration = Duration::from_millis(90);

/// Returns the attempts of the spoiled write, and those of the operations that have several.
pub(super) fn retries_and_writes<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
) -> Vec<Row<'t>> {
    let retried = of_each(timeline, subject).into_iter().filter(|rows| rows.len() > 1);
    let spoiled = subject.spoiled.map(|write| of(timeline, &timeline.operations[write]));
    spoiled.into_iter().chain(retried).flatten().collect()
}

pub(super) fn all<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    of_each(timeline, subject).into_iter().flatten().collect()
}

fn of_each<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Vec<Row<'t>>> {
    let named = subject.operations.iter().rev().filter(|_| subject.waiting.is_none());
    let named = named.take(MAX_NAMED).map(|position| &timeline.operations[*position]);
    let is_poll = |operation: &Operation| subject.is_lock && operation.is_read();
    named.filter(|operation| !is_poll(operation)).map(|operation| of(timeline, operation)).collect()
}

/// Returns each attempt that may have had an effect, and the last one.
pub(super) fn of<'t>(timeline: &Timeline<'t>, operation: &Operation<'t>) -> Vec<Row<'t>> {
    let last = timeline.last_attempt(operation).map(|last| last.sent.number);
    // A lost request leaves a clerk in doubt, which only a versioned put has to admit.
    let is_versioned = matches!(operation.about, Some(About::Put { version: Some(_), .. }));
    let shown = timeline.attempts(operation).filter(|attempt| {
        attempt.may_have_effect(timeline)
            || Some(attempt.sent.number) == last
            || is_versioned && attempt.fate() == Fate::RequestLost
    });
    let mut groups = folded(shown, |attempt| {
        let is_last = Some(attempt.sent.number) == last;
        (attempt.to, attempt.request, attempt.reply, attempt.fate(), attempt.is_copy, is_last)
    });
    course::sorted::sort_by_key(&mut groups, |alike| alike[0].event().number);
    while groups.len() > MAX_ATTEMPTS {
        let mut middle = 1..groups.len() - 1;
        let plain = middle.find(|position| groups[*position][0].fate() != Fate::ReplyLost);
        groups.remove(plain.unwrap_or(MAX_ATTEMPTS / 2));
    }
    let mut previous = None;
    let describe = |alike: &Vec<&Exchange<'t>>| {
        let attempt = alike[0];
        let has_contents = timeline.trace.requests.contains_key(&attempt.call.number);
        let request = match previous.replace(attempt.request) {
            _ if attempt.is_copy => sentence!("story-copy", sent = attempt.sent.at),
            Some(request) if has_contents && request == attempt.request => sentence!("story-again"),
            _ => attempt.request_text(timeline),
        };
        let mut row = exchange::row_with_request(timeline, alike, request);
        let time = attempt.time_in_handler();
        if alike.len() == 1 && time >= LONG_HANDLER {
            row.text = sentence!("story-after", row = row.text, time);
        }
        row
    };
    groups.iter().map(describe).collect()
}

/// A server recognizes a retry by the numbers in it. Returns the latest other write whose request
/// has the numbers of a named write.
pub(super) fn with_same_numbers<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
) -> Vec<Row<'t>> {
    let numbers = |write: &Operation<'t>| {
        let (About::Append { .. } | About::Put { version: None, .. }) = write.about? else {
            return None;
        };
        let numbers = contents::numbers(timeline.last_attempt(write)?.request);
        (numbers.len() > 1).then_some(numbers)
    };
    let twin = subject.operations.iter().find_map(|position| {
        let own = numbers(&timeline.operations[*position])?;
        let mut earlier = timeline.operations[..*position].iter();
        let twin = earlier.rfind(|other| numbers(other).as_ref() == Some(&own))?;
        let Row { event, text } = exchange::row(timeline, &[timeline.last_attempt(twin)?]);
        Some(Row { event, text: sentence!("story-twin", row = text, what = twin.short_text()) })
    });
    Vec::from_iter(twin)
}
