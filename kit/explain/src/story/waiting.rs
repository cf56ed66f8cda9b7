//! A call that has not returned: it is stuck, or it repeats its requests.

use super::exchange::{self, Exchange, Fate, SLOW_HANDLER};
use super::subject::Subject;
use super::timeline::{Timeline, without_digits};
use super::{Row, folded, group_state, operations};
use crate::{Sentence, sentence};
use course::{SortedSet, ThreadRow, sorted};
use std::cmp::Reverse;
use std::time::Duration;
use trace::{About, EventKind, Failure, Party};

/// A shorter wait has not made a test give up.
pub(super) const LONG_WAIT: Duration = Duration::from_secs(1);

/// The story shows this many kinds of the client's requests.
const MAX_KINDS: usize = 3;

/// A request that is sent this often is in a loop.
const MIN_LOOP: usize = 3;

/// What a waiting client does.
pub(super) struct Wait<'t> {
    pub heading: Sentence,
    /// The request that the client repeats or waits for, with its reply.
    pub request: Option<Row<'t>>,
    /// Each of these rows appears only if it is unusual.
    pub oddities: Vec<Row<'t>>,
    pub other_requests: Vec<Row<'t>>,
}

/// Returns `None` unless a client waits. `thing` says what the story is about.
pub(super) fn of<'t>(
    timeline: &Timeline<'t>,
    subject: &Subject<'t>,
    thing: &Sentence,
    threads: &[ThreadRow],
) -> Option<Wait<'t>> {
    let client = subject.waiting?;
    let is_own = |exchange: &&Exchange| {
        exchange.call.from == Some(Party::Client(client))
            && exchange.operation.is_none_or(|own| timeline.operations[own].returned.is_none())
    };
    let own: Vec<&Exchange<'t>> = timeline.exchanges.iter().filter(is_own).collect();
    let kinds = kinds(timeline, &own);
    let call = subject.operations.last().map(|position| &timeline.operations[*position]);
    let last_seen = own.last().map(|last| last.sent).or(call.map(|call| call.called));
    // Later requests, and the reply to the last one, may be among the missing events.
    let mut verdict = if last_seen.is_some_and(|event| event.at < timeline.complete_since) {
        sentence!("story-silent", client, since = timeline.complete_since)
    } else {
        verdict(timeline, client, &own, &kinds)
    };
    if let Some(groups) = unasked_receivers(timeline, subject, &own) {
        verdict = sentence!("story-unasked", verdict, groups);
    }
    let mut rows = kinds.iter().map(|alike| request_row(timeline, alike, threads));
    let request = rows.next().or_else(|| call.map(|call| operations::row(timeline, call)));
    let mut other_requests: Vec<_> = rows.collect();
    let mut oddities = Vec::from_iter(own.last().and_then(|last| deposed(timeline, last)));
    let asked = own.iter().rfind(|exchange| !timeline.is_store(exchange.to));
    if let Some(group) = asked.and_then(|asked| timeline.group_of(asked.to)) {
        oddities.extend(last_query(timeline, client));
        oddities.extend(group_state::oddities(timeline, group, own[0].sent));
        other_requests.extend(group_state::configuration(timeline, group));
    }
    let heading = sentence!("story-verdict", thing = thing.clone(), verdict);
    Some(Wait { heading, request, oddities, other_requests })
}

/// If a leader's handler has not returned, returns when that server has first said that it does not
/// lead any more.
fn deposed<'t>(timeline: &Timeline<'t>, request: &Exchange<'t>) -> Option<Row<'t>> {
    let arrived = request.arrived.filter(|_| request.fate() == Fate::InHandler)?;
    timeline.between(arrived.number, u64::MAX).iter().find_map(|event| {
        let EventKind::Said { server, term, leads: false } = event.what else { return None };
        let text = || sentence!("submit-deposed", server = timeline.name(server.server), term);
        (request.is_to_leader && server.server == request.to).then(|| Row { event, text: text() })
    })
}

