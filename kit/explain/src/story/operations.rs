//! The rows for the operations of clients, each at its return.

use super::exchange::{Exchange, Fate};
use super::subject::Subject;
use super::timeline::{Operation, Timeline};
use super::{Row, attempts, contents, folded, repeated};
use crate::{Sentence, sentence};
use course::SortedSet;
use trace::{Event, EventKind, Fact};

const RESULT_CHARS: usize = 48;

/// A proof may need dozens of operations. Its last ones leave room for their attempts.
pub(super) const MAX_NAMED: usize = 5;

/// Returns the operations that the failure names, the last one first.
pub(super) fn named<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    if subject.waiting.is_some() {
        return Vec::new();
    }
    let describe = |position: &usize| {
        let operation = &timeline.operations[*position];
        if subject.is_lock && operation.is_read() {
            return polls(timeline, operation);
        }
        let Row { event, text } = row(timeline, operation);
        Row { event, text: with_remark(timeline, operation, text) }
    };
    subject.operations.iter().rev().take(MAX_NAMED).map(describe).collect()
}

/// Returns the last and the first of the [`named`] operations. Their attempts say more than the
/// operations between them.
pub(super) fn first_and_last<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut rows = named(timeline, subject);
    if rows.len() > 2 {
        rows.drain(1..rows.len() - 1);
    }
    rows
}

/// Returns the last other read and write of the key. Unless the failure names the write that has
/// gone wrong, also returns the last write that has reached a leader twice, with its attempts.
pub(super) fn neighbors<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let Some(last) = subject.operations.last() else { return Vec::new() };
    let mut others = timeline.operations[..*last]
        .iter()
        .filter(|other| other.key == subject.key && other.returned.is_some());
    if subject.waiting.is_some() {
        return Vec::from_iter(others.next_back().map(|other| row(timeline, other)));
    }
    if subject.is_lock {
        return after_locking(timeline, subject);
    }
    let is_recent = |other: &&Operation| other.event().number >= subject.since;
    let mut writes =
        others.clone().filter(|other| !other.is_read() && !other.says_done(Some(false)));
    let read = others.rfind(|other| other.is_read()).filter(is_recent);
    let write = writes.clone().next_back().filter(|_| subject.spoiled.is_none());
    let mut rows: Vec<_> = write.into_iter().chain(read).map(|own| row(timeline, own)).collect();
    let is_retried = |write: &&Operation<'t>| {
        timeline.attempts(write).filter(|attempt| attempt.may_have_effect(timeline)).count() > 1
    };
    let retried =
        writes.rfind(is_retried).filter(|write| subject.key.is_none() || is_recent(write));
    if let Some(retried) = retried.filter(|_| subject.spoiled.is_none()) {
        rows.push(row(timeline, retried));
        rows.extend(attempts::of(timeline, retried));
    }
    rows
}

/// Returns the last put of a lock, and what the writer of its value has done next.
fn after_locking<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let first = subject.operations[0];
    let is_done = |other: &&Operation| other.key == subject.key && other.returned.is_some();
    let later = timeline.operations[first + 1..].iter().filter(is_done);
    let next = later.filter(|other| other.client == timeline.operations[first].client).take(2);
    let put = timeline.operations.iter().filter(is_done).rfind(|other| !other.is_read());
    next.chain(put).map(|operation| row(timeline, operation)).collect()
}

pub(super) fn row<'t>(timeline: &Timeline<'t>, operation: &Operation<'t>) -> Row<'t> {
    let who = sentence!("story-client", client = operation.client);
    let row = sentence!("story-does", who, what = outcome(operation));
    let has_choice = operation.is_read() && timeline.trace.header.servers > 1;
    let text = match timeline.answer(operation).filter(|_| has_choice) {
        Some(answer) => sentence!("story-from", row, server = timeline.name(answer.to)),
        None => row,
    };
    Row { event: operation.event(), text }
}

fn outcome(operation: &Operation<'_>) -> Sentence {
    let what = operation.short_text();
    match operation.result {
        _ if operation.returned.is_none() => sentence!("story-begins", what),
        "" => sentence!("story-returns", what),
        result => sentence!("story-result", what, result = contents::cut(result, RESULT_CHARS)),
    }
}

/// Clients that wait for a lock all read the same, again and again.
fn polls<'t>(timeline: &Timeline<'t>, last: &Operation<'t>) -> Row<'t> {
    let is_alike = |other: &&Operation| other.text == last.text && other.result == last.result;
    let alike: Vec<_> = timeline.operations.iter().filter(is_alike).collect();
    let who = match folded(alike.iter(), |poll| poll.client).len() {
        1 => sentence!("story-client", client = last.client),
        _ => sentence!("story-clients"),
    };
    let row = sentence!("story-does", who, what = outcome(last));
    Row { event: alike[0].event(), text: repeated(row, alike.len()) }
}

/// Adds what an operation has not waited for.
fn with_remark(timeline: &Timeline<'_>, operation: &Operation<'_>, row: Sentence) -> Sentence {
    let is_unanswered = match timeline.last_attempt(operation) {
        Some(last) => {
            last.fate() != Fate::Answered || operation.event().number < last.event().number
        }
        None => operation.called.at >= timeline.complete_since,
    };
    match timeline.answer(operation) {
        Some(answer) if lacks_round(timeline, answer) => sentence!("story-without-round", row),
        None if is_unanswered && operation.returned.is_some() => {
            sentence!("story-without-reply", row)
        }
        _ => row,
    }
}

/// Whether a server has answered although no majority has replied to it since the operation
/// began.
fn lacks_round(timeline: &Timeline<'_>, answer: &Exchange<'_>) -> bool {
    let Some(operation) = answer.operation.map(|own| &timeline.operations[own]) else {
        return false;
    };
    let is_accepted = |event: &&Event| {
        matches!(event.what, EventKind::Delivered { fact: Some(Fact::Appended { .. }), .. })
    };
    let during = timeline.between(operation.called.number, answer.event().number);
    let is_known = viewer::gaps::complete_from(during) == 0
        && timeline.events.iter().any(|event| is_accepted(&event));
    let own = during.iter().filter(|event| event.what.server() == Some(answer.to));
    // A leader may confirm its role with a message of the solution's own.
    let replies = own.filter(|event| matches!(event.what, EventKind::Delivered { .. }));
    let is_peer = |server: &usize| timeline.group_of(*server) == timeline.group_of(answer.to);
    let peers: SortedSet<usize> =
        replies.filter_map(|event| event.what.call()?.to).filter(is_peer).collect();
    let size = timeline.group_of(answer.to).map_or(0, |group| timeline.groups[group].1.len());
    is_known && !timeline.is_from_follower(answer) && peers.len() < size / 2
}
