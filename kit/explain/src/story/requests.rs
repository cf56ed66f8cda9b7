//! The rows of a story for operations, and for the requests behind them.

use super::subject::Subject;
use super::timeline::{Exchange, Operation, Timeline};
use super::{MIN_FOLDED, Row, Weight, folded, repeated, short};
use crate::{Sentence, sentence};
use std::time::Duration;
use trace::{Event, EventKind, Fact, Failure, Party};
use viewer::mentions;

/// A server that only says that it does not lead needs less time, even on an unreliable network.
const SLOW_ANSWER: Duration = Duration::from_millis(60);

/// A request that has been open for less time may be just the latest of many.
const LONG_OPEN: Duration = Duration::from_secs(1);

/// What is sent this often is a loop, and not a search for the leader.
const MIN_LOOP: usize = 50;

const OPERATION_CHARS: usize = 60;

pub(super) fn rows<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let mut rows = operations(timeline, subject);
    let related = timeline.exchanges.iter().filter(|it| concerns(timeline, subject, it));
    let likeness = |it: &&Exchange<'t>| {
        let is_recent = it.event().number >= subject.since;
        let ends = (sender(timeline, it), timeline.group_of(it.to));
        (is_recent, ends, it.request, it.reply, it.failure.is_some())
    };
    let groups = folded(related, likeness);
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
        let is_refused = first.result == "Version";
        let weight = match first.is_read() || is_refused || first.result.is_empty() {
            _ if is_named => Weight::Failure,
            true => Weight::Routine,
            false => Weight::Change,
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
    let what = it.text.replacen(&format!(" {}", it.key.unwrap_or_default()), "", 1);
    let mut what = short::cut(&what, OPERATION_CHARS);
    if !it.result.is_empty() {
        what += &format!(" -> {}", short::cut(it.result, OPERATION_CHARS));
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
        return is_waiting
            || subject.operations.contains(&operation) && !timeline.is_store(exchange.to);
    }
    match subject.shard {
        _ if is_waiting => true,
        _ if timeline.is_store(exchange.to) => short::has_configuration(exchange.request),
        Some(shard) => mentions::may_concern_shard(exchange.request, shard),
        None => subject.key.is_none() && subject.waiting.is_none(),
    }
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
    let request = short::contents(first.request, subject.shard);
    let reply = short::contents(first.reply.unwrap_or(".."), None);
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
    let is_query = timeline.is_store(first.to) && !short::has_configuration(first.request);
    let is_recent = last.sent.at + LONG_OPEN > timeline.end();
    if first.answered.is_none() && first.failure.is_none() {
        return (!is_recent).then_some(if is_waiting { Weight::Failure } else { Weight::Change });
    }
    let lasts = last.sent.at >= first.sent.at + LONG_OPEN;
    if lasts && alike.len() >= if is_waiting && is_recent { MIN_FOLDED } else { MIN_LOOP } {
        // On an unreliable network, each loop loses some of its messages.
        let is_chance = matches!(first.failure, Some(Failure::RequestLost | Failure::ReplyLost));
        let is_main = is_recent && !(is_query && subject.key.is_some());
        return (!is_chance).then_some(if is_main { Weight::Failure } else { Weight::Routine });
    }
    let is_quick = first.answered?.at < first.sent.at + SLOW_ANSWER;
    if is_query || is_quick && is_refusal_of_follower(timeline, first) {
        return None;
    }
    let operation =
        first.operation.map(|it| &timeline.operations[it]).filter(|it| it.key.is_some());
    if operation.is_some_and(|it| it.is_read() && it.returned.is_some()) {
        return None;
    }
    if first.has_lost_reply() || is_late {
        return Some(Weight::Trouble);
    }
    // The row of an operation with one attempt says it all.
    let is_other_attempt = |it: &Exchange| {
        it.operation == first.operation
            && it.call.number != first.call.number
            && !timeline.is_store(it.to)
            && (it.has_lost_reply() || it.answered.is_some() && !it.is_redirected)
    };
    let is_news = operation.is_none()
        || is_waiting
        || !is_quick && first.is_redirected
        || timeline.exchanges.iter().any(is_other_attempt);
    is_news.then_some(Weight::Change)
}

/// Whether a reply is the one after which senders ask another server. The kit does not know a
/// student's replies, but it sees what senders do with them.
fn is_refusal_of_follower(timeline: &Timeline, exchange: &Exchange) -> bool {
    match exchange.failure {
        None => exchange.is_redirected,
        Some(_) => {
            let is_alike = |it: &&Exchange| it.failure.is_none() && it.reply == exchange.reply;
            timeline.exchanges.iter().find(is_alike).is_some_and(|it| it.is_redirected)
        }
    }
}

/// Whether the configuration has changed while a request was on its way.
fn is_overtaken(timeline: &Timeline, exchange: &Exchange) -> bool {
    let on_the_way = exchange.sent.number..exchange.event().number;
    timeline.configurations.iter().any(|it| on_the_way.contains(&it.event.number))
}

fn sender(timeline: &Timeline, exchange: &Exchange) -> String {
    match exchange.call.sender() {
        Some(server) => timeline.name(server.server),
        None => viewer::words::sender(exchange.call, &timeline.trace.header),
    }
}
