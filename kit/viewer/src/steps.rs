//! The steps of a test's scenario: checks that succeeded, steps that only announce the next event,
//! and steps that change the network for a while. After the last step, the test only shuts its
//! servers down.

use crate::stored;
use course::{SortedSet, StepKind};
use trace::file::Trace;
use trace::{Event, EventKind};

/// If a step announces an event, the event is among this many events after the step. It is not
/// always the next one, because other threads also record events.
const ANNOUNCEMENT_WINDOW: usize = 3;

/// Returns the kind of an event that is a step.
pub fn kind(event: &Event) -> Option<StepKind> {
    let EventKind::Step { text, label, .. } = &event.what else { return None };
    Some(match label {
        Some(label) => StepKind::from_id(&label.kind).unwrap_or(StepKind::Note),
        None => stored::step_kind(text),
    })
}

/// Returns the number of the server that a step is about.
fn server(trace: &Trace, event: &Event) -> Option<usize> {
    let EventKind::Step { text, label, .. } = &event.what else { return None };
    trace.header.server_called(match label {
        Some(label) => label.server.as_deref()?,
        None => stored::step_server(text),
    })
}

/// Returns the position of the event that the step at this position announces.
pub(crate) fn announced_by(trace: &Trace, place: usize) -> Option<usize> {
    let step = &trace.events[place];
    let (kind, server) = (kind(step)?, server(trace, step)?);
    let next = trace.events.iter().enumerate().skip(place + 1).take(ANNOUNCEMENT_WINDOW);
    let announced =
        next.filter(|(_, event)| event.what.server() == Some(server)).find(|(_, event)| {
            matches!(
                (kind, &event.what),
                (StepKind::Start, EventKind::Started { .. })
                    | (StepKind::Crash, EventKind::Crashed { .. })
                    | (StepKind::Connect, EventKind::Connected { .. })
                    | (StepKind::Disconnect, EventKind::Disconnected { .. })
            )
        });
    announced.map(|(place, _)| place)
}

/// Whether a step has announced the event at this position.
pub(crate) fn is_announced(trace: &Trace, place: usize) -> bool {
    (place.saturating_sub(ANNOUNCEMENT_WINDOW)..place)
        .any(|step| announced_by(trace, step) == Some(place))
}

/// Returns the position at which the teardown begins, among the events before `end`. From there on,
/// the servers are shut down one after the other until none is left, and nothing else happens. A
/// violation that is recorded during the teardown is about the run before it.
pub fn teardown(trace: &Trace, end: usize) -> Option<usize> {
    let mut down = SortedSet::new();
    let mut began = None;
    for (place, event) in trace.events[..end].iter().enumerate() {
        match &event.what {
            EventKind::Started { server } => {
                down.remove(&server.server);
                began = None;
            }
            EventKind::Connected { .. }
            | EventKind::Disconnected { .. }
            | EventKind::Step { .. } => began = None,
            EventKind::Crashed { server } => {
                down.insert(server.server);
                // The test announces the crashes that belong to its scenario.
                if !is_announced(trace, place) {
                    began = began.or(Some(place));
                }
            }
            _ => {}
        }
    }
    began.filter(|_| down.len() == trace.header.servers)
}

/// Returns the state of the network that begins with a step, or `""` if the step only ends a state.
pub fn network_state(kind: StepKind) -> Option<&'static str> {
    match kind {
        StepKind::Unreliable => Some("unreliable"),
        StepKind::Partition => Some("partition"),
        StepKind::OneWayCuts => Some("one-way cuts"),
        StepKind::FaultyLinks => Some("faulty links"),
        StepKind::LateMessages => Some("late messages"),
        StepKind::NetworkRestored => Some(""),
        _ => None,
    }
}
