//! Names the threads that have sent on the apply channel, if a service gets a message out of order.
//! The run has shown these threads and lines, with or without a view.

use crate::{Finding, Kind, Moment, Place, Sentence, sentence};
use course::{CauseId, Run};
use trace::file::Trace;
use trace::states::{Disorder, Record, Relation, Sender};
use trace::{Event, EventKind};

/// Adds the senders to the wrong step, or else as a finding of their own.
pub(super) fn add(findings: &mut Vec<Finding>, trace: &Trace, run: &Run) {
    let Some((disorder, event)) = behind(trace, run) else { return };
    let Some(number) = event.what.server() else { return };
    let server = trace.header.server_name(number);
    if let Some(wrong) = findings.iter_mut().find(|finding| finding.kind == Kind::Wrong) {
        return add_rows(wrong, disorder);
    }
    let mut finding = match race(disorder) {
        Some(fault) => {
            findings.retain(|finding| finding.id != "view-missing");
            let seen = sentence!("wrong-step", server, at = event.at, fault);
            let step = Some(Moment { server: number, nanoseconds: event.at.as_nanos() as u64 });
            Finding { step, ..Finding::new(Kind::Wrong, "apply-senders", seen) }
        }
        None => Finding::new(Kind::Hunch, "apply-senders", sentence!("apply-senders", server)),
    };
    add_rows(&mut finding, disorder);
    findings.push(finding);
}

/// Whether the failure comes from a thread that has overtaken another. Their steps are then right.
pub(super) fn is_race(trace: &Trace, run: &Run) -> bool {
    behind(trace, run).is_some_and(|(disorder, _)| race(disorder).is_some())
}

/// Returns the message that has failed the test, and its event.
fn behind<'t>(trace: &'t Trace, run: &Run) -> Option<(&'t Disorder, &'t Event)> {
    let cause = run.failure_cause();
    if !cause.is(CauseId::AppliedOrder) && !cause.is(CauseId::SnapshotMovesForward) {
        return None;
    }
    let Record::End { disorders, is_early: false, .. } = trace.states.last()? else { return None };
    let events = crate::until_failure(&trace.events)?;
    let EventKind::Violated { index, .. } = events.last()?.what else { return None };
    let (name, _) = run.failed_at.as_ref()?.thread.split_once('/')?;
    let failed = trace.header.server_called(name)?;
    events.iter().rev().find_map(|event| {
        let disorder = disorders.iter().find(|disorder| disorder.event == event.number)?;
        let is_meant = index.is_none_or(|index| index == disorder.index)
            && event.what.server() == Some(failed);
        is_meant.then_some((disorder, event))
    })
}

fn race(disorder: &Disorder) -> Option<Sentence> {
    match disorder.other.as_ref()? {
        (Relation::SendsToo | Relation::SentLast, _) => None,
        // Nothing shows that this thread would ever have sent.
        (
            Relation::TookEarlier | Relation::StartedByTaker | Relation::StartedEarlier,
            Sender { place: None, .. },
        ) => Some(sentence!("overtakes-probably")),
        _ => Some(sentence!("overtakes")),
    }
}

fn add_rows(finding: &mut Finding, disorder: &Disorder) {
    let mut add = |text, sender: &Sender| {
        let place = sender.place.as_deref().and_then(Place::parse);
        finding.add_detail(sentence!("label-senders"), text, place);
    };
    let Disorder { index, last, sender, other, .. } = disorder;
    add(sentence!("sender-sent", thread = &sender.thread, index = *index), sender);
    let Some((relation, other)) = other else { return };
    let thread = if other.thread.is_empty() {
        sentence!("sender-unnamed")
    } else if other.thread == sender.thread {
        sentence!("sender-namesake", name = &other.thread)
    } else {
        sentence!("sender-named", name = &other.thread)
    };
    let missing = last.saturating_add(1);
    let text = match relation {
        Relation::TookEarlier => sentence!("sender-took", thread, index = missing),
        Relation::StartedByTaker => sentence!("sender-given", thread, index = missing),
        Relation::StartedEarlier => sentence!("sender-started", thread),
        Relation::SendsToo => sentence!("sender-sends-too", thread),
        Relation::Overtook | Relation::SentLast => {
            sentence!("sender-sent-last", thread, index = *last)
        }
    };
    add(text, other);
}
