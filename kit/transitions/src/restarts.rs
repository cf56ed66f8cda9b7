//! The rules for the state with which a server starts. A design may save late, so a restart may
//! lose anything that no message has relied on. It never invents a value.

use crate::ground_truth::GroundTruth;
use crate::server::{Found, Server, has_entry};
use crate::{Blame, Fault, Value};
use trace::Entries as _;
use trace::states::{State, Variable};

pub(crate) fn check<'r>(
    server: &mut Server<'r>,
    earlier: Option<&Server<'r>>,
    truth: &GroundTruth,
) -> Option<Found<'r>> {
    let start = server.history.start;
    let earlier = earlier.filter(|_| truth.persistence && server.history.is_start_known())?;
    server.promises = earlier.promises;
    // A leader may replace the promised entry at any time after the restart. Event 0 makes `lost`
    // look for that in every state of this incarnation.
    server.promises.entry = earlier.promises.entry.map(|(index, term, _)| (index, term, 0));
    if let Some(variable) = lost(earlier, start) {
        let fault = differs("restart-loses", variable, earlier.history.last_state(), start);
        return Some(fault.in_step(last_unsaved_change(earlier, variable)));
    }
    // A value may come from a state that was never recorded, unless the history is complete.
    let is_complete =
        !earlier.history.is_unfinished && !earlier.history.may_hide_states(0, u64::MAX);
    if let Some(variable) = invented(earlier, start).filter(|_| is_complete) {
        let fault = differs("restart-invents", variable, earlier.history.last_state(), start);
        return Some(fault.in_step(None));
    }
    let fault = match truth.is_committed(start, start.commit) || earlier.history.is_unfinished {
        true => truth.members.check_state(truth, start, Blame::Restart(Variable::Members))?,
        false => Fault::new("restart-commits", Blame::Restart(Variable::Commit))
            .number("index", start.commit),
    };
    Some(fault.in_step(None))
}

fn differs(id: &'static str, variable: Variable, before: &State, start: &State) -> Fault {
    let value = |state: &State| Value::Of(variable, Box::new(state.clone()));
    Fault::new(id, Blame::Restart(variable))
        .with("variable", Value::Variable(variable))
        .with("before", value(before))
        .with("after", value(start))
}

/// Returns the last step that has changed a variable, unless the server has saved again since.
fn last_unsaved_change<'r>(
    earlier: &Server<'r>,
    variable: Variable,
) -> Option<super::incarnation::Change<'r>> {
    let change = earlier.history.last_change_of(variable, earlier.history.known_until)?;
    earlier.saves.last().is_none_or(|save| *save <= change.step.until).then_some(change)
}

/// Returns a variable that a message has relied on, and that is gone.
fn lost(earlier: &Server, start: &State) -> Option<Variable> {
    let promises = earlier.promises;
    if start.term < promises.term {
        return Some(Variable::Term);
    }
    let is_forgotten = |(term, vote)| start.term == term && start.vote != Some(vote);
    // A server may replace its vote with the term's leader before it crashes. That is not a loss.
    let has_promised_vote = |state: &State| {
        Some((state.term, state.vote)) == promises.vote.map(|(term, vote)| (term, Some(vote)))
    };
    if promises.vote.is_some_and(is_forgotten) && has_promised_vote(earlier.history.last_state()) {
        return Some(Variable::Vote);
    }
    let (index, term, event) = promises.entry?;
    let later = earlier.history.states_between(event, u64::MAX);
    // A later leader may overwrite an acknowledged entry (5.3). That is not a loss either.
    let was_kept = later.iter().all(|state| has_entry(state, index, term));
    let is_lost = was_kept && !earlier.history.is_unfinished && !has_entry(start, index, term);
    is_lost.then_some(match start.log.snapshot_index == index {
        true => Variable::SnapshotIndex,
        false => Variable::Log,
    })
}

/// Returns a variable whose value the server never had. A log may be the beginning of one it had.
fn invented(earlier: &Server, start: &State) -> Option<Variable> {
    let states = || earlier.history.states_before(u64::MAX);
    let with_snapshot = || states().filter(|state| state.log.start() == start.log.start());
    let begins = |state: &State| {
        state.log.last() >= start.log.last() && state.log.first_difference(&start.log).is_none()
    };
    let has_voted = |state: &State| (state.term, state.vote) == (start.term, start.vote);
    let checks = [
        (Variable::Term, states().any(|state| state.term == start.term)),
        (Variable::Vote, start.vote.is_none() || states().any(has_voted)),
        (Variable::SnapshotIndex, with_snapshot().next().is_some()),
        (Variable::Log, states().any(begins)),
        (Variable::Snapshot, with_snapshot().any(|state| state.snapshot == start.snapshot)),
    ];
    checks.into_iter().find(|(_, had)| !had).map(|(variable, _)| variable)
}
