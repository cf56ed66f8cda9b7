//! Describes the requests to a follower that lacks an entry, or does not know that it is committed.

use super::RECENT;
use super::exchange::{Exchange, last_carried};
use super::history::History;
use super::waits::{Spell, Wait};
use crate::{Finding, Kind, Sentence, sentence};
use course::SortedMap;
use std::time::Duration;
use trace::Append;

/// After a reply, a leader's threads may still send a few requests that they had prepared.
const MIN_REPEATS: usize = 5;

/// Fewer requests do not explain why a run has used up its budget.
const MIN_STORM: usize = 100;

/// The number of different exchanges that fit on a small screen.
const MAX_SHOWN: usize = 3;

type Requests<'r, 't> = &'r [&'r Exchange<'t>];

pub(super) fn describe(history: &History<'_>, spell: &Spell<'_>) -> Finding {
    let all = history.requests(spell.leader, spell.server, history.servers[spell.leader].term);
    let advances = advances(&all);
    let since = after(&all, advances.last().copied());
    let fruitless = since.iter().copied().filter(|it| it.is_useful() || it.is_refused());
    let fruitless: Vec<&Exchange> = fruitless.collect();
    // If the last useful request got no reply, later refusals are only a consequence of that.
    let useful = since.iter().rfind(|it| it.is_useful());
    let is_abandoned = useful.is_some_and(|it| it.reply().is_none() && !is_recent(history, it));
    let mut finding = catching_up(history, spell, &advances)
        .or_else(|| backing_up(history, since))
        .or_else(|| repeating(history, &fruitless).filter(|_| !is_abandoned))
        .unwrap_or_else(|| stuck(history, spell, &all, advances.last().copied()));
    history.add_logs([spell.leader, spell.server], &mut finding);
    finding
}

/// Describes the busiest link of a run that has sent too many requests.
pub(super) fn storm(history: &History<'_>) -> Option<Finding> {
    let mut links: SortedMap<_, Vec<&Exchange>> = SortedMap::new();
    for exchange in &history.exchanges {
        links.entry((exchange.from, exchange.to)).or_default().push(exchange);
    }
    let ((from, to), busiest) = links.iter().max_by_key(|(_, requests)| requests.len())?;
    let since = after(busiest, advances(busiest).last().copied());
    let mut finding = repeating(history, since).filter(|_| since.len() >= MIN_STORM)?;
    history.add_logs([*from, *to], &mut finding);
    Some(finding)
}

fn is_recent(history: &History<'_>, exchange: &Exchange<'_>) -> bool {
    exchange.sent.at + RECENT > history.now()
}

/// Returns the exchanges in which the follower has acknowledged more than before.
fn advances<'r, 't>(requests: Requests<'r, 't>) -> Vec<&'r Exchange<'t>> {
    let mut advances: Vec<&Exchange> = Vec::new();
    for request in requests {
        let highest = advances.last().and_then(|it| it.acknowledged()).unwrap_or(0);
        if request.acknowledged().is_some_and(|index| index > highest) {
            advances.push(request);
        }
    }
    advances
}

fn after<'r, 't>(requests: Requests<'r, 't>, last: Option<&Exchange<'_>>) -> Requests<'r, 't> {
    let number = last.map_or(0, |last| last.sent.number);
    &requests[requests.partition_point(|it| it.sent.number <= number)..]
}

fn mean_gap(requests: Requests<'_, '_>) -> Duration {
    let [first, .., last] = requests else { return Duration::ZERO };
    last.sent.at.saturating_sub(first.sent.at).div_f64((requests.len() - 1) as f64)
}

fn catching_up(history: &History<'_>, spell: &Spell<'_>, advances: Requests) -> Option<Finding> {
    let since = history.beginning_of_wait();
    let advances = &advances[advances.partition_point(|it| it.sent.at < since)..];
    let [first, .., before, last] = advances else { return None };
    if !is_recent(history, last) || spell.wait == Wait::Notice {
        return None;
    }
    let seen = sentence!(
        "catches-up",
        follower = history.name(spell.server),
        count = advances.len(),
        gap = mean_gap(advances),
        first = first.acknowledged(),
        last = last.acknowledged(),
        index = spell.index,
    );
    let mut finding = Finding::new(Kind::Slow, "slow-progress", seen);
    history.add_rows(&[], &[before, last], &mut finding);
    Some(finding)
}

/// The leader is still on its way back to the entry at which the logs match.
fn backing_up(history: &History<'_>, requests: Requests) -> Option<Finding> {
    let mut steps: Vec<&Exchange> = Vec::new();
    for refused in requests.iter().filter(|it| it.is_refused()) {
        if steps.last().is_none_or(|last| refused.previous_index() < last.previous_index()) {
            steps.push(refused);
        }
    }
    let [first, .., before, last] = steps[..] else { return None };
    let seen = sentence!(
        "backs-up",
        leader = history.name(last.from),
        follower = history.name(last.to),
        count = steps.len() - 1,
        gap = mean_gap(&steps),
        highest = first.previous_index(),
        lowest = last.previous_index(),
    );
    let mut finding = Finding::new(Kind::Slow, "conflict-not-resolved", seen);
    history.add_rows(&[], &[before, last], &mut finding);
    is_recent(history, last).then_some(finding)
}

