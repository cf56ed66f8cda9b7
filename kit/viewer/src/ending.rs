//! How a run ended: the servers at the failure, and the last events that matter. The events that
//! led to the failure are marked.

use crate::cluster::ClusterState;
use crate::shard_action::ShardAction;
use crate::shards::Shards;
use crate::steps::{self, teardown};
use crate::words;
use course::StepKind;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;
use trace::file::{AnnotatedTrace, Header};
use trace::{Event, EventKind, Fact, Failure, Role, Server};

/// The largest number of events that are marked as leading to a failure. If everything is marked,
/// the marks mean nothing.
const MAX_MARKED: usize = 12;

/// The largest number of marked events for a client's operation. It is higher, because each attempt
/// consists of several events.
const MAX_MARKED_WITH_CLIENTS: usize = 20;

/// The end of a failed run.
#[derive(Debug)]
pub struct RunEnding {
    /// The servers at the failure.
    pub servers: Vec<Server>,
    /// For each server: since when it has been down or disconnected, if it is.
    pub away_since: Vec<Option<Duration>>,
    /// The groups of a sharded service at the failure, and their shards.
    pub shards: Shards,
    /// The number of calls whose request or reply the network lost. `None` if the beginning of the
    /// run is missing.
    pub lost: Option<usize>,
    /// The events that matter, in order.
    lines: Vec<EventLine>,
}

/// An event that matters, or several with the same text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EventLine {
    /// When the event happened, or happened last.
    pub at: Duration,
    /// The event in words, as the log prints it.
    pub text: String,
    /// When the event first happened, and how often, if it happened more than once.
    pub repeated: Option<(Duration, usize)>,
    /// Whether the event led to the failure.
    pub led_to_failure: bool,
    /// Set for the steps that tests repeat with other commands.
    routine_step: Option<Routine>,
}

/// A step without its command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Routine {
    Step(StepKind),
    Accepted { leader: usize, term: u64 },
}

/// Which event of a failed run to explain.
#[derive(Debug, Clone, Copy)]
pub enum FailureFocus<'f> {
    /// A check failed. Its event is explained.
    Check,
    /// This thread panicked. Its last event is explained.
    Panic(&'f str),
    /// The run hung. What the threads are waiting for says more than any event.
    Nothing,
}

impl RunEnding {
    /// Returns the ending of a test that failed at this time.
    pub fn of(
        trace: &AnnotatedTrace,
        explained: FailureFocus<'_>,
        failed_at: Duration,
    ) -> RunEnding {
        let events = &trace.events[..end_of_run(&trace.events, failed_at)];
        // A history is checked after the servers were shut down, so their state before that is
        // shown.
        let until = teardown(trace, events.len()).unwrap_or(events.len());
        let (scenario, shutdown) = events.split_at(until);
        let mut shown = Replay::new(&trace.header);
        scenario.iter().for_each(|event| shown.see(event));
        let (servers, shards) = (shown.cluster.servers.to_vec(), shown.cluster.shards.clone());
        let away_since = shown.away_since.clone();
        shutdown.iter().for_each(|event| shown.see(event));
        if let Some(event) = failure(events, explained) {
            let has_clients = events.iter().any(|it| matches!(it.what, EventKind::Called { .. }));
            let most = if has_clients { MAX_MARKED_WITH_CLIENTS } else { MAX_MARKED };
            shown.led_to_failure = causal_past(&shown.causes, event, most);
        }
        let lost = |event: &&Event| match event.what {
            EventKind::Failed { why, .. } => {
                matches!(why, Failure::RequestLost | Failure::ReplyLost)
            }
            _ => false,
        };
        let is_whole = events.first().is_none_or(|event| event.number == 1);
        RunEnding {
            servers,
            shards,
            away_since,
            lost: is_whole.then(|| scenario.iter().filter(lost).count()),
            lines: merge_repeats(event_lines(scenario, trace, &shown)),
        }
    }

    /// Returns at most `room` events, in order. Prefers the last ones that led to the failure, then
    /// other events before the last of those, then later events.
    pub fn last(&self, room: usize) -> Vec<&EventLine> {
        let explained = self.lines.iter().rposition(|it| it.led_to_failure);
        let mut places: Vec<usize> = (0..self.lines.len()).rev().collect();
        places.sort_by_key(|place| {
            (!self.lines[*place].led_to_failure, explained.is_some_and(|last| *place > last))
        });
        places.truncate(room);
        places.sort_unstable();
        places.into_iter().map(|place| &self.lines[place]).collect()
    }
}

