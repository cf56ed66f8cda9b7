//! Finds what a failure is about, and when that thing was last in a good state.

use super::timeline::{Operation, Timeline};
use super::waiting::LONG_WAIT;
use super::{contents, spoiled};
use course::{Cause, CauseId};
use trace::{About, Event, EventKind, Party, ShardFact};

#[derive(Debug, Default)]
pub(super) struct Subject<'t> {
    pub key: Option<&'t str>,
    pub is_lock: bool,
    pub shard: Option<usize>,
    /// The client whose call has not returned.
    pub waiting: Option<usize>,
    /// The operations that show the failure, and the last good one.
    pub operations: Vec<usize>,
    /// The number of the event at which all was still well.
    pub since: u64,
    /// The event in which the last wrong operation has returned.
    pub until: Option<u64>,
    /// The reports about shards that a broken rule names.
    pub reports: Vec<&'t Event>,
    /// The write that is missing or repeated, if the failure names one.
    pub spoiled: Option<usize>,
}

impl<'t> Subject<'t> {
    pub(super) fn of(timeline: &Timeline<'t>, cause: &Cause) -> Option<Subject<'t>> {
        let EventKind::Violated { evidence, .. } = &timeline.events.last()?.what else {
            return None;
        };
        let is_evidence = |event: &Event| evidence.contains(&event.number);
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
            | CauseId::OldShardDeleted
                if timeline.is_sharded() =>
            {
                let since = timeline.configurations.last()?.event.number;
                Some(Subject { since, ..Subject::default() })
            }
            CauseId::ClerkAnswered | CauseId::DoneAfterHealing | CauseId::TimeLimit => {
                Subject::of_wait(timeline, client, false)
            }
            CauseId::ServesOwnShards => Subject::of_wait(timeline, client, true),
            // These are about how the shards are divided, which the message shows in full.
            CauseId::ConfigurationZeroEmpty
            | CauseId::ShardsUnassigned
            | CauseId::ShardOwnerExists
            | CauseId::MoveChangesOneShard
            | CauseId::ShardsBalanced
            | CauseId::FewestMoves => None,
            _ if !named.is_empty() => Subject::of_value(timeline, named, cause),
            CauseId::ReadsLastWrite
            | CauseId::PutStatus
            | CauseId::MaybeOnlyInDoubt
            | CauseId::RefusesOtherShards
            | CauseId::MinorityStalls => {
                let last = last_returned(timeline, |operation| {
                    operation.key.is_some() && client.is_none_or(|own| own == operation.client)
                })?;
                Subject::of_value(timeline, vec![last], cause)
            }
            CauseId::ChangeDoneOnce
            | CauseId::ConfigurationsKept
            | CauseId::QueryByNumber
            | CauseId::QuerySeesChanges
            | CauseId::ShardsStayPut => {
                let last = last_returned(timeline, |operation| operation.key.is_none())?;
                Subject::of_value(timeline, vec![last], cause)
            }
            _ => Subject::of_reports(
                timeline,
                timeline.events.iter().filter(|event| is_evidence(event)).collect(),
            ),
        }
    }

    /// Returns the group that the last operation has asked last.
    pub(crate) fn asked_group(&self, timeline: &Timeline<'t>) -> Option<usize> {
        let call = &timeline.operations[*self.operations.last()?];
        timeline.group_of(timeline.last_attempt(call)?.to)
    }

    /// Takes the shard that a broken rule is about. A write has the operation with its numbers.
    fn of_reports(timeline: &Timeline<'t>, mut reports: Vec<&'t Event>) -> Option<Subject<'t>> {
        reports.retain(|event| matches!(event.what, EventKind::Sharded { .. }));
        let shard = reports.iter().rev().find_map(|event| shard_in(event));
        let since = reports.first()?.number;
        let write = reports.iter().rev().find_map(|report| operation_behind(timeline, report));
        let key = write.and_then(|write| timeline.operations[write].key);
        let operations = Vec::from_iter(write);
        Some(Subject {
            key,
            shard,
            since,
            reports,
            operations,
            spoiled: write,
            ..Subject::default()
        })
    }

    fn of_operations(timeline: &Timeline<'t>, operations: Vec<usize>) -> Option<Subject<'t>> {
        let key = timeline.operations[*operations.iter().max()?].key;
        let since = timeline.operations[*operations.iter().min()?].called.number;
        let shard = key.and_then(|key| timeline.shard_of(key));
        Some(Subject { key, shard, operations, since, ..Subject::default() })
    }

    /// A wrong value begins with the write that is missing or repeated, or else with the last one.
    fn of_value(timeline: &Timeline<'t>, named: Vec<usize>, cause: &Cause) -> Option<Subject<'t>> {
        let last = *named.last()?;
        let key = timeline.operations[last].key;
        let mut writes = positions(timeline, |it| it.key == key && !it.is_read());
        writes.retain(|write| *write < last);
        let spoiled = spoiled::write(timeline, &writes, cause);
        let operations = match spoiled {
            Some(write) => vec![write, last],
            None if named.len() == 1 && !cause.is(CauseId::MinorityStalls) => {
                let called = timeline.operations[last].called.number;
                let is_done = |write: &usize| {
                    let write = &timeline.operations[*write];
                    write.returned.is_some_and(|event| event.number < called)
                        && !write.says_done(Some(false))
                };
                writes.into_iter().rfind(is_done).into_iter().chain(named).collect()
            }
            None => named,
        };
        let until = operations.iter().map(|own| timeline.operations[*own].event().number).max();
        Some(Subject { spoiled, until, ..Subject::of_operations(timeline, operations)? })
    }

    /// Takes the operation of this client. Without one, takes the one that has waited longest.
    /// With `skips_cut_off`, the test has shut down some groups, whose clients are meant to wait.
    fn of_wait(
        timeline: &Timeline<'t>,
        client: Option<usize>,
        skips_cut_off: bool,
    ) -> Option<Subject<'t>> {
        let mut waiting = timeline.pending();
        waiting.retain(|own| timeline.operations[*own].called.at + LONG_WAIT <= timeline.end());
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
            return Some(Subject {
                waiting,
                since,
                operations: vec![position],
                ..Subject::default()
            });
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

fn last_returned(timeline: &Timeline<'_>, fits: impl Fn(&Operation<'_>) -> bool) -> Option<usize> {
    let returned = positions(timeline, |operation| operation.returned.is_some() && fits(operation));
    returned.into_iter().max_by_key(|position| timeline.operations[*position].event().number)
}

/// Returns the write whose request has the client and the sequence of a report, if only one has.
fn operation_behind(timeline: &Timeline<'_>, report: &Event) -> Option<usize> {
    let EventKind::Sharded { did: ShardFact::Wrote { shard, client, sequence, .. }, .. } =
        report.what
    else {
        return None;
    };
    let writes = positions(timeline, |write| {
        !write.is_read()
            && write.key.and_then(|key| timeline.shard_of(key)) == Some(shard)
            && timeline.last_attempt(write).is_some_and(|attempt| {
                let numbers = contents::numbers(attempt.request);
                numbers.contains(&client) && numbers.contains(&sequence)
            })
    });
    writes.first().copied().filter(|_| writes.len() == 1)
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
