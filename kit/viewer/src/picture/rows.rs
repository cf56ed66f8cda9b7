//! The rows of a picture. Each row is an event, with its lane, its kind and its text. Some events
//! need no row of their own.

use crate::cluster::ClusterState;
use crate::evidence;
use crate::steps::{self, teardown};
use crate::views::{Change, StepNotes, Views};
use crate::words;
use course::{SortedMap, SortedSet, StepKind};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use trace::file::{Header, Trace};
use trace::{Call, Event, EventKind, Fact, Party, Server};

/// An event to draw.
pub(crate) struct Row<'t> {
    /// A change of state is drawn like a line of the log, with the number of the event before it.
    pub event: Cow<'t, Event>,
    /// What `causes` calls this row: the number of its event, or a number that no event has.
    pub id: u64,
    pub kind: Kind,
    /// The servers that it changed, as they are afterwards.
    pub servers: Vec<(usize, Server)>,
    /// The ids of the rows that it follows from.
    pub causes: Vec<u64>,
    /// Whether this event, or another event of its call, changes the state of a server.
    pub changes_state: bool,
    pub appended: Option<Appended>,
}

/// An entry that a leader has appended on the thread that handles a client's call.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Appended {
    pub call: u64,
    pub index: u64,
    pub term: u64,
}

/// The kind of a row. The page filters by it, and identifies it by its letter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Kind {
    /// A message of an election.
    Vote = b'v',
    /// AppendEntries with entries, or one that changes a server.
    Entries = b'e',
    /// AppendEntries without entries that changes nothing.
    Heartbeat = b'h',
    /// InstallSnapshot.
    Snapshot = b's',
    /// A client of the service: its operations, and its messages.
    Client = b'c',
    /// A message without a fact.
    Message = b'm',
    /// A request to the controllers of a sharded service, which groups and clerks repeat.
    Poll = b'p',
    /// A save.
    Disk = b'd',
    /// A command, a snapshot or a question that passes between a server and its service.
    Service = b'a',
    /// A group adopts a configuration, gives up a shard, or gets one.
    Shards = b'g',
    /// A step of the solution changes the state that its view shows.
    State = b'r',
    /// The first step that departs from figure 2.
    WrongStep = b'w',
    /// What a thread did before or after its pause, or what another thread did meanwhile.
    Pause = b'z',
    /// A line of the log.
    Log = b'l',
    /// A step of the test.
    Step = b't',
    /// A check of the test succeeded.
    Held = b'k',
    /// A server starts, or can reach the others again.
    Mended = b'u',
    /// A server crashes or is disconnected.
    Fault = b'f',
    /// A property or a rule is broken.
    Violation = b'x',
}

impl Kind {
    pub(crate) fn letter(self) -> char {
        char::from(self as u8)
    }

    fn of(event: &Event, step: Option<StepKind>) -> Kind {
        let is_held = matches!(step, Some(StepKind::CheckHeld | StepKind::Agreed));
        match &event.what {
            EventKind::Called { .. } | EventKind::Returned { .. } => Kind::Client,
            EventKind::Saved { .. } => Kind::Disk,
            EventKind::Started { .. } | EventKind::Connected { .. } => Kind::Mended,
            EventKind::Crashed { .. } | EventKind::Disconnected { .. } => Kind::Fault,
            EventKind::Step { .. } if is_held => Kind::Held,
            EventKind::Step { .. } => Kind::Step,
            EventKind::Violated { .. } => Kind::Violation,
            EventKind::Logged { .. } => Kind::Log,
            what => what.call().map_or(Kind::Service, Kind::of_message),
        }
    }

    fn of_message(call: &Call) -> Kind {
        match (&call.fact, call.from) {
            (_, Some(Party::Client(_))) => Kind::Client,
            (Some(Fact::RequestVote { .. }), _) => Kind::Vote,
            (Some(Fact::AppendEntries { entry_terms, .. }), _) if entry_terms.is_empty() => {
                Kind::Heartbeat
            }
            (Some(Fact::AppendEntries { .. }), _) => Kind::Entries,
            (Some(Fact::InstallSnapshot { .. }), _) => Kind::Snapshot,
            _ => Kind::Message,
        }
    }
}

