//! Takes the events and the steps of one group in their order, and passes each to its rules.

use crate::doubts::Agreement;
use crate::ground_truth::GroundTruth;
use crate::incarnation::{Change, IncarnationHistory};
use crate::server::{Found, Reply, Request, Server};
use crate::{
    Departure, answers, commits, cut_short, duties, elections, logs, outputs, restarts, waits,
};
use course::{SortedMap, sorted};
use std::ops::Range;
use trace::states::Record;
use trace::{Call, Event, EventKind, Fact, Incarnation};

pub(crate) struct Group<'r> {
    /// The numbers of its servers in the events.
    pub(crate) numbers: Range<usize>,
    pub(crate) persistence: bool,
    pub(crate) events: &'r [Event],
    pub(crate) records: &'r [Record],
}

/// The state of judging a group.
struct GroupChecker<'r> {
    first: usize,
    truth: GroundTruth<'r>,
    histories: SortedMap<Incarnation, &'r IncarnationHistory<'r>>,
    /// The latest incarnation of each server.
    servers: SortedMap<usize, Server<'r>>,
    departures: Vec<Departure>,
    /// The position of the latest departure of each incarnation and kind.
    latest: SortedMap<(Incarnation, &'static str), usize>,
}

impl<'r> Group<'r> {
    pub(crate) fn new(
        numbers: Range<usize>,
        persistence: bool,
        events: &'r [Event],
        records: &'r [Record],
    ) -> Group<'r> {
        Group { numbers, persistence, events, records }
    }

    /// Whether a message between its servers does not say what it means.
    pub(crate) fn lacks_facts(&self) -> bool {
        self.events.iter().any(|event| match &event.what {
            EventKind::Sent { call, .. } => self.is_inside(call) && call.fact.is_none(),
            EventKind::Delivered { call, fact: None, .. } => self.is_inside(call),
            EventKind::Delivered { call, fact: Some(Fact::Other), .. } => {
                // The reply to InstallSnapshot may be `Other`, if it answers only one piece.
                matches!(call.fact, Some(Fact::RequestVote { .. } | Fact::AppendEntries { .. }))
            }
            _ => false,
        })
    }

    fn is_inside(&self, call: &Call) -> bool {
        let from = call.sender().map(|sender| sender.server);
        [from, call.to].iter().all(|end| end.is_some_and(|end| self.numbers.contains(&end)))
    }

    pub(crate) fn judge(&self, agreement: &mut Agreement) -> Vec<Departure> {
        let mut histories = IncarnationHistory::all(self.events, self.records);
        histories.retain(|history| self.numbers.contains(&history.incarnation.server));
        let mut steps: Vec<Change> =
            histories.iter().flat_map(|history| &history.steps).copied().collect();
        sorted::sort_by(&mut steps, |a, b| {
            a.step.until.cmp(&b.step.until).then(a.step.at.total_cmp(&b.step.at))
        });
        let mut checker = GroupChecker {
            first: self.numbers.start,
            truth: GroundTruth::new(self, &steps),
            histories: histories.iter().map(|history| (history.incarnation, history)).collect(),
            servers: SortedMap::new(),
            departures: Vec::new(),
            latest: SortedMap::new(),
        };
        let mut steps = steps.into_iter().peekable();
        for event in self.events {
            let is_ours = event.what.call().is_none_or(|call| self.is_inside(call));
            if is_ours {
                checker.on_event(event, agreement);
            }
            while let Some(change) = steps.next_if(|change| change.step.until <= event.number) {
                checker.on_step(change, agreement);
            }
            checker.on_time(event);
            for server in checker.servers.values() {
                checker.departures.extend(cut_short::check(server, &checker.truth, event.number));
            }
        }
        checker.departures
    }
}

impl<'r> GroupChecker<'r> {
    fn on_event(&mut self, event: &'r Event, agreement: &mut Agreement) {
        let Some(incarnation) = event.what.incarnation() else { return };
        let Some(me) = incarnation.server.checked_sub(self.first) else { return };
        if let EventKind::Started { .. } = event.what {
            return self.on_start(me, incarnation, event);
        }
        let server = self.servers.get_mut(&me);
        let Some(server) = server.filter(|server| server.history.incarnation == incarnation) else {
            return;
        };
        note_input(server, event, self.first);
        note_sender(server, event, self.first, &self.truth);
        if event.number > server.history.known_until {
            return;
        }
        let found = match &event.what {
            EventKind::Answered { arrival, fact: Some(fact), .. } => {
                answers::check(server, &self.truth, (event, *arrival), fact, agreement)
            }
            _ => Vec::from_iter(outputs::check(server, &self.truth, event, agreement)),
        };
        let wait = waits::on_event(server, &self.truth, event);
        self.report(me, found.into_iter().chain(wait), event.number, event.at.as_secs_f64());
    }

