//! How far the group has come that a waiting client asks: its Raft, and its configuration.

use super::timeline::Timeline;
use super::waiting::LONG_WAIT;
use super::{Row, exchange};
use crate::sentence;
use trace::{Append, Entries as _, Event, EventKind, ShardFact};

/// Says so if the group commits nothing, or is behind the latest configuration.
pub(super) fn oddities<'t>(timeline: &Timeline<'t>, group: usize, since: &Event) -> Vec<Row<'t>> {
    let adopted = last_adoption(timeline, group).map(|(_, number)| number);
    let latest = timeline.configurations.last().map(|latest| latest.number);
    let mut rows = Vec::from_iter(leader(timeline, group, since));
    if adopted < latest {
        rows.extend(configuration(timeline, group));
        rows.extend(polling(timeline, group));
    }
    rows
}

/// Says how far the group's Raft has come, if its latest leader commits nothing more.
fn leader<'t>(timeline: &Timeline<'t>, group: usize, since: &Event) -> Option<Row<'t>> {
    let mut appends = timeline.between(since.number, u64::MAX).iter().filter_map(|event| {
        let EventKind::Sent { call, .. } = &event.what else { return None };
        let append = Append::of(call.fact.as_ref()?)?;
        (timeline.group_of(call.to?) == Some(group)).then_some((event, append))
    });
    let latest = appends.clone().max_by_key(|(_, own)| (own.term, own.commit, own.last()));
    let (event, last) = latest?;
    let server = timeline.name(event.what.server()?);
    let row = sentence!(
        "story-leader",
        server,
        commit = last.commit,
        last = last.last().max(last.commit)
    );
    let (first, _) = appends.find(|(_, append)| append.commit == last.commit)?;
    let text = sentence!("story-as-before", row, time = event.at.saturating_sub(first.at));
    (first.at + LONG_WAIT <= event.at).then_some(Row { event, text })
}

/// Returns the latest configuration that a server of the group has reported.
pub(super) fn configuration<'t>(timeline: &Timeline<'t>, group: usize) -> Option<Row<'t>> {
    let (event, _) = last_adoption(timeline, group)?;
    Some(Row::of_action(event, &timeline.groups[group].0))
}

fn last_adoption<'t>(timeline: &Timeline<'t>, group: usize) -> Option<(&'t Event, u64)> {
    let reports = timeline.events.iter().filter_map(|event| {
        let EventKind::Sharded { server, did } = &event.what else { return None };
        let ShardFact::Configured { configuration, .. } = did else { return None };
        (timeline.group_of(server.server) == Some(group)).then_some((event, *configuration))
    });
    reports.rev().max_by_key(|(_, configuration)| *configuration)
}

/// Returns the group's last request to the store, which shows the configuration that it waits for.
pub(super) fn polling<'t>(timeline: &Timeline<'t>, group: usize) -> Option<Row<'t>> {
    let mut own = timeline.exchanges.iter().filter(|exchange| {
        let sender = exchange.call.sender().and_then(|sender| timeline.group_of(sender.server));
        sender == Some(group) && timeline.is_store(exchange.to)
    });
    let last = own.clone().next_back()?;
    // The run may end during the last request, or a follower may get it.
    let answered = own.rfind(|it| it.is_to_leader && it.answered.is_some());
    let shown = answered.filter(|it| it.sent.at + LONG_WAIT > last.sent.at).unwrap_or(last);
    let Row { event, text } = exchange::row(timeline, &[shown]);
    let text = if last.sent.at + LONG_WAIT > timeline.end() {
        sentence!("story-still-polls", row = text)
    } else if timeline.gaps.is_complete(last.sent.number, u64::MAX) {
        sentence!("story-last-poll", row = text)
    } else if timeline.complete_since + LONG_WAIT <= timeline.end() {
        sentence!("story-no-poll", row = text, since = timeline.complete_since)
    } else {
        text
    };
    Some(Row { event, text })
}
