//! The real state of the servers, as the solution's view has shown it, and each change in words.
//! Without a view, the events alone show the state ([`crate::cluster`]).

use course::{SortedMap, SortedSet};
use std::fmt::Debug;
use std::ops::Range;
use trace::file::{Header, Trace};
use trace::states::{Record, State, Step, Variable};
use trace::{Append, Entries as _, Event, EventKind, Incarnation, Log, Role, Server};

mod change;
#[cfg(test)]
mod tests;

pub(crate) use change::Change;

/// What the rules and the solution's sources say about the steps of a run.
pub trait StepNotes: Debug {
    /// Whether this is the first step that departs from figure 2.
    fn is_wrong(&self, step: &Step) -> bool;

    /// Returns the `file:line` that changes a variable, given the states before and after the step.
    fn line_of(&self, step: &Step, states: [&State; 2], variable: Variable) -> Option<String>;
}

/// Follows the records of states, in step with the events.
pub(crate) struct Views<'t> {
    header: &'t Header,
    notes: Option<&'t dyn StepNotes>,
    /// The records that are still to come.
    records: &'t [Record],
    /// For each server: its latest state, and the incarnation that showed it.
    latest: Vec<Option<(Incarnation, &'t State)>>,
    /// The variables that the view provides. One that it leaves out has its default in every state.
    provided: SortedSet<Variable>,
    /// The event in which each incarnation crashed. What it does later, such as stepping down when
    /// it is killed, does not count.
    crashes: SortedMap<Incarnation, u64>,
    /// The servers that have changed since the last call of `take_changed`.
    changed: SortedSet<usize>,
}

