//! Selects the events that deserve a line in a report, and merges those that repeat.

use super::{EventLine, Need, Replay, Routine, service};
use crate::shard_action::ShardAction;
use crate::{steps, words};
use course::StepKind;
use std::collections::{BTreeMap, BTreeSet};
use trace::file::Trace;
use trace::{Event, EventKind, Fact};

/// What an event is about: the request or the reply of a call, or another event, by its number.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Request(u64),
    Reply(u64),
    Other(u64),
}

impl Subject {
    fn of(event: &Event) -> Subject {
        match &event.what {
            EventKind::Sent { call, .. }
            | EventKind::Planned { call, .. }
            | EventKind::Arrived { call, .. } => Subject::Request(call.number),
            EventKind::Answered { call, .. } | EventKind::Delivered { call, .. } => {
                Subject::Reply(call.number)
            }
            _ => Subject::Other(event.number),
        }
    }
}

/// Returns the events to mark because they led to the failure. Marks each request and each reply
/// only once.
fn marked_events(
    events: &[Event],
    led_to_failure: &BTreeSet<u64>,
    shown: &Replay,
) -> BTreeSet<u64> {
    // These events would add nothing: a server's messages show its term, and the report begins with
    // the violation.
    let is_told = |event: &&Event| match event.what {
        EventKind::Said { leads: false, .. } => shown.evidence.contains(&event.number),
        EventKind::Violated { .. } => false,
        _ => true,
    };
    // A copy may be harmless although its request has led to the failure.
    let subject = |event: &Event| match shown.second_copies.mark(event) {
        Some(_) => Subject::Other(event.number),
        None => Subject::of(event),
    };
    let led_to_failure = events.iter().filter(|event| led_to_failure.contains(&event.number));
    let subjects: BTreeSet<Subject> = led_to_failure.filter(is_told).map(subject).collect();
    let arrived = |event: &Event| match &event.what {
        EventKind::Arrived { call, .. } => Some(call.number),
        _ => None,
    };
    let arrived: BTreeSet<u64> = events.iter().filter_map(arrived).collect();
    // A request is shown when it arrives, if it does, and a reply when it is sent.
    let shows = |event: &&Event| match &event.what {
        EventKind::Sent { call, .. } => !arrived.contains(&call.number),
        EventKind::Planned { .. } | EventKind::Delivered { .. } => false,
        _ => true,
    };
    let shown = events.iter().filter(shows).filter(|it| subjects.contains(&subject(it)));
    shown.map(|event| event.number).collect()
}

/// Returns the events worth showing, each once: a request when it arrives, and a reply when it is
/// sent. Routine events are left out, unless they led to the failure.
pub(super) fn event_lines(events: &[Event], trace: &Trace, shown: &Replay) -> Vec<EventLine> {
    let header = &trace.header;
    let marked = marked_events(events, &shown.led_to_failure, shown);
    let decisive = marked_events(events, &shown.evidence, shown);
    let exchanges = exchanges(events, trace, &marked);
    let mut lines: Vec<EventLine> = Vec::new();
    let mut action: Option<ShardAction> = None;
    // The last step: its event, whether it changes the network, and its position among the moments.
    let (mut step, mut joins, mut line) = (0, false, None);
    let (mut started, mut connected) = (BTreeSet::new(), BTreeSet::new());
    for event in events {
        let (between, kind) = (shown.between.get(&event.number), steps::kind(event));
        let led_to_failure = marked.contains(&event.number) || between.is_some();
        let need = need(event, &decisive, shown);
        // At first, every server starts and is connected. Then the test begins. An event that a
        // step announces is recorded immediately after the step.
        let is_known = match &event.what {
            EventKind::Started { server } if started.insert(server.server) => true,
            EventKind::Connected { server } if connected.insert(*server) => true,
            EventKind::Disconnected { server } if !connected.contains(server) => true,
            EventKind::Step { .. } => {
                (step, joins, line) =
                    (event.number, kind.and_then(steps::network_state).is_some(), None);
                false
            }
            EventKind::Connected { .. } | EventKind::Disconnected { .. } if joins => {
                !led_to_failure
            }
            _ => step > 0 && event.number == step + 1 && !led_to_failure,
        };
        // The step has already named the command that the leader accepts.
        if let (EventKind::Took { server, term, .. }, Some(place)) = (&event.what, line)
            && event.number == step + 1
        {
            let announced: &mut EventLine = &mut lines[place];
            announced.led_to_failure |= led_to_failure;
            announced.need = announced.need.min(need);
            announced.routine_step = Some(Routine::Accepted { leader: server.server, term: *term });
            continue;
        }
        let has_begun = events[0].number > 1 || connected.len() >= started.len().max(1);
        let is_needed = matches!(need, Need::Evidence | Need::TurningPoint)
            || shown.turning_points.contains(&event.number);
        let is_wanted = led_to_failure || has_begun && is_notable(event, trace, shown);
        let is_in_exchange =
            matches!(event.what, EventKind::Arrived { arrival: it, .. } if exchanges.contains(&it));
        if !is_needed && (is_known || is_in_exchange || !is_wanted) {
            continue;
        }
        let next = ShardAction::of(event);
        if let (Some(action), Some(next), Some(last)) = (&mut action, &next, lines.last_mut())
            && action.try_merge(next)
        {
            last.text = format!("{}  {}", words::actor_name(event, header), action.text());
            last.led_to_failure |= led_to_failure;
            last.need = last.need.min(need);
            continue;
        }
        action = next;
        line = kind.map(|_| lines.len()).or(line);
        let routine_step = kind.and_then(routine);
        let plain = EventLine::of(event, text(event, trace, shown), need);
        lines.push(EventLine { led_to_failure, routine_step, ..plain });
    }
    lines
}

