//! Journals that differ: where they first part, and how their servers have got there.

use super::{Journals, Note};
use crate::sentence;
use crate::story::{Row, Story, surroundings};
use course::{SortedMap, SortedSet};
use std::collections::BTreeMap;
use trace::{Event, EventKind, Incarnation, JournalStep};

/// Finds the first position with two commands, or the first command with two positions.
pub(super) fn first_conflict<'t>(journals: &Journals<'_, 't>) -> Option<Story<'t>> {
    let mut by_position = BTreeMap::new();
    let mut by_command = BTreeMap::new();
    let (earlier, later) = journals.notes.iter().find_map(|note| {
        let JournalStep::Applied { command, position } = note.step else { return None };
        let at_position = *by_position.entry(position).or_insert(note);
        let of_command = *by_command.entry(command).or_insert(note);
        let other = [at_position, of_command].into_iter().find(|other| other.step != note.step)?;
        Some((other, note))
    })?;
    let mut rows = vec![journals.row(later), journals.row(earlier)];
    for note in [later, earlier] {
        rows.extend(origin(journals, note.server, note.event.number, note.server == later.server));
        rows.extend(contested_starts(journals, note.applied_command()?));
    }
    Some(Story { heading: sentence!("story-of-conflict"), rows })
}

/// Compares the shortest journal at the end with the longest one.
pub(super) fn lagging<'t>(journals: &Journals<'_, 't>) -> Option<Story<'t>> {
    let timeline = journals.timeline;
    let mut running = SortedMap::new();
    for event in timeline.events {
        if let EventKind::Started { server } = event.what {
            running.insert(server.server, server);
        }
    }
    let last_change = |server: &Incarnation| journals.changes(*server).pop();
    let length = |server: &&Incarnation| last_change(server).and_then(Note::length).unwrap_or(0);
    let behind = running.values().min_by_key(length)?;
    let ahead = running.values().max_by_key(length)?;
    let mut rows = origin(journals, *behind, u64::MAX, true);
    rows.extend(last_change(ahead).map(|note| journals.row(note)));
    let server = behind.to_string();
    Some(Story { heading: sentence!("story-of-journal", server, length = length(&behind)), rows })
}

/// Returns a server's last change before the event `end`, and the restart or the snapshot from a
/// leader that goes with it. An ordinary apply is left out unless `shows_apply` is set.
fn origin<'t>(
    journals: &Journals<'_, 't>,
    server: Incarnation,
    end: u64,
    shows_apply: bool,
) -> Vec<Row<'t>> {
    let mut changes = journals.changes(server);
    changes.retain(|note| note.event.number < end);
    let applied = changes.iter().rfind(|note| note.applied_command().is_some());
    let source = source(journals, server, applied.map_or(0, |note| note.event.number), end);
    let mut rows = Vec::new();
    if let Some(restored @ Note { step: JournalStep::Restored { length }, .. }) = changes.last() {
        let step = JournalStep::Snapshot { length: *length };
        let made =
            journals.notes.iter().filter(|note| note.step == step && note.event.number < end);
        rows.push(journals.row(restored));
        rows.extend(source);
        let made = made.max_by_key(|note| note.server.server == server.server);
        rows.extend(made.map(|note| journals.row(note)));
    } else if let Some(Row { event, text }) = source {
        let may_restore = shows_apply && has_snapshot_to_restore(journals, event, applied.copied());
        let text = if may_restore { sentence!("journal-not-restored", row = text) } else { text };
        rows.push(Row { event, text });
    }
    rows.extend(applied.filter(|_| shows_apply).map(|note| journals.row(note)));
    rows
}

/// Whether a restart has found a snapshot on the disk, or a leader's snapshot goes beyond the
/// server's last applied command.
fn has_snapshot_to_restore(journals: &Journals, source: &Event, applied: Option<&Note>) -> bool {
    if let Some((index, _)) = surroundings::snapshot(journals.timeline, source) {
        let Some(command) = applied.and_then(Note::applied_command) else { return true };
        let starts = journals.starts_of(command);
        return starts.iter().map(|start| start.index).max().is_some_and(|last| last < index);
    }
    journals.timeline.between(0, source.number).iter().any(|event| {
        matches!(event.what, EventKind::Saved { snapshot_bytes: 1.., .. })
            && event.what.server() == source.what.server()
    })
}

/// Returns a server's last restart or snapshot from a leader between two events.
fn source<'t>(
    journals: &Journals<'_, 't>,
    server: Incarnation,
    start: u64,
    end: u64,
) -> Option<Row<'t>> {
    let timeline = journals.timeline;
    let mut rows = surroundings::restarts(timeline, &SortedSet::from_iter([server.server]));
    let snapshots =
        timeline.events.iter().filter_map(|event| surroundings::snapshot(timeline, event));
    rows.extend(snapshots.map(|(_, row)| row));
    rows.into_iter().rfind(|row| {
        (start..end).contains(&row.event.number) && row.event.what.incarnation() == Some(server)
    })
}

/// Returns the starts of a command that has several, or that shares its index with another command.
fn contested_starts<'t>(journals: &Journals<'_, 't>, command: u64) -> Vec<Row<'t>> {
    let indexes: Vec<u64> = journals.starts_of(command).iter().map(|start| start.index).collect();
    let starts = journals.starts.iter().filter(|start| indexes.contains(&start.index));
    let rows: Vec<_> = starts.map(|start| start.row()).collect();
    if rows.len() > 1 { rows } else { Vec::new() }
}
