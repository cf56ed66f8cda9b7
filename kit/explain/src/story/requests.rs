//! The rows of a story for operations, and for the requests behind them.

use super::subject::Subject;
use super::timeline::{Exchange, Operation, Timeline};
use super::weights::{is_overtaken, weight};
use super::{Row, Weight, contents, folded, repeated};
use crate::{Sentence, sentence};
use std::collections::BTreeSet;
use trace::{Event, EventKind, Fact, Failure, Party};

/// Retries that all differ do not fold, and each takes time to weigh. So many count at either end.
const MAX_WEIGHED: usize = 200;

pub(super) fn rows<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut rows = operations(timeline, subject);
    let related = timeline.exchanges.iter().filter(|it| concerns(timeline, subject, it));
    let related = without_other_changes(timeline, subject, related.collect());
    let likeness = |it: &&Exchange<'t>| {
        let is_recent = it.event().number >= subject.since;
        let ends = (sender(timeline, it), timeline.group_of(it.to));
        (is_recent, ends, it.request, it.reply, it.failure.is_some())
    };
    let mut groups = folded(related.into_iter(), likeness);
    course::sorted::sort_by_key(&mut groups, |alike| alike[0].event().number);
    if groups.len() > 2 * MAX_WEIGHED {
        groups.drain(MAX_WEIGHED..groups.len() - MAX_WEIGHED);
    }
    rows.extend(groups.iter().filter_map(|alike| exchange_row(timeline, subject, alike)));
    rows
}

fn operations<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let all = timeline.operations.iter().enumerate();
    let related = all.filter(|(_, it)| it.key.is_some() && it.key == subject.key);
    let related = related.filter(|(_, it)| it.returned.is_some());
    // Clients that wait for a lock all see the same.
    let likeness = |(position, it): &(usize, &Operation<'t>)| {
        let is_named = subject.operations.contains(position) && !subject.is_lock;
        (is_named.then_some(*position), it.called.number >= subject.since, it.text, it.result)
    };
    let row = |alike: &Vec<(usize, &Operation<'t>)>| {
        let (_, first) = alike[0];
        let is_named = alike.iter().any(|(position, _)| subject.operations.contains(position));
        let weight = match first.says_done(Some(true)) || first.says_done(None) {
            _ if is_named => Weight::Failure,
            true => Weight::Change,
            false => Weight::Routine,
        };
        let who = match alike.iter().all(|(_, it)| it.client == first.client) {
            true => sentence!("story-client", client = first.client),
            false => sentence!("story-clients"),
        };
        let text = repeated(operation_text(timeline, first, who, is_named), alike.len());
        Row { event: first.returned.unwrap_or(first.called), weight, text }
    };
    folded(related, likeness).iter().map(row).collect()
}

fn operation_text(timeline: &Timeline, it: &Operation, who: Sentence, is_named: bool) -> Sentence {
    let mut what = contents::shortened(it.text, None);
    if !it.result.is_empty() {
        what += &format!(" -> {}", contents::shortened(it.result, None));
    }
    let last = it.last_exchange.map(|last| &timeline.exchanges[last]);
    let Some(last) =
        last.filter(|last| timeline.trace.header.servers > 1 && last.answered.is_some())
    else {
        return sentence!("story-does", who, what);
    };
    let row = sentence!("story-does-at", who, server = timeline.name(last.to), what);
    match is_named && lacks_round(timeline, last) == Some(true) {
        true => sentence!("story-without-round", row),
        false => row,
    }
}

/// Whether a server has answered although no peer has accepted anything from it since the request.
/// `None` if the events cannot tell.
fn lacks_round(timeline: &Timeline, exchange: &Exchange) -> Option<bool> {
    let position = |event: &Event| timeline.events.partition_point(|it| it.number < event.number);
    let during = timeline.events.get(position(exchange.sent)..=position(exchange.answered?))?;
    let is_accepted = |event: &Event| {
        matches!(event.what, EventKind::Delivered { fact: Some(Fact::Appended { .. }), .. })
            && event.what.server() == Some(exchange.to)
    };
    let is_known =
        viewer::gaps::complete_from(during) == 0 && timeline.events.iter().any(is_accepted);
    is_known.then(|| !during.iter().any(is_accepted))
}

