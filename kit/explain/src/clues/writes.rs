//! Finds what lay between the attempts of a write that was applied twice, or between a write and
//! the read that missed it.

use super::history::{self, Kind};
use super::{Clue, ClueId, fitting, names, seconds};
use crate::cluster::ClusterState;
use crate::evidence;
use course::{Cause, CauseId};
use std::collections::BTreeSet;
use trace::file::Header;
use trace::{Event, EventKind, Fact, Party, Role};

const TABLE: &str = "the snapshot lacks the table of the clerks' last requests, or loading it does \
                     not restore that table";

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
pub(super) fn clue(events: &[Event], cause: &Cause, header: &Header) -> Option<Clue> {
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
    text: String,
    has_restart: bool,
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
            (&restored, "restarted from a snapshot"),
            (&restarted, "restarted"),
            (&installed, "got InstallSnapshot"),
        ];
        let some = all.iter().filter(|(servers, _)| !servers.is_empty());
        let each = some.map(|(it, did)| format!("{} {did}", names(it.iter().copied(), header)));
        let mut text = match since {
            Some(at) => {
                format!("{} (from {} on)", each.collect::<Vec<_>>().join(", "), seconds(at))
            }
            None => String::from("no server restarted or loaded a snapshot"),
        };
        text += if has_new_leader { ", and the leader changed" } else { ", and the leader stayed" };
        Between {
            text,
            has_restart: !(restarted.is_empty() && restored.is_empty()),
            has_loaded_snapshot: !(restored.is_empty() && installed.is_empty()),
            has_new_leader,
        }
    }
}

fn applied_twice(write: &Operation, between: &Between) -> Clue {
    let (count, loaded) = (write.terms.len(), between.has_loaded_snapshot);
    let times = if count == 1 { String::from("once") } else { format!("{count} times") };
    let seen = format!(
        "client {}'s request reached a leader {times}. Before the read, {}",
        write.client, between.text
    );
    let is_retried = count != 1;
    let causes = fitting([
        (is_retried && loaded, TABLE),
        (loaded, "entries that a snapshot contains are applied again after it"),
        (
            is_retried,
            "the duplicate check at apply time is missing, or passes a number equal to the \
             clerk's last one (< for <=)",
        ),
        (is_retried, "the clerk gives a retry a new number, or the table is not updated"),
        (between.has_restart && !loaded, "a restart replays the log onto values that were kept"),
        (!is_retried, "the server starts or applies one request twice"),
    ]);
    let id = if loaded { ClueId::RetryAfterSnapshot } else { ClueId::RetryAppliedAgain };
    Clue::with_causes(id, &seen, &causes)
}

/// `is_lost` says whether the read is known to lack this write, rather than to be wrong somehow.
fn missed(
    write: &Operation,
    read: &Operation,
    between: &Between,
    (is_lost, header): (bool, &Header),
) -> Option<Clue> {
    let (wrote, answered) = (write.answer?, read.answer?);
    let how = |answer: Answer| {
        let round = if answer.had_majority { "after" } else { "without" };
        format!("{round} a round to a majority by {}", header.server_name(answer.server))
    };
    let which = if is_lost { "write" } else { "last write" };
    let seen = format!(
        "the {which} was answered {}, the read {}. In between, {}",
        how(wrote),
        how(answered),
        between.text
    );
    let causes = fitting([
        (!answered.had_majority, "Get is answered from local state, not through the log"),
        (!wrote.had_majority, "a write is answered before it is applied, or an error counts as OK"),
        (
            between.has_loaded_snapshot,
            "a snapshot's values do not match its index, or are not loaded",
        ),
        (between.has_new_leader, "a handler reports success when another command takes its index"),
        (true, "a new request is taken for a duplicate (ids or numbers repeat)"),
        (!is_lost, "a retry is applied again, or an operation is applied wrongly"),
    ]);
    let id = if answered.had_majority { ClueId::WriteLost } else { ClueId::ReadWithoutMajority };
    Some(Clue::with_causes(id, &seen, &causes))
}