/// Returns the rows of a trace, in order.
pub(crate) fn rows<'t>(trace: &'t Trace, notes: Option<&'t dyn StepNotes>) -> Vec<Row<'t>> {
    let mut cluster = ClusterState::new(&trace.header);
    let violated = |event: &Event| matches!(event.what, EventKind::Violated { .. });
    let last = trace.events.iter().rposition(violated);
    let events = &trace.events[..last.map_or(trace.events.len(), |last| last + 1)];
    let teardown = teardown(trace, events.len());
    let mut rows: Vec<Row<'_>> = Vec::with_capacity(events.len());
    // The calls that changed a server.
    let mut matter = BTreeSet::new();
    // The causes of events that have no row.
    let mut instead: BTreeMap<u64, Vec<u64>> = BTreeMap::new();
    // The last event of each thread.
    let mut did: SortedMap<&str, u64> = SortedMap::new();
    let mut views = Views::new(trace, notes);
    // The step that handled a message, by the event in which the message came.
    let mut handled_by: SortedMap<u64, u64> = SortedMap::new();
    for (place, event) in events.iter().enumerate() {
        let is_ending = teardown.is_some_and(|began| place >= began);
        if is_ending && !violated(event) {
            continue;
        }
        while !is_ending && let Some(change) = views.next_before(event) {
            let id = u64::MAX - rows.len() as u64;
            handled_by.extend(change.step.handles.map(|message| (message, id)));
            let servers = current(views.take_changed(), &cluster, &views);
            rows.push(Row { servers, ..Row::of_change(&change, id, event, &trace.header) });
        }
        let seen = cluster.see(event);
        let mut causes = resolve_hidden_causes(seen.causes, &instead);
        if place + 1 == events.len() {
            causes.extend(further_causes_of_failure(events, &rows));
        }
        let steps = causes.iter().filter_map(|cause| handled_by.get(cause).copied());
        causes.extend(steps.collect::<Vec<_>>());
        let thread = event.thread.as_deref().unwrap_or_default();
        match event.what {
            EventKind::Logged { .. } => causes.extend(did.get(thread)),
            _ => drop(did.insert(thread, event.number)),
        }
        // These events need no row: later events show what the network planned for a message, and
        // what a step has announced.
        if matches!(event.what, EventKind::Planned { .. })
            || steps::announced_by(trace, place).is_some_and(|next| next < events.len())
        {
            instead.insert(event.number, causes);
            continue;
        }
        let kind = if seen.moves_shards {
            Kind::Shards
        } else if event.what.call().is_some_and(|call| is_poll(call, &cluster)) {
            Kind::Poll
        } else {
            Kind::of(event, steps::kind(event))
        };
        let now = |server: usize| &cluster.servers[server];
        let told = |(server, before): &(usize, Server)| is_notable_change(before, now(*server));
        let changes_state = seen.moves_shards || seen.changed.iter().any(told);
        if let (true, Some(call)) = (changes_state, event.what.call()) {
            matter.insert(call.number);
        }
        let mut changed = views.take_changed();
        changed.extend(seen.changed.iter().map(|(server, _)| *server));
        let servers = current(changed, &cluster, &views);
        let id = event.number;
        let event = Cow::Borrowed(event);
        rows.push(Row { event, id, kind, servers, causes, changes_state, appended: None });
    }
    mark_whole_calls(&mut rows, &matter);
    rows
}

