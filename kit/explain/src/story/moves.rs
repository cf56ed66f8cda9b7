//! The moves of a story's shard: its owners, what groups report about it, and the requests that
//! carry it. A story without a shard gets all requests of controllers.

use super::exchange::{self, Exchange, Fate};
use super::subject::{Subject, shard_in};
use super::timeline::{Configuration, Timeline};
use super::waiting::LONG_WAIT;
use super::{Row, contents, folded};
use crate::sentence;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use trace::{Event, EventKind, ShardFact};

/// A move has this many steps: the shard is given up, installed, and deleted.
const STEPS_OF_MOVE: usize = 3;

/// Only the latest requests are compared with each other, because that takes quadratic time.
const MAX_COMPARED: usize = 200;

/// Returns the reports that a broken rule names.
pub(super) fn evidence<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let row = |event: &&'t Event| Some(Row::of_action(event, &timeline.name(event.what.server()?)));
    subject.reports.iter().rev().filter_map(row).collect()
}

pub(super) fn last_owner<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    Vec::from_iter(owners(timeline, subject).pop())
}

/// For each named operation, returns the last step of a move at the group that it asked last. For a
/// write, also returns the next one.
pub(super) fn around_answers<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let steps = steps(timeline, subject);
    let mut rows = Vec::new();
    for position in &subject.operations {
        let operation = &timeline.operations[*position];
        let answer = match subject.waiting {
            Some(_) => timeline.last_attempt(operation).filter(|_| operation.returned.is_none()),
            None => timeline.answer(operation),
        };
        let Some(answer) = answer else { continue };
        let group = |row: &Row| timeline.group_of(row.event.what.server()?);
        let mut own = steps.iter().filter(|row| group(row) == timeline.group_of(answer.to));
        let is_earlier = |row: &&Row| row.event.number < answer.event().number;
        rows.extend(own.clone().rfind(is_earlier).cloned());
        rows.extend(own.find(|row| !is_earlier(row) && !operation.is_read()).cloned());
    }
    rows
}

/// Returns the shard's last steps at the group that a waiting client asks, the latest first. They
/// have made the state in which that group refuses.
pub(super) fn at_asked_group<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let Some(group) = subject.asked_group(timeline) else { return Vec::new() };
    let is_there = |row: &Row| row.is_at(timeline, group);
    steps(timeline, subject).into_iter().rev().filter(is_there).take(STEPS_OF_MOVE).collect()
}

/// Returns what groups have reported about the shard, or else the requests that they have acted on.
fn steps<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut steps = reports(timeline, subject.shard);
    if steps.is_empty() {
        let requests = requests(timeline, subject.shard);
        let done = requests.iter().filter(|alike| !timeline.is_from_follower(alike[0]));
        steps.extend(done.map(|alike| exchange::row(timeline, alike)));
    }
    steps
}

/// Returns the last requests of controllers, if the story is about a change and not about a shard.
pub(super) fn last_of_controllers<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
) -> Vec<Row<'t>> {
    if subject.shard.is_some() { Vec::new() } else { last_move(timeline, subject) }
}

pub(super) fn last_move<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let requests = requests(timeline, subject.shard);
    let is_step =
        |alike: &&Vec<&Exchange>| subject.shard.is_none() || !timeline.is_store(alike[0].to);
    let requests = requests.iter().rev().filter(is_step).take(STEPS_OF_MOVE);
    let reports = reports(timeline, subject.shard).into_iter().rev().take(STEPS_OF_MOVE);
    reports.chain(requests.map(|alike| exchange::row(timeline, alike))).collect()
}

/// Returns what groups have reported about the move of a shard in this configuration.
pub(super) fn steps_in<'t>(timeline: &Timeline<'t>, shard: usize, number: u64) -> Vec<Row<'t>> {
    let is_own = |row: &Row| match row.event.what {
        EventKind::Sharded {
            did:
                ShardFact::GaveUp { configuration, .. }
                | ShardFact::Installed { configuration, .. }
                | ShardFact::Deleted { configuration, .. },
            ..
        } => configuration == number,
        _ => false,
    };
    reports(timeline, Some(shard)).into_iter().filter(is_own).collect()
}

/// Returns all of the moves since the last good state, the latest first.
pub(super) fn earlier_moves<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut rows = owners(timeline, subject);
    rows.extend(reports(timeline, subject.shard));
    rows.extend(
        requests(timeline, subject.shard).iter().map(|alike| exchange::row(timeline, alike)),
    );
    rows.retain(|row| row.event.number >= subject.since);
    course::sorted::sort_by_key(&mut rows, |row| Reverse(row.event.number));
    rows
}

/// Returns the last request that was late, and the last one whose lost reply differs from the reply
/// to its repetition.
pub(super) fn irregular_requests<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
) -> Vec<Row<'t>> {
    let mut requests = requests(timeline, subject.shard);
    requests.retain(|alike| alike[0].event().number >= subject.since);
    let mut rows = Vec::new();
    if let Some(late) = requests.iter().rfind(|alike| is_late(timeline, alike[0])) {
        let Row { event, text } = exchange::row(timeline, late);
        rows.push(Row { event, text: sentence!("story-late", row = text, sent = late[0].sent.at) });
    }
    requests.retain(|alike| subject.shard.is_none() || !timeline.is_store(alike[0].to));
    requests.retain(|alike| !timeline.is_from_follower(alike[0]));
    let mut lost = requests.iter().rev().filter(|alike| alike[0].fate() == Fate::ReplyLost);
    let pair = lost.find_map(|lost| {
        let again = requests.iter().find(|again| has_other_reply(lost[0], again[0]))?;
        Some([lost, again])
    });
    rows.extend(pair.into_iter().flatten().map(|alike| exchange::row(timeline, alike)));
    rows
}

