//! The rows for what has happened around a story's subject: the test's steps, and the restarts,
//! snapshots and leaders of the servers that were involved.

use super::exchange::Fate;
use super::subject::Subject;
use super::timeline::Timeline;
use super::{Row, contents};
use crate::sentence;
use course::{SortedMap, SortedSet, StepKind};
use std::time::Duration;
use trace::{About, Event, EventKind, Fact, LockStep, Party};

const STEP_CHARS: usize = 130;

/// Enough for two clients that hold a lock, and the release before.
const MAX_LOCK_STEPS: usize = 3;

/// Servers that restart within this time share a row.
const TOGETHER: Duration = Duration::from_millis(20);

pub(super) fn lock_steps<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let is_of_lock = |event: &&Event| match event.what.about() {
        Some(About::Lock { key, step, .. }) => subject.key == Some(key) && *step != LockStep::Asks,
        _ => false,
    };
    timeline.events.iter().rev().filter(is_of_lock).filter_map(step).take(MAX_LOCK_STEPS).collect()
}

/// Returns the latest leader, and any partition, at the end of each named operation.
pub(super) fn leaders_and_partitions<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
) -> Vec<Row<'t>> {
    let mut rows = Vec::new();
    for position in subject.operations.iter().rev().filter(|_| !timeline.is_sharded()) {
        let end = timeline.operations[*position].returned.map_or(u64::MAX, |event| event.number);
        let election = timeline.elections.iter().rfind(|(event, _)| event.number < end);
        // A run's only leader is no news.
        let election = election.filter(|_| timeline.elections.len() > 1);
        rows.extend(election.and_then(|&(event, term)| {
            let server = timeline.name(event.what.server()?);
            Some(Row { event, text: sentence!("story-leads", server, term) })
        }));
        let kind = viewer::steps::kind;
        // A call that never returns has usually outlasted the partition in which it began.
        let end = timeline.operations[*position].event().number;
        let change = timeline.between(0, end).iter().rfind(|event| {
            matches!(kind(event), Some(StepKind::Partition | StepKind::NetworkRestored))
        });
        rows.extend(change.filter(|event| kind(event) == Some(StepKind::Partition)).and_then(step));
    }
    rows
}

fn step(event: &Event) -> Option<Row<'_>> {
    let EventKind::Step { text, .. } = &event.what else { return None };
    Some(Row { event, text: sentence!("verbatim", text = contents::cut(text, STEP_CHARS)) })
}

/// Returns how the involved servers have got their states: the last restart and the last snapshot
/// from a leader, and the first ones since the last good state. Also returns a group that is down.
pub(super) fn fates<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let servers = involved_servers(timeline, subject);
    let mut down = groups_down(timeline, &servers);
    // Many groups may have left by now. The one that was called last matters most.
    course::sorted::sort_by_key(&mut down, |row| {
        let group = row.event.what.server().and_then(|server| timeline.group_of(server));
        timeline.exchanges.iter().rposition(|exchange| timeline.group_of(exchange.to) == group)
    });
    let mut rows = Vec::from_iter(down.pop());
    for mut all in [restarts(timeline, &servers), snapshots(timeline, &servers)] {
        rows.extend(all.pop());
        rows.extend(all.into_iter().find(|row| row.event.number >= subject.since));
    }
    rows
}

/// Returns the first of the [`fates`] that is about the group that a waiting client asks.
pub(super) fn fate_of_asked_group<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
) -> Vec<Row<'t>> {
    let Some(group) = subject.asked_group(timeline) else { return Vec::new() };
    Vec::from_iter(fates(timeline, subject).into_iter().find(|row| row.is_at(timeline, group)))
}

