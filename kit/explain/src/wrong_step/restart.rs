//! Ties a restart that has lost something to the next failure of that server. The loss may show
//! much later, after further restarts, and in the service instead of in Raft.

use super::harm::{self, Harm};
use course::{CauseId, CauseKind, Run};
use trace::file::Trace;
use trace::states::Variable;
use trace::{Event, EventKind, Fact};
use transitions::Departure;

/// Returns the restarts whose losses have reached a server that has failed, oldest first.
pub(super) fn losses<'d>(
    departures: &'d [Departure],
    trace: &Trace,
    run: &Run,
) -> Vec<&'d Departure> {
    let events = crate::until_failure(&trace.events).unwrap_or(&trace.events);
    let failed = failed_servers(events, trace, run);
    let has_reached = |loss: &&Departure| {
        failed.contains(&loss.server)
            || failed.iter().any(|server| has_passed_on(loss, *server, events))
    };
    departures.iter().filter(|departure| is_loss(departure)).filter(has_reached).collect()
}

/// Returns the last of these restarts that can explain the failure. A lost vote, for example,
/// explains no panic.
pub(super) fn cause<'d>(
    departures: &'d [Departure],
    trace: &Trace,
    run: &Run,
) -> Option<&'d Departure> {
    let cause = run.failure_cause();
    let harms = CauseId::from_id(&cause.id).and_then(harm::behind).map(|(harms, _)| harms);
    let is_of_entries = |harm: &Harm| matches!(harm, Harm::Log | Harm::Snapshot);
    let fits = |harm: Harm| match harms {
        Some(harms) if is_of_entries(&harm) => harms.iter().any(is_of_entries),
        Some(harms) => harms.contains(&harm),
        None => is_of_entries(&harm) && cause.kind != CauseKind::Hang,
    };
    losses(departures, trace, run).into_iter().rfind(|loss| Harm::of(&loss.fault).is_some_and(fits))
}

fn is_loss(departure: &Departure) -> bool {
    ["restart-loses", "restart-invents"].contains(&departure.fault.id)
}

/// Returns the server whose thread has failed, and the one whose event has broken a rule.
fn failed_servers(events: &[Event], trace: &Trace, run: &Run) -> Vec<usize> {
    let thread = run.failed_at.as_ref().and_then(|failed_at| failed_at.thread.split_once('/'));
    let of_thread = thread.and_then(|(name, _)| trace.header.server_called(name));
    let evidence = viewer::evidence::of(events);
    let last = events.iter().rfind(|event| evidence.contains(&event.number));
    let is_rule = run.failure_cause().kind == CauseKind::BrokenRule;
    let accused = last.filter(|_| is_rule).and_then(|event| event.what.server());
    of_thread.into_iter().chain(accused).collect()
}

/// Whether a server that has lost its snapshot has since sent that very snapshot to `receiver`.
fn has_passed_on(loss: &Departure, receiver: usize, events: &[Event]) -> bool {
    let brings_it = |event: &Event| {
        let EventKind::Arrived { call, at_server, .. } = &event.what else { return false };
        let Some(Fact::InstallSnapshot { last_index, .. }) = call.fact else { return false };
        at_server.server == receiver
            && call.sender().is_some_and(|sender| sender.server == loss.server)
            && last_index == loss.state.log.snapshot_index
    };
    let mut later = events.iter().rev().take_while(|event| event.number > *loss.shown.start());
    loss.fault.blame.variable() == Some(Variable::Snapshot) && later.any(brings_it)
}
