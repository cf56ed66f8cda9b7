//! The states of one incarnation, known in advance. A message may leave in the middle of the step
//! that has decided on it, so judging an event needs the state after that step.

use course::SortedMap;
use trace::states::{Record, State, Step, Variable};
use trace::{Append, Event, EventKind, Incarnation, Role};

/// A step, with the states before and after it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Change<'r> {
    pub(crate) step: &'r Step,
    pub(crate) before: &'r State,
    pub(crate) after: &'r State,
}

/// The recorded states of one incarnation: a server from one start until its crash, if any.
#[derive(Debug)]
pub(crate) struct IncarnationHistory<'r> {
    pub(crate) incarnation: Incarnation,
    /// The state with which it starts, once it has restored what was saved.
    pub(crate) start: &'r State,
    /// The last event before its first view.
    pub(crate) first_after: u64,
    /// The event in which its first request arrives.
    first_arrival: u64,
    /// The first event in which it does or gets anything.
    first_act: u64,
    /// The event of its first AppendEntries in each term.
    first_appends: SortedMap<u64, u64>,

    pub(crate) steps: Vec<Change<'r>>,
    /// The steps that have changed something.
    changes: Vec<Change<'r>>,
    /// The step that a panic has ended. It is not among `steps`, so no other rule sees its state.
    pub(crate) cut_short: Option<Change<'r>>,
    /// The event in which it crashes. What it does afterwards does not count.
    pub(crate) crashed: u64,
    /// The last event that can be judged. Afterwards it has crashed, or its state is unknown.
    pub(crate) known_until: u64,
    /// Whether it may have had a state that was not recorded.
    pub(crate) is_unfinished: bool,
}

impl<'r> IncarnationHistory<'r> {
    /// Returns the incarnations that have a view, in the order of their first views.
    pub(crate) fn all(events: &[Event], records: &'r [Record]) -> Vec<IncarnationHistory<'r>> {
        let mut crashes = SortedMap::new();
        let mut arrivals = SortedMap::new();
        let mut acts = SortedMap::new();
        let mut requests: SortedMap<Incarnation, SortedMap<u64, u64>> = SortedMap::new();
        for event in events.iter().rev() {
            let Some(server) = event.what.incarnation() else { continue };
            let number = event.number;
            match &event.what {
                EventKind::Started { .. } | EventKind::Restored { .. } => continue,
                EventKind::Crashed { .. } => crashes.insert(server, number),
                EventKind::Arrived { .. } => arrivals.insert(server, number),
                EventKind::Sent { call, .. } => Append::of_call(call).and_then(|append| {
                    requests.entry(server).or_default().insert(append.term, number)
                }),
                _ => None,
            };
            acts.insert(server, number);
        }
        let mut histories: Vec<IncarnationHistory> = Vec::new();
        for record in records {
            let (Record::Step(step) | Record::Unfinished(step)) = record else {
                if let Record::First { server, after, state, .. } = record {
                    let crashed = crashes.get(server).copied().unwrap_or(u64::MAX);
                    histories.push(IncarnationHistory {
                        crashed,
                        known_until: crashed,
                        first_arrival: arrivals.get(server).copied().unwrap_or(u64::MAX),
                        first_act: acts.get(server).copied().unwrap_or(u64::MAX),
                        first_appends: requests.remove(server).unwrap_or_default(),
                        ..IncarnationHistory::new(*server, *after, state)
                    });
                }
                continue;
            };
            let history = histories.iter_mut().rfind(|history| history.incarnation == step.server);
            match (history, record) {
                (Some(history), Record::Step(_)) => history.add(step),
                (Some(history), _) => {
                    history.known_until = history.known_until.min(step.after);
                    history.is_unfinished = true;
                    if let Some(after) = &step.state {
                        history.cut_short =
                            Some(Change { step, before: history.last_state(), after });
                    }
                }
                (None, _) => {}
            }
        }
        histories
    }

    fn new(incarnation: Incarnation, first_after: u64, start: &'r State) -> IncarnationHistory<'r> {
        IncarnationHistory {
            incarnation,
            start,
            first_after,
            first_arrival: u64::MAX,
            first_act: u64::MAX,
            first_appends: SortedMap::new(),
            steps: Vec::new(),
            changes: Vec::new(),
            cut_short: None,
            crashed: u64::MAX,
            known_until: u64::MAX,
            is_unfinished: false,
        }
    }

    /// Whether `start` was shown before the server could have done anything.
    pub(crate) fn is_start_known(&self) -> bool {
        self.start.role == Role::Follower && self.first_after < self.first_arrival
    }

    fn add(&mut self, step: &'r Step) {
        let before = self.last_state();
        let after = step.state.as_ref().unwrap_or(before);
        // A solution may provide its view first, and restore its state afterwards.
        let is_restoring =
            self.steps.is_empty() && after.role == Role::Follower && step.until < self.first_act;
        if is_restoring {
            self.start = after;
            return;
        }
        let change = Change { step, before, after };
        self.steps.push(change);
        if step.state.is_some() {
            self.changes.push(change);
        }
    }

    pub(crate) fn last_state(&self) -> &'r State {
        self.changes.last().map_or(self.start, |change| change.after)
    }

    /// Returns the states that it may have had between two events, oldest first.
    pub(crate) fn states_between(&self, from: u64, to: u64) -> Vec<&'r State> {
        let ended = self.changes.partition_point(|change| change.step.until < from);
        let first = ended.checked_sub(1).map_or(self.start, |last| self.changes[last].after);
        let later = self.changes[ended..].iter().take_while(|change| change.step.after < to);
        std::iter::once(first).chain(later.map(|change| change.after)).collect()
    }