/// Returns the servers that have given the wrong answer or report, or that a waiting client asks.
/// After a move, the shard's state comes from its earlier owners, too.
fn involved_servers(timeline: &Timeline<'_>, subject: &Subject<'_>) -> SortedSet<usize> {
    let mut servers: SortedSet<usize> =
        subject.reports.iter().filter_map(|event| event.what.server()).collect();
    let named = subject.operations.iter().map(|position| &timeline.operations[*position]);
    let answers = named.filter_map(|operation| timeline.answer(operation));
    servers.extend(answers.rev().take(1).map(|answer| answer.to));
    let recent = timeline.exchanges.iter().filter(|exchange| {
        exchange.sent.number >= subject.since && !timeline.is_store(exchange.to)
    });
    for exchange in recent.filter(|_| subject.reports.is_empty()) {
        let is_awaited = subject.waiting.map(Party::Client) == exchange.call.from
            && exchange.operation.is_none_or(|own| timeline.operations[own].returned.is_none())
            && (exchange.may_have_effect(timeline) || exchange.fate() == Fate::Unreachable);
        let concerns = |shard| contents::may_concern_shard(exchange.request, shard);
        let is_move = !exchange.is_for_key(timeline);
        let is_new = exchange.is_to_leader && !servers.contains(&exchange.to);
        if is_awaited || is_move && is_new && subject.shard.is_some_and(concerns) {
            servers.insert(exchange.to);
        }
    }
    servers
}

pub(super) fn restarts<'t>(timeline: &Timeline<'t>, servers: &SortedSet<usize>) -> Vec<Row<'t>> {
    let mut with_snapshot = SortedSet::new();
    let mut down = SortedSet::new();
    let mut restarts = Vec::new();
    for event in timeline.events {
        let Some(server) = event.what.server().filter(|own| servers.contains(own)) else {
            continue;
        };
        match event.what {
            EventKind::Saved { .. } if down.contains(&server) => {}
            EventKind::Saved { snapshot_bytes: 0, .. } => _ = with_snapshot.remove(&server),
            EventKind::Saved { .. } => _ = with_snapshot.insert(server),
            EventKind::Crashed { .. } => _ = down.insert(server),
            EventKind::Started { .. } if down.contains(&server) => {
                down.remove(&server);
                restarts.push(Restart {
                    event,
                    server,
                    has_snapshot: with_snapshot.contains(&server),
                });
            }
            _ => {}
        }
    }
    let together = restarts.chunk_by(|one, next| {
        one.has_snapshot == next.has_snapshot && next.event.at < one.event.at + TOGETHER
    });
    together.map(|restarts| describe_restarts(timeline, restarts)).collect()
}

struct Restart<'t> {
    event: &'t Event,
    server: usize,
    has_snapshot: bool,
}

fn describe_restarts<'t>(timeline: &Timeline<'t>, restarts: &[Restart<'t>]) -> Row<'t> {
    let servers = timeline.names(restarts.iter().map(|restart| restart.server).collect());
    let text = if restarts[0].has_snapshot {
        sentence!("story-restored", servers)
    } else {
        sentence!("story-restart", servers)
    };
    Row { event: restarts[0].event, text }
}

fn snapshots<'t>(timeline: &Timeline<'t>, servers: &SortedSet<usize>) -> Vec<Row<'t>> {
    let is_own = |event: &&Event| event.what.server().is_some_and(|own| servers.contains(&own));
    let own = timeline.events.iter().filter(is_own);
    own.filter_map(|event| Some(snapshot(timeline, event)?.1)).collect()
}

/// If a server has handled a leader's snapshot in this event, returns its last index and its row.
pub(super) fn snapshot<'t>(timeline: &Timeline<'t>, event: &'t Event) -> Option<(u64, Row<'t>)> {
    let EventKind::Answered { call, by, .. } = &event.what else { return None };
    let Some(Fact::InstallSnapshot { last_index: index, .. }) = call.fact else { return None };
    let text = sentence!("story-snapshot", server = timeline.name(by.server), index);
    Some((index, Row { event, text }))
}

pub(super) fn groups_down<'t>(
    timeline: &Timeline<'t>,
    involved: &SortedSet<usize>,
) -> Vec<Row<'t>> {
    let end = viewer::steps::teardown(timeline.trace, timeline.events.len());
    let mut down = SortedMap::new();
    for event in &timeline.events[..end.unwrap_or(timeline.events.len())] {
        match event.what {
            EventKind::Crashed { server } => _ = down.insert(server.server, event),
            EventKind::Started { server } => _ = down.remove(&server.server),
            _ => {}
        }
    }
    let rows = timeline.groups.iter().filter_map(|(_, servers)| {
        servers.clone().find(|server| involved.contains(server))?;
        let crashes: Option<Vec<_>> = servers.clone().map(|server| down.get(&server)).collect();
        let event = *crashes?.into_iter().max_by_key(|crash| crash.number)?;
        let servers = timeline.names(servers.clone().collect());
        Some(Row { event, text: sentence!("story-down", servers) })
    });
    rows.collect()
}