fn concerns(timeline: &Timeline, subject: &Subject, exchange: &Exchange) -> bool {
    let operation = exchange.operation.filter(|it| timeline.operations[*it].key.is_some());
    let is_waiting = is_of_waiting_call(timeline, subject, exchange);
    if let Some(operation) = operation {
        let is_wrong = subject.waiting.is_none() && subject.operations.contains(&operation);
        return is_waiting || is_wrong && !timeline.is_store(exchange.to);
    }
    match subject.shard {
        _ if is_waiting => true,
        _ if timeline.is_store(exchange.to) => {
            contents::has_configuration(exchange.request)
                || is_of_refusing_group(timeline, subject, exchange) == Some(true)
        }
        Some(shard) => contents::may_concern_shard(exchange.request, shard),
        None => subject.key.is_none() && subject.waiting.is_none(),
    }
}

/// Whether a request comes from the group that a waiting client has asked last. That group may be
/// polling for a configuration.
fn is_of_refusing_group(
    timeline: &Timeline,
    subject: &Subject,
    exchange: &Exchange,
) -> Option<bool> {
    let stuck = &timeline.operations[*subject.waiting.and(subject.operations.last())?];
    let asked = timeline.exchanges[stuck.last_exchange?].to;
    Some(timeline.group_of(exchange.call.sender()?.server) == timeline.group_of(asked))
}

/// Leaves out the writes of configurations that neither move the story's shard, nor appear in any
/// request about it.
fn without_other_changes<'e, 't>(
    timeline: &Timeline,
    subject: &Subject,
    mut related: Vec<&'e Exchange<'t>>,
) -> Vec<&'e Exchange<'t>> {
    let Some(shard) = subject.shard else { return related };
    let is_move = |it: &&&Exchange| {
        !timeline.is_store(it.to)
            && it.operation.is_none_or(|it| timeline.operations[it].key.is_none())
    };
    let moves = related.iter().filter(is_move);
    let named: BTreeSet<usize> =
        moves.flat_map(|it| contents::numbers(it.request).take(2)).collect();
    let owner = |number: usize| {
        timeline.configurations.iter().find(|it| it.number == number as u64)?.owners.get(shard)
    };
    let stays =
        |number: usize| number < 2 || owner(number).is_some() && owner(number) == owner(number - 1);
    related.retain(|it| {
        contents::configuration_in(it.request)
            .is_none_or(|number| named.contains(&number) || !stays(number))
    });
    related
}

pub(super) fn is_of_waiting_call(
    timeline: &Timeline,
    subject: &Subject,
    exchange: &Exchange,
) -> bool {
    subject.waiting.is_some_and(|client| exchange.call.from == Some(Party::Client(client)))
        && exchange.operation.is_none_or(|it| timeline.operations[it].returned.is_none())
}

fn exchange_row<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
    alike: &[&Exchange<'t>],
) -> Option<Row<'t>> {
    let first = alike[0];
    let is_late = alike.len() == 1 && is_overtaken(timeline, first);
    let weight = weight(timeline, subject, alike, is_late)?;
    let request = contents::shortened(first.request, subject.shard);
    let reply = contents::shortened(first.reply.unwrap_or(".."), None);
    let what = match (first.answered, first.failure) {
        (Some(_), None) => sentence!("story-answered", request, reply),
        (Some(_), Some(_)) => sentence!("story-reply-lost", request, reply),
        (None, Some(Failure::Unreachable)) => sentence!("story-unreachable", request),
        (None, Some(_)) => sentence!("story-no-reply", request),
        (None, None) if first.has_arrived => sentence!("story-open", request),
        (None, None) => sentence!("story-held", request),
    };
    let mut servers: Vec<usize> = alike.iter().map(|it| it.to).collect();
    course::sorted::sort(&mut servers);
    servers.dedup();
    let mut names: Vec<String> = servers.into_iter().map(|it| timeline.name(it)).collect();
    names.dedup();
    let who = sender(timeline, first);
    let mut row = sentence!("story-does-at", who, server = names.join(" "), what);
    if is_late {
        row = sentence!("story-late", row, sent = first.sent.at);
    }
    Some(Row { event: first.event(), weight, text: repeated(row, alike.len()) })
}

fn sender(timeline: &Timeline, exchange: &Exchange) -> String {
    match exchange.call.sender() {
        Some(server) => timeline.name(server.server),
        None => viewer::words::sender(exchange.call, &timeline.trace.header),
    }
}