fn has_other_reply(lost: &Exchange<'_>, again: &Exchange<'_>) -> bool {
    again.fate() == Fate::Answered
        && again.sent.number > lost.sent.number
        && again.request == lost.request
        && again.reply != lost.reply
}

/// Whether two configurations have appeared while the request was on its way, or one that another
/// controller has stored.
fn is_late(timeline: &Timeline<'_>, exchange: &Exchange<'_>) -> bool {
    let Some(arrived) = exchange.arrived else { return false };
    let on_the_way = exchange.sent.number..arrived.number;
    let is_rivals = |other: &Exchange| {
        on_the_way.contains(&other.sent.number)
            && other.call.from != exchange.call.from
            && other.answered.is_some_and(|answered| on_the_way.contains(&answered.number))
            && contents::configuration_in(other.request).is_some()
    };
    let configurations = timeline.configurations.iter();
    match configurations.filter(|new| on_the_way.contains(&new.event.number)).count() {
        0 => false,
        1 => timeline.exchanges.iter().any(is_rivals),
        _ => true,
    }
}

fn owners<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let pairs = timeline.configurations.windows(2);
    pairs.filter_map(|pair| new_owner(timeline, &pair[0], &pair[1], subject.shard?)).collect()
}

/// Says so if a shard has different owners in two configurations.
pub(super) fn new_owner<'t>(
    timeline: &Timeline<'t>,
    earlier: &Configuration<'t>,
    later: &Configuration<'t>,
    shard: usize,
) -> Option<Row<'t>> {
    let old = *earlier.owners.get(shard)?;
    let new = *later.owners.get(shard)?;
    let name = |id| match timeline.group_with_id(id) {
        Some(group) => sentence!("verbatim", text = &timeline.groups[group].0),
        None => sentence!("story-no-group"),
    };
    let number = later.number;
    // The configurations between these two may be unknown.
    let before = earlier.number;
    let text =
        sentence!("story-new-owner", shard, number, owner = name(new), before, old = name(old));
    (new != old).then_some(Row { event: later.event, text })
}

/// Lists what groups report about the shard. Each server reports it, and again after a restart.
fn reports<'t>(timeline: &Timeline<'t>, shard: Option<usize>) -> Vec<Row<'t>> {
    let reports = timeline.events.iter().filter_map(|event| {
        let EventKind::Sharded { server, did } = &event.what else { return None };
        let is_move = shard_in(event)? == shard? && !matches!(did, ShardFact::Wrote { .. });
        is_move.then(|| Row::of_action(event, &timeline.group_name(server.server)))
    });
    let mut rows: Vec<Row<'t>> = Vec::new();
    for report in reports {
        if rows.iter().all(|known| known.text != report.text) {
            rows.push(report);
        }
    }
    rows
}

/// Returns the latest requests that may move the shard or store a configuration, in groups of equal
/// ones.
pub(super) fn requests<'e, 't>(
    timeline: &'e Timeline<'t>,
    shard: Option<usize>,
) -> Vec<Vec<&'e Exchange<'t>>> {
    // A request that has reached only followers is more than the search for a leader.
    let effective = timeline.exchanges.iter().filter(|it| it.may_have_effect(timeline));
    let step = |exchange: &Exchange<'t>| (timeline.group_of(exchange.to), exchange.request);
    let effective: BTreeSet<_> = effective.map(step).collect();
    let misses_leader = |exchange: &Exchange<'t>| {
        exchange.fate() != Fate::OnItsWay && !effective.contains(&step(exchange))
    };
    let is_candidate = |exchange: &&Exchange<'t>| {
        let is_held = exchange.fate() == Fate::OnItsWay
            && exchange.sent.at + LONG_WAIT <= timeline.end()
            && exchange.sent.at >= timeline.complete_since;
        let is_query = timeline.is_store(exchange.to)
            && contents::configuration_in(exchange.request).is_none();
        timeline.is_sharded()
            && !is_query
            && !exchange.is_for_key(timeline)
            && (is_held || misses_leader(exchange) || exchange.may_have_effect(timeline))
    };
    let mut groups = folded(timeline.exchanges.iter().filter(is_candidate), |exchange| {
        let ends = (exchange.sender(timeline), timeline.group_of(exchange.to));
        // The attempts of a request that has missed the leader share a row, however they ended.
        let outcome = (!misses_leader(exchange))
            .then(|| (exchange.reply, exchange.fate(), is_late(timeline, exchange)));
        (ends, exchange.request, outcome)
    });
    groups.retain(|alike| {
        let concerns = |shard| contents::may_concern_shard(alike[0].request, shard);
        timeline.is_store(alike[0].to) || shard.is_none_or(concerns)
    });
    course::sorted::sort_by_key(&mut groups, |alike| alike[0].event().number);
    groups.split_off(groups.len().saturating_sub(MAX_COMPARED))
}