impl<'t> Views<'t> {
    pub(crate) fn new(trace: &'t Trace, notes: Option<&'t dyn StepNotes>) -> Views<'t> {
        let has_problem =
            trace.states.iter().any(|record| matches!(record, Record::Problem { .. }));
        let records = if has_problem { &[] } else { &trace.states[..] };
        let unset = State::default();
        let states = records.iter().filter_map(|record| match record {
            Record::First { state, .. } => Some(state),
            Record::Step(step) | Record::Unfinished(step) => step.state.as_ref(),
            _ => None,
        });
        let changes = states.flat_map(|state| unset.changes(state));
        let crashes = trace.events.iter().filter_map(|event| match event.what {
            EventKind::Crashed { server } => Some((server, event.number)),
            _ => None,
        });
        Views {
            header: &trace.header,
            notes,
            records,
            latest: vec![None; trace.header.servers],
            provided: changes.map(Variable::for_any_peer).collect(),
            crashes: crashes.collect(),
            changed: SortedSet::new(),
        }
    }

    /// Goes on to the next step before this event that is wrong or changes more than a timer. A
    /// violation also comes after the step in which it happens.
    pub(crate) fn next_before(&mut self, event: &Event) -> Option<Change<'t>> {
        let is_violation = matches!(event.what, EventKind::Violated { .. });
        loop {
            let Some((record, rest)) = self.records.split_first() else {
                self.forget();
                return None;
            };
            let position = match record {
                Record::Step(step) if is_violation => step.after,
                Record::Step(step) | Record::Unfinished(step @ Step { state: Some(_), .. }) => {
                    step.until
                }
                Record::First { after, .. } | Record::End { after, is_early: true, .. } => *after,
                Record::End { .. } => return None,
                _ => 0,
            };
            if position >= event.number {
                return None;
            }
            self.records = rest;
            if let Some(change) = self.apply(record) {
                return Some(change);
            }
        }
    }

    /// Goes on to the state at this event.
    pub(crate) fn skip_to(&mut self, event: &Event) {
        while self.next_before(event).is_some() {}
    }

    fn apply(&mut self, record: &'t Record) -> Option<Change<'t>> {
        match record {
            Record::First { server, state, .. } => {
                *self.latest.get_mut(server.server)? = Some((*server, state));
                self.changed.insert(server.server);
                None
            }
            Record::Step(step) | Record::Unfinished(step @ Step { state: Some(_), .. }) => {
                let (shown_by, latest) = self.latest.get_mut(step.server.server)?.as_mut()?;
                let crash = self.crashes.get(&step.server);
                if *shown_by != step.server || crash.is_some_and(|crash| *crash <= step.after) {
                    return None;
                }
                let after = step.state.as_ref().unwrap_or(latest);
                let before = std::mem::replace(latest, after);
                let change = Change::new(self.header, self.notes, step, before, after)?;
                self.changed.insert(step.server.server);
                Some(change)
            }
            _ => None,
        }
    }

    /// Called if the recording ends before the run does. From then on, only the events count.
    fn forget(&mut self) {
        for (server, latest) in self.latest.iter_mut().enumerate() {
            if latest.take().is_some() {
                self.changed.insert(server);
            }
        }
    }

    pub(crate) fn take_changed(&mut self) -> SortedSet<usize> {
        std::mem::take(&mut self.changed)
    }

    /// Returns what the events show of a server, with the real value of each variable that its view
    /// provides.
    pub(crate) fn correct(&self, number: usize, inferred: &Server) -> Server {
        let mut server = inferred.clone();
        let latest = self.latest[number].filter(|(shown_by, _)| shown_by.number == server.life);
        let Some((_, state)) = latest else { return server };
        let group = group_of(self.header, number);
        let in_run = |peer: usize| group.clone().nth(peer);
        let by_server = |indexes: &[(usize, u64)]| {
            let mut all = vec![0; self.header.servers];
            for (peer, index) in indexes {
                if let Some(peer) = in_run(*peer).filter(|peer| *peer != number) {
                    all[peer] = *index;
                }
            }
            all
        };
        for variable in &self.provided {
            match variable {
                Variable::Term => server.term = state.term,
                Variable::Vote => server.vote = state.vote.and_then(in_run),
                Variable::Role => server.role = state.role,
                Variable::Log => server.log = log_of(state),
                Variable::SnapshotIndex => server.snapshot = state.log.snapshot_index,
                Variable::Commit => server.commit = state.commit,
                Variable::Applied => server.applied = state.applied,
                Variable::Match(_) if state.role == Role::Leader => {
                    server.matched = by_server(&state.matched);
                }
                Variable::Next(_) if state.role == Role::Leader => {
                    server.next = by_server(&state.next);
                }
                _ => {}
            }
        }
        server
    }

    /// Whether this incarnation's view has shown a state.
    pub(crate) fn shows(&self, number: usize, server: &Server) -> bool {
        self.latest[number].is_some_and(|(shown_by, _)| shown_by.number == server.life)
    }
}

/// Corrects these servers by their views at this event. A server whose view shows no log is `None`.
pub fn as_viewed(trace: &Trace, at: &Event, servers: &[Server]) -> Vec<Option<Server>> {
    let mut views = Views::new(trace, None);
    views.skip_to(at);
    let correct = |(number, server): (usize, &Server)| {
        let shows_log = views.shows(number, server) && views.provided.contains(&Variable::Log);
        shows_log.then(|| views.correct(number, server))
    };
    servers.iter().enumerate().map(correct).collect()
}

/// Returns the numbers of the servers in a server's group.
pub(crate) fn group_of(header: &Header, server: usize) -> Range<usize> {
    let mut first = 0;
    for group in &header.groups {
        if server < first + group.servers {
            return first..first + group.servers;
        }
        first += group.servers;
    }
    first..header.servers
}

fn log_of(state: &State) -> Log {
    let (previous_index, previous_term) = state.log.start();
    let mut log = Log::default();
    // An index that comes from a subtraction below 0 leaves no room for entries.
    if state.log.last() < u64::MAX / 2 {
        let entry_terms = &state.log.terms;
        log.start_at(previous_index, previous_term);
        log.merge(&Append { term: 0, previous_index, previous_term, entry_terms, commit: 0 });
    }
    log
}
