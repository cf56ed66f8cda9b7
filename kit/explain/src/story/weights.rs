//! How much a request and its reply add to a story.

use super::requests::is_of_waiting_call;
use super::subject::Subject;
use super::timeline::{Exchange, Operation, Timeline};
use super::{MIN_FOLDED, Weight, contents};
use std::time::Duration;
use trace::Failure;

/// A server that only says that it does not lead needs less time, even on an unreliable network.
const SLOW_ANSWER: Duration = Duration::from_millis(60);

/// A request that has been open for less time may be just the latest of many.
const LONG_OPEN: Duration = Duration::from_secs(1);

/// What is sent this often is a loop, and not a search for the leader.
const MIN_LOOP: usize = 50;

/// Returns `None` for requests that say nothing, such as the search for a leader.
pub(super) fn weight(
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
    if is_query { None } else { weight_of_answer(timeline, subject, alike, is_late) }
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
    if operation.is_some() && subject.is_lost_later {
        return None;
    }
    if first.has_lost_reply() && is_own
        || is_late
        || operation.is_none() && has_other_reply(timeline, first)
    {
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

/// Whether a group has answered the same request of the same sender in two ways, of which one was
/// lost. The sender then acts on the reply to a repetition.
fn has_other_reply(timeline: &Timeline, exchange: &Exchange) -> bool {
    let differs = |other: &Exchange| {
        (other.has_lost_reply() || exchange.has_lost_reply())
            && (other.call.from, other.request) == (exchange.call.from, exchange.request)
            && other.reply.is_some_and(|reply| Some(reply) != exchange.reply)
            && !timeline.is_from_follower(other)
    };
    !timeline.is_store(exchange.to)
        && !timeline.is_from_follower(exchange)
        && timeline.exchanges.iter().any(differs)
}

/// Whether another controller has changed the configuration while a request was on its way.
pub(super) fn is_overtaken(timeline: &Timeline, exchange: &Exchange) -> bool {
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
