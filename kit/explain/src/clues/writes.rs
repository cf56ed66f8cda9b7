//! Finds what lay between the attempts of a write that was applied twice, or between a write and
//! the read that missed it.

use super::history::{self, Kind};
use super::{fitting, names};
use crate::{Finding, Sentence, sentence};
use course::{Cause, CauseId};
use std::collections::BTreeSet;
use trace::file::Header;
use trace::{Event, EventKind, Fact, Party, Role};
use viewer::ClusterState;
use viewer::evidence;

/// One operation of a client.
struct Operation {
    client: usize,
    /// The positions of its first and last event.
    span: (usize, usize),
    /// The terms of the leaders that its requests reached, one for each arrival.
    terms: Vec<u64>,
    /// The last server whose reply was delivered.
    answer: Option<Answer>,
}

#[derive(Clone, Copy)]
struct Answer {
    server: usize,
    /// Whether a majority accepted a request of this server while the handler ran.
    had_majority: bool,
}

/// Returns a clue for a wrong value, which the violation at the end of these events reports.
pub(super) fn clue(events: &[Event], cause: &Cause, header: &Header) -> Option<Finding> {
    let ids = [CauseId::AppendsOnceInOrder, CauseId::ReadsLastWrite, CauseId::Linearizable];
    if !header.groups.is_empty() || !ids.iter().any(|id| cause.is(*id)) {
        return None;
    }
    let returned = |number: &u64| {
        let end = events.iter().rposition(|event| event.number == *number)?;
        let EventKind::Returned { client, .. } = events[end].what else { return None };
        let is_call =
            |it: &Event| matches!(it.what, EventKind::Called { client: by, .. } if by == client);
        Operation::at(events, events[..end].iter().rposition(is_call)?, header)
    };
    let read = returned(evidence::of(events).iter().max()?)?;
    // The cause names the append. The evidence is only the last write to the key.
    let repeated = cause.value("repeated_append");
    let value = repeated.or(cause.value("missing_append"));
    let write = match value.map(|value| format!("\"{value}\"")) {
        Some(value) => {
            let is_it = |event: &Event| match &event.what {
                EventKind::Called { operation, .. } => operation.ends_with(&value),
                _ => false,
            };
            Operation::at(events, events[..read.span.0].iter().rposition(is_it)?, header)?
        }
        None => returned(evidence::of(events).iter().min()?)?,
    };
    if write.span.0 >= read.span.0 {
        return None;
    }
    let between = Between::of(&events[..=read.span.1], write.span.0, header);
    match repeated.is_some() {
        true => Some(applied_twice(&write, &between)),
        false => missed(&write, &read, &between, (value.is_some(), header)),
    }
}

impl Operation {
    /// Returns the operation that begins at this position.
    fn at(events: &[Event], start: usize, header: &Header) -> Option<Operation> {
        let EventKind::Called { client, .. } = events[start].what else { return None };
        let mut cluster: ClusterState = history::replay(&events[..start], header);
        let mut it = Operation { client, span: (start, start), terms: Vec::new(), answer: None };
        // For each server: the peers that have accepted its requests since the client's arrived.
        let mut accepted = vec![BTreeSet::new(); header.servers];
        for (place, event) in events.iter().enumerate().skip(start) {
            cluster.see(event);
            it.span.1 = place;
            let is_own = event.what.call().is_some_and(|it| it.from == Some(Party::Client(client)));
            match &event.what {
                EventKind::Returned { client: by, .. } if *by == client => break,
                EventKind::Arrived { at_server, .. } if is_own => {
                    let known = cluster.servers.get(at_server.server)?;
                    it.terms.extend((known.role == Role::Leader).then_some(known.term));
                    accepted[at_server.server].clear();
                }
                EventKind::Delivered { call, .. } if is_own => {
                    let server = call.to?;
                    let had_majority = (accepted.get(server)?.len() + 1) * 2 > header.servers;
                    it.answer = Some(Answer { server, had_majority });
                }
                EventKind::Delivered { call, fact: Some(Fact::Appended { matched: true, .. }) } => {
                    accepted.get_mut(call.sender()?.server)?.insert(call.to);
                }
                _ => {}
            }
        }
        Some(it)
    }
}

