//! Finds the shards whose move is stuck (part 4B). A clerk that asks for one of them waits forever,
//! however correct it is.

use crate::{Evidence, Finding, Kind, Sentence, sentence};
use course::{CauseKind, sorted};
use groups::{Groups, LONG_WAIT};
use std::time::Duration;
use viewer::words::shard_list;
use viewer::{Absence, MissingShards};

mod groups;
#[cfg(test)]
mod tests;

pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    stuck_shards(evidence).into_iter().collect()
}

fn stuck_shards(evidence: &Evidence<'_>) -> Option<Finding> {
    let failed_at = evidence.run.failed_at.as_ref()?;
    let trace = evidence.trace.filter(|trace| !trace.header.groups.is_empty())?;
    // Other failures say themselves what is wrong.
    if !matches!(evidence.run.failure_cause().kind, CauseKind::Check | CauseKind::Aborted) {
        return None;
    }
    let mut groups = Groups::at(trace, Duration::try_from_secs_f64(failed_at.seconds).ok()?);
    if !groups.reports_arrivals() || !groups.leaders_report() {
        return None;
    }
    let mut missing = groups.shards().missing_shards();
    // Later moves usually wait for the first one.
    sorted::sort_by_key(&mut missing, |missing| (missing.moved_in, missing.since));
    let first = groups.ends_of_periods().into_iter().find_map(|end| {
        groups.judge_period(end);
        missing.iter().find(|missing| is_stuck(missing, &groups))
    })?;
    let mut finding = Finding::new(Kind::Clue, "shard-stuck", seen(first));
    let mistakes = add_reason(&mut finding, first, &groups);
    for status in &failed_at.leader_statuses {
        finding.add_detail(
            sentence!("label-status"),
            sentence!("verbatim", text = shortened(status)),
            None,
        );
    }
    Some(finding.with_mistakes(mistakes))
}

/// Returns the groups that have to act before the shards can arrive.
fn awaited(absence: Absence) -> Vec<u64> {
    match absence {
        Absence::OldOwnerBehind { from, .. } | Absence::NotGivenUp { from, .. } => vec![from],
        Absence::NewOwnerBehind { to, .. } | Absence::NoContents { to } => vec![to],
        Absence::OnTheWay { from, to } => vec![from, to],
    }
}

fn is_stuck(missing: &MissingShards, groups: &Groups<'_>) -> bool {
    let is_moving = matches!(missing.absence, Absence::OnTheWay { .. });
    // A group that is behind may be catching up.
    let stands_still = |group: &u64| {
        is_moving || groups.stands_still(*group) || !groups.lost_partners(*group).is_empty()
    };
    groups.now.saturating_sub(missing.since) >= LONG_WAIT
        && awaited(missing.absence)
            .iter()
            .all(|group| groups.can_work(*group) && stands_still(group))
}

fn seen(missing: &MissingShards) -> Sentence {
    let shards = match missing.shards[..] {
        [shard] => sentence!("one-shard", shard),
        _ => sentence!("several-shards", shards = shard_list(&missing.shards)),
    };
    let since = missing.since;
    match missing.absence {
        Absence::OldOwnerBehind { from, to, configuration } => {
            sentence!("old-owner-behind", shards, since, from, to, configuration)
        }
        Absence::NotGivenUp { from, to, configuration } => {
            sentence!("shard-not-given-up", shards, since, from, to, configuration)
        }
        Absence::OnTheWay { from, to } => {
            sentence!("shard-on-the-way", shards, since, from, to, configuration = missing.moved_in)
        }
        Absence::NewOwnerBehind { from, to, configuration } => {
            sentence!("new-owner-behind", shards, since, from, to, configuration)
        }
        Absence::NoContents { to } => sentence!("shard-without-contents", shards, since, to),
    }
}

/// Adds what holds the awaited groups up, as far as the events show it. Returns the mistakes that
/// fit.
fn add_reason(
    finding: &mut Finding,
    missing: &MissingShards,
    groups: &Groups<'_>,
) -> Vec<&'static str> {
    let awaited = awaited(missing.absence);
    let mut add = |label, text| finding.add_detail(label, text, None);
    let lost = awaited.iter().flat_map(|group| groups.lost_partners(*group));
    if let Some((leader, term)) =
        lost.chain(awaited.clone()).find_map(|group| groups.idle_leader(group))
    {
        add(sentence!("label-because"), sentence!("leader-commits-nothing", leader, term));
        return vec!["no-entry-of-own-term"];
    }
    let (group, others) = match missing.absence {
        Absence::OnTheWay { from, to } => (from, vec![to]),
        _ => (awaited[0], groups.partners(awaited[0])),
    };
    let repeated =
        others.iter().find_map(|other| Some((*other, groups.last_exchange(group, *other)?)));
    if let Some((_, exchange)) = &repeated {
        add(sentence!("label-last"), sentence!("verbatim", text = exchange.clone()));
    }
    let is_ahead = |group| groups.configuration(group) > missing.moved_in;
    let mut mistakes = match (missing.absence, repeated) {
        (Absence::NoContents { .. }, _) => {
            vec!["shard-deleted-early", "configuration-taken-early", "ownerless-shard-wrong"]
        }
        (Absence::OnTheWay { from, to }, _) if is_ahead(from) || is_ahead(to) => {
            vec!["configuration-taken-early", "transfer-not-resumed"]
        }
        (Absence::NotGivenUp { .. }, _) => {
            vec!["configuration-taken-early", "configuration-skipped"]
        }
        (_, Some((other, _))) if groups.configuration(other) > groups.configuration(group) => {
            vec!["old-transfer-refused", "shard-not-deleted"]
        }
        (_, Some(_)) => vec!["groups-wait-for-each-other"],
        (_, None) if others.is_empty() => vec!["ownerless-shard-wrong"],
        (_, None) => vec!["transfer-not-resumed", "groups-wait-for-each-other"],
    };
    if groups.has_left(group) && groups.is_silent(group) {
        mistakes.insert(0, "left-group-rests");
    }
    mistakes.push("shard-state-not-in-snapshot");
    mistakes
}

/// Cuts a status, because the statuses of all leaders must fit on the screen.
fn shortened(status: &str) -> String {
    const CHARACTERS: usize = 130;
    let line = status.lines().next().unwrap_or_default();
    let shown: String = line.chars().take(CHARACTERS).collect();
    if shown.len() < status.trim_end().len() { shown + ".." } else { shown }
}
