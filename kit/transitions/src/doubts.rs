//! Whether the view can be trusted. A server makes its messages from its real state, so a view that
//! is right agrees with some of them, even if the code has a bug.

use crate::incarnation::Change;
use crate::{Departure, Fault};
use course::SortedSet;
use trace::states::{Record, State, Variable};
use trace::{Entries as _, Event, EventKind};

/// How the view and the messages have agreed in a run.
#[derive(Debug, Default)]
pub(crate) struct Agreement {
    /// The variables whose values some message has shown too.
    confirmed: SortedSet<Variable>,
}

/// Returns the variable that a fault shows to differ between the view and a message.
fn contradicted(fault: &Fault) -> Option<Variable> {
    match fault.id {
        "sends-other-term" | "request-term-ignored" => Some(Variable::Term),
        "vote-not-noted" | "grants-second-vote" | "asks-without-standing" => Some(Variable::Vote),
        "sends-without-leading" => Some(Variable::Role),
        "sends-other-entries" | "asks-with-other-log" => Some(Variable::Log),
        "sends-other-commit" => Some(Variable::Commit),
        "sends-other-snapshot" => Some(Variable::SnapshotIndex),
        _ => None,
    }
}

impl Agreement {
    pub(crate) fn confirm(&mut self, variable: Variable) {
        self.confirmed.insert(variable);
    }

    pub(crate) fn on_step(&mut self, change: Change) {
        let (index, term) = change.after.log.start();
        if index > change.before.log.snapshot_index
            && change.before.log.term_at(index) == Some(term)
        {
            self.confirm(Variable::SnapshotIndex);
        }
    }

    /// Returns a variable that the view may show wrongly, and the departure that suggests it.
    pub(crate) fn doubt<'d>(
        &self,
        departures: &'d [Departure],
        events: &[Event],
        records: &[Record],
    ) -> Option<(Variable, &'d Departure)> {
        if let Some(variable) = implausible(events, records) {
            return Some((variable, departures.first()?));
        }
        let contradictions =
            departures.iter().filter_map(|it| Some((contradicted(&it.fault)?, it)));
        let doubts = contradictions.filter(|(variable, _)| !self.confirmed.contains(variable));
        doubts.min_by_key(|(variable, _)| *variable)
    }
}

/// Returns a variable whose values in the whole run are not those of figure 2.
fn implausible(events: &[Event], records: &[Record]) -> Option<Variable> {
    let states = records.iter().filter_map(|record| match record {
        Record::First { state, .. } => Some(state),
        Record::Step(step) => step.state.as_ref(),
        _ => None,
    });
    let states: Vec<&State> = states.collect();
    let initial = states.first()?;
    // Two variables are swapped if the one that should be lower never is.
    let is_swapped = |pairs: Vec<(u64, u64)>| {
        pairs.iter().all(|(low, high)| low >= high) && pairs.iter().any(|(low, high)| low > high)
    };
    let applied =
        states.iter().map(|state| (state.applied, state.commit.max(state.log.snapshot_index)));
    let peers = |state: &&State| {
        let matched = state.matched.iter();
        matched
            .filter_map(|(peer, index)| Some((*index, state.next_of(*peer)?)))
            .collect::<Vec<_>>()
    };
    let has_snapshot =
        |event: &Event| matches!(event.what, EventKind::Saved { snapshot_bytes: 1.., .. });
    let with_snapshot = || states.iter().filter(|state| state.log.snapshot_index > 0);
    // A server has saved a snapshot, but no state shows a snapshot with a term.
    let lacks_snapshot = with_snapshot().all(|state| state.log.snapshot_term == 0)
        && events.iter().any(has_snapshot);
    let checks = [
        // In term 0, a server has seen no election yet, so it has no entries and no vote.
        (Variable::Log, initial.term == 0 && initial.log.last() > 0),
        (Variable::Vote, initial.term == 0 && initial.vote.is_some()),
        (Variable::Commit, initial.term == 0 && initial.commit > 0),
        (Variable::Applied, is_swapped(applied.collect())),
        (Variable::Match(0), is_swapped(states.iter().flat_map(peers).collect())),
        (Variable::SnapshotIndex, lacks_snapshot),
    ];
    checks.into_iter().find(|(_, is_odd)| *is_odd).map(|(variable, _)| variable)
}