/// What happened to the servers between a write and a read.
struct Between {
    sentence: Sentence,
    has_loaded_snapshot: bool,
    has_new_leader: bool,
}

impl Between {
    fn of(events: &[Event], start: usize, header: &Header) -> Between {
        let [mut restarted, mut restored, mut installed] = [const { BTreeSet::new() }; 3];
        let mut since = None;
        for server in 0..header.servers {
            let changes = history::changes(events, server, header);
            for change in changes.iter().filter(|it| it.event > events[start].number) {
                match change.kind {
                    Kind::Restarted if change.before.saved.1 > 0 => restored.insert(server),
                    Kind::Restarted => restarted.insert(server),
                    Kind::Received(_) => installed.insert(server),
                    _ => continue,
                };
                since = Some(since.unwrap_or(change.at).min(change.at));
            }
        }
        let terms = events[start..].iter().filter_map(|event| match event.what.call()?.fact {
            Some(Fact::AppendEntries { term, .. }) => Some(term),
            _ => None,
        });
        let has_new_leader = terms.collect::<BTreeSet<u64>>().len() > 1;
        let all = [
            (&restored, sentence!("restarted-from-snapshot")),
            (&restarted, sentence!("restarted")),
            (&installed, sentence!("got-snapshot")),
        ];
        let some = all.into_iter().filter(|(servers, _)| !servers.is_empty());
        let each = some.map(|(servers, did)| {
            sentence!("servers-did", servers = names(servers.iter().copied(), header), did)
        });
        let changes = match since {
            Some(at) => sentence!("from-then-on", changes = each.collect::<Vec<_>>(), at),
            None => sentence!("no-restart-or-snapshot"),
        };
        let sentence = if has_new_leader {
            sentence!("and-leader-changed", changes)
        } else {
            sentence!("and-leader-stayed", changes)
        };
        Between {
            sentence,
            has_loaded_snapshot: !(restored.is_empty() && installed.is_empty()),
            has_new_leader,
        }
    }
}

fn applied_twice(write: &Operation, between: &Between) -> Finding {
    let count = write.terms.len();
    let loaded = between.has_loaded_snapshot;
    let is_retried = count != 1;
    let times = if is_retried { sentence!("times", count) } else { sentence!("once") };
    let seen = sentence!(
        "request-reached-leader",
        client = write.client,
        times,
        between = between.sentence.clone(),
    );
    let mistakes = fitting([
        (is_retried && loaded, "requests-not-in-snapshot"),
        (loaded, "service-snapshot-index-wrong"),
        (is_retried, "duplicates-not-detected"),
        (is_retried, "retry-renumbered"),
        (is_retried, "requests-not-recorded"),
        (!is_retried, "applied-twice"),
    ]);
    let id = if loaded { "retry-after-snapshot" } else { "retry-applied-again" };
    Finding::clue(id, seen, mistakes)
}

/// `is_lost` says whether the read is known to lack this write, rather than to be wrong somehow.
fn missed(
    write: &Operation,
    read: &Operation,
    between: &Between,
    (is_lost, header): (bool, &Header),
) -> Option<Finding> {
    let (wrote, answered) = (write.answer?, read.answer?);
    let how = |answer: Answer| {
        let server = header.server_name(answer.server);
        if answer.had_majority {
            sentence!("after-a-round", server)
        } else {
            sentence!("without-a-round", server)
        }
    };
    let seen = sentence!(
        "write-and-read-answered",
        write = if is_lost { sentence!("the-write") } else { sentence!("the-last-write") },
        written = how(wrote),
        read = how(answered),
        between = between.sentence.clone(),
    );
    let mistakes = fitting([
        (!answered.had_majority, "read-bypasses-log"),
        (!wrote.had_majority, "answered-before-applied"),
        (between.has_loaded_snapshot, "service-snapshot-index-wrong"),
        (between.has_loaded_snapshot, "service-snapshot-not-loaded"),
        (between.has_new_leader, "answered-by-index"),
        (true, "new-request-taken-for-duplicate"),
        (!is_lost, "duplicates-not-detected"),
        (true, "operation-wrong"),
    ]);
    let id = if answered.had_majority { "write-lost" } else { "read-without-majority" };
    Some(Finding::clue(id, seen, mistakes))
}
