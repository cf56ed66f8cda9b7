//! The rules on all configurations together, no matter which client asked for them and which
//! controller answered.
//!
//! These rules never fail a correct controller. A configuration never changes after it is made, so
//! two answers with the same number must be equal. Two configurations with successive numbers must
//! follow the course's own description of how the next one is made. Other pairs are not checked. If
//! the course leaves a choice, so do these rules: for example, a Join of an existing group may or
//! may not make a configuration.

use crate::origins::Origins;
use harness::{CauseId, CheckFailure, failure};
use shardctrler::{Config, Gid, SHARDS};
use std::collections::BTreeMap;

/// The configurations seen so far, by number, each with the event at which a client first received
/// it.
#[derive(Debug, Default)]
pub(crate) struct Configurations {
    seen: BTreeMap<u64, (Config, u64)>,
    /// Whether the controllers may divide the shards among the groups in any way.
    with_any_division: bool,
}

impl Configurations {
    /// Creates a record that does not check which shards a change moves. Part 4A requires an even
    /// division. A sharded service in part 4B must work with any division.
    pub(crate) fn with_any_division() -> Configurations {
        Configurations { with_any_division: true, ..Configurations::default() }
    }

    /// Checks and records a configuration that a client received. `event` is the number of the
    /// event at which the client received it. A failure names the request that made the wrong
    /// configuration, if `origins` knows it.
    ///
    /// # Errors
    /// If the configuration breaks a rule, by itself or together with those seen before. The
    /// error says what must hold, and how the configuration violates it.
    pub(crate) fn see(
        &mut self,
        config: &Config,
        event: u64,
        origins: &Origins,
    ) -> Result<(), CheckFailure> {
        let number = config.number;
        let beside = |number: Option<u64>| number.and_then(|number| self.seen.get(&number));
        let (same, before) = (beside(Some(number)), beside(number.checked_sub(1)));
        let after = beside(number.checked_add(1));
        let check_change = |one, other| match self.with_any_division {
            true => Ok(()),
            false => check_change(one, other),
        };
        let complain = |mut failure: CheckFailure, other: Option<&(Config, u64)>| {
            let later = other.map_or(number, |(other, _)| other.number.max(number));
            if let Some(origin) = origins.of(later) {
                let made = format!("the request `{}` made configuration {later}", origin.text);
                failure = failure.with_details(&made).with_evidence(origin.returned);
            }
            failure.with_evidence(other.map(|(_, event)| *event).into_iter().chain([event]))
        };
        if let Some((first, _)) = same {
            return check_same(first, config).map_err(|it| complain(it, same));
        }
        check_members(config).map_err(|it| complain(it, None))?;
        if let Some((one, _)) = before {
            check_change(one, config).map_err(|it| complain(it, before))?;
        }
        if let Some((other, _)) = after {
            check_change(config, other).map_err(|it| complain(it, after))?;
        }
        self.seen.insert(number, (config.clone(), event));
        Ok(())
    }
}

fn check_same(first: &Config, now: &Config) -> Result<(), CheckFailure> {
    if first == now {
        return Ok(());
    }
    let (first, now) = match in_words(first) == in_words(now) {
        true => (format!("{first:?}"), format!("{now:?}")),
        false => (in_words(first), in_words(now)),
    };
    Err(failure!(ConfigurationImmutable, "a configuration was {first}, but is now {now}"))
}

/// Checks that every shard belongs to an existing group, or to no group if there are none.
fn check_members(config: &Config) -> Result<(), CheckFailure> {
    if config.number == 0 && (config.shards != [Gid(0); SHARDS] || !config.groups.is_empty()) {
        let config = in_words(config);
        return Err(failure!(ConfigurationZeroEmpty, "configuration 0 is not empty: {config}"));
    }
    for (shard, gid) in config.shards.iter().enumerate() {
        let Config { number, groups, .. } = config;
        if groups.is_empty() && *gid != Gid(0) {
            return Err(failure!(
                ShardsUnassigned,
                "configuration {number} has no groups, but gives shard {shard} to group {gid}"
            ));
        }
        if !groups.is_empty() && !groups.contains_key(gid) {
            return Err(failure!(
                ShardOwnerExists,
                "configuration {number} gives shard {shard} to group {gid}, which it lacks: {}",
                in_words(config)
            ));
        }
    }
    Ok(())
}

/// Checks that a Join, a Leave or a Move can turn `before` into `after`.
fn check_change(before: &Config, after: &Config) -> Result<(), CheckFailure> {
    let moved = before.shards.iter().zip(&after.shards).filter(|(one, other)| one != other).count();
    let the_groups_stay = before.groups.keys().eq(after.groups.keys());
    if the_groups_stay && moved <= 1 || after.groups.is_empty() {
        return Ok(());
    }
    let (fewest, is_even) = (
        fewest_moves(before, after),
        shard_counts(after, after) == even_shares(after.groups.len()),
    );
    if is_even && moved == fewest {
        return Ok(());
    }
    let (id, found) = match (the_groups_stay, is_even) {
        (true, _) => {
            (CauseId::MoveChangesOneShard, format!("{moved} shards moved, but the groups stayed"))
        }
        (false, false) => {
            (CauseId::ShardsBalanced, format!("{moved} shards moved, but the shares are uneven"))
        }
        (false, true) => {
            let found = format!("{moved} shards moved, but {fewest} would be enough");
            (CauseId::FewestMoves, found)
        }
    };
    Err(CheckFailure::new(id, format!("{found}, from {} to {}", in_words(before), in_words(after))))
}

/// The fewest shards that must move to divide the shards of `before` evenly among the groups of
/// `after`. The group that had the most shards may keep the largest share, and so on down.
fn fewest_moves(before: &Config, after: &Config) -> usize {
    let kept = shard_counts(before, after).into_iter().zip(even_shares(after.groups.len()));
    SHARDS - kept.map(|(had, share)| had.min(share)).sum::<usize>()
}

/// How many shards each group of `groups` has in `config`, in descending order.
fn shard_counts(config: &Config, groups: &Config) -> Vec<usize> {
    let load = |gid| config.shards.iter().filter(|owner| *owner == gid).count();
    let mut loads: Vec<usize> = groups.groups.keys().map(load).collect();
    loads.sort_unstable_by(|one, other| other.cmp(one));
    loads
}

/// How many shards each group has when they are divided evenly among `groups` groups, in descending
/// order.
fn even_shares(groups: usize) -> Vec<usize> {
    (0..groups).map(|nth| SHARDS / groups + usize::from(nth < SHARDS % groups)).collect()
}

/// A short description of a configuration: `7 (shards 1 1 1 1 1 2 2 2 2 2, groups 1 2)`.
pub(crate) fn in_words(config: &Config) -> String {
    let (shards, groups) = (list(&config.shards), list(config.groups.keys()));
    let groups =
        if groups.is_empty() { "no groups".to_owned() } else { format!("groups {groups}") };
    format!("{} (shards {shards}, {groups})", config.number)
}

/// The numbers of the groups, separated by spaces.
pub(crate) fn list<'a>(gids: impl IntoIterator<Item = &'a Gid>) -> String {
    gids.into_iter().map(Gid::to_string).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests;
