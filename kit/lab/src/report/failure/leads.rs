//! Chooses the moments of a failed run whose [paths](trace::paths) a diagnosis may show: those of
//! the events that it lists first.

use crate::report::findings::KeptRun;
use course::{CauseId, CauseKind, sorted};
use explain::{Finding, Kind};
use trace::file::Trace;
use trace::paths::{Anchor, EventMark, Lead};
use trace::states::Record;
use trace::{Event, EventKind, Incarnation, Party};

const MAX_LEADS: usize = 5;

/// A path covers this many seconds, unless its operation or its request is known to take longer.
const USUAL_SECONDS: f64 = 0.15;

/// The times of a record's replay are only this exact, in seconds.
const PRECISION_OF_RECORDS: f64 = 0.03;

pub(super) fn of(kept: &KeptRun, findings: &[Finding]) -> Vec<Lead> {
    let Some(trace) = &kept.trace else { return Vec::new() };
    if let Some(wrong) = findings.iter().find(|finding| finding.kind == Kind::Wrong) {
        return Vec::from_iter(of_transition(trace, wrong));
    }
    let mut rows = Vec::from_iter(findings.iter().flat_map(|finding| &finding.details));
    sorted::sort_by_key(&mut rows, |row| row.rank);
    let violation = trace.events.iter().find_map(|event| match &event.what {
        EventKind::Violated { evidence, index, .. } => Some((evidence, index.is_some())),
        _ => None,
    });
    let evidence = violation.into_iter().flat_map(|(evidence, _)| evidence.iter().rev().copied());
    let mut events = Vec::new();
    for event in rows.iter().filter_map(|row| row.event).chain(evidence) {
        let Some(event) = numbered(trace, event).filter(|it| has_path(it)) else { continue };
        for event in answer_to(trace, event).into_iter().chain([event]) {
            events.extend((!events.contains(&event)).then_some(event));
        }
    }
    // A clerk only passes on what a server has replied, unless no server has. A read only shows
    // what a write has done.
    let lacks_reply = rows.iter().any(|row| row.text.id == "story-without-reply");
    let is_return = |event: &Event| matches!(event.what, EventKind::Returned { .. });
    events.truncate(MAX_LEADS);
    let is_of_read = |event: &Event| match &event.what {
        EventKind::Returned { result, .. } => !result.is_empty(),
        _ => false,
    };
    sorted::sort_by_key(&mut events, |it| {
        (is_return(it) != lacks_reply, is_of_read(it) != lacks_reply)
    });
    let has_index = violation.is_some_and(|(_, has_index)| has_index);
    let own = of_failing_thread(kept, has_index);
    let has_backlog = findings.iter().any(|finding| finding.id == "entry-not-applied");
    let is_open =
        CauseId::from_id(&kept.run.failure_cause().id).is_some_and(CauseId::is_of_open_call);
    let lead = |event: &Event| {
        // Any other thread may rightly wait forever, because it has nothing to do.
        let is_stall = match event.what {
            EventKind::Arrived { .. } | EventKind::Called { .. } => is_open,
            EventKind::Applied { server, .. } | EventKind::AppliedSnapshot { server, .. } => {
                has_backlog || is_leader_behind(trace, server)
            }
            _ => false,
        };
        Lead { is_stall, ..of_event(trace, event) }
    };
    own.into_iter().chain(events.into_iter().map(lead)).collect()
}

/// Whether this server is the last leader that has taken a command, and another server has applied
/// more. A follower learns from its leader what is committed, so the leader has work too.
fn is_leader_behind(trace: &Trace, own: Incarnation) -> bool {
    let (mut leader, mut applied, mut of_others) = ((0, None), 0, 0);
    for event in &trace.events {
        match event.what {
            EventKind::Took { server, term, .. } if term >= leader.0 => {
                leader = (term, Some(server))
            }
            EventKind::Applied { server, index } | EventKind::AppliedSnapshot { server, index } => {
                let highest = if server == own { &mut applied } else { &mut of_others };
                *highest = index.max(*highest);
            }
            _ => {}
        }
    }
    leader.1 == Some(own) && applied < of_others
}

/// Returns the event in which a handler has answered this request, or last answered this operation.
fn answer_to<'t>(trace: &'t Trace, event: &Event) -> Option<&'t Event> {
    let (before, after) =
        trace.events.split_at(trace.events.partition_point(|it| it.number < event.number));
    let answered = |event: &'t Event| match &event.what {
        EventKind::Answered { call, .. } => Some((event, call)),
        _ => None,
    };
    let found = match &event.what {
        EventKind::Sent { call, .. } => {
            after.iter().filter_map(answered).find(|it| it.1.number == call.number)
        }
        EventKind::Returned { client, .. } => {
            let is_beginning = |it: &&Event| match it.what {
                EventKind::Called { client: own, .. } => own == *client,
                _ => false,
            };
            let during = before.iter().rev().take_while(|it| !is_beginning(it));
            during.filter_map(answered).find(|it| it.1.from == Some(Party::Client(*client)))
        }
        _ => None,
    };
    found.map(|(event, _)| event)
}

