//! The rows of a story for what has happened around its subject: changes of owner, the test's
//! steps, and the restarts, snapshots and leaders of the groups that have served it.

use super::subject::{Subject, shard_in};
use super::timeline::Timeline;
use super::{Row, Weight, contents};
use crate::{Sentence, sentence};
use course::{SortedMap, SortedSet, StepKind};
use trace::{About, Event, EventKind, Fact, LockStep, Party, ShardFact};
use viewer::words;

const STEP_CHARS: usize = 130;

/// What has happened to servers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    Restart,
    RestartFromSnapshot,
    Snapshot,
    /// The whole group is down at the failure.
    Down,
}

pub(super) fn rows<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut rows = owners(timeline, subject);
    rows.extend(shard_actions(timeline, subject));
    rows.extend(timeline.events.iter().filter_map(|event| step(timeline, subject, event)));
    for group in involved_groups(timeline, subject) {
        rows.extend(fates(timeline, subject, group));
    }
    rows
}

fn owners<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let rows = timeline.configurations.windows(2).filter_map(|pair| {
        let old = *pair[0].owners.get(subject.shard?)?;
        let new = *pair[1].owners.get(subject.shard?)?;
        let owner = &timeline.groups[timeline.group_with_id(new).filter(|_| new != old)?].0;
        let text = sentence!("story-new-owner", number = pair[1].number, owner);
        Some(Row { event: pair[1].event, weight: Weight::Change, text })
    });
    rows.collect()
}

/// Lists what groups report about the shard. Each server reports it, and again after a restart.
fn shard_actions<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let evidence = viewer::evidence::of(timeline.events);
    let mut known = SortedSet::new();
    let mut rows = Vec::new();
    for event in
        timeline.events.iter().filter(|it| subject.shard.is_some() && shard_in(it) == subject.shard)
    {
        let EventKind::Sharded { server, did } = &event.what else { continue };
        let is_evidence = evidence.contains(&event.number);
        if matches!(did, ShardFact::Wrote { .. }) && !is_evidence {
            continue;
        }
        let text = format!("{} {}", timeline.name(server.server), words::action_text(&event.what));
        if known.insert(text.clone()) || is_evidence {
            let weight = if is_evidence { Weight::Failure } else { Weight::Change };
            rows.push(Row { event, weight, text: sentence!("verbatim", text) });
        }
    }
    rows
}

fn step<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>, event: &'t Event) -> Option<Row<'t>> {
    let is_of_lock = || match timeline.trace.about.get(&event.number) {
        Some(About::Lock { key, step, .. }) => subject.key == Some(key) && *step != LockStep::Asks,
        _ => false,
    };
    let is_partition = viewer::steps::kind(timeline.trace, event) == Some(StepKind::Partition);
    let text = match &event.what {
        EventKind::Step { text } if is_of_lock() || is_partition && !timeline.is_sharded() => {
            contents::cut(text, STEP_CHARS)
        }
        EventKind::Said { server, leads: true, .. } if !timeline.is_sharded() => {
            format!("{} {}", timeline.name(server.server), words::action_text(&event.what))
        }
        _ => return None,
    };
    Some(Row { event, weight: Weight::Change, text: sentence!("verbatim", text) })
}

/// Returns the groups that the failed calls have asked, and those that have owned the shard since.
fn involved_groups(timeline: &Timeline<'_>, subject: &Subject<'_>) -> SortedSet<usize> {
    let asked = timeline.exchanges.iter().filter(|it| match subject.key {
        Some(_) => it.operation.is_some_and(|it| subject.operations.contains(&it)),
        None if subject.shard.is_some() => false,
        None => subject.waiting.is_none_or(|client| it.call.from == Some(Party::Client(client))),
    });
    let asked = asked.filter(|it| it.sent.number >= subject.since && !timeline.is_store(it.to));
    let earlier = timeline.configurations.partition_point(|it| it.event.number < subject.since);
    let configurations = timeline.configurations[earlier.saturating_sub(1)..].iter();
    let owners =
        configurations.filter_map(|it| timeline.group_with_id(*it.owners.get(subject.shard?)?));
    asked.filter_map(|it| timeline.group_of(it.to)).chain(owners).collect()
}

/// Returns one row for each fate of a group's servers before the last good state, and one since.
fn fates<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>, group: usize) -> Vec<Row<'t>> {
    let servers = &timeline.groups[group].1;
    let end = viewer::steps::teardown(timeline.trace, timeline.events.len());
    let mut fates: SortedMap<(bool, Fate), Vec<&Event>> = SortedMap::new();
    let mut with_snapshot = SortedSet::new();
    let mut down = SortedMap::new();
    for event in &timeline.events[..end.unwrap_or(timeline.events.len())] {
        let Some(server) = event.what.server().filter(|it| servers.contains(it)) else { continue };
        let mut add =
            |fate| fates.entry((event.number >= subject.since, fate)).or_default().push(event);
        match &event.what {
            EventKind::Saved { snapshot_bytes: 1.., .. } => _ = with_snapshot.insert(server),
            EventKind::Crashed { .. } => _ = down.insert(server, event),
            EventKind::Started { .. } if down.remove(&server).is_some() => {
                add(if with_snapshot.contains(&server) {
                    Fate::RestartFromSnapshot
                } else {
                    Fate::Restart
                });
            }
            EventKind::Answered { fact: Some(Fact::Installed { .. }), .. } => add(Fate::Snapshot),
            _ => {}
        }
    }
    if down.len() == servers.len() {
        fates.insert((true, Fate::Down), down.into_values().collect());
    }
    let row = |((_, fate), events): ((bool, Fate), Vec<&'t Event>)| {
        let numbers: SortedSet<usize> = events.iter().filter_map(|it| it.what.server()).collect();
        let (weight, text) = describe(fate, crate::clues::names(numbers, &timeline.trace.header));
        Some(Row { event: events.into_iter().max_by_key(|event| event.number)?, weight, text })
    };
    fates.into_iter().filter_map(row).collect()
}

fn describe(fate: Fate, servers: String) -> (Weight, Sentence) {
    match fate {
        Fate::Restart => (Weight::Trouble, sentence!("story-restart", servers)),
        Fate::RestartFromSnapshot => (Weight::Trouble, sentence!("story-restored", servers)),
        Fate::Snapshot => (Weight::Routine, sentence!("story-snapshot", servers)),
        Fate::Down => (Weight::Trouble, sentence!("story-down", servers)),
    }
}
