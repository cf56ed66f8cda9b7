//! Describes a group that still makes progress: how much it has done, and where the time went.

use super::elections;
use super::exchange::Exchange;
use super::history::History;
use super::waits::{Spell, Wait};
use crate::{Finding, Kind, Sentence, sentence};
use course::{SortedMap, sorted};
use std::cmp::Reverse;
use std::time::Duration;
use trace::{Event, EventKind};

/// A kind of wait is left out if it has taken less than this share of the time.
const MIN_SHARE: f64 = 0.1;

/// The number of kinds that fit on a small screen.
const MAX_KINDS: usize = 3;

/// Describes the time after `since`. Returns `None` if the group has hardly waited in it.
pub(super) fn describe(history: &History<'_>, since: Duration) -> Option<Finding> {
    let mut by_wait: SortedMap<Wait, Vec<&Spell>> = SortedMap::new();
    let spells = history.waits.spells.iter().filter(|spell| history.can_tell(spell.wait));
    for spell in spells.filter(|spell| spell.until.at > since) {
        by_wait.entry(spell.wait).or_default().push(spell);
    }
    let total =
        |spells: &[&Spell]| spells.iter().map(|it| it.length_after(since)).sum::<Duration>();
    let span = history.now().saturating_sub(since);
    let mut kinds: Vec<&Vec<&Spell>> = by_wait.values().collect();
    kinds.retain(|spells| total(spells) >= span.mul_f64(MIN_SHARE));
    sorted::sort_by_key(&mut kinds, |spells| Reverse(total(spells)));
    let longest = kinds.first()?.iter().max_by_key(|spell| spell.length_after(since))?;

    let mut finding = Finding::new(Kind::Slow, "slow-progress", work_done(history, since));
    for spells in kinds.iter().take(MAX_KINDS) {
        let text = sentence!("time-spent", time = total(spells), wait = words(spells[0].wait));
        finding.add_detail(sentence!("label-time"), text, None);
    }
    add_example(history, longest, &mut finding);
    Some(finding)
}

fn work_done(history: &History<'_>, since: Duration) -> Sentence {
    let commands = history.waits.commands.iter().filter(|command| command.end > since);
    let times: Vec<Duration> = commands.map(|it| it.end.saturating_sub(it.start)).collect();
    let span = history.now().saturating_sub(since);
    if times.is_empty() {
        return sentence!("none-finished", span);
    }
    let mean = times.iter().sum::<Duration>().div_f64(times.len() as f64);
    sentence!("commands-finished", count = times.len(), span, mean)
}

fn words(wait: Wait) -> Sentence {
    match wait {
        Wait::Leader => sentence!("wait-leader"),
        Wait::Request => sentence!("wait-request"),
        Wait::Reply => sentence!("wait-reply"),
        Wait::Match => sentence!("wait-match"),
        Wait::Commit => sentence!("wait-commit"),
        Wait::Notice => sentence!("wait-notice"),
        Wait::Apply => sentence!("wait-apply"),
    }
}

/// Adds how a wait began and ended.
fn add_example(history: &History<'_>, spell: &Spell<'_>, finding: &mut Finding) {
    let time = spell.length_after(Duration::ZERO);
    if spell.wait == Wait::Leader {
        let text = sentence!("longest-election", time, since = spell.from.at);
        finding.add_detail(sentence!("label-longest"), text, None);
        return elections::add_candidates(history, spell.from.at..=spell.until.at, finding);
    }
    let server = history.name(spell.server);
    let text = sentence!("longest-wait", time, server, index = spell.index, since = spell.from.at);
    finding.add_detail(sentence!("label-longest"), text, None);

    let mut events: Vec<&Event> = Vec::new();
    let mut exchanges: Vec<&Exchange> = Vec::new();
    if matches!(spell.wait, Wait::Commit | Wait::Apply) {
        events.extend([spell.from, spell.until]);
        events.retain(|event| !matches!(event.what, EventKind::Violated { .. }));
    } else {
        exchanges = last_requests(history, spell);
    }
    // A wait that only the next command ends looks like any other without this row.
    let during = spell.from.number + 1..spell.until.number;
    let is_command = |event: &&Event| matches!(event.what, EventKind::Took { .. });
    let command = history.events.iter().filter(is_command).rfind(|it| during.contains(&it.number));
    events.extend(command.filter(|command| command.at + time / 4 > spell.until.at));
    history.add_rows(&events, &exchanges, finding);
}

/// Returns the last two requests to the follower until the end of a wait. If a failed call has
/// ended the wait, that call is one of them.
fn last_requests<'h, 't>(history: &'h History<'t>, spell: &Spell<'_>) -> Vec<&'h Exchange<'t>> {
    let ending = spell.until.what.call().map(|call| call.number);
    let between = |it: &&Exchange| it.from == spell.leader && it.to == spell.server;
    let requests = history.exchanges.iter().rev().filter(between);
    let mut requests: Vec<&Exchange> =
        requests.filter(|it| it.sent.number <= spell.until.number).collect();
    sorted::sort_by_key(&mut requests, |it| Some(it.call.number) != ending);
    requests.truncate(2);
    requests
}
