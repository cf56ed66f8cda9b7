//! How far the group has come that a waiting client asks: its Raft, and its configuration.

use super::Row;
use super::timeline::Timeline;
use super::waiting::LONG_WAIT;
use crate::sentence;
use trace::{Append, Entries as _, Event, EventKind, ShardFact};

pub(super) fn rows<'t>(timeline: &Timeline<'t>, group: usize, since: &Event) -> Vec<Row<'t>> {
    let rows =
        [configuration(timeline, group), leader(timeline, group, since), polling(timeline, group)];
    rows.into_iter().flatten().collect()
}

/// Says how far the group's Raft has come, according to the requests of its latest leader.
fn leader<'t>(timeline: &Timeline<'t>, group: usize, since: &Event) -> Option<Row<'t>> {
    let mut appends = timeline.between(since.number, u64::MAX).iter().filter_map(|event| {
        let EventKind::Sent { call } = &event.what else { return None };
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
    let is_resting = first.at + LONG_WAIT <= event.at;
    let text = if is_resting {
        sentence!("story-as-before", row, time = event.at - first.at)
    } else {
        row
    };
    Some(Row { event, text })
}

/// Returns the latest configuration that a server of the group has reported.
fn configuration<'t>(timeline: &Timeline<'t>, group: usize) -> Option<Row<'t>> {
    let reports = timeline.events.iter().filter_map(|event| {
        let EventKind::Sharded { server, did } = &event.what else { return None };
        let ShardFact::Configured { configuration, .. } = did else { return None };
        (timeline.group_of(server.server) == Some(group)).then_some((event, configuration))
    });
    let (event, number) = reports.rev().max_by_key(|(_, configuration)| *configuration)?;
    let mut row = Row::of_action(event, &timeline.groups[group].0);
    if let Some(shards) = awaited_shards(timeline, group, *number) {
        row.text = sentence!("story-awaits", row = row.text, shards);
    }
    Some(row)
}

/// Lists the shards that this configuration moves to the group, and that it has not installed.
/// Returns `None` if there are none, or if the solution does not report such steps.
fn awaited_shards(timeline: &Timeline<'_>, group: usize, number: u64) -> Option<String> {
    let mut pairs = timeline.configurations.windows(2);
    let pair = pairs.find(|pair| pair[1].number == number && pair[0].number + 1 == number)?;
    let installs = timeline.events.iter().filter_map(|event| {
        let EventKind::Sharded { did, .. } = &event.what else { return None };
        let ShardFact::Installed { shard, configuration, .. } = *did else { return None };
        Some((shard, configuration))
    });
    let installs: Vec<(usize, u64)> = installs.collect();
    let owner = |owners: &[u64], shard: usize| timeline.group_with_id(*owners.get(shard)?);
    let awaited = (0..pair[1].owners.len()).filter(|shard| {
        owner(pair[0].owners, *shard).is_some_and(|old| old != group)
            && owner(pair[1].owners, *shard) == Some(group)
            && !installs.contains(&(*shard, number))
    });
    let awaited: Vec<usize> = awaited.collect();
    (!installs.is_empty() && !awaited.is_empty()).then(|| viewer::words::shard_list(&awaited))
}

/// Returns the group's last request to the store, which shows the configuration that it waits for.
fn polling<'t>(timeline: &Timeline<'t>, group: usize) -> Option<Row<'t>> {
    let last = timeline.exchanges.iter().rfind(|exchange| {
        let sender = exchange.call.sender().and_then(|sender| timeline.group_of(sender.server));
        sender == Some(group) && timeline.is_store(exchange.to)
    })?;
    let who = last.sender(timeline);
    let text = sentence!("story-last-poll", who, request = last.request_text(timeline));
    Some(Row { event: last.sent, text })
}
