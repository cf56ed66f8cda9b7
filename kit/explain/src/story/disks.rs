//! A Raft state or a snapshot that is too large: how the largest one has grown.

use super::timeline::Timeline;
use super::{Row, Story};
use crate::sentence;
use course::{CauseId, SortedMap};
use trace::{Event, EventKind};

struct Save<'t> {
    event: &'t Event,
    state_bytes: usize,
    snapshot_bytes: usize,
}

pub(super) fn story<'t>(timeline: &Timeline<'t>, cause: CauseId) -> Option<Story<'t>> {
    let mut disks: SortedMap<usize, Vec<Save<'t>>> = SortedMap::new();
    for event in timeline.events {
        if let EventKind::Saved { server, state_bytes, snapshot_bytes } = event.what {
            disks.entry(server.server).or_default().push(Save {
                event,
                state_bytes,
                snapshot_bytes,
            });
        }
    }
    let size = |save: &Save| match cause {
        CauseId::SnapshotSize => save.snapshot_bytes,
        _ => save.state_bytes,
    };
    let (largest, saves) = disks.iter().max_by_key(|(_, saves)| saves.last().map(size))?;
    let server = timeline.name(*largest);
    let heading = match saves.last()?.snapshot_bytes {
        0 => sentence!("story-of-bare-disk", server),
        _ => sentence!("story-of-disk", server),
    };
    let mut shown = Vec::from_iter(saves.last());
    let last_drop = saves.windows(2).rfind(|pair| pair[1].state_bytes < pair[0].state_bytes);
    shown.extend(last_drop.unwrap_or_default());
    shown.extend(saves.iter().find(|save| save.snapshot_bytes > 0));
    shown.push(&saves[saves.len() / 2]);
    let peers =
        disks.iter().filter(|(peer, _)| timeline.group_of(**peer) == timeline.group_of(*largest));
    shown.extend(peers.filter_map(|(_, saves)| saves.last()));
    let leader = timeline.events.iter().rfind(|event| {
        matches!(event.what, EventKind::Said { leads: true, .. }) && !timeline.is_sharded()
    });
    let events = shown.into_iter().map(|save| save.event).chain(leader);
    let row = |event: &'t Event| Some(Row::of_action(event, &timeline.name(event.what.server()?)));
    Some(Story { heading, rows: events.filter_map(row).collect() })
}
