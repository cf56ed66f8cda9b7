//! The clients' requests to the controllers, and whether they are consistent with the
//! configurations that resulted.
//!
//! At the end, all configurations are known, and their numbers give an order of the changes. The
//! service is linearizable if the operations fit that order, each at a moment between its call and
//! its return. A change makes the next configuration, or changes nothing. A query sees the
//! configuration that is the newest at its moment.

use crate::configurations::{in_words, list};
use clients::check_verdict;
use harness::{CheckFailure, failure};
use labrt::time::Duration;
use labrt::world;
use linear::{Limits, Model, Stamps, Timed, check};
use shardctrler::{Config, Gid, SHARDS};
use std::collections::BTreeMap;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Operation {
    Join(BTreeMap<Gid, Vec<String>>),
    Leave(Vec<Gid>),
    Move(usize, Gid),
    /// The number that was asked for, or `None` for the newest, and the number of the answer.
    Query(Option<u64>, u64),
}

/// The limits of the check. They are thousands of times larger than necessary, because few changes
/// fit at any point of the search.
const CHECK_LIMITS: Limits<'static> =
    Limits { steps: 1_000_000, dead_ends: 1 << 18, report_steps: 100_000, ..Limits::DEFAULT };

/// Runs a clerk's operation. Returns its answer, and the stamps of its call and its return.
///
/// Virtual time often stands still between a return and the next call, so the clock alone would
/// hide a stale query. The stamps enclose all of the clerk's work, so they never fail a correct
/// solution ([`Stamps`] has the argument). They are not scheduling points.
pub(crate) fn stamped<T>(stamps: &Stamps, work: impl FnOnce() -> T) -> (T, [Duration; 2]) {
    let call = stamps.next(world::elapsed());
    let answer = work();
    (answer, [call, stamps.next(world::elapsed())])
}

/// Checks whether the operations can have made these configurations, which are complete from number
/// 0 on. Each operation comes with the event at which it returned. If it would take too long to
/// decide, returns a text that says so.
pub(crate) fn check_history(
    configs: &[Config],
    operations: Vec<(Timed<Operation>, u64)>,
) -> Result<Option<String>, CheckFailure> {
    let (operations, events): (Vec<_>, Vec<_>) = operations.into_iter().unzip();
    let changes = operations.iter().filter(|it| !matches!(it.operation, Operation::Query(..)));
    let (all, changes, made) = (operations.len(), changes.count(), configs.len() - 1);
    if made > changes {
        return Err(failure!(ChangeDoneOnce, "{changes} changes have made {made} configurations"));
    }
    let checked = check(&ConfigModel::new(configs), &operations, &CHECK_LIMITS);
    check_verdict(&checked, all, &events, |_| {
        format!("these {all} operations and the {made} configurations that they made")
    })
}

/// How the operations lead from one configuration to the next. The state is the index of the newest
/// configuration in `different`.
struct ConfigModel<'a> {
    /// The configurations that differ from the previous one in more than their number. A request
    /// that changes nothing may or may not make a configuration.
    different: Vec<&'a Config>,
    /// For each number, the index of its configuration in `different`.
    places: Vec<usize>,
}

impl<'a> ConfigModel<'a> {
    fn new(configs: &'a [Config]) -> ConfigModel<'a> {
        let mut changes = ConfigModel { different: Vec::new(), places: Vec::new() };
        for run in configs.chunk_by(has_same_contents) {
            changes.places.extend(run.iter().map(|_| changes.different.len()));
            changes.different.push(&run[0]);
        }
        changes
    }

    fn place(&self, number: u64) -> Option<usize> {
        self.places.get(usize::try_from(number).ok()?).copied()
    }
}

/// Whether two configurations differ at most in their number.
fn has_same_contents(one: &Config, other: &Config) -> bool {
    one.shards == other.shards && one.groups == other.groups
}

impl Model for ConfigModel<'_> {
    type Key = &'static str;
    type Operation = Operation;
    type State = usize;

    fn key(&self, _: &Operation) -> &'static str {
        ""
    }

    fn initial(&self) -> usize {
        0
    }

    fn apply(&self, newest: &usize, operation: &Operation) -> Option<usize> {
        match operation {
            Operation::Query(Some(asked), answer) if asked == answer => {
                (self.place(*asked)? <= *newest).then_some(*newest)
            }
            Operation::Query(_, answer) => (self.place(*answer)? == *newest).then_some(*newest),
            change => {
                let now = self.different[*newest];
                let mut next = now.clone();
                change.apply(&mut next);
                if has_same_contents(&next, now) {
                    return Some(*newest);
                }
                let made = self.different.get(newest + 1)?;
                if next.groups != now.groups {
                    // The division of the shards is checked elsewhere.
                    next.shards = made.shards;
                }
                has_same_contents(&next, made).then_some(newest + 1)
            }
        }
    }

    fn apply_pending(&self, newest: &usize, operation: &Operation) -> Option<usize> {
        self.apply(newest, operation).filter(|after| after != newest)
    }

    fn is_read_only(&self, operation: &Operation, _: bool) -> bool {
        matches!(operation, Operation::Query(..))
    }

    fn describe(&self, operation: &Operation, _: bool) -> String {
        operation.to_string()
    }

    fn describe_state(&self, newest: &usize) -> String {
        in_words(self.different[*newest])
    }
}

impl Operation {
    /// Applies the change to the groups or to a shard, if it can be done.
    fn apply(&self, config: &mut Config) {
        match self {
            Operation::Join(groups) => {
                for (gid, servers) in groups {
                    if *gid != Gid(0) && !servers.is_empty() {
                        config.groups.entry(*gid).or_insert_with(|| servers.clone());
                    }
                }
            }
            Operation::Leave(gids) => config.groups.retain(|gid, _| !gids.contains(gid)),
            Operation::Move(shard, gid) => {
                if *shard < SHARDS && config.groups.contains_key(gid) {
                    config.shards[*shard] = *gid;
                }
            }
            Operation::Query(..) => {}
        }
    }
}

/// Prints the operation as in reports and the log: `join 5 6`, `query 3: 3`.
impl std::fmt::Display for Operation {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Operation::Join(groups) => write!(formatter, "join {}", list(groups.keys())),
            Operation::Leave(gids) => write!(formatter, "leave {}", list(gids)),
            Operation::Move(shard, gid) => write!(formatter, "move shard {shard} to {gid}"),
            Operation::Query(None, answer) => write!(formatter, "query the newest: {answer}"),
            Operation::Query(Some(asked), answer) => write!(formatter, "query {asked}: {answer}"),
        }
    }
}

#[cfg(test)]
mod tests;
