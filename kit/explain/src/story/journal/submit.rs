//! The story of one submit: where it started, what its server applied there, and how it ended.

use super::starts::Start;
use super::{Journals, Note};
use crate::story::{Row, Story, surroundings};
use crate::{Sentence, sentence};
use std::collections::BTreeSet;
use trace::{Append, Event, EventKind, JournalStep};

pub(super) fn waiting<'t>(journals: &Journals<'_, 't>) -> Option<Story<'t>> {
    let returned: BTreeSet<u64> = returns(journals).into_iter().map(|(own, _)| own).collect();
    let mut waiting = journals.notes.iter().filter_map(|note| match note.step {
        JournalStep::Submitted { command } if !returned.contains(&command) => Some(command),
        _ => None,
    });
    // The test waits for its latest submits, whereas earlier ones may wait in a minority.
    let server = called(journals, waiting.clone().next_back()?)?.server;
    let is_there =
        |command: &u64| called(journals, *command).is_some_and(|own| own.server == server);
    let mut started = journals.starts.iter().map(|start| start.command);
    let started = started.find(|command| !returned.contains(command) && is_there(command));
    let command = started.or_else(|| waiting.find(is_there))?;
    story(journals, command, sentence!("submit-stuck", command))
}

pub(super) fn with_foreign_answer<'t>(
    journals: &Journals<'_, 't>,
    cause: &course::Cause,
) -> Option<Story<'t>> {
    let is_named = |own: u64| cause.value("submitted").is_none_or(|it| it == own.to_string());
    let mut returns = returns(journals).into_iter().filter(|(own, _)| is_named(*own));
    let (command, _) = returns.find(|(own, answer)| answer.is_some_and(|answer| answer != *own))?;
    story(journals, command, sentence!("story-of-submit", command))
}

/// Takes the first submit with an answer whose command fewer than two servers have applied.
pub(super) fn answered_alone<'t>(journals: &Journals<'_, 't>) -> Option<Story<'t>> {
    let (command, _) = returns(journals).into_iter().find(|(command, answer)| {
        let applied = journals.notes.iter().filter(|note| note.applied_command() == Some(*command));
        answer.is_some() && applied.count() < 2
    })?;
    story(journals, command, sentence!("story-of-submit", command))
}

/// Takes one of the submits that have returned `None` since the last answer.
pub(super) fn unanswered<'t>(journals: &Journals<'_, 't>) -> Option<Story<'t>> {
    let returns = returns(journals);
    let refused = returns.rsplit(|(_, answer)| answer.is_some()).next()?;
    let (command, _) = *refused.get(refused.len() / 2)?;
    story(journals, command, sentence!("submit-repeating", command, count = refused.len()))
}

/// Returns the command and the answer of each submit that has returned.
fn returns(journals: &Journals<'_, '_>) -> Vec<(u64, Option<u64>)> {
    let returns = journals.notes.iter().filter_map(|note| match note.step {
        JournalStep::Returned { command, answer } => Some((command, answer)),
        _ => None,
    });
    returns.collect()
}

fn called<'j, 't>(journals: &'j Journals<'_, 't>, command: u64) -> Option<&'j Note<'t>> {
    journals.notes.iter().find(|note| note.step == JournalStep::Submitted { command })
}

fn story<'t>(journals: &Journals<'_, 't>, command: u64, heading: Sentence) -> Option<Story<'t>> {
    let called = called(journals, command)?;
    let starts = journals.starts_of(command);
    let mut commands = vec![command];
    let mut rows = Vec::new();
    for note in &journals.notes {
        if let JournalStep::Returned { command: own, answer } = note.step
            && own == command
        {
            rows.push(journals.row(note));
            commands.extend(answer);
        }
    }
    let start = starts.first().copied();
    rows.push(start.map_or_else(|| journals.row(called), Start::row));
    let index = start.map(|start| start.index);
    let rivals = journals.starts.iter().filter(|other| Some(other.index) == index);
    commands.extend(rivals.clone().map(|rival| rival.command));
    rows.extend(applied_there(journals, called, &commands, index));
    rows.extend(end_of_leadership(journals, called));
    rows.extend(rivals.map(Start::row));
    rows.extend(start.and_then(|start| commit(journals, start)));
    Some(Story { heading, rows })
}

/// Returns when the submit's server has applied one of these commands. If it has not, returns the
/// snapshot that covers the index, or else how far the server has come.
fn applied_there<'t>(
    journals: &Journals<'_, 't>,
    called: &Note<'t>,
    commands: &[u64],
    index: Option<u64>,
) -> Vec<Row<'t>> {
    let changes = journals.changes(called.server);
    let is_there =
        |note: &&&Note| note.applied_command().is_some_and(|own| commands.contains(&own));
    let mut rows: Vec<_> = changes.iter().filter(is_there).map(|note| journals.row(note)).collect();
    if !rows.is_empty() {
        return rows;
    }
    let timeline = journals.timeline;
    let server = called.server.to_string();
    let mut applied = changes.iter().filter_map(|note| note.applied_command());
    let knows_indexes = applied.all(|command| !journals.starts_of(command).is_empty());
    let text = match index.filter(|_| knows_indexes) {
        Some(index) => sentence!("submit-index-not-applied", server, index),
        None => sentence!("submit-not-applied", server, command = commands[0]),
    };
    rows.extend(timeline.events.last().map(|event| Row { event, text }));
    let mut snapshots =
        later_events(journals, called).filter_map(|event| surroundings::snapshot(timeline, event));
    rows.extend(snapshots.find(|(last, _)| Some(*last) >= index).map(|(_, row)| row));
    let restored = changes
        .iter()
        .find(|note| note.event.number > called.event.number && note.applied_command().is_none());
    rows.extend(restored.or(changes.last()).map(|note| journals.row(note)));
    rows
}

/// Returns the events of the submit's server since the call.
fn later_events<'t>(
    journals: &Journals<'_, 't>,
    called: &Note<'t>,
) -> impl Iterator<Item = &'t Event> + use<'t> {
    let server = Some(called.server);
    let later = journals.timeline.between(called.event.number, u64::MAX);
    later.iter().filter(move |event| event.what.incarnation() == server)
}

/// Returns when the submit's server was shut down, or has first said that it does not lead.
fn end_of_leadership<'t>(journals: &Journals<'_, 't>, called: &Note<'t>) -> Option<Row<'t>> {
    let server = &called.server.to_string();
    let crash = journals
        .timeline
        .events
        .iter()
        .find(|event| event.what == EventKind::Crashed { server: called.server });
    let deposed = later_events(journals, called).find_map(|event| {
        let EventKind::Said { term, leads: false, .. } = event.what else { return None };
        Some(Row { event, text: sentence!("submit-deposed", server, term) })
    });
    crash.map(|event| Row { event, text: sentence!("submit-killed", server) }).or(deposed)
}

/// Returns the first request in which the submit's server says that the entry is committed.
fn commit<'t>(journals: &Journals<'_, 't>, start: &Start<'t>) -> Option<Row<'t>> {
    let event = journals.timeline.events.iter().find(|event| {
        let append = event.what.call().and_then(|call| Append::of(call.fact.as_ref()?));
        append.is_some_and(|append| append.term == start.term && append.commit >= start.index)
    })?;
    let server = start.server.to_string();
    Some(Row { event, text: sentence!("submit-committed", server, index = start.index) })
}
