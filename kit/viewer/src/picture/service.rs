//! A service as its clients see it: their operations, the values that the answers show, the holders
//! of locks, and the owners of shards. The tests cannot look into a server's store.

mod commands;
mod values;

use crate::picture::rows::Row;
use crate::shards::shard_of;
use commands::{Command, Commands};
use serde::Serialize;
use std::collections::BTreeMap;
use trace::file::Trace;
use trace::{About, Event, EventKind, LockStep, ShardFact};
use values::{KeyValue, Values};

/// Some tests write values of many kilobytes.
const MAX_CHARACTERS: usize = 100;

#[derive(Debug, Default, Serialize)]
pub(super) struct Service {
    /// In the order of their calls.
    operations: Vec<Operation>,
    /// In the order in which they were committed.
    commands: Vec<Command>,
    /// The row, the lock's name, the client, and what the client does.
    locks: Vec<(usize, String, usize, LockStep)>,
    /// The configurations that a query has returned, or that a group was the first to adopt.
    configurations: Vec<Configuration>,
    /// The configurations that controllers were asked for. They may never take effect.
    proposals: Vec<Configuration>,
}

/// The row from which it is known, its number, and the owner of each shard.
type Configuration = (usize, u64, Vec<u64>);

#[derive(Debug, Default, Serialize)]
struct Operation {
    client: usize,
    text: String,
    key: Option<String>,
    shard: Option<usize>,
    /// The rows of the call and of the return.
    called: usize,
    returned: Option<usize>,
    result: String,
    /// What the answer shows about the key.
    value: Option<KeyValue>,
    /// Whether the failed check names this operation.
    is_evidence: bool,
    /// Whether it is the one that does not fit the others.
    is_wrong: bool,
    #[serde(skip)]
    is_omitted: bool,
    #[serde(skip)]
    is_get: bool,
}

impl Service {
    /// Returns `None` for a run without clients. An operation is left out with its return's row.
    pub(super) fn of(trace: &Trace, rows: &[Row<'_>], kept: &[bool]) -> Option<Service> {
        let mut service = Service::default();
        let mut values = Values::new(trace.missing() == 0 && crate::gaps::gap(trace).is_none());
        let mut pending = BTreeMap::new();
        let mut commands = Commands::default();
        let evidence = evidence(trace);
        let mut place = 0;
        for (row, is_kept) in rows.iter().zip(kept) {
            // A row for a change of state only borrows its event.
            let about = row.event.what.about().filter(|_| row.id == row.event.number);
            service.see_owners(place, &row.event, about);
            commands.see(row, place, &pending, &service.operations, &trace.header);
            match &row.event.what {
                EventKind::Called { client, operation, .. } => {
                    let key = about.and_then(About::key);
                    values.call(*client, about);
                    if let Some(earlier) = pending.insert(*client, service.operations.len()) {
                        // Its return is in a gap of the events.
                        service.operations[earlier].is_omitted = true;
                    }
                    service.operations.push(Operation {
                        client: *client,
                        text: shortened(operation),
                        key: key.map(shortened),
                        shard: key.and_then(|key| shard_of(&trace.header, key)),
                        called: place,
                        is_get: matches!(about, Some(About::Get { .. })),
                        ..Operation::default()
                    });
                }
                EventKind::Returned { client, result, .. } => {
                    if let Some(position) = pending.remove(client) {
                        let operation = &mut service.operations[position];
                        operation.returned = Some(place);
                        operation.result = shortened(result);
                        operation.value = values.answer(*client, result, about);
                        operation.is_evidence = evidence.contains(&row.id);
                        operation.is_wrong = evidence.last() == Some(&row.id);
                        operation.is_omitted = !is_kept && !operation.is_evidence;
                    }
                }
                _ => {}
            }
            place += usize::from(*is_kept);
        }
        service.commands = commands.committed;
        service.remove_omitted();
        (!service.operations.is_empty()).then_some(service)
    }

    fn remove_omitted(&mut self) {
        let is_shown = |operation: &Operation| !operation.is_omitted && !operation.text.is_empty();
        let positions = 0..self.operations.len();
        let shown = Vec::from_iter(positions.filter(|it| is_shown(&self.operations[*it])));
        self.operations.retain(is_shown);
        self.commands.retain_mut(|command| {
            let position = shown.binary_search(&command.operation);
            command.operation = position.unwrap_or_default();
            position.is_ok()
        });
    }

    /// Describes the wrong read, if the previous answer leaves only one value that it could return.
    /// That is so if no write has overlapped either of the two operations.
    pub(super) fn wrong_read(&self) -> Option<String> {
        let wrong = self.operations.iter().find(|it| it.is_wrong && it.is_get)?;
        let of_key = self.operations.iter().filter(|it| it.key == wrong.key);
        let earlier = of_key.filter(|it| it.returned < wrong.returned);
        let expected = earlier.max_by_key(|it| it.returned)?.value.as_ref()?.certain_text()?;
        let read = wrong.value.as_ref()?.certain_text().filter(|read| *read != expected)?;
        let key = wrong.key.as_ref()?;
        Some(format!(
            "Client {}'s get of key {key:?} returned {read} but the value was {expected}",
            wrong.client
        ))
    }

    /// Notes who has a lock or a shard.
    fn see_owners(&mut self, row: usize, event: &Event, about: Option<&About>) {
        let latest = self.configurations.last().map_or(0, |(_, number, _)| *number);
        match (&event.what, about) {
            (_, Some(About::Lock { client, key, step })) => {
                self.locks.push((row, shortened(key), *client, *step));
            }
            (what, Some(About::Configuration { number, owners })) if *number >= latest => {
                // The test itself stores the first configuration, which has no rival.
                let is_current = *number == 1 || matches!(what, EventKind::Returned { .. });
                let list = if is_current { &mut self.configurations } else { &mut self.proposals };
                if list.last().is_none_or(|last| last.1 != *number || last.2 != *owners) {
                    list.push((row, *number, owners.clone()));
                }
            }
            (
                EventKind::Sharded { did: ShardFact::Configured { configuration, owners }, .. },
                _,
            ) if *configuration > latest => {
                self.configurations.push((row, *configuration, owners.clone()));
            }
            _ => {}
        }
    }
}

/// Returns the events that prove the failure, if it is a wrong answer.
fn evidence(trace: &Trace) -> &[u64] {
    let last = trace.events.iter().rev().find_map(|event| match &event.what {
        EventKind::Violated { evidence, .. } => Some(evidence.as_slice()),
        _ => None,
    });
    super::wrong_operation(trace).and(last).unwrap_or_default()
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(MAX_CHARACTERS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