impl EventLine {
    fn of(event: &Event, text: String, need: Need) -> EventLine {
        let Event { number, at, .. } = *event;
        EventLine {
            number,
            at,
            text,
            repeated: None,
            led_to_failure: false,
            routine_step: None,
            need,
        }
    }
}

fn routine(kind: StepKind) -> Option<Routine> {
    matches!(kind, StepKind::AwaitAgreement | StepKind::Agreed).then_some(Routine::Step(kind))
}

fn need(event: &Event, decisive: &BTreeSet<u64>, shown: &Replay) -> Need {
    let is_in = |events: &BTreeSet<u64>| events.contains(&event.number);
    match shown.between.get(&event.number) {
        _ if is_in(decisive) => Need::Evidence,
        Some(request) if request.is_short => Need::ShortRequest,
        _ if is_in(&shown.turning_points) => Need::TurningPoint,
        Some(_) => Need::RequestBetween,
        None => Need::Context,
    }
}

/// Returns the numbers of the arrivals whose request is shown on the marked line of its reply.
fn exchanges(events: &[Event], trace: &Trace, marked: &BTreeSet<u64>) -> BTreeSet<u64> {
    let replies = events.iter().filter(|event| marked.contains(&event.number));
    let replies = replies.filter(|event| event.what.reply().is_some());
    let arrival = |event: &Event| match &event.what {
        EventKind::Answered { call, arrival, .. } if trace.requests.contains_key(&call.number) => {
            Some(*arrival)
        }
        _ => None,
    };
    replies.filter_map(arrival).collect()
}

fn text(event: &Event, trace: &Trace, shown: &Replay) -> String {
    let mut text = words::exchange(event, trace).unwrap_or_else(|| {
        let (who, _, what) = words::parts_with_contents(event, trace);
        format!("{who}  {what}")
    });
    // A server without Raft stays in term 0.
    if let Some((role, term @ 1..)) = shown.answered_as.get(&event.number) {
        text += &format!(", as a {role} in t{term}");
    }
    text.extend(shown.second_copies.mark(event));
    if let EventKind::Answered { call, .. } = &event.what
        && shown.failed_calls.contains(&call.number)
    {
        text += ", REPLY LOST";
    }
    if let Some(request) = shown.between.get(&event.number) {
        text += &format!(": {}", request.label);
    }
    text
}

/// Whether an event deserves a line even if it did not lead to the failure.
fn is_notable(event: &Event, trace: &Trace, shown: &Replay) -> bool {
    let shards = &shown.cluster.shards;
    match &event.what {
        EventKind::Called { .. } | EventKind::Returned { .. } => shown.is_about_service,
        // In a sharded service, groups and clerks ask the controllers all the time.
        EventKind::Answered { by, .. } if shown.is_about_service => {
            event.what.reply().is_some()
                && !service::is_raft_message(event, &trace.header)
                && (!shards.has_any_group() || shards.group_of(by.server).is_some())
        }
        EventKind::Arrived { .. } if shown.is_about_service => false,
        EventKind::Sharded { .. } => shown.moves.contains(&event.number),
        EventKind::Arrived { call, .. } => matches!(call.fact, Some(Fact::RequestVote { .. })),
        EventKind::Answered { fact, .. } => {
            matches!(fact, Some(Fact::Vote { .. } | Fact::Appended { matched: false, .. }))
        }
        EventKind::Said { leads, .. } => *leads,
        EventKind::Started { .. }
        | EventKind::Crashed { .. }
        | EventKind::Connected { .. }
        | EventKind::Disconnected { .. }
        | EventKind::Took { .. }
        | EventKind::Restored { .. }
        | EventKind::AppliedSnapshot { .. }
        | EventKind::Step { .. } => true,
        _ => false,
    }
}

/// Keeps only the last of several moments with the same text or routine, and counts them.
pub(super) fn merge_repeats(lines: Vec<EventLine>) -> Vec<EventLine> {
    let mut places = BTreeMap::new();
    let mut kept: Vec<Option<EventLine>> = Vec::new();
    for mut moment in lines {
        // A rule names the times of its evidence, so each of these events keeps its own line.
        if moment.need == Need::Evidence {
            kept.push(Some(moment));
            continue;
        }
        let routine = moment.routine_step.filter(|_| !moment.led_to_failure);
        let earlier = places.insert(routine.ok_or_else(|| moment.text.clone()), kept.len());
        if let Some(earlier) = earlier.and_then(|place| kept[place].take()) {
            let (since, times) = earlier.repeated.unwrap_or((earlier.at, 1));
            moment.repeated = Some((since, times + 1));
            moment.led_to_failure |= earlier.led_to_failure;
            moment.need = moment.need.min(earlier.need);
        }
        kept.push(Some(moment));
    }
    kept.into_iter().flatten().collect()
}