/// What the events have shown, besides their text.
#[derive(Default)]
struct Replay {
    cluster: ClusterState,
    away_since: Vec<Option<Duration>>,
    /// For each event, by its number: those that it follows from.
    causes: BTreeMap<u64, Vec<u64>>,
    /// The events that the failure follows from.
    led_to_failure: BTreeSet<u64>,
    /// The role and term in which a server answered a client. An answer from a server that is not
    /// the leader may be out of date.
    answered_as: BTreeMap<u64, (Role, u64)>,
    /// The events in which a group did something with its shards, except for writes.
    moves: BTreeSet<u64>,
}

impl Replay {
    fn new(header: &Header) -> Replay {
        let away_since = vec![None; header.servers];
        Replay { cluster: ClusterState::new(header), away_since, ..Replay::default() }
    }

    fn see(&mut self, event: &Event) {
        let seen = self.cluster.see(event);
        for (server, before) in seen.changed {
            let known = &self.cluster.servers[server];
            let leaves = before.is_up && !known.is_up || before.is_connected && !known.is_connected;
            // A server that is up but not connected, or the reverse, is still away.
            let since = self.away_since[server].or(leaves.then_some(event.at));
            self.away_since[server] = since.filter(|_| !(known.is_up && known.is_connected));
        }
        self.causes.insert(event.number, seen.causes);
        if seen.moves_shards {
            self.moves.insert(event.number);
        }
        if let EventKind::Answered { call, by, .. } = &event.what
            && call.sender().is_none()
            && let Some(server) = self.cluster.servers.get(by.server)
        {
            self.answered_as.insert(event.number, (server.role, server.term));
        }
    }
}

/// Returns the number of events up to the failure. Later events only show how the servers are shut
/// down.
fn end_of_run(events: &[Event], failed_at: Duration) -> usize {
    let is_failure = |event: &Event| matches!(event.what, EventKind::Violated { .. });
    if let Some(place) = events.iter().position(is_failure) {
        return place + 1;
    }
    // The time of the failure has fewer digits than that of an event.
    let until = failed_at + Duration::from_micros(1);
    let in_time = events.partition_point(|event| event.at <= until);
    let ends =
        |event: &Event| matches!(event.what, EventKind::Crashed { .. } | EventKind::Logged { .. });
    events[..in_time].iter().rposition(|event| !ends(event)).map_or(0, |last| last + 1)
}

/// Returns the event to explain: the broken property, or the last event of the thread that failed.
fn failure(events: &[Event], explained: FailureFocus<'_>) -> Option<u64> {
    let is_failure = |event: &&Event| matches!(event.what, EventKind::Violated { .. });
    match explained {
        FailureFocus::Check => events.last().filter(is_failure).map(|event| event.number),
        FailureFocus::Panic(thread) => {
            let is_its = |event: &&Event| event.thread.as_deref() == Some(thread);
            let its = events.iter().rev().filter(is_its);
            its.filter(|event| !is_failure(event)).map(|event| event.number).next()
        }
        FailureFocus::Nothing => None,
    }
}

/// Returns the numbers of the events that led to an event, including the event itself. If there are
/// more than `limit`, returns those that are the fewest steps away. `causes` contains the direct
/// causes of every event that is known.
fn causal_past(causes: &BTreeMap<u64, Vec<u64>>, event: u64, limit: usize) -> BTreeSet<u64> {
    let mut found = BTreeSet::from([event]);
    let mut open = VecDeque::from([event]);
    while let Some(next) = open.pop_front() {
        for cause in causes.get(&next).into_iter().flatten().rev() {
            if found.len() == limit {
                return found;
            }
            if causes.contains_key(cause) && found.insert(*cause) {
                open.push_back(*cause);
            }
        }
    }
    found
}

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
            EventKind::Sent { call }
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
fn marked_events(events: &[Event], led_to_failure: &BTreeSet<u64>) -> BTreeSet<u64> {
    // These events would add nothing: a server's messages show its term, and the report begins with
    // the violation.
    let is_told = |event: &&Event| {
        !matches!(event.what, EventKind::Said { leads: false, .. } | EventKind::Violated { .. })
    };
    let led_to_failure = events.iter().filter(|event| led_to_failure.contains(&event.number));
    let subjects: BTreeSet<Subject> = led_to_failure.filter(is_told).map(Subject::of).collect();
    let arrived = |event: &Event| match &event.what {
        EventKind::Arrived { call, .. } => Some(call.number),
        _ => None,
    };
    let arrived: BTreeSet<u64> = events.iter().filter_map(arrived).collect();
    // A request is shown when it arrives, if it does, and a reply when it is sent.
    let shows = |event: &&Event| match &event.what {
        EventKind::Sent { call } => !arrived.contains(&call.number),
        EventKind::Planned { .. } | EventKind::Delivered { .. } => false,
        _ => true,
    };
    let shown = events.iter().filter(shows).filter(|it| subjects.contains(&Subject::of(it)));
    shown.map(|event| event.number).collect()
}