impl Row<'_> {
    /// Returns the row of a step that comes before the event `next`, without its servers.
    fn of_change(change: &Change<'_>, id: u64, next: &Event, header: &Header) -> Self {
        let what = EventKind::Logged {
            server: Some(header.server_name(change.step.server.server)),
            topic: String::new(),
            text: change.text().replace("->", "→"),
            about: None,
        };
        let event = Event {
            number: next.number.saturating_sub(1),
            at: change.time_before(next),
            thread: Some(change.step.thread.clone()),
            what,
        };
        Row {
            event: Cow::Owned(event),
            id,
            kind: if change.is_wrong { Kind::WrongStep } else { Kind::State },
            servers: Vec::new(),
            causes: change.step.handles.into_iter().collect(),
            changes_state: !change.is_bookkeeping(),
            appended: appended(change),
        }
    }
}

fn appended(change: &Change<'_>) -> Option<Appended> {
    let (index, term) = change.own_entry()?;
    Some(Appended { call: change.step.serves?, index, term })
}

/// Returns the requests between the events of the evidence, and the wrong step.
fn further_causes_of_failure(events: &[Event], rows: &[Row<'_>]) -> Vec<u64> {
    let requests = evidence::requests_between(events).into_iter();
    let requests =
        requests.flat_map(|request| [request.sent, request.arrived, request.answered.unwrap_or(0)]);
    let wrong = rows.iter().filter(|row| row.kind == Kind::WrongStep).map(|row| row.id);
    requests.chain(wrong).collect()
}

/// Returns these servers as they are now.
fn current(
    servers: SortedSet<usize>,
    cluster: &ClusterState,
    views: &Views<'_>,
) -> Vec<(usize, Server)> {
    let with_state = |server| (server, views.correct(server, &cluster.servers[server]));
    servers.into_iter().map(with_state).collect()
}

/// Marks all rows of the calls that have changed a server.
fn mark_whole_calls(rows: &mut [Row<'_>], matter: &BTreeSet<u64>) {
    for row in rows {
        row.changes_state |=
            row.event.what.call().is_some_and(|call| matter.contains(&call.number));
        if row.changes_state && row.kind == Kind::Heartbeat {
            row.kind = Kind::Entries;
        }
    }
}

/// Whether a call goes from outside to the controllers of a sharded service.
fn is_poll(call: &Call, cluster: &ClusterState) -> bool {
    let shards = &cluster.shards;
    let is_controller = |server| shards.has_any_group() && shards.group_of(server).is_none();
    call.to.is_some_and(is_controller) && !call.sender().is_some_and(|by| is_controller(by.server))
}

/// Whether a change deserves a row far from the failure. A leader's bookkeeping does not.
fn is_notable_change(before: &Server, now: &Server) -> bool {
    let Server { matched, next, saved, .. } = now.clone();
    Server { matched, next, saved, ..before.clone() } != *now
}

fn resolve_hidden_causes(causes: Vec<u64>, instead: &BTreeMap<u64, Vec<u64>>) -> Vec<u64> {
    let through = |cause: u64| instead.get(&cause).cloned().unwrap_or_else(|| vec![cause]);
    causes.into_iter().flat_map(through).collect()
}

/// Returns who an event is about, and what happened. Many events have the same second part, so a
/// page contains few different strings.
pub(crate) fn words(event: &Event, trace: &Trace) -> (String, String) {
    match words::parts_with_contents(event, trace) {
        (who, _, what) if who == "--" => (String::new(), what),
        (who, verb, what) => (format!("{who} {verb}").trim_end().replace("->", "→"), what),
    }
}

/// The first lanes; those of the servers follow.
const TEST_LANE: usize = 0;
const CLIENTS_LANE: usize = 1;

pub(crate) fn lane(event: &Event, header: &Header) -> usize {
    if let Some(server) = words::server(event, header) {
        return lane_of_server(server);
    }
    let is_clients = match &event.what {
        EventKind::Called { .. } | EventKind::Returned { .. } => true,
        what => what.call().is_some_and(|call| matches!(call.from, Some(Party::Client(_)))),
    };
    if is_clients { CLIENTS_LANE } else { TEST_LANE }
}

pub(crate) fn lane_of_server(server: usize) -> usize {
    server + 2
}
