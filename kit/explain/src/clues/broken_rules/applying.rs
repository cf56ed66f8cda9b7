//! Clues for entries that reach a service out of order.

use super::history::{self, Change, Kind};
use super::{Clue, ClueId, finding, fitting, seconds};
use trace::file::Header;
use trace::{Event, EventKind, Fact};

/// A service received an entry that does not follow what it received before.
pub(super) fn clue(events: &[Event], header: &Header) -> Option<Clue> {
    let EventKind::Violated { index: Some(wrong), .. } = events.last()?.what else { return None };
    let (place, server) =
        events.iter().enumerate().rev().find_map(|(place, it)| match it.what {
            EventKind::Applied { server, index } if index == wrong => Some((place, server)),
            _ => None,
        })?;
    let mut earlier =
        events[..place].iter().rev().filter(|it| it.what.incarnation() == Some(server));
    let (before, index, cause) = earlier.find_map(|event| match event.what {
        EventKind::Applied { index, .. } => Some((format!("entry {index}"), index, None)),
        EventKind::AppliedSnapshot { index, .. } => {
            let cause = "a snapshot does not set lastApplied to its last index";
            Some((format!("a snapshot up to {index}"), index, Some(cause)))
        }
        EventKind::Restored { index, .. } => {
            let cause = "after a restart, lastApplied is not the snapshot's last index";
            Some((format!("the snapshot up to {index} on its disk"), index, Some(cause)))
        }
        EventKind::Started { .. } => {
            Some((String::from("nothing"), 0, Some("lastApplied does not begin at 0")))
        }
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
        return Some(set_back(change, &name, &before));
    }
    let seen = format!(
        "{name}'s service had received {before}, so look at the code that sends on the apply \
         channel"
    );
    let is_snapshot = |event: &Event| match &event.what {
        EventKind::Arrived { call, at_server, .. } if *at_server == server => {
            matches!(call.fact, Some(Fact::InstallSnapshot { last_index: it, .. }) if it > index)
        }
        _ => false,
    };
    let skips = wrong > index;
    let causes = cause.map(|cause| (true, cause)).into_iter().chain([
        (skips && events.iter().any(is_snapshot), "later entries overtake a leader's snapshot"),
        (skips, "lastApplied advances by more than the entries that were sent, or a send gives up"),
        (!skips, "lastApplied goes back, or does not advance with each entry"),
        (true, "the message has the wrong index, or several threads send at once"),
    ]);
    Some(finding(&seen, &fitting(causes)))
}

/// Whether this index follows the snapshot of a change.
fn goes_on_from(change: &Change, index: u64) -> bool {
    matches!(change.kind, Kind::Received(end) | Kind::Compacted(Some(end))
        if end.checked_add(1) == Some(index))
}

/// A service got the entries after a snapshot a second time.
fn set_back(change: &Change, name: &str, before: &str) -> Clue {
    let seen = format!("{}. Its service had received {before}", change.text(name));
    let is_old = change.is_old_snapshot();
    let causes = fitting([
        (is_old, "InstallSnapshot does not ignore a snapshot that is not beyond commitIndex"),
        (true, "the snapshot sets lastApplied back to its index"),
    ]);
    let id = if is_old { ClueId::OldSnapshotInstalled } else { ClueId::BeforeBrokenRule };
    Clue::with_hunches(id, &seen, &causes)
}

/// A service skipped the entries of a leader's snapshot. `applied` is what it had received.
fn snapshot_not_delivered(own: &[&Event], applied: u64, name: &str) -> Option<Clue> {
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
    let seen = format!(
        "{name} got InstallSnapshot up to {index} at {} and went on with entry {wrong}, but its \
         service has not received that snapshot",
        seconds(at)
    );
    let causes = [
        "the InstallSnapshot handler never passes it to the apply channel (figure 13, step 8)",
        "later entries overtake the snapshot on the way to the channel",
    ];
    Some(Clue::with_causes(ClueId::SnapshotNotDelivered, &seen, &causes))
}

/// The server's last save has no snapshot, although an earlier one had.
fn erased_snapshot(events: &[Event], server: usize, name: &str) -> Option<Clue> {
    let own = events.iter().filter(|event| event.what.server() == Some(server));
    let saves = own.filter_map(|event| match event.what {
        EventKind::Saved { snapshot_bytes, .. } => Some((event.at, snapshot_bytes > 0)),
        _ => None,
    });
    let saves: Vec<_> = saves.collect();
    let (erased_at, _) = saves.get(saves.iter().rposition(|(_, has_one)| *has_one)? + 1)?;
    let seen =
        format!("{name} had saved a snapshot, but its save at {} had none", seconds(*erased_at));
    let causes = [
        "a restart does not read the snapshot back, so the next save erases it",
        "a save passes an empty snapshot instead of the last one",
    ];
    Some(finding(&seen, &causes))
}
