//! Servers of one group that have shown different states.

use super::subject::Subject;
use super::timeline::{Operation, Timeline};
use super::{Row, operations, surroundings};
use crate::sentence;
use course::SortedMap;
use trace::{Event, EventKind, ShardFact};

pub(super) fn disagreements<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    on_shard(timeline, subject).into_iter().chain(on_key(timeline, subject)).collect()
}

/// Returns the mistake to check first if two servers of a group have applied a write in different
/// configurations, and one of them has got a snapshot.
pub(super) fn mistake(timeline: &Timeline<'_>, subject: &Subject<'_>) -> Option<&'static str> {
    let writer = |event: &Event| match event.what {
        EventKind::Sharded { server, did: ShardFact::Wrote { configuration, .. } } => {
            Some((server.server, configuration))
        }
        _ => None,
    };
    let [first, second] = subject.reports[..] else { return None };
    let (one, ones_configuration) = writer(first)?;
    let (other, others_configuration) = writer(second)?;
    let are_replicas = one != other && timeline.group_of(one) == timeline.group_of(other);
    let has_snapshot = timeline.events.iter().any(|event| {
        [Some(one), Some(other)].contains(&event.what.server())
            && surroundings::snapshot(timeline, event).is_some()
    });
    let disagree = are_replicas && ones_configuration != others_configuration;
    (disagree && has_snapshot).then_some("shard-state-not-in-snapshot")
}

/// Finds the first server that gives up the shard with other values than a peer has.
fn on_shard<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Option<Row<'t>> {
    let mut first_reports = SortedMap::new();
    timeline.events.iter().find_map(|event| {
        let EventKind::Sharded { server, did } = &event.what else { return None };
        let ShardFact::GaveUp { shard, configuration, digest } = *did else { return None };
        if Some(shard) != subject.shard || !ShardFact::is_digest_of_values(digest) {
            return None;
        }
        let handover = (timeline.group_of(server.server), configuration);
        let (peer, known) = *first_reports.entry(handover).or_insert((server.server, digest));
        let row = Row::of_action(event, &timeline.name(server.server)).text;
        let text = sentence!("story-other-values", row, peer = timeline.name(peer));
        (known != digest).then_some(Row { event, text })
    })
}

/// Finds an earlier get that a peer has answered differently, although nobody has written since.
fn on_key<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Option<Row<'t>> {
    let position = *subject.key.and(subject.operations.last())?;
    let wrong = Some(&timeline.operations[position]).filter(|wrong| wrong.is_read())?;
    let server = timeline.answer(wrong)?.to;
    let is_peer = |other| other != server && timeline.group_of(other) == timeline.group_of(server);
    let earlier = timeline.operations[..position].iter().rfind(|other| {
        other.about == wrong.about
            && timeline.answer(other).is_some_and(|answer| is_peer(answer.to))
    })?;
    let may_intervene = |write: &Operation| {
        write.key == wrong.key
            && !write.is_read()
            && write.returned.is_none_or(|returned| returned.number > earlier.called.number)
    };
    let may_lack_write = earlier.called.at < timeline.complete_since;
    if may_lack_write
        || earlier.result == wrong.result
        || timeline.operations.iter().any(may_intervene)
    {
        return None;
    }
    let Row { event, text } = operations::row(timeline, earlier);
    Some(Row {
        event,
        text: sentence!("story-other-read", row = text, peer = timeline.name(server)),
    })
}
