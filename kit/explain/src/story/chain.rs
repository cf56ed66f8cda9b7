//! The rows for the end of a chain of waits: what its groups did last, and where they sent their
//! transfers.

use super::exchange::{self, Exchange, Fate};
use super::timeline::{Timeline, without_digits};
use super::waiting::LONG_WAIT;
use super::{Row, contents, folded, group_state, moves, surroundings};
use crate::sentence;
use crate::shards::Chain;
use course::{SortedSet, sorted};
use std::cmp::Reverse;
use viewer::{Move, Stage};

/// The story shows this many kinds of requests between groups.
const MAX_TRANSFERS: usize = 2;

/// Returns the rows, the most important first.
pub(super) fn rows<'t>(
    timeline: &Timeline<'t>,
    chain: &Chain,
    wanted: Option<usize>,
) -> Vec<Row<'t>> {
    let groups = chain.last_groups().into_iter().filter_map(|id| timeline.group_with_id(id));
    let groups: Vec<usize> = groups.collect();
    let mut rows = Vec::new();
    match chain.moves.last().filter(|_| chain.idle_group.is_none()) {
        Some(last) => {
            rows.extend(transfers(timeline, last));
            let shard = wanted.filter(|it| last.shards.contains(it)).unwrap_or(last.shards[0]);
            rows.extend(moves::steps_in(timeline, shard, last.configuration));
            // A sender need not wait for its deletion, so it may be behind for another reason.
            let sender = groups.first().filter(|_| last.stage == Stage::NotDeleted);
            rows.extend(sender.and_then(|sender| group_state::polling(timeline, *sender)));
        }
        None => rows.extend(groups.iter().filter_map(|it| group_state::polling(timeline, *it))),
    }
    let adoptions = groups.iter().filter_map(|it| group_state::configuration(timeline, *it));
    let adoptions: Vec<Row<'t>> = adoptions.collect();
    let first = adoptions.iter().map(|row| row.event.number).min().unwrap_or_default();
    let changes = groups.iter().flat_map(|group| changes_of_servers(timeline, *group));
    rows.extend(changes.filter(|row| row.event.number > first));
    rows.extend(adoptions);
    rows
}

/// Returns the group's shutdown, its last restart, and the election of its latest leader.
fn changes_of_servers<'t>(timeline: &Timeline<'t>, group: usize) -> Vec<Row<'t>> {
    let servers: SortedSet<usize> = timeline.groups[group].1.clone().collect();
    let election = timeline.last_election(group).and_then(|(event, term)| {
        let server = timeline.name(event.what.server()?);
        Some(Row { event, text: sentence!("story-leads", server, term) })
    });
    let restart = surroundings::restarts(timeline, &servers).pop();
    surroundings::groups_down(timeline, &servers)
        .into_iter()
        .chain(restart)
        .chain(election)
        .collect()
}

/// Returns the requests that the groups of a move have sent to any group since its last progress.
fn transfers<'t>(timeline: &Timeline<'t>, open: &Move) -> Vec<Row<'t>> {
    let parties = [open.from, open.to].map(|id| timeline.group_with_id(id));
    let sender = |exchange: &Exchange| timeline.group_of(exchange.call.sender()?.server);
    let is_transfer = |exchange: &&Exchange| {
        let concerns = |shard: &usize| contents::may_concern_shard(exchange.request, *shard);
        exchange.event().at >= open.since
            && sender(exchange).is_some_and(|group| parties.contains(&Some(group)))
            && !timeline.is_store(exchange.to)
            && open.shards.iter().any(concerns)
    };
    let mut all: Vec<&Exchange<'t>> = timeline.exchanges.iter().filter(is_transfer).collect();
    // A request to a third group belongs to another move, unless it takes the place of this one.
    let is_to_party = |exchange: &&Exchange| parties.contains(&timeline.group_of(exchange.to));
    let goes_on = |exchange: &&Exchange| exchange.sent.at > open.since + LONG_WAIT;
    let is_misdirected = !all.iter().filter(|it| goes_on(it)).any(is_to_party);
    all.retain(|exchange| is_to_party(exchange) || is_misdirected && goes_on(exchange));
    if all.is_empty() {
        all = strays(timeline, open);
    }
    let mut kinds = folded(all.iter().copied(), |exchange| {
        let ends = (sender(exchange), timeline.group_of(exchange.to), exchange.is_to_leader);
        (ends, &exchange.call.rpc, exchange.reply.map(without_digits), exchange.fate())
    });
    if kinds.iter().any(|alike| alike[0].is_to_leader && alike.len() > 1) {
        kinds.retain(|alike| alike[0].is_to_leader);
    }
    // Each loop loses some messages.
    if kinds.iter().any(|alike| alike[0].fate() == Fate::Answered && alike.len() > 1) {
        kinds.retain(|alike| !matches!(alike[0].fate(), Fate::ReplyLost | Fate::RequestLost));
    }
    sorted::sort_by_key(&mut kinds, |alike| Reverse(alike.len()));
    let describe = |alike: &Vec<&Exchange<'t>>| {
        let Row { event, text } = exchange::row(timeline, alike);
        let group = timeline.group_of(alike[0].to);
        let leader = group.and_then(|group| timeline.last_election(group)?.0.what.server());
        let is_seen = timeline.gaps.is_complete(alike[0].sent.number, u64::MAX);
        let is_skipped = |leader: &usize| all.len() > 1 && all.iter().all(|it| it.to != *leader);
        let text = match leader.filter(is_skipped) {
            _ if !parties.contains(&group) => {
                sentence!("story-other-group", row = text, group = timeline.group_name(alike[0].to))
            }
            Some(leader) if !is_seen => {
                sentence!("story-leader-is", row = text, leader = timeline.name(leader))
            }
            Some(leader) => {
                sentence!("story-not-to-leader", row = text, leader = timeline.name(leader))
            }
            None => text,
        };
        Row { event, text }
    };
    kinds.iter().take(MAX_TRANSFERS).map(describe).collect()
}

/// Returns the requests that name a shard of the move, and that the sender has sent to a third
/// group after giving that shard up. The sender may have taken one of them for the transfer.
fn strays<'e, 't>(timeline: &'e Timeline<'t>, open: &Move) -> Vec<&'e Exchange<'t>> {
    let sender = timeline.group_with_id(open.from);
    let receiver = timeline.group_with_id(open.to);
    let release = |shard: &usize| {
        let steps = moves::steps_in(timeline, *shard, open.configuration);
        Some((*shard, steps.first()?.event.number))
    };
    let releases: Vec<(usize, u64)> = open.shards.iter().filter_map(release).collect();
    let is_about_move = |exchange: &&Exchange| {
        let from = exchange.call.sender().and_then(|from| timeline.group_of(from.server));
        let follows = |(shard, released): &(usize, u64)| {
            exchange.sent.number > *released
                && contents::may_concern_shard(exchange.request, *shard)
        };
        from == sender && !timeline.is_store(exchange.to) && releases.iter().any(follows)
    };
    let mut all: Vec<&Exchange<'t>> = timeline.exchanges.iter().filter(is_about_move).collect();
    let has_arrived = open.stage == Stage::NotDeleted;
    if has_arrived || all.iter().any(|exchange| timeline.group_of(exchange.to) == receiver) {
        all.clear();
    }
    all
}