    fn on_start(&mut self, me: usize, new: Incarnation, event: &Event) {
        let earlier = self.servers.remove(&me);
        let own = self.departures.iter_mut().rev().filter(|it| it.server == new.server);
        for departure in own.take_while(|it| it.last_state.is_some()) {
            departure.last_state = None;
        }
        let Some(history) = self.histories.get(&new).copied() else { return };
        let mut server = Server::new(me, history);
        let found = restarts::check(&mut server, earlier.as_ref(), &self.truth);
        self.truth.states[me] = Some(history.start);
        if let Some(earlier) = earlier {
            self.truth.forget_lost_commits(&earlier);
        }
        self.servers.insert(me, server);
        self.report(me, found, event.number, event.at.as_secs_f64());
    }

    fn on_step(&mut self, change: Change<'r>, agreement: &mut Agreement) {
        let me = change.step.server.server - self.first;
        let server = self.servers.get_mut(&me);
        let Some(server) = server.filter(|server| server.history.incarnation == change.step.server)
        else {
            return;
        };
        server.state = change.after;
        self.truth.states[me] = Some(change.after);
        self.truth.states_by_term.insert((change.after.term, me), change.after);
        let truth = &self.truth;
        let is_judged = change.step.until < server.history.crashed;
        let mut found = Vec::new();
        if is_judged && change.step.state.is_some() {
            let faults = [
                elections::check(server, truth, change),
                logs::check(server, truth, change),
                truth.members.check(truth, change),
                commits::check(server, truth, change),
            ];
            found.extend(faults.into_iter().flatten().map(|fault| fault.in_step(change)));
            found.extend(duties::abandoned(server, truth, change));
        }
        found.extend(duties::on_step(server, truth, change).filter(|_| is_judged));
        agreement.on_step(change);
        self.truth.add_committed(change.after);
        self.report(me, found, change.step.until, change.step.at);
    }

    fn on_time(&mut self, event: &Event) {
        let now = event.at.as_secs_f64();
        let servers =
            self.servers.values().filter(|server| event.number < server.history.known_until);
        let overdue = servers.filter_map(|server| {
            let duty = server.duties.overdue(now, &self.truth);
            Some((server.me, duty.or_else(|| waits::overdue(server, &self.truth, now))?))
        });
        for (me, found) in overdue.collect::<Vec<_>>() {
            self.report(me, [found], event.number, now);
        }
    }

    /// Adds what has shown at this event and time. A departure that shows again is listed once.
    fn report(
        &mut self,
        me: usize,
        found: impl IntoIterator<Item = Found<'r>>,
        event: u64,
        at: f64,
    ) {
        for found in found {
            let Some(server) = self.servers.get(&me) else { return };
            let kind = (server.history.incarnation, found.fault.id);
            let is_same = |known: &&mut Departure| {
                let step = known.step.as_ref().map(|(step, ..)| step);
                known.fault == found.fault && step == found.change.map(|change| change.step)
            };
            let latest = self.latest.get(&kind).map(|position| &mut self.departures[*position]);
            if let Some(known) = latest.filter(is_same) {
                known.shown = *known.shown.start()..=event;
            } else {
                self.latest.insert(kind, self.departures.len());
                self.departures.push(server.departure(found, event, at));
            }
        }
    }
}

/// Records what a server learns or saves in an event.
fn note_input<'r>(server: &mut Server<'r>, event: &'r Event, first: usize) {
    let number = event.number;
    match &event.what {
        EventKind::Arrived { call, arrival, .. } => {
            let (Some(from), Some(fact)) = (call.sender(), &call.fact) else { return };
            let from = from.server - first;
            let arrival = *arrival;
            server.on_request(Request { arrived: number, arrival, answered: None, from, fact });
        }
        EventKind::Sent { call, .. } => server.last_call = server.last_call.max(call.number),
        EventKind::Answered { arrival, fact, .. } => {
            server.on_answer(number, *arrival, fact.as_ref())
        }
        EventKind::Delivered { call, fact: Some(fact), .. } => {
            let (Some(to), Some(request)) = (call.to, &call.fact) else { return };
            let reply = Reply { call: call.number, from: to - first, request, fact };
            server.on_reply(number, event.at.as_secs_f64(), reply);
        }
        EventKind::Saved { .. } => {
            server.saved = server.history.states_before(number).next().unwrap_or(server.saved);
            server.saves.push(number);
        }
        EventKind::TookSnapshot { index, .. } => _ = server.snapshots_taken.insert(*index),
        _ => {}
    }
}

/// Records what a message may tell about its sender, in fields that its fact does not show.
fn note_sender<'r>(server: &mut Server<'r>, event: &Event, first: usize, truth: &GroundTruth<'r>) {
    let sender = match &event.what {
        EventKind::Arrived { call, .. } => call.sender().map(|sender| sender.server),
        EventKind::Delivered { call, .. } => call.to,
        _ => None,
    };
    let Some(sender) = sender else { return };
    let key = (server.state.term, sender - first);
    if let Some(state) = truth.states_by_term.get(&key) {
        server.heard.insert(key, state);
        server.commit_heard = server.commit_heard.max(state.commit);
    }
}

/// Returns the last entry of a candidate's log as its term and its index, if this is a RequestVote.
pub(crate) fn candidates_end(fact: &Fact) -> Option<(u64, u64)> {
    match *fact {
        Fact::RequestVote { last_index, last_term, .. } => Some((last_term, last_index)),
        _ => None,
    }
}
