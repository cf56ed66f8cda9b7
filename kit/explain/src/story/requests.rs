//! The rows of a story for operations, and for the requests behind them.

use super::subject::Subject;
use super::timeline::{Exchange, Operation, Timeline};
use super::{MIN_FOLDED, Row, Weight, contents, folded, repeated};
use crate::{Sentence, sentence};
use std::collections::BTreeSet;
use std::time::Duration;
use trace::{Event, EventKind, Fact, Failure, Party};

/// A server that only says that it does not lead needs less time, even on an unreliable network.
const SLOW_ANSWER: Duration = Duration::from_millis(60);

/// A request that has been open for less time may be just the latest of many.
const LONG_OPEN: Duration = Duration::from_secs(1);

/// What is sent this often is a loop, and not a search for the leader.
const MIN_LOOP: usize = 50;

pub(super) fn rows<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut rows = operations(timeline, subject);
    let related = timeline.exchanges.iter().filter(|it| concerns(timeline, subject, it));
    let related = without_other_changes(timeline, subject, related.collect());
    let likeness = |it: &&Exchange<'t>| {
        let is_recent = it.event().number >= subject.since;
        let ends = (sender(timeline, it), timeline.group_of(it.to));
        (is_recent, ends, it.request, it.reply, it.failure.is_some())
    };
    let groups = folded(related.into_iter(), likeness);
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
        _ if timeline.is_store(exchange.to) => contents::has_configuration(exchange.request),
        Some(shard) => contents::may_concern_shard(exchange.request, shard),
        None => subject.key.is_none() && subject.waiting.is_none(),
    }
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

fn is_of_waiting_call(timeline: &Timeline, subject: &Subject, exchange: &Exchange) -> bool {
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

/// Returns `None` for requests that say nothing, such as the search for a leader.
fn weight(
    timeline: &Timeline,
    subject: &Subject,
    alike: &[&Exchange],
    is_late: bool,
) -> Option<Weight> {
    let first = alike[0];
    let last = alike[alike.len() - 1];
    let is_waiting = is_of_waiting_call(timeline, subject, first);
    let is_query = timeline.is_store(first.to) && !contents::has_configuration(first.request);
    let is_recent = last.sent.at + LONG_OPEN > timeline.end();
    if first.answered.is_none() && first.failure.is_none() {
        // A full file lacks some replies, but then the sender has gone on.
        let is_later = |it: &Exchange| {
            it.call.from == first.call.from
                && it.request == first.request
                && it.to == first.to
                && it.sent.number > last.sent.number
                && it.answered.is_some()
        };
        let is_open = !is_recent && !timeline.exchanges.iter().any(is_later);
        return is_open.then_some(if is_waiting { Weight::Failure } else { Weight::Change });
    }
    let lasts = last.sent.at >= first.sent.at + LONG_OPEN;
    if lasts && alike.len() >= if is_waiting && is_recent { MIN_FOLDED } else { MIN_LOOP } {
        // On an unreliable network, each loop loses some of its messages.
        let is_chance = matches!(first.failure, Some(Failure::RequestLost | Failure::ReplyLost));
        let is_main = is_recent && !(is_query && subject.key.is_some());
        return (!is_chance).then_some(if is_main { Weight::Failure } else { Weight::Routine });
    }
    weight_of_answer(timeline, subject, alike, is_late).filter(|_| !is_query)
}

fn weight_of_answer(
    timeline: &Timeline,
    subject: &Subject,
    alike: &[&Exchange],
    is_late: bool,
) -> Option<Weight> {
    let first = alike[0];
    let last = alike[alike.len() - 1];
    // A leader that has lost its place answers like a follower, but may have done the work.
    let is_quick = first.answered?.at < first.sent.at + SLOW_ANSWER;
    let operation =
        first.operation.map(|it| &timeline.operations[it]).filter(|it| it.key.is_some());
    let is_final = |it: &Operation| {
        it.returned.is_some()
            && it.last_exchange.is_some_and(|own| timeline.exchanges[own].call == last.call)
    };
    let is_from_follower = timeline.is_from_follower(first);
    // A clerk that returns after a follower's reply has given up.
    if is_from_follower && operation.is_some_and(is_final) {
        return Some(Weight::Trouble);
    }
    let is_blank = first.reply.is_none() && first.failure.is_none();
    if is_blank || is_quick && is_from_follower {
        return None;
    }
    if operation.is_some_and(|it| it.is_read() && it.returned.is_some()) {
        return None;
    }
    // On an unreliable network, most lost replies of controllers are harmless.
    let is_own = operation.is_some_and(|it| it.returned.is_some())
        || subject.shard.is_none() && timeline.is_store(first.to);
    if first.has_lost_reply() && is_own || is_late {
        return Some(Weight::Trouble);
    }
    // The row of an operation says it all, if that has succeeded in one attempt.
    let is_other_attempt = |it: &Exchange| {
        it.operation == first.operation
            && it.answered.is_some_and(|event| event.number != first.event().number)
            && !timeline.is_store(it.to)
            && !timeline.is_from_follower(it)
    };
    let Some(operation) = operation else { return Some(Weight::Change) };
    if operation.returned.is_none() {
        return Some(Weight::Routine);
    }
    let is_news = operation.says_done(None)
        || operation.says_done(Some(false))
        || timeline.exchanges.iter().any(is_other_attempt);
    is_news.then_some(Weight::Trouble)
}

/// Whether another controller has changed the configuration while a request was on its way.
fn is_overtaken(timeline: &Timeline, exchange: &Exchange) -> bool {
    let on_the_way = exchange.sent.number..exchange.event().number;
    let is_rivals = |other: &Exchange| {
        on_the_way.contains(&other.sent.number)
            && other.call.from != exchange.call.from
            && other.answered.is_some_and(|it| on_the_way.contains(&it.number))
            && contents::has_configuration(other.request)
    };
    timeline.configurations.iter().any(|it| on_the_way.contains(&it.event.number))
        && timeline.exchanges.iter().any(is_rivals)
}

fn sender(timeline: &Timeline, exchange: &Exchange) -> String {
    match exchange.call.sender() {
        Some(server) => timeline.name(server.server),
        None => viewer::words::sender(exchange.call, &timeline.trace.header),
    }
}