    /// Returns the states that it may have had before an event, newest first.
    pub(crate) fn states_before(&self, event: u64) -> impl Iterator<Item = &'r State> {
        let changes = self.changes_before(event).iter().rev();
        changes.map(|change| change.after).chain([self.start])
    }

    /// Returns the changes that have begun before an event, oldest first.
    pub(crate) fn changes_before(&self, event: u64) -> &[Change<'r>] {
        let ended = self.changes.partition_point(|change| change.step.until < event);
        let begun = self.changes[ended..].iter().take_while(|change| change.step.after < event);
        &self.changes[..ended + begun.count()]
    }

    /// Returns the changes that end after an event, up to the last event that can be judged.
    pub(crate) fn changes_after(&self, event: u64) -> impl Iterator<Item = Change<'r>> {
        // A duty is over long before so many steps.
        const MAX_CHANGES: usize = 2000;
        let ended = self.changes.partition_point(|change| change.step.until < event);
        let later = self.changes[ended..].iter().take(MAX_CHANGES).copied();
        later.take_while(|change| change.step.until < self.known_until)
    }

    /// A new leader may fill in nextIndex and matchIndex in a later step. Returns the state in
    /// which it first uses the values of this step, if it does.
    pub(crate) fn state_in_use(&self, change: Change<'r>) -> Option<&'r State> {
        let term = change.after.term;
        let used = match self.first_appends.get(&term) {
            Some(first) if *first <= change.step.until => change.after,
            Some(first) => self.states_before(*first).find(|state| state.term == term)?,
            // It may have panicked at its first request.
            None => Some(self.last_state()).filter(|_| self.crashed == u64::MAX)?,
        };
        Some(used).filter(|used| used.term == term)
    }

    /// Whether a mixed step between two events may hide a state that no look has seen.
    pub(crate) fn may_hide_states(&self, from: u64, to: u64) -> bool {
        let changes = self.changes_before(to).iter().rev();
        changes.take_while(|change| change.step.until >= from).any(|change| change.step.is_mixed)
    }

    /// Returns the last step before an event that has changed this variable.
    pub(crate) fn last_change_of(&self, variable: Variable, event: u64) -> Option<Change<'r>> {
        let changes = self.changes_before(event).iter();
        changes.copied().rfind(|change| change.before.changes(change.after).contains(&variable))
    }

    /// Returns the step that has handled the message of this event. Prefers one with a change.
    pub(crate) fn step_handling(&self, message: u64, before: u64) -> Option<Change<'r>> {
        let first = self.steps.partition_point(|change| change.step.until < message);
        let steps = self.steps[first..].iter().take_while(|change| change.step.after < before);
        let steps = steps.filter(|change| change.step.handles == Some(message));
        steps.max_by_key(|change| change.step.state.is_some()).copied()
    }
}
