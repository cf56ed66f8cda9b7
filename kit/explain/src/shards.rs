//! Finds the shards whose move is stuck (part 4B). A clerk that asks for one of them waits forever,
//! however correct it is.

use crate::{Evidence, Finding, Kind, Sentence, sentence};
use course::CauseKind;
use groups::{Groups, LONG_WAIT};
use std::time::Duration;
use viewer::words::shard_list;
use viewer::{Move, Stage};

mod chain;
mod groups;
#[cfg(test)]
mod tests;

pub(crate) use chain::Chain;

/// The shard that a client waits for, and its owner in the latest configuration.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Wanted {
    pub shard: usize,
    pub owner: u64,
    pub configuration: u64,
}

/// Returns the chain that holds up a client's shard, or else that of the first stuck move. Its
/// finding is a clue only if correct groups would have gone on.
pub(crate) fn find(evidence: &Evidence<'_>, wanted: Option<Wanted>) -> Option<(Chain, Finding)> {
    let failed_at = evidence.run.failed_at.as_ref()?;
    let trace = evidence.trace.filter(|trace| !trace.header.groups.is_empty())?;
    // Other failures say themselves what is wrong.
    if !matches!(evidence.run.failure_cause().kind, CauseKind::Check | CauseKind::Aborted) {
        return None;
    }
    let end = Duration::try_from_secs_f64(failed_at.seconds).ok()?;
    let mut groups = Groups::at(trace, end);
    if !groups.shards().has_reports() || !groups.reports_arrivals() || !groups.leaders_report() {
        return None;
    }
    let own = wanted.and_then(|wanted| chain_of(wanted, &groups));
    let all = groups.moves().iter().filter_map(|first| Chain::from_move(first.clone(), &groups));
    let candidates: Vec<Chain> = own.clone().map_or_else(|| all.collect(), |own| vec![own]);
    let stuck = groups.ends_of_periods().into_iter().find_map(|end| {
        groups.judge_period(end);
        candidates.iter().find(|chain| is_stuck(chain, &groups))
    });
    let mut finding = match stuck {
        Some(chain) => describe(chain, Kind::Clue, &groups),
        None => {
            groups.judge_period(end);
            describe(own.as_ref().filter(|chain| is_old(chain, &groups))?, Kind::Hunch, &groups)
        }
    };
    let chain = stuck.cloned().or(own)?;
    if stuck.is_some() {
        add_mistakes(&mut finding, &chain, &groups);
    }
    let servers = Vec::from_iter(chain.last_groups().iter().flat_map(|it| groups.names(*it)));
    let is_last = |status: &&String| servers.iter().any(|it| status.split(' ').next() == Some(it));
    for status in failed_at.leader_statuses.iter().filter(is_last) {
        let text = sentence!("verbatim", text = shortened(status));
        finding.add_detail(sentence!("label-status"), text, None);
    }
    Some((chain, finding))
}

fn chain_of(wanted: Wanted, groups: &Groups<'_>) -> Option<Chain> {
    let open = groups.moves().iter().find(|open| open.shards.contains(&wanted.shard));
    let is_behind = groups.shards().adopted(wanted.owner) < wanted.configuration;
    match open {
        Some(open) => Chain::from_move(open.clone(), groups),
        None => Chain::from_group(wanted.owner, groups).filter(|_| is_behind),
    }
}

/// Whether nothing at the end of the chain has changed for a long time. A group that is behind may
/// be catching up.
fn is_old(chain: &Chain, groups: &Groups<'_>) -> bool {
    let has_rested = |open: &Move| groups.now.saturating_sub(open.since) >= LONG_WAIT;
    chain.moves.last().is_none_or(has_rested)
        && chain.idle_group.is_none_or(|group| groups.stands_still(group))
}

fn is_stuck(chain: &Chain, groups: &Groups<'_>) -> bool {
    let can_work = chain.last_groups().iter().all(|group| groups.can_work(*group));
    is_old(chain, groups) && can_work || groups.has_lost_its_partner(chain)
}