/// If a controller waits, names the groups that gain shards by its change, and that it has not
/// asked anything.
fn unasked_receivers(
    timeline: &Timeline<'_>,
    subject: &Subject<'_>,
    own: &[&Exchange<'_>],
) -> Option<String> {
    let change = &timeline.operations[*subject.operations.last()?];
    let About::Configuration { number, owners } = change.about? else { return None };
    let before = timeline.configurations.last().filter(|last| last.number + 1 == *number)?;
    let gains = owners.iter().zip(before.owners).filter(|(new, old)| new != old);
    let receivers: SortedSet<usize> =
        gains.filter_map(|(new, _)| timeline.group_with_id(*new)).collect();
    let is_asked = |group: &usize| own.iter().any(|it| timeline.group_of(it.to) == Some(*group));
    let unasked = receivers.into_iter().filter(|group| !is_asked(group));
    let names: Vec<&str> = unasked.map(|group| timeline.groups[group].0.as_str()).collect();
    (!names.is_empty() && change.called.at >= timeline.complete_since).then(|| names.join(" "))
}

/// Groups the requests by their outcomes. Those that go on in the second half of the wait come
/// first, and among them those that have reached a leader.
fn kinds<'e, 't>(timeline: &Timeline<'t>, own: &[&'e Exchange<'t>]) -> Vec<Vec<&'e Exchange<'t>>> {
    let Some((first, last)) = own.first().zip(own.last()) else { return Vec::new() };
    let is_silent = is_silent(timeline, own);
    let says_something = |exchange: &&Exchange| match exchange.fate() {
        _ if exchange.sent.number == last.sent.number && is_silent => true,
        // Each loop loses some messages, and ends with a request that is still open.
        Fate::RequestLost | Fate::OnItsWay => false,
        Fate::ReplyLost => exchange.failure != Some(Failure::ReplyLost),
        Fate::InHandler => {
            exchange.sent.at >= timeline.complete_since
                && exchange.sent.at + LONG_WAIT <= timeline.end()
        }
        _ => !timeline.is_store(exchange.to) || exchange.may_have_effect(timeline),
    };
    let mut kinds = folded(own.iter().copied().filter(says_something), |exchange| {
        let receiver = (timeline.group_of(exchange.to), exchange.is_to_leader);
        // The numbers in the store's reply say which configuration the client knows.
        let exact = exchange.reply.filter(|_| timeline.is_store(exchange.to));
        (receiver, &exchange.call.rpc, exchange.reply.map(without_digits), exact, exchange.fate())
    });
    let middle = (first.sent.at + last.sent.at) / 2;
    sorted::sort_by_key(&mut kinds, |alike| {
        let latest = alike[alike.len() - 1];
        let is_final = is_silent && latest.sent.number == last.sent.number;
        let is_of_group = latest.is_to_leader && !timeline.is_store(latest.to);
        Reverse((is_final, latest.sent.at >= middle, is_of_group, latest.sent.number))
    });
    if kinds.first().is_some_and(|alike| alike[0].is_to_leader && !timeline.is_store(alike[0].to)) {
        kinds.retain(|alike| alike[0].may_have_effect(timeline) || alike[0].answered.is_none());
    }
    if kinds.len() > 1 && !is_silent {
        kinds.retain(|alike| alike.len() > 1 || !timeline.is_store(alike[0].to));
    }
    kinds.truncate(MAX_KINDS);
    kinds
}

/// Whether the pause since the client's last request is much longer than any before.
fn is_silent(timeline: &Timeline<'_>, own: &[&Exchange<'_>]) -> bool {
    let is_seen =
        |pair: &&[&Exchange]| timeline.gaps.is_complete(pair[0].sent.number, pair[1].sent.number);
    let pauses =
        own.windows(2).filter(is_seen).map(|pair| pair[1].sent.at.saturating_sub(pair[0].sent.at));
    let limit = (pauses.max().unwrap_or_default() * 2).max(LONG_WAIT / 2);
    own.last().is_none_or(|last| last.sent.at + limit <= timeline.end())
}