/// Two exchanges count as the same if they begin at the same index, and have the same outcome. The
/// later one may carry more entries.
fn repeating(history: &History<'_>, requests: Requests) -> Option<Finding> {
    let mut kinds: SortedMap<_, Vec<&Exchange>> = SortedMap::new();
    for request in requests.iter().filter(|it| it.reply().is_some()) {
        let index = request.previous_index().or(last_carried(request.request));
        let kind = (request.request.kind(), index, request.is_refused());
        kinds.entry(kind).or_default().push(request);
    }
    let lasts = |same: &&Vec<&Exchange>| {
        same.len() >= MIN_REPEATS && same.last().is_some_and(|it| is_recent(history, it))
    };
    let mut repeated: Vec<&Vec<&Exchange>> = kinds.values().filter(lasts).collect();
    course::sorted::sort_by_key(&mut repeated, |same| same[0].sent.number);
    let first = repeated.first()?[0];
    let seen = sentence!(
        "repeats-exchange",
        from = history.name(first.from),
        to = history.name(first.to),
        since = first.sent.at,
        earlier = history.follows_gap().then(|| sentence!("earlier-not-counted")),
    );
    let has_snapshot = repeated.iter().any(|same| same[0].is_snapshot());
    let has_refusal = repeated.iter().any(|same| same[0].is_refused() && !same[0].asks_for_vote());
    let id = match (has_snapshot, has_refusal) {
        (true, true) => "snapshot-without-effect",
        (true, false) => "snapshot-sent-again",
        (false, true) => "next-index-stuck",
        (false, false) => "request-repeated",
    };
    let mut finding = Finding::new(Kind::Repeating, id, seen);
    for same in repeated.iter().take(MAX_SHOWN) {
        let exchange = history.exchange_text(same[0]);
        finding.add_event(same[0].sent, sentence!("exchange-times", exchange, count = same.len()));
    }
    if let Some(count @ 1..) = repeated.len().checked_sub(MAX_SHOWN) {
        finding.add_detail(sentence!("label-since"), sentence!("more-exchanges", count), None);
    }
    add_earlier_refusals(history, requests, first, &mut finding);
    add_last_advance(history, first, &mut finding);
    Some(finding)
}

/// The index of a refused request may rise with each command, so the refusals may have begun long
/// before the exchange that repeats at the end.
fn add_earlier_refusals(
    history: &History<'_>,
    requests: Requests,
    later: &Exchange<'_>,
    finding: &mut Finding,
) {
    let earlier = requests.iter().filter(|it| it.sent.number < later.sent.number);
    let refused: Vec<_> = earlier.filter(|it| it.is_refused() && !it.asks_for_vote()).collect();
    if refused.len() >= MIN_REPEATS {
        let text = sentence!(
            "earlier-refusals",
            follower = history.name(later.to),
            count = refused.len(),
            since = refused[0].sent.at,
            lowest = refused.iter().filter_map(|it| it.previous_index()).min(),
        );
        finding.add_detail(sentence!("label-earlier"), text, None);
    }
}

/// Adds the last exchange that brought the follower forward, and a restart after it.
fn add_last_advance(history: &History<'_>, later: &Exchange<'_>, finding: &mut Finding) {
    let requests = history.requests(later.from, later.to, later.request.term());
    let advance = advances(&requests).pop();
    let restart = history.restart_after(later.to, advance.map(|it| it.sent));
    let texts = advance.map(|it| (it.sent.at, history.exchange_text(it))).into_iter();
    for (at, text) in texts.chain(restart.map(|event| (event.at, history.event_text(event)))) {
        finding.add_detail(sentence!("label-earlier"), sentence!("at-time", at, text), None);
    }
}

fn stuck(
    history: &History<'_>,
    spell: &Spell<'_>,
    requests: Requests,
    advance: Option<&Exchange<'_>>,
) -> Finding {
    let leader = history.name(spell.leader);
    let follower = history.name(spell.server);
    let index = spell.index;
    let seen = match advance {
        _ if spell.wait == Wait::Notice => sentence!("not-told", leader, follower, index),
        Some(advance) => {
            let at = advance.end.map(|end| end.at);
            sentence!(
                "last-acknowledged",
                leader,
                follower,
                index,
                at,
                last = advance.acknowledged()
            )
        }
        None => {
            let since = history.waits.last_progress;
            sentence!("nothing-acknowledged", leader, follower, index, since)
        }
    };
    let mut finding = Finding::new(Kind::Stuck, "follower-left-behind", seen);
    let useful = requests.iter().copied().rfind(|it| it.is_useful());
    let restart = history.restart_after(spell.server, advance.map(|it| it.sent));
    history.add_rows(restart.as_slice(), useful.as_slice(), &mut finding);
    let since = sent_since(history, spell, after(requests, useful));
    finding.add_detail(sentence!("label-since"), since, None);
    finding
}

/// Describes the heartbeats that have followed the last useful request.
fn sent_since(history: &History<'_>, spell: &Spell<'_>, heartbeats: Requests) -> Sentence {
    let leader = history.name(spell.leader);
    let follower = history.name(spell.server);
    // A request that has only just left or was just lost says nothing about the follower.
    let is_settled = |it: &&&Exchange| it.reply().is_some() || !is_recent(history, it);
    let Some(last) = heartbeats.iter().rfind(is_settled).or(heartbeats.last()) else {
        return sentence!("sent-nothing", leader, follower);
    };
    sentence!(
        "sent-heartbeats",
        leader,
        follower,
        count = heartbeats.len(),
        at = last.sent.at,
        previous = last.previous_index(),
        commit = Append::of(last.request).map(|append| append.commit),
        fate = last.fate(),
    )
}