fn describe(chain: &Chain, kind: Kind, groups: &Groups<'_>) -> Finding {
    let mut rows: Vec<Sentence> = chain.moves.iter().map(|it| link(it, groups)).collect();
    if let Some(group) = chain.idle_group {
        let configuration = groups.shards().adopted(group);
        rows.push(sentence!("group-idle", group, configuration));
    } else if let Some(last) = chain.moves.last().filter(|last| !groups.has_exchange(last)) {
        let since = groups.silent_since(last);
        rows.push(sentence!("no-transfer", one = last.from, other = last.to, since));
    }
    let absent = chain.last_groups().into_iter().filter(|group| !groups.is_present(*group));
    rows.extend(absent.map(|group| sentence!("group-away", group)));
    let mut finding = Finding::new(kind, "shard-stuck", rows.remove(0));
    for row in rows {
        finding.add_detail(sentence!("label-and"), row, None);
    }
    finding
}

fn link(open: &Move, groups: &Groups<'_>) -> Sentence {
    let Move { configuration, from, to, since, .. } = *open;
    let behind =
        |group| sentence!("group-behind", group, configuration = groups.shards().adopted(group));
    let stage = match open.stage {
        Stage::SenderBehind => behind(from),
        Stage::ReceiverBehind => behind(to),
        Stage::NotGivenUp => sentence!("shard-not-given-up", from),
        Stage::OnTheWay => sentence!("shard-on-the-way", from, to),
        Stage::Lost => sentence!("shard-without-contents", from, to),
        Stage::NotDeleted => sentence!("shard-kept", from, to),
    };
    let shards = match open.shards[..] {
        [shard] => sentence!("one-shard", shard),
        _ => sentence!("several-shards", shards = shard_list(&open.shards)),
    };
    sentence!("shard-move", shards, configuration, from, to, since, stage)
}

/// Adds the mistakes that fit the end of the chain.
fn add_mistakes(finding: &mut Finding, chain: &Chain, groups: &Groups<'_>) {
    let last_groups = chain.last_groups();
    if let Some((leader, term)) = last_groups.iter().find_map(|it| groups.idle_leader(*it)) {
        let reason = sentence!("leader-commits-nothing", leader, term);
        finding.add_detail(sentence!("label-and"), reason, None);
        finding.mistakes.push("no-entry-of-own-term");
        // The thread that would submit that entry may also be the one that asks the controllers.
        return finding.mistakes.extend(chain.idle_group.map(|_| "controllers-not-asked"));
    }
    let is_resting = |group: &u64| groups.has_left(*group) && groups.is_silent(*group);
    if last_groups.first().is_some_and(is_resting) {
        finding.mistakes.push("left-group-rests");
    }
    let last = chain.moves.last().filter(|_| chain.idle_group.is_none());
    finding.mistakes.extend(match last {
        Some(last) => mistakes(last, groups),
        None => &["ownerless-shard-wrong", "controllers-not-asked"],
    });
    finding.mistakes.push("shard-state-not-in-snapshot");
}

fn mistakes(last: &Move, groups: &Groups<'_>) -> &'static [&'static str] {
    let is_ahead = |group| groups.shards().adopted(group) > last.configuration;
    match last.stage {
        Stage::Lost => {
            &["shard-deleted-early", "configuration-taken-early", "ownerless-shard-wrong"]
        }
        Stage::NotGivenUp => &["configuration-taken-early", "configuration-skipped"],
        Stage::NotDeleted if groups.has_exchange(last) => {
            &["old-transfer-refused", "shard-not-deleted"]
        }
        Stage::OnTheWay if is_ahead(last.from) || is_ahead(last.to) => {
            &["configuration-taken-early", "transfer-not-resumed"]
        }
        _ if groups.has_exchange(last) => &["groups-wait-for-each-other"],
        _ => &["transfer-not-resumed", "groups-wait-for-each-other"],
    }
}

/// Cuts a status, which may be any text of the solution.
fn shortened(status: &str) -> String {
    const CHARACTERS: usize = 130;
    let line = status.lines().next().unwrap_or_default();
    let shown: String = line.chars().take(CHARACTERS).collect();
    if shown.len() < status.trim_end().len() { shown + ".." } else { shown }
}
