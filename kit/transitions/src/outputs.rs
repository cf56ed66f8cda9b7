//! The rules for what a server sends, and for what it tells its service. A request may be put
//! together in several critical sections, so each part may fit another state of its term.

use crate::doubts::Agreement;
use crate::ground_truth::GroundTruth;
use crate::incarnation::Change;
use crate::server::{Found, Server, has_all, has_entry};
use crate::{Blame, Fault, Value};
use trace::states::{State, StateLog, Variable};
use trace::{Append, Entries as _, Event, EventKind, Fact, FactKind, Role};

pub(crate) fn check<'r>(
    server: &mut Server<'r>,
    truth: &GroundTruth,
    event: &Event,
    agreement: &mut Agreement,
) -> Option<Found<'r>> {
    let number = event.number;
    match event.what {
        EventKind::Sent { ref call, .. } => {
            let fact = call.fact.as_ref().filter(|fact| **fact != Fact::Other)?;
            let fault = request(server, fact, number, agreement);
            let fault = fault.filter(|_| !may_hide_states(server, fact.term(), number));
            let fault = fault.map(|fault| fault.in_step(None));
            fault.or_else(|| promise(server, truth, Append::of(fact)?, number))
        }
        EventKind::Said { term, leads: true, .. } => {
            let fault = Fault::new("claims-to-lead", Blame::Call("state")).number("term", term);
            let is_true = has_led(server, term, number) || may_hide_states(server, term, number);
            (!is_true).then(|| fault.in_step(None))
        }
        EventKind::Took { index, term, .. } => took(server, truth, index, term, number)
            .filter(|_| !may_hide_states(server, term, number)),
        EventKind::Restored { index, .. } => {
            server.delivered = index;
            None
        }
        EventKind::Applied { index, .. } => {
            let is_next = index == server.delivered.saturating_add(1);
            delivered(server, index, is_next, number)
                .or_else(|| own_entry_saved(server, truth, index, number))
        }
        EventKind::AppliedSnapshot { index, .. } => {
            let is_ahead = index >= server.delivered;
            delivered(server, index, is_ahead, number)
        }
        _ => None,
    }
}

/// Returns the states of a term before an event, newest first.
fn states_of<'r>(server: &Server<'r>, term: u64, event: u64) -> impl Iterator<Item = &'r State> {
    let states = server.history.states_before(event).skip_while(move |state| state.term > term);
    states.take_while(move |state| state.term == term)
}

/// Whether a mixed step may hide a state of this term.
fn may_hide_states(server: &Server, term: u64, event: u64) -> bool {
    let changes = server.history.changes_before(event).iter().rev();
    let mut own = changes.take_while(|change| change.after.term >= term);
    own.any(|change| change.step.is_mixed && change.before.term <= term)
}

fn has_led(server: &Server, term: u64, event: u64) -> bool {
    states_of(server, term, event).any(|state| state.role == Role::Leader)
}

fn request(server: &Server, fact: &Fact, event: u64, agreement: &mut Agreement) -> Option<Fault> {
    let term = fact.term();
    let about =
        |id, variable| Fault::new(id, Blame::Request(fact.kind(), variable)).number("term", term);
    let fault = |id| about(id, Variable::Term);
    let Some(latest) = states_of(server, term, event).next() else {
        // A ticker may begin two elections under one lock, and the view sees only the second.
        let mut changes = server.history.changes_before(event).iter();
        let has_passed_through = fact.kind() == FactKind::RequestVote
            && changes.any(|change| change.before.term < term && term < change.after.term);
        return (!has_passed_through).then(|| fault("sends-other-term"));
    };
    agreement.confirm(Variable::Term);
    let states = || states_of(server, term, event);
    if fact.kind() != FactKind::RequestVote {
        if !has_led(server, term, event) {
            return Some(fault("sends-without-leading"));
        }
        agreement.confirm(Variable::Role);
    }
    let entry = |id, index, entry_term| {
        let fault = about(id, Variable::Log).number("index", index);
        Some(fault.number("entry_term", entry_term).log("log", &latest.log))
    };
    match *fact {
        Fact::RequestVote { .. } if !states().any(|state| state.vote == Some(server.me)) => {
            Some(fault("asks-without-standing"))
        }
        Fact::RequestVote { last_index, last_term, .. } => {
            let fits = |state: &State| {
                (state.log.last(), state.log.last_term()) == (last_index, last_term)
            };
            entry("asks-with-other-log", last_index, last_term).filter(|_| !states().any(fits))
        }
        Fact::InstallSnapshot { last_index, last_term, .. } => {
            let fits = |state: &State| state.log.start() == (last_index, last_term);
            entry("sends-other-snapshot", last_index, last_term).filter(|_| !states().any(fits))
        }
        _ => entries(server, &Append::of(fact)?, event, agreement),
    }
}

