//! Finds what a failure is about, and when that thing was last in a good state.

use super::timeline::{Operation, Timeline};
use course::{Cause, CauseId};
use std::time::Duration;
use trace::{About, Event, EventKind, Party, ShardFact};

/// An operation that has waited for less time has not made a test give up.
const LONG_WAIT: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub(super) struct Subject<'t> {
    pub key: Option<&'t str>,
    pub is_lock: bool,
    /// Whether a whole value is gone, so that the attempts of its write say little.
    pub is_lost_later: bool,
    pub shard: Option<usize>,
    /// The client whose call has not returned.
    pub waiting: Option<usize>,
    /// The operations that show the failure, and the last good one.
    pub operations: Vec<usize>,
    /// The number of the event at which all was still well.
    pub since: u64,
    /// The write that is missing or repeated, if the failure names one.
    pub spoiled: Option<usize>,
}

impl<'t> Subject<'t> {
    pub fn of(timeline: &Timeline<'t>, cause: &Cause) -> Option<Subject<'t>> {
        let EventKind::Violated { evidence, .. } = &timeline.events.last()?.what else {
            return None;
        };
        let is_evidence = |event: &Event| evidence.contains(&event.number);
        let operations = &timeline.operations;
        let named = positions(timeline, |it| it.returned.is_some_and(is_evidence));
        let client = cause.value("client").and_then(|number| number.parse().ok());
        match CauseId::from_id(&cause.id)? {
            CauseId::LockAcquired => Subject::of_awaited_lock(timeline),
            CauseId::LockExclusive => Subject::of_operations(timeline, named),
            CauseId::ControllerReturns => Subject::of_waiting_client(timeline, client)
                .or_else(|| Subject::of_wait(timeline, client, false)),
            CauseId::ChangeTakesEffect
            | CauseId::ChangeWaitsForGroup
            | CauseId::ConfigurationImmutable
            | CauseId::QuerySeesChanges
            | CauseId::OldShardDeleted => {
                let since = timeline.configurations.last()?.event.number;
                timeline.is_sharded().then(|| Subject { since, ..Subject::default() })
            }
            CauseId::ClerkAnswered | CauseId::DoneAfterHealing | CauseId::TimeLimit => {
                Subject::of_wait(timeline, client, false)
            }
            CauseId::ServesOwnShards => Subject::of_wait(timeline, client, true),
            _ if !named.is_empty() => Subject::of_value(timeline, named, cause),
            CauseId::ReadsLastWrite
            | CauseId::PutStatus
            | CauseId::RefusesOtherShards
            | CauseId::MinorityStalls => {
                let own = positions(timeline, |it| {
                    it.key.is_some() && client.is_none_or(|own| own == it.client)
                });
                let returned = |it: usize| Some((operations[it].returned?.number, it));
                let (_, last) = own.into_iter().filter_map(returned).max()?;
                Subject::of_value(timeline, vec![last], cause)
            }
            _ => {
                let first = timeline.events.iter().find(|event| is_evidence(event))?;
                let last = timeline.events.iter().rfind(|event| is_evidence(event))?;
                let shard = Some(shard_in(last)?);
                Some(Subject { shard, since: first.number, ..Subject::default() })
            }
        }
    }

    /// Returns the event at which the last of the wrong operations has returned. A wait has none.
    pub fn last_event(&self, timeline: &Timeline<'_>) -> Option<u64> {
        let returns = self.operations.iter().filter_map(|it| timeline.operations[*it].returned);
        returns.map(|event| event.number).max().filter(|_| self.waiting.is_none() && !self.is_lock)
    }

    fn of_operations(timeline: &Timeline<'t>, operations: Vec<usize>) -> Option<Subject<'t>> {
        let key = timeline.operations[*operations.iter().max()?].key?;
        let since = timeline.operations[*operations.iter().min()?].called.number;
        let shard = timeline.shard_of(key);
        Some(Subject { key: Some(key), shard, operations, since, ..Subject::default() })
    }

    /// A wrong value begins with the write that is missing or repeated, or else with the last one.
    fn of_value(timeline: &Timeline<'t>, named: Vec<usize>, cause: &Cause) -> Option<Subject<'t>> {
        let last = *named.last()?;
        let key = timeline.operations[last].key;
        let mut writes = positions(timeline, |it| it.key == key && !it.is_read());
        writes.retain(|write| *write < last);
        let spoiled = spoiled_write(timeline, &writes, cause);
        let operations = match spoiled {
            Some(write) => vec![write, last],
            None if named.len() == 1 => writes.pop().into_iter().chain(named).collect(),
            None => named,
        };
        let is_lost_later =
            cause.is(CauseId::ReadsLastWrite) && timeline.is_sharded() && spoiled.is_none();
        Some(Subject { spoiled, is_lost_later, ..Subject::of_operations(timeline, operations)? })
    }

    /// Takes the operation of this client. Without one, takes the one that has waited longest.
    /// With `skips_cut_off`, the test has shut down some groups, whose clients are meant to wait.
    fn of_wait(
        timeline: &Timeline<'t>,
        client: Option<usize>,
        skips_cut_off: bool,
    ) -> Option<Subject<'t>> {
        let waits =
            |it: &Operation| it.returned.is_none() && it.called.at + LONG_WAIT <= timeline.end();
        let mut waiting = positions(timeline, waits);
        // A full file lacks some returns.
        waiting.retain(|own| {
            let client = timeline.operations[*own].client;
            timeline.operations[own + 1..]
                .iter()
                .all(|later| later.client != client || later.key.is_none())
        });
        let reaches_its_group = |position: &&usize| {
            let own = timeline.exchanges.iter().rev().filter(|it| it.operation == Some(**position));
            own.filter(|it| !timeline.is_store(it.to)).take(3).any(|it| it.answered.is_some())
        };
        let named = waiting.iter().find(|it| Some(timeline.operations[**it].client) == client);
        let position = *named
            .or_else(|| waiting.iter().find(reaches_its_group).filter(|_| skips_cut_off))
            .or(waiting.first())?;
        let stuck = &timeline.operations[position];
        let waiting = Some(stuck.client);
        if stuck.key.is_none() {
            let since = stuck.called.number;
            return Some(Subject { waiting, since, ..Subject::default() });
        }
        let is_good = |it: &Operation| it.key == stuck.key && it.returned.is_some();
        let good = timeline.operations[..position].iter().rposition(is_good);
        let operations = good.into_iter().chain([position]).collect();
        Some(Subject { waiting, ..Subject::of_operations(timeline, operations)? })
    }

    fn of_waiting_client(timeline: &Timeline<'t>, waiting: Option<usize>) -> Option<Subject<'t>> {
        let from = Some(Party::Client(waiting?));
        let since = timeline.exchanges.iter().find(|it| it.call.from == from)?.sent.number;
        Some(Subject { waiting, since, ..Subject::default() })
    }

    /// Takes the lock that was asked for last. If its writer waits for another one, takes that.
    fn of_awaited_lock(timeline: &Timeline<'t>) -> Option<Subject<'t>> {
        let operations = &timeline.operations;
        let mut last = operations.iter().rposition(|it| it.returned.is_some())?;
        if let Some(put) = put_of_value(timeline, operations[last].key) {
            let is_writers = |it: &Operation| it.client == operations[put].client;
            let own = operations.iter().rposition(|it| is_writers(it) && it.returned.is_some())?;
            if operations[own].called.at + LONG_WAIT > timeline.end() {
                last = own;
            }
        }
        let named = put_of_value(timeline, operations[last].key).into_iter().chain([last]);
        Some(Subject { is_lock: true, ..Subject::of_operations(timeline, named.collect())? })
    }
}

fn positions(timeline: &Timeline<'_>, fits: impl Fn(&Operation<'_>) -> bool) -> Vec<usize> {
    (0..timeline.operations.len()).filter(|it| fits(&timeline.operations[*it])).collect()
}

/// Returns the put that has written what the last get of a key has read, if only one can have.
pub(super) fn put_of_value(timeline: &Timeline<'_>, key: Option<&str>) -> Option<usize> {
    let is_read = |it: &&Operation| it.key == key && it.is_read() && it.returned.is_some();
    let read = timeline.operations.iter().rfind(is_read)?;
    let About::Read { value, version } = read.answer? else { return None };
    let put =
        About::Put { key: key?.into(), value: value.clone(), version: version.checked_sub(1) };
    let may_be_done = |it: &Operation| it.says_done(Some(true)) || it.says_done(None);
    let puts = positions(timeline, |it| it.about == Some(&put) && may_be_done(it));
    let certain = puts.iter().find(|put| timeline.operations[**put].says_done(Some(true)));
    certain.or(puts.first().filter(|_| puts.len() == 1)).copied()
}

/// Returns the write that the cause names, by its value or by one of its bytes in the key's value.
fn spoiled_write(timeline: &Timeline<'_>, writes: &[usize], cause: &Cause) -> Option<usize> {
    let value = |write: &usize| timeline.operations[*write].value();
    if let Some(text) = cause.value("repeated_append").or(cause.value("missing_append")) {
        return writes.iter().copied().rfind(|write| value(write) == text);
    }
    let byte: usize = cause.value("spoiled_byte")?.parse().ok()?;
    let put = writes
        .iter()
        .rposition(|write| matches!(timeline.operations[*write].about, Some(About::Put { .. })));
    let mut length = 0;
    writes[put.unwrap_or(0)..].iter().copied().find(|write| {
        length += value(write).len();
        length > byte
    })
}

pub(super) fn shard_in(event: &Event) -> Option<usize> {
    let EventKind::Sharded { did, .. } = &event.what else { return None };
    match did {
        ShardFact::Configured { .. } => None,
        ShardFact::Wrote { shard, .. }
        | ShardFact::GaveUp { shard, .. }
        | ShardFact::Installed { shard, .. }
        | ShardFact::Deleted { shard, .. } => Some(*shard),
    }
}
