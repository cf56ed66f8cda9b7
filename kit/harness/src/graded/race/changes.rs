//! What a critical section or an event loop has changed, as far as the solution's view shows it.

use crate::accesses::Access;
use course::{ActionKind, VariableChange};
use trace::Entries as _;
use trace::states::{State, Variable};

/// Returns the states before and after a change, or around the critical section that begins at
/// this access.
fn states(accesses: &[Access], index: usize) -> Option<(&State, &State)> {
    let lock = &accesses[index];
    if lock.kind != ActionKind::Lock {
        return lock.earlier_state.as_deref().zip(lock.state.as_deref());
    }
    let is_unlock = |it: &&Access| it.kind == ActionKind::Unlock && it.object == lock.object;
    let before = accesses[..index].iter().rfind(is_unlock)?.state.as_deref()?;
    let after = accesses[index..].iter().find(is_unlock)?.state.as_deref()?;
    Some((before, after))
}

/// Returns the most important variable that an access has changed, or the least important of all if
/// no view shows that. Returns `None` if it has changed nothing.
pub(super) fn rank(accesses: &[Access], index: usize) -> Option<Variable> {
    match states(accesses, index) {
        Some((before, after)) => before.changes(after).first().copied(),
        None => Some(Variable::Timer),
    }
}

pub(super) fn of(accesses: &[Access], index: usize) -> Vec<VariableChange> {
    let Some((before, after)) = states(accesses, index) else { return Vec::new() };
    let mut variables = before.changes(after);
    // These accompany most other changes.
    if variables.len() > 1 {
        variables.retain(|it| *it != Variable::Timer);
    }
    if before.role != after.role {
        variables.retain(|it| !matches!(it, Variable::Match(_) | Variable::Next(_)));
    }
    let change = |variable| VariableChange {
        variable: name(variable),
        from: value(variable, before),
        to: value(variable, after),
    };
    variables.into_iter().map(change).collect()
}

fn name(variable: Variable) -> String {
    String::from(match variable {
        Variable::Term => "currentTerm",
        Variable::Vote => "votedFor",
        Variable::Role => "role",
        Variable::Log => "last entry",
        Variable::SnapshotIndex => "lastIncludedIndex",
        Variable::Snapshot => "snapshot",
        Variable::Members => "members",
        Variable::Match(peer) => return format!("matchIndex[S{peer}]"),
        Variable::Next(peer) => return format!("nextIndex[S{peer}]"),
        Variable::Commit => "commitIndex",
        Variable::Applied => "lastApplied",
        Variable::Timer => "election timer",
    })
}

fn value(variable: Variable, state: &State) -> String {
    let value = match variable {
        Variable::Term => Some(state.term.to_string()),
        Variable::Vote => state.vote.map(|peer| format!("S{peer}")),
        Variable::Role => Some(state.role.to_string()),
        Variable::Log => Some(format!("{} (t{})", state.log.last(), state.log.last_term())),
        Variable::SnapshotIndex => Some(state.log.snapshot_index.to_string()),
        Variable::Snapshot => state.snapshot.map(|digest| format!("{} bytes", digest.bytes())),
        Variable::Members => state.members.as_ref().map(|members| format!("{members:?}")),
        Variable::Match(peer) => state.match_of(peer).map(|index| index.to_string()),
        Variable::Next(peer) => state.next_of(peer).map(|index| index.to_string()),
        Variable::Commit => Some(state.commit.to_string()),
        Variable::Applied => Some(state.applied.to_string()),
        Variable::Timer => state.timer.map(|nanos| format!("{:.3} s", nanos as f64 / 1e9)),
    };
    value.unwrap_or_else(|| String::from("none"))
}