fn entries(
    server: &Server,
    append: &Append,
    event: u64,
    agreement: &mut Agreement,
) -> Option<Fault> {
    let fault = |id, variable| {
        let blame = Blame::Request(FactKind::AppendEntries, variable);
        Fault::new(id, blame).number("term", append.term)
    };
    let leaders =
        || states_of(server, append.term, event).filter(|state| state.role == Role::Leader);
    // A heartbeat may name an entry that a snapshot covers by now, such as entry 0.
    let fitting = leaders().find(|state| has_all(state, append));
    let Some(fitting) = fitting else {
        let sent = StateLog {
            snapshot_index: append.previous_index,
            snapshot_term: append.previous_term,
            terms: append.entry_terms.clone(),
        };
        return Some(
            fault("sends-other-entries", Variable::Log)
                .log("sent", &sent)
                .log("log", &leaders().next()?.log),
        );
    };
    if append.last() > fitting.log.snapshot_index {
        agreement.confirm(Variable::Log);
    }
    let commit = leaders().next()?.commit;
    if append.commit > commit {
        return Some(
            fault("sends-other-commit", Variable::Commit)
                .number("sent", append.commit)
                .number("commit", commit),
        );
    }
    if append.commit > 0 {
        agreement.confirm(Variable::Commit);
    }
    None
}

/// A leader's request relies on its term. Its commit index relies on its own entries, unless a
/// majority has them without it. A candidate may still be saving.
fn promise<'r>(
    server: &mut Server<'r>,
    truth: &GroundTruth,
    append: Append,
    event: u64,
) -> Option<Found<'r>> {
    let (term, index) = (append.term, append.commit);
    server.promises.term = server.promises.term.max(term);
    server.promises.vote = server.promises.vote.max(Some((term, server.me)));
    let saved = server.saved;
    // A request may leave after its term has ended, when the disk has a later term and vote.
    if !truth.persistence || saved.term > term {
        return None;
    }
    if (saved.term, saved.vote) != (term, Some(server.me)) {
        return Some(unsaved(server, Variable::Term, event));
    }
    own_entry_saved(server, truth, index, event)
}

/// A leader that counts its own log for an entry has saved it, before anyone learns of the commit.
fn own_entry_saved<'r>(
    server: &Server<'r>,
    truth: &GroundTruth,
    index: u64,
    event: u64,
) -> Option<Found<'r>> {
    let state = server.history.states_before(event).next()?;
    let (term, saved) = (state.term, server.saved);
    if state.role != Role::Leader || !truth.persistence {
        return None;
    }
    let entry_term = state.log.term_at(index).filter(|entry_term| *entry_term == term)?;
    let has = |peer| peer != server.me && server.may_know_match(state, peer, index);
    let is_safe = has_entry(saved, index, entry_term)
        || truth.members.may_change()
        || truth.is_majority(state, has)?;
    (!is_safe).then(|| unsaved(server, Variable::Log, event))
}

/// Blames the step that has changed a variable, because a message leaves before it is saved.
pub(crate) fn unsaved<'r>(server: &Server<'r>, variable: Variable, event: u64) -> Found<'r> {
    let last_save = server.saves.last().copied().unwrap_or(0);
    let is_unsaved = |change: &&Change| {
        change.step.after >= last_save && change.before.changes(change.after).contains(&variable)
    };
    let changes = server.history.changes_before(event).iter();
    let first =
        changes.rev().take_while(|change| change.step.until >= last_save).filter(is_unsaved).last();
    let fault = Fault::new("unsaved", Blame::Unsaved(variable));
    let change = first.copied().or_else(|| server.history.last_change_of(variable, event));
    fault.with("variable", Value::Variable(variable)).in_step(change)
}

/// `start` may return before the entry is appended, but no two commands get one index.
fn took<'r>(
    server: &mut Server<'r>,
    truth: &GroundTruth,
    index: u64,
    term: u64,
    event: u64,
) -> Option<Found<'r>> {
    let fault =
        |id| Fault::new(id, Blame::Call("start")).number("index", index).number("term", term);
    if !has_led(server, term, event) {
        return Some(fault("starts-without-leading").in_step(None));
    }
    let is_repeated = !server.commands.insert((term, index));
    let is_own =
        |state: &State| index < state.log.snapshot_index || state.log.term_at(index) == Some(term);
    let change = server.history.last_change_of(Variable::Log, event);
    // The last change of the log has added an entry whose index `start` has never returned.
    let has_unclaimed_entry = change.is_some_and(|change| {
        change.after.term == term && !server.commands.contains(&(term, change.after.log.last()))
    });
    let is_wrong =
        has_unclaimed_entry && !truth.may_renumber && !states_of(server, term, event).any(is_own);
    (is_repeated || is_wrong).then(|| fault("starts-at-other-index").in_step(change))
}

fn delivered<'r>(
    server: &mut Server<'r>,
    index: u64,
    is_right: bool,
    event: u64,
) -> Option<Found<'r>> {
    let last = std::mem::replace(&mut server.delivered, index);
    if is_right {
        return None;
    }
    // The step that has passed the first index that is missing, or the one that came again.
    let passed = index.min(last.saturating_add(1));
    let passes =
        |change: &&Change| change.before.applied < passed && passed <= change.after.applied;
    let change = server.history.changes_before(event).iter().rfind(passes).copied();
    let blame = match change {
        None if server.history.start.applied >= passed => Blame::Restart(Variable::Applied),
        _ => Blame::Value(Variable::Applied),
    };
    let fault = Fault::new("delivers-out-of-order", blame).number("index", index);
    Some(fault.number("last", last).in_step(change))
}
