//! Describes a group that has no leader, or loses one after another.

use super::exchange::Exchange;
use super::history::History;
use super::waits::{Wait, is_present};
use crate::{Finding, Kind, Sentence, sentence};
use course::{SortedMap, SortedSet, sorted};
use std::cmp::Reverse;
use std::ops::RangeInclusive;
use std::time::Duration;
use trace::{Call, Entries as _, Event, EventKind, Fact};

/// Fewer leaders may follow each other because of one fault.
const MIN_LEADERS: usize = 3;

pub(super) fn no_leader(history: &History<'_>) -> Finding {
    let spell = history.waits.current().filter(|spell| spell.wait == Wait::Leader);
    let since = spell.map_or_else(|| history.last_fault(), |spell| spell.from.at);
    let seen = match spell {
        Some(_) => sentence!("nobody-leads", since),
        None => sentence!("no-leader-found", since),
    };
    let mut finding = Finding::new(Kind::Stuck, "nobody-leads", seen);
    add_candidates(history, since..=history.now(), &mut finding);
    finding
}

/// Adds who has stood for election in this period. If it lasts until the failure, also adds the
/// connected servers that have not.
pub(super) fn add_candidates(
    history: &History<'_>,
    period: RangeInclusive<Duration>,
    finding: &mut Finding,
) {
    let is_last = *period.end() == history.now();
    let in_period = history.exchanges.iter().filter(|it| period.contains(&it.sent.at));
    let requests: Vec<&Exchange> = in_period.filter(|it| it.asks_for_vote()).collect();
    let undescribed = undescribed_requests(history, &period);
    if undescribed.len() > requests.len() {
        finding.add_detail(sentence!("label-votes"), count_by_name(&undescribed), None);
    }
    // The server with the best log could win any election, so its row comes first.
    let mut servers: Vec<usize> = history.group.clone().collect();
    sorted::sort_by_key(&mut servers, |server| Reverse(history.servers[*server].log.end()));
    for server in servers {
        let own: Vec<&Exchange> = requests.iter().copied().filter(|it| it.from == server).collect();
        let is_heard = own.iter().any(|it| it.arrived.is_some());
        if !(if is_last { is_present(&history.servers[server]) } else { is_heard }) {
            continue;
        }
        let is_own = |call: &&Call| call.sender().is_some_and(|from| from.server == server);
        let text = candidate(history, &own).unwrap_or_else(|| {
            let facts = bystander(history, server, &requests);
            let name = history.name(server);
            match undescribed.iter().any(is_own) {
                true => sentence!("no-fact-of-candidacy", server = name, facts),
                false => sentence!("did-not-stand", server = name, facts),
            }
        });
        finding.add_detail(sentence!("label-votes"), text, None);
        finding.cite(own.last().map(|it| it.sent));
    }
}

/// Returns the requests within the group whose fact is missing or `Other`, such as pre-votes.
fn undescribed_requests<'t>(
    history: &History<'t>,
    period: &RangeInclusive<Duration>,
) -> Vec<&'t Call> {
    let is_member = |server: Option<usize>| server.is_some_and(|it| history.group.contains(&it));
    let request = |event: &'t Event| {
        let EventKind::Sent { call, .. } = &event.what else { return None };
        let is_inside = is_member(call.sender().map(|from| from.server)) && is_member(call.to);
        (is_inside && matches!(call.fact, None | Some(Fact::Other))).then_some(&**call)
    };
    history.events.iter().filter(|event| period.contains(&event.at)).filter_map(request).collect()
}

fn count_by_name(requests: &[&Call]) -> Sentence {
    let mut counts: SortedMap<&str, usize> = SortedMap::new();
    for call in requests {
        *counts.entry(&call.rpc).or_default() += 1;
    }
    let counts: Vec<String> = counts.iter().map(|(rpc, count)| format!("{count} {rpc}")).collect();
    sentence!("undescribed-requests", requests = counts.join(", "))
}