fn verdict(
    timeline: &Timeline<'_>,
    client: usize,
    own: &[&Exchange<'_>],
    kinds: &[Vec<&Exchange<'_>>],
) -> Sentence {
    let Some(last) = own.last() else { return sentence!("story-sent-nothing", client) };
    if !is_silent(timeline, own) {
        let repeats = kinds.iter().any(|alike| alike.len() >= MIN_LOOP);
        return if repeats {
            sentence!("story-repeating", client)
        } else {
            let since = own[0].sent.at.max(timeline.complete_since);
            let count = own.iter().filter(|request| request.sent.at >= since).count();
            sentence!("story-few-requests", client, count, since)
        };
    }
    match last.fate() {
        Fate::InHandler | Fate::OnItsWay => {
            let time = timeline.end().saturating_sub(last.sent.at);
            sentence!("story-stuck-in-call", client, server = timeline.name(last.to), time)
        }
        _ => sentence!("story-silent", client, since = last.sent.at),
    }
}

fn request_row<'t>(
    timeline: &Timeline<'t>,
    alike: &[&Exchange<'t>],
    threads: &[ThreadRow],
) -> Row<'t> {
    let mut alike = alike.to_vec();
    // Equal requests are listed when they began. If they differ, the last one matters most.
    if alike.iter().any(|it| (it.request, it.reply) != (alike[0].request, alike[0].reply)) {
        alike.reverse();
    }
    let Row { event, mut text } = exchange::row(timeline, &alike);
    let time = alike.iter().map(|exchange| exchange.time_in_handler()).min().unwrap_or_default();
    let is_slow = time >= SLOW_HANDLER && !timeline.is_store(alike[0].to);
    if is_slow {
        text = sentence!("story-handler-time", row = text, time);
    }
    let may_wait = is_slow || matches!(alike[0].fate(), Fate::InHandler | Fate::NoReply);
    if let Some(place) = handlers_line(timeline, alike[0], threads).filter(|_| may_wait) {
        text = sentence!("story-handler-line", row = text, place);
    }
    Row { event, text }
}

/// Returns where this server's handlers of this RPC wait. Their threads have the RPC's name.
fn handlers_line(
    timeline: &Timeline<'_>,
    exchange: &Exchange<'_>,
    threads: &[ThreadRow],
) -> Option<Vec<String>> {
    let server = timeline.name(exchange.to);
    let places = threads.iter().filter_map(|thread| {
        let (_, role) = thread.name.split_once('/')?;
        let is_handler = role.split([' ', '#']).next() == Some(&exchange.call.rpc);
        let is_there = thread.is_of_server(&server);
        let place = thread.place.as_ref().filter(|_| is_handler && is_there)?;
        // The last detail names a lock that others wait for, if the handler holds one.
        Some(thread.details.last().map_or(place.clone(), |detail| format!("{place}, {detail}")))
    });
    let places: Vec<String> = places.collect();
    (!places.is_empty()).then_some(places)
}

/// Says so if a client has not asked for a configuration for a while.
fn last_query<'t>(timeline: &Timeline<'t>, client: usize) -> Option<Row<'t>> {
    let from = Some(Party::Client(client));
    let own = timeline.exchanges.iter().filter(|exchange| exchange.call.from == from);
    let query = own.clone().rfind(|exchange| timeline.is_store(exchange.to))?;
    // A later query may be among the missing events.
    let is_seen = |request: &Exchange| timeline.gaps.is_complete(request.sent.number, u64::MAX);
    let mut later = own.filter(|later| later.sent.number > query.sent.number && is_seen(later));
    let count = later.clone().count();
    let row = if is_seen(query) {
        Row { event: query.sent, text: sentence!("story-last-query", client, count) }
    } else {
        Row { event: later.next()?.sent, text: sentence!("story-no-query", client, count) }
    };
    (row.event.at + LONG_WAIT <= timeline.end() && count > 2 * MIN_LOOP).then_some(row)
}
