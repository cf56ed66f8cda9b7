//! Clues for entries that reach a service out of order.

use super::history::{self, Change, Kind};
use super::{finding, fitting};
use crate::{Finding, Sentence, sentence};
use trace::file::Header;
use trace::{Event, EventKind, Fact};

/// A service received an entry that does not follow what it received before.
pub(super) fn clue(events: &[Event], header: &Header) -> Option<Finding> {
    let EventKind::Violated { index: Some(wrong), .. } = events.last()?.what else { return None };
    let (place, server) =
        events.iter().enumerate().rev().find_map(|(place, it)| match it.what {
            EventKind::Applied { server, index } if index == wrong => Some((place, server)),
            _ => None,
        })?;
    let mut earlier =
        events[..place].iter().rev().filter(|it| it.what.incarnation() == Some(server));
    let (received, index, is_snapshot) = earlier.find_map(|event| match event.what {
        EventKind::Applied { index, .. } => Some((sentence!("an-entry", index), index, false)),
        EventKind::AppliedSnapshot { index, .. } => {
            Some((sentence!("a-snapshot", index), index, true))
        }
        EventKind::Restored { index, .. } => {
            Some((sentence!("the-saved-snapshot", index), index, true))
        }
        EventKind::Started { .. } => Some((sentence!("nothing"), 0, false)),
        _ => None,
    })?;
    // Another server may have applied the same index correctly in the meantime.
    if index.checked_add(1) == Some(wrong) {
        return None;
    }
    let name = header.server_name(server.server);
    if let Some(clue) = erased_snapshot(&events[..place], server.server, &name) {
        return Some(clue);
    }
    let own = events[..=place].iter().filter(|it| it.what.incarnation() == Some(server));
    if let Some(clue) = snapshot_not_delivered(&own.collect::<Vec<_>>(), index, &name) {
        return Some(clue);
    }
    let changes = history::changes(&events[..place], server.server, header);
    if let Some(change) = changes.last().filter(|it| wrong <= index && goes_on_from(it, wrong)) {
        return Some(set_back(change, &name, received));
    }
    let brings_snapshot = |event: &Event| match &event.what {
        EventKind::Arrived { call, at_server, .. } if *at_server == server => {
            matches!(call.fact, Some(Fact::InstallSnapshot { last_index: it, .. }) if it > index)
        }
        _ => false,
    };
    let skips = wrong > index;
    let mistakes = fitting([
        (is_snapshot, "snapshot-last-applied-wrong"),
        (skips && index == 0, "restart-index-too-high"),
        (skips && events.iter().any(brings_snapshot), "snapshot-overtaken"),
        (true, "last-applied-wrong"),
        (true, "several-appliers"),
    ]);
    Some(finding(sentence!("look-at-applier", server = name, received), mistakes))
}

/// Whether this index follows the snapshot of a change.
fn goes_on_from(change: &Change, index: u64) -> bool {
    matches!(change.kind, Kind::Received(end) | Kind::Compacted(Some(end))
        if end.checked_add(1) == Some(index))
}

/// A service got the entries after a snapshot a second time.
fn set_back(change: &Change, name: &str, received: Sentence) -> Finding {
    let seen = sentence!("service-had-received", change = change.sentence(name), received);
    let is_old = change.is_old_snapshot();
    let mistakes =
        fitting([(is_old, "old-snapshot-installed"), (true, "snapshot-last-applied-wrong")]);
    let id = if is_old { "snapshot-behind-commit-index" } else { "before-broken-rule" };
    Finding::hunch(id, seen, mistakes)
}

/// A service skipped the entries of a leader's snapshot. `applied` is what it had received.
fn snapshot_not_delivered(own: &[&Event], applied: u64, name: &str) -> Option<Finding> {
    let (last, earlier) = own.split_last()?;
    let EventKind::Applied { index: wrong, .. } = last.what else { return None };
    let (index, at) = earlier.iter().rev().find_map(|event| {
        match &event.what {
            EventKind::Arrived { call, .. } => match call.fact {
                Some(Fact::InstallSnapshot { last_index, .. }) => Some((last_index, event.at)),
                _ => None,
            },
            _ => None,
        }
        .filter(|(index, _)| *index > applied && index.checked_add(1) == Some(wrong))
    })?;
    let seen = sentence!("snapshot-not-delivered", server = name, index, at, wrong);
    let mistakes = ["snapshot-not-delivered", "snapshot-overtaken"];
    Some(Finding::clue("snapshot-not-delivered", seen, mistakes))
}

/// The server's last save has no snapshot, although an earlier one had.
fn erased_snapshot(events: &[Event], server: usize, name: &str) -> Option<Finding> {
    let own = events.iter().filter(|event| event.what.server() == Some(server));
    let saves = own.filter_map(|event| match event.what {
        EventKind::Saved { snapshot_bytes, .. } => Some((event.at, snapshot_bytes > 0)),
        _ => None,
    });
    let saves: Vec<_> = saves.collect();
    let (erased_at, _) = saves.get(saves.iter().rposition(|(_, has_one)| *has_one)? + 1)?;
    let seen = sentence!("snapshot-erased", server = name, at = *erased_at);
    Some(finding(seen, ["snapshot-not-restored", "snapshot-not-saved"]))
}