/// Returns the events worth showing, each once: a request when it arrives, and a reply when it is
/// sent. Routine events are left out, unless they led to the failure.
fn event_lines(events: &[Event], trace: &AnnotatedTrace, shown: &Replay) -> Vec<EventLine> {
    let (header, marked) = (&trace.header, marked_events(events, &shown.led_to_failure));
    let mut lines: Vec<EventLine> = Vec::new();
    let mut action: Option<ShardAction> = None;
    // The last step: its event, whether it changes the network, and its position among the moments.
    let (mut step, mut joins, mut line) = (0, false, None);
    let (mut started, mut connected) = (BTreeSet::new(), BTreeSet::new());
    for event in events {
        let (led_to_failure, kind) = (marked.contains(&event.number), steps::kind(trace, event));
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
            announced.routine_step = Some(Routine::Accepted { leader: server.server, term: *term });
            continue;
        }
        let has_begun = events[0].number > 1 || connected.len() >= started.len().max(1);
        if is_known
            || !(led_to_failure
                || has_begun && (is_notable(&event.what) || shown.moves.contains(&event.number)))
        {
            continue;
        }
        let next = ShardAction::of(event);
        if let (Some(action), Some(next), Some(last)) = (&mut action, &next, lines.last_mut())
            && action.try_merge(next)
        {
            last.text = format!("{}  {}", words::actor_name(event, header), action.text());
            last.led_to_failure |= led_to_failure;
            continue;
        }
        action = next;
        let (who, _, what) = words::parts(event, header);
        let mut text = format!("{who}  {what}");
        if let Some((role, term)) = shown.answered_as.get(&event.number) {
            text += &format!(", as a {role} in t{term}");
        }
        line = kind.map(|_| lines.len()).or(line);
        let agrees = |kind: &StepKind| matches!(kind, StepKind::AwaitAgreement | StepKind::Agreed);
        let routine_step = kind.filter(agrees).map(Routine::Step);
        lines.push(EventLine { at: event.at, text, repeated: None, led_to_failure, routine_step });
    }
    lines
}

/// Whether an event deserves a line even if it did not lead to the failure.
fn is_notable(what: &EventKind) -> bool {
    match what {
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
fn merge_repeats(lines: Vec<EventLine>) -> Vec<EventLine> {
    let mut places = BTreeMap::new();
    let mut kept: Vec<Option<EventLine>> = Vec::new();
    for mut moment in lines {
        let routine = moment.routine_step.filter(|_| !moment.led_to_failure);
        let earlier = places.insert(routine.ok_or_else(|| moment.text.clone()), kept.len());
        if let Some(earlier) = earlier.and_then(|place| kept[place].take()) {
            let (since, times) = earlier.repeated.unwrap_or((earlier.at, 1));
            moment.repeated = Some((since, times + 1));
            moment.led_to_failure |= earlier.led_to_failure;
        }
        kept.push(Some(moment));
    }
    kept.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_come_first_and_what_the_file_lacks_is_left_out() {
        // Events 10 to 14: 14 follows from 13 and 11, 13 from 12, and 11 from 3, which is missing.
        let causes = (10..).zip([vec![], vec![3], vec![10], vec![12], vec![11, 13]]).collect();
        assert_eq!(causal_past(&causes, 14, 9), BTreeSet::from([10, 11, 12, 13, 14]));
        assert_eq!(causal_past(&causes, 14, 4), BTreeSet::from([11, 12, 13, 14]));
        assert_eq!(causal_past(&causes, 99, 4), BTreeSet::from([99]));
    }
}
