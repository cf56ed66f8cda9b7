//! How a run ended: the servers at the failure, and the last events that matter. The events that
//! led to the failure are marked.

use crate::cluster::ClusterState;
use crate::copies::SecondCopies;
use crate::evidence::{self, RequestBetween};
use crate::shards::Shards;
use crate::steps::teardown;
use crate::views::Views;
use course::{SortedMap, StepKind, sorted};
use lines::{event_lines, merge_repeats};
use past::{causal_past, turning_points};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};
use std::time::Duration;
use trace::file::{Header, Trace};
use trace::states::Record;
use trace::{Entries as _, Event, EventKind, Failure, Role, Server};

mod lines;
mod past;
mod service;

/// The largest number of events that are marked as leading to a failure. If everything is marked,
/// the marks mean nothing.
const MAX_MARKED: usize = 12;

/// The largest number of marked events for a client's operation. It is higher, because each attempt
/// consists of several events.
const MAX_MARKED_WITH_CLIENTS: usize = 20;

/// The largest number of lines for the evidence of a rule and the requests between its events.
const MAX_NEEDED_LINES: usize = 30;

/// The end of a failed run.
#[derive(Debug)]
pub struct RunEnding {
    /// The servers at the failure.
    pub servers: Vec<Server>,
    /// For each server: whether its view has shown its state at the failure. Otherwise, its log is
    /// only what its messages have shown, and its commit index is not known.
    pub is_viewed: Vec<bool>,
    /// For each server: since when it has been down or disconnected, if it is.
    pub away_since: Vec<Option<Duration>>,
    /// The groups of a sharded service at the failure, and their shards.
    pub shards: Shards,
    /// The number of calls whose request or reply the network lost. `None` if some events are
    /// missing.
    pub lost: Option<usize>,
    /// The events that matter, in order.
    lines: Vec<EventLine>,
}

/// An event that matters, or several with the same text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EventLine {
    /// The number of the event.
    pub number: u64,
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
    need: Need,
}