fn numbered(trace: &Trace, number: u64) -> Option<&Event> {
    trace.events.get(trace.events.binary_search_by_key(&number, |event| event.number).ok()?)
}

fn has_path(event: &Event) -> bool {
    use EventKind::*;
    matches!(
        event.what,
        Sent { .. }
            | Arrived { .. }
            | Answered { .. }
            | Delivered { .. }
            | Took { .. }
            | Applied { .. }
            | AppliedSnapshot { .. }
            | Saved { .. }
            | Sharded { .. }
            | Called { .. }
            | Returned { .. }
            | Logged { about: Some(_), .. }
    )
}

fn of_event(trace: &Trace, event: &Event) -> Lead {
    let is_beginning = |earlier: &&Event| match (&earlier.what, &event.what) {
        (EventKind::Arrived { call, .. }, EventKind::Answered { call: answered, .. }) => {
            call.number == answered.number
        }
        (EventKind::Called { client, .. }, EventKind::Returned { client: own, .. }) => {
            client == own
        }
        _ => false,
    };
    let earlier = &trace.events[..trace.events.partition_point(|it| it.number < event.number)];
    let at = event.at.as_secs_f64();
    let began = earlier.iter().rfind(is_beginning).map(|it| it.at.as_secs_f64());
    let (from, until) = match event.what {
        EventKind::Arrived { .. } | EventKind::Called { .. } | EventKind::Delivered { .. } => {
            (at, at + USUAL_SECONDS)
        }
        _ => (began.unwrap_or(at - USUAL_SECONDS), at),
    };
    let slack = if trace.header.simulated { 1e-6 } else { PRECISION_OF_RECORDS };
    if let (EventKind::Logged { .. }, Some(thread)) = (&event.what, &event.thread) {
        // A replay without a log lacks this event.
        return of_thread(thread, server_of(thread), at);
    }
    Lead {
        anchor: Anchor::Event(EventMark::of(&event.what)),
        at,
        period: (from - slack, until + slack),
        server: event.what.server().map(|server| trace.header.server_name(server)),
        transition: None,
        is_stall: false,
    }
}

fn server_of(thread: &str) -> Option<String> {
    thread.split_once('/').map(|(server, _)| server.to_owned())
}

fn of_thread(name: &str, server: Option<String>, at: f64) -> Lead {
    let anchor = Anchor::Thread(name.to_owned());
    Lead {
        anchor,
        at,
        period: (at - USUAL_SECONDS, at + 1e-6),
        server,
        transition: None,
        is_stall: false,
    }
}

fn of_transition(trace: &Trace, wrong: &Finding) -> Option<Lead> {
    let moment = wrong.step?;
    let is_wrong = |at: f64| (at * 1e9).round() as u64 == moment.nanoseconds;
    let step = trace.states.iter().find_map(|record| match record {
        Record::Step(step) if step.server.server == moment.server && is_wrong(step.at) => {
            Some(step)
        }
        _ => None,
    })?;
    let server = Some(trace.header.server_name(moment.server));
    let lead = match step.handles.and_then(|number| numbered(trace, number)) {
        Some(event) => of_event(trace, event),
        None => of_thread(&step.thread, server, step.at),
    };
    Some(Lead { transition: Some(step.at), ..lead })
}

/// A wrong index shows in the thread that has got it.
fn of_failing_thread(kept: &KeptRun, has_index: bool) -> Option<Lead> {
    let (cause, failed_at) = (kept.run.failure_cause(), kept.run.failed_at.as_ref()?);
    let server = server_of(&failed_at.thread);
    let is_of_rule = cause.kind == CauseKind::BrokenRule && (has_index || server.is_some());
    let mut lead = of_thread(&failed_at.thread, server, failed_at.seconds);
    lead.period.1 += PRECISION_OF_RECORDS;
    is_of_rule.then_some(lead)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_leader_is_known_to_have_work_for_its_applier() {
        let is_behind = |steps: &str| {
            let trace = trace_text::trace(&format!("S0 took 1(t1)\nS0 applied 1\n{steps}"));
            is_leader_behind(&trace, Incarnation { server: 0, number: 1 })
        };
        assert!(is_behind("S0 took 2(t1)\nS1 applied 1 2"));
        assert!(!is_behind("S0 took 2(t1)\nS1 applied 1"));
        assert!(!is_behind("S0 took 2(t1)\nS1 took 2(t2)\nS1 applied 1 2"));
    }
}