/// Describes the elections of one server, and the replies in the last one.
fn candidate(history: &History<'_>, requests: &[&Exchange<'_>]) -> Option<Sentence> {
    let last = requests.last()?;
    let Fact::RequestVote { term, last_index, last_term, .. } = *last.request else { return None };
    let terms: SortedSet<u64> = requests.iter().map(|it| it.request.term()).collect();
    let mut fates: Vec<(Sentence, Vec<String>)> = Vec::new();
    for voter in history.group.clone().filter(|voter| *voter != last.from) {
        let asked = requests.iter().rfind(|it| it.to == voter && it.request.term() == term);
        let fate = match asked {
            Some(asked) if asked.has_reply() => asked.fate(),
            Some(asked) if asked.arrived.is_some() => sentence!("fate-no-reply"),
            Some(_) => sentence!("fate-not-reached"),
            None => sentence!("fate-not-asked"),
        };
        match fates.iter_mut().find(|(known, _)| *known == fate) {
            Some((_, voters)) => voters.push(history.name(voter)),
            None => fates.push((fate, vec![history.name(voter)])),
        }
    }
    let replies = fates.into_iter();
    let replies: Vec<Sentence> =
        replies.map(|(fate, all)| sentence!("reply-of", voter = all.join(" "), fate)).collect();
    let server = history.name(last.from);
    let began = requests.iter().find(|it| it.request.term() == term)?.sent.at;
    let rounds = requests.iter().filter(|it| it.to == last.to).count();
    let stood = match terms.len() {
        1 if rounds > 1 => sentence!("stood-in-one-term", server, rounds),
        1 => sentence!("stood-once", server),
        count => sentence!("stood-often", server, count),
    };
    Some(sentence!("last-election", stood, at = began, term, last_index, last_term, replies))
}

/// Describes a server without a request for votes, and the last thing that has changed its role.
fn bystander(history: &History<'_>, number: usize, requests: &[&Exchange<'_>]) -> Vec<Sentence> {
    let known = &history.servers[number];
    let mut facts = vec![sentence!("now-in-term", term = known.term)];
    if known.log.last() > 0 {
        facts.push(sentence!("log-ends", index = known.log.last(), term = known.log.last_term()));
    }
    let refused = requests.iter().filter(|it| it.to == number && it.is_refused()).count();
    if refused > 0 {
        facts.push(sentence!("refused-votes", count = refused));
    }
    let last = history.exchanges.iter().rfind(|it| it.from == number);
    if let Some(restart) = history.restart_after(number, last.map(|it| it.sent)) {
        facts.push(sentence!("restarted-at", at = restart.at));
    } else if let Some(last) = last {
        let term = last.request.term();
        let at = last.sent.at;
        facts.push(if last.asks_for_vote() {
            sentence!("last-stood", term, at)
        } else {
            sentence!("last-led", term, at)
        });
    }
    facts
}

/// If several leaders have followed each other without a fault, describes how one lost its term.
pub(super) fn unrest(history: &History<'_>, since: Duration) -> Option<Finding> {
    let since = since.max(history.last_fault());
    let mut leaders = SortedMap::new();
    for event in history.events {
        let term = match &event.what {
            EventKind::Said { term, leads: true, .. } => *term,
            EventKind::Sent { call, .. } => match call.fact {
                Some(Fact::AppendEntries { term, .. }) => term,
                _ => continue,
            },
            _ => continue,
        };
        leaders.entry(term).or_insert(event);
    }
    let leaders: Vec<_> = leaders.iter().filter(|(_, first)| first.at >= since).collect();
    // The leader with the most time until its successor has had the best chance to stay.
    let longest =
        leaders.windows(2).max_by_key(|pair| pair[1].1.at.saturating_sub(pair[0].1.at))?;
    let (term, elected) = longest[0];
    let (_, latest) = leaders.last()?;
    // A leader that has lasted for half of the time has ended the unrest.
    let has_settled = latest.at.saturating_sub(since) * 2 < history.now().saturating_sub(since);
    if leaders.len() < MIN_LEADERS || has_settled {
        return None;
    }
    let leader = elected.what.server()?;
    let is_later = |it: &&Exchange| it.request.term() > *term && it.sent.number > elected.number;
    let mut later = history.exchanges.iter().filter(is_later);
    let challenge = later.find(|it| it.asks_for_vote() && it.arrived.is_some())?;
    let seen = sentence!(
        "leaders-change",
        since,
        leader = history.name(leader),
        term = *term,
        challenge = if challenge.from == leader {
            sentence!("itself-stood")
        } else {
            sentence!("another-stood", server = history.name(challenge.from))
        },
        time = challenge.sent.at.saturating_sub(elected.at),
    );
    let mut finding = Finding::new(Kind::Repeating, "leaders-change", seen);
    let follower = if challenge.from == leader { challenge.to } else { challenge.from };
    let mut requests = history.requests(leader, follower, *term);
    requests.retain(|it| it.sent.number < challenge.sent.number);
    let shown: Vec<&Exchange> = requests.last().copied().into_iter().chain([challenge]).collect();
    history.add_rows(&[], &shown, &mut finding);
    let leader = history.name(leader);
    let follower = history.name(follower);
    let text = match requests.last() {
        Some(last) => {
            let gap = challenge.sent.at.saturating_sub(last.sent.at);
            sentence!("requests-of-term", leader, follower, count = requests.len(), gap)
        }
        None => sentence!("no-request-of-term", leader, follower),
    };
    finding.add_detail(sentence!("label-earlier"), text, None);
    Some(finding)
}