/// Why a report needs a line. The strongest reason comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    /// The failure names this event.
    Evidence,
    /// A request between the events of the evidence that [is short](RequestBetween::is_short).
    ShortRequest,
    /// One of the [`turning_points`].
    TurningPoint,
    RequestBetween,
    Context,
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
    /// A check of what Raft says about itself failed. Its event is explained.
    RaftCheck,
    /// This thread panicked. Its last event is explained.
    Panic(&'f str),
    /// Progress ended with these events.
    Events(&'f [u64]),
    /// The run hung. What the threads are waiting for says more than any event.
    Nothing,
}

impl RunEnding {
    /// Returns the ending of a test that failed at this time.
    pub fn of(trace: &Trace, explained: FailureFocus<'_>, failed_at: Duration) -> RunEnding {
        RunEnding::new(trace, Some(explained), failed_at)
    }

    /// Returns only the servers and the shards, which takes much less time.
    pub fn without_events(trace: &Trace, failed_at: Duration) -> RunEnding {
        RunEnding::new(trace, None, failed_at)
    }

    fn new(trace: &Trace, explained: Option<FailureFocus<'_>>, failed_at: Duration) -> RunEnding {
        let events = &trace.events[..end_of_run(&trace.events, failed_at)];
        // A history is checked after the servers were shut down, so their state before that is
        // shown.
        let until = teardown(trace, events.len()).unwrap_or(events.len());
        let (scenario, shutdown) = events.split_at(until);
        let mut shown = Replay::new(&trace.header);
        let is_needed = |event: &&Event| explained.is_some() || !service::is_of_client(&event.what);
        scenario.iter().filter(is_needed).for_each(|event| shown.see(event));
        let mut views = Views::new(trace, None);
        scenario.iter().for_each(|event| views.skip_to(event));
        let is_outdated = matches!(trace.states.last(), Some(Record::End { is_early: true, .. }));
        let corrected = |(number, server): (usize, &Server)| match is_outdated {
            true => (server.clone(), false),
            false => (views.correct(number, server), views.shows(number, server)),
        };
        let (servers, is_viewed) = shown.cluster.servers.iter().enumerate().map(corrected).unzip();
        let shards = shown.cluster.shards.clone();
        let away_since = shown.away_since.clone();
        shutdown.iter().for_each(|event| shown.see(event));
        let lines = explained.map(|explained| {
            let event = failure(events, explained);
            shown.is_about_service = service::has_clients(events)
                && !points_to_raft(events, &trace.header, explained, event);
            if let Some(event) = event {
                shown.explain(events, event);
            }
            let mut period = Duration::ZERO..=Duration::MAX;
            if let FailureFocus::Events(cited) = explained {
                shown.evidence.extend(cited);
                shown.led_to_failure.extend(cited);
                period = period_around(scenario, cited);
            }
            let end = scenario.partition_point(|event| event.at <= *period.end());
            let mut lines = event_lines(&scenario[..end], trace, &shown);
            lines.retain(|line| period.contains(&line.at));
            merge_repeats(lines)
        });
        let lost = |event: &&Event| match event.what {
            EventKind::Failed { why, .. } => {
                matches!(why, Failure::RequestLost | Failure::ReplyLost)
            }
            _ => false,
        };
        let is_whole = crate::gaps::is_whole(events);
        RunEnding {
            servers,
            is_viewed,
            shards,
            away_since,
            lost: is_whole.then(|| scenario.iter().filter(lost).count()),
            lines: lines.unwrap_or_default(),
        }
    }

    /// Returns the one of these servers that leads their latest term, and is up and connected.
    pub fn leader(&self, mut numbers: Range<usize>) -> Option<usize> {
        let latest = self.servers[numbers.clone()].iter().map(|server| server.term).max();
        numbers.find(|number| {
            let Server { is_up, is_connected, role, term, .. } = self.servers[*number];
            is_up && is_connected && role == Role::Leader && Some(term) == latest
        })
    }

    /// Whether a leader has uncommitted entries, but none of its own term. In Lab 4, the group may
    /// have no clients whose next request would add such an entry.
    pub fn lacks_entry_of_own_term(&self, leader: usize) -> bool {
        let Server { log, commit, term, .. } = &self.servers[leader];
        log.last() > *commit && log.last_term() < *term
    }

    /// Enlarges `room` for the evidence and the requests between its events. Also returns how many
    /// of their lines still do not fit.
    pub fn room_for_evidence(&self, room: usize) -> (usize, usize) {
        let needed = self.lines.iter().filter(|line| line.need != Need::Context).count();
        (room.max(needed.min(MAX_NEEDED_LINES)), needed.saturating_sub(MAX_NEEDED_LINES.max(room)))
    }

    /// Returns at most `room` events, in order. Prefers the evidence and the requests between its
    /// events, then the last events that led to the failure, then other events before the last of
    /// those, then later events.
    pub fn last(&self, room: usize) -> Vec<&EventLine> {
        let explained = self.lines.iter().rposition(|it| it.led_to_failure);
        let mut places: Vec<usize> = (0..self.lines.len()).rev().collect();
        sorted::sort_by_key(&mut places, |place| {
            let EventLine { need, led_to_failure, .. } = self.lines[*place];
            (need, !led_to_failure, explained.is_some_and(|last| *place > last))
        });
        places.truncate(room);
        sorted::sort(&mut places);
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
    /// The events that the failure names.
    evidence: BTreeSet<u64>,
    /// The requests between these events, by the event of their arrival.
    between: SortedMap<u64, RequestBetween>,
    /// Whether a service has failed, and nothing points to its Raft.
    is_about_service: bool,
    /// The last snapshots and restarts of the accused server.
    turning_points: BTreeSet<u64>,
    /// The role and term in which a server answered a client. An answer from a server that is not
    /// the leader may be out of date.
    answered_as: SortedMap<u64, (Role, u64)>,
    /// The events in which a group did something with its shards, except for writes.
    moves: BTreeSet<u64>,
    /// The calls that have ended without a reply.
    failed_calls: BTreeSet<u64>,
    second_copies: SecondCopies,
}

impl Replay {
    fn new(header: &Header) -> Replay {
        let away_since = vec![None; header.servers];
        Replay { cluster: ClusterState::new(header), away_since, ..Replay::default() }
    }

    /// Finds the events that explain this one.
    fn explain(&mut self, events: &[Event], event: u64) {
        let has_clients = service::has_clients(events);
        let most = if has_clients { MAX_MARKED_WITH_CLIENTS } else { MAX_MARKED };
        if self.is_about_service {
            let header = &self.cluster.header;
            for message in events.iter().filter(|event| service::is_raft_message(event, header)) {
                self.causes.remove(&message.number);
            }
        }
        self.led_to_failure = causal_past(&self.causes, event, most);
        self.evidence = evidence::of(events).iter().copied().collect();
        self.evidence.retain(|event| self.led_to_failure.contains(event));
        if self.evidence.is_empty() && has_clients {
            // A check that follows an operation directly is about that operation.
            let causes = self.causes.get(&event).map_or(&[][..], Vec::as_slice);
            let is_checked = |event: &&Event| {
                matches!(event.what, EventKind::Returned { .. }) && causes.contains(&event.number)
            };
            self.evidence.extend(events.iter().filter(is_checked).map(|event| event.number));
        }
        self.evidence.extend(service::beginnings(events, &self.evidence));
        self.led_to_failure.extend(&self.evidence);
        let between = evidence::requests_between(events).into_iter();
        self.between = between.map(|request| (request.arrived, request)).collect();
        self.turning_points = turning_points(events, event);
    }

    fn see(&mut self, event: &Event) {
        let seen = self.cluster.see(event);
        for (server, before) in seen.changed {
            let known = &self.cluster.servers[server];
            let crashes = before.is_up && !known.is_up;
            let leaves = crashes || before.is_connected && !known.is_connected;
            // A server that is up but not connected, or the reverse, is still away.
            let earlier = self.away_since[server].filter(|_| !crashes);
            let since = earlier.or(leaves.then_some(event.at));
            self.away_since[server] = since.filter(|_| !(known.is_up && known.is_connected));
        }
        self.causes.insert(event.number, seen.causes);
        if let EventKind::Failed { call, .. } = &event.what {
            self.failed_calls.insert(call.number);
        }
        self.second_copies.see(event);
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

/// Returns the period from shortly before the first cited event until shortly after the last.
fn period_around(events: &[Event], cited: &[u64]) -> RangeInclusive<Duration> {
    const MOMENT: Duration = Duration::from_millis(300);
    let times = events.iter().filter(|event| cited.contains(&event.number)).map(|event| event.at);
    let first = times.clone().min().unwrap_or_default();
    first.saturating_sub(MOMENT)..=times.max().unwrap_or_default() + MOMENT
}

/// Whether the failure may lie in Raft's messages. `event` is the one that is explained.
fn points_to_raft(
    events: &[Event],
    header: &Header,
    explained: FailureFocus<'_>,
    event: Option<u64>,
) -> bool {
    let evidence = evidence::of(events);
    let is_rafts = |other: &Event| {
        evidence.contains(&other.number) && !service::is_service_action(&other.what)
            || Some(other.number) == event && service::is_raft_message(other, header)
    };
    matches!(explained, FailureFocus::RaftCheck | FailureFocus::Events(_))
        || events.iter().any(is_rafts)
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
        FailureFocus::Check | FailureFocus::RaftCheck => {
            events.last().filter(is_failure).map(|event| event.number)
        }
        FailureFocus::Panic(thread) => {
            let is_its = |event: &&Event| event.thread.as_deref() == Some(thread);
            let its = events.iter().rev().filter(is_its);
            its.filter(|event| !is_failure(event)).map(|event| event.number).next()
        }
        FailureFocus::Events(_) | FailureFocus::Nothing => None,
    }
}
