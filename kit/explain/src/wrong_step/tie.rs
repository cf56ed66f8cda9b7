//! Finds the departure that has led to a failure. A student's Raft has several bugs and some
//! harmless habits, so the first departure is often another matter. In doubt, there is none.

use super::harm::{self, Harm, NO_LEADER, STALL, Scope, UNREST};
use super::{restart, senders, unfinished_steps};
use crate::Place;
use course::{CauseId, CauseKind, Run, SortedSet};
use std::path::Path;
use std::time::Duration;
use trace::file::Trace;
use trace::states::{Record, State, Variable};
use trace::{Entries as _, Event, EventKind, Fact};
use transitions::{Blame, Departure};

/// What repeats until a failure shows in this time before it, which covers an election timeout.
const LAST_PERIOD: Duration = Duration::from_secs(2);

/// A value that has been stuck for fewer seconds has not made a test give up.
const MIN_SECONDS_STUCK: f64 = 0.5;

/// The guided handout checks the whole state in this file. A panic elsewhere may have any cause.
const INVARIANTS_FILE: &str = "raft/src/invariants.rs";

/// A failure, and the departures of its run.
struct Case<'c, 'd> {
    departures: &'d [Departure],
    trace: &'c Trace,
    /// The events up to the failure, or as far as the steps are known.
    events: &'c [Event],
}

/// Returns the departure that has led to the failure of a run. If only the beginning of the run was
/// judged, `until` is its end.
pub fn cause_among<'d>(
    departures: &'d [Departure],
    until: Option<f64>,
    trace: &Trace,
    run: &Run,
) -> Option<&'d Departure> {
    let fitting = fitting_the_failure(departures, until, trace, run);
    if senders::is_race(trace, run) {
        return fitting.filter(|departure| departure.fault.id != "delivers-out-of-order");
    }
    fitting.or_else(|| restart::cause(departures, trace, run))
}

fn fitting_the_failure<'d>(
    departures: &'d [Departure],
    until: Option<f64>,
    trace: &Trace,
    run: &Run,
) -> Option<&'d Departure> {
    let cause = run.failure_cause();
    let id = CauseId::from_id(&cause.id)?;
    let events = crate::until_failure(&trace.events)?;
    let case = Case { departures, trace, events };
    if matches!(id, CauseId::MessageStorm | CauseId::Livelock) {
        // A storm fills the records before the test ends it.
        let known = events.partition_point(|it| until.is_none_or(|end| it.at.as_secs_f64() <= end));
        return Case { events: &events[..known], ..case }.of_stall(0.0);
    }
    if until.is_some_and(|until| until < case.end().as_secs_f64()) {
        return None;
    }
    if let Some((harms, scope)) = harm::behind(id) {
        let index = cause.value("index").and_then(|index| index.parse().ok());
        return case.of_broken_rule(harms, scope, index);
    }
    if let Some(faults) = harm::checked_by(id) {
        return faults.iter().find_map(|id| departures.iter().rfind(|it| it.fault.id == *id));
    }
    match cause.kind {
        CauseKind::Panic => case.of_panic(&run.failed_at.as_ref()?.thread, cause.place.as_deref()),
        CauseKind::Check if cause.suspects.is_empty() => case.of_standstill(id),
        _ => None,
    }
}

impl<'d> Case<'_, 'd> {
    fn end(&self) -> Duration {
        self.events.last().map_or(Duration::ZERO, |event| event.at)
    }

    fn last_period(&self) -> &[Event] {
        let since = self.end().saturating_sub(LAST_PERIOD);
        &self.events[self.events.partition_point(|event| event.at < since)..]
    }

    /// Returns the events that show the failure. A check without any is about the last thing that
    /// a server has told the test.
    fn evidence(&self) -> Vec<&Event> {
        let evidence = viewer::evidence::of(self.events);
        if !evidence.is_empty() {
            return self.events.iter().filter(|event| evidence.contains(&event.number)).collect();
        }
        let is_checked = |event: &&Event| {
            event.what.call().is_none()
                && event.what.incarnation().is_some()
                && !matches!(event.what, EventKind::Saved { .. })
        };
        Vec::from_iter(self.events.iter().rfind(is_checked))
    }

    fn of_broken_rule(
        &self,
        harms: &[Harm],
        scope: Scope,
        index: Option<u64>,
    ) -> Option<&'d Departure> {
        let evidence = self.evidence();
        let first = evidence.first()?;
        let last = evidence.last()?;
        let accused = last.what.server()?;
        let is_in_scope = |it: &Departure| match scope {
            Scope::Message => it.server == accused && it.shown.contains(&last.number),
            Scope::Term => {
                let is_in_effect = it
                    .last_state
                    .as_ref()
                    .is_some_and(|end| end.term == it.state.term || is_in_place(it, end));
                it.server == accused && (is_in_effect || *it.shown.end() >= first.number)
            }
            Scope::Servers => evidence.iter().any(|event| event.what.server() == Some(it.server)),
            Scope::Election => match last.what {
                EventKind::Said { term, .. } | EventKind::Took { term, .. } => {
                    term == it.state.term
                }
                _ => it.server == accused,
            },
            Scope::Group => index.is_none_or(|index| concerns_index(it, index)),
        };
        let fits = |it: &&Departure| {
            Harm::of(&it.fault).is_some_and(|harm| harms.contains(&harm))
                && self.is_in_group_of(it, accused)
                && it.step.as_ref().map_or(*it.shown.start(), |it| it.0.after) <= last.number
        };
        let fitting: Vec<&Departure> = self.departures.iter().filter(fits).collect();
        origin(&fitting[..=fitting.iter().rposition(|it| is_in_scope(it))?])
    }

    fn of_panic(&self, thread: &str, place: Option<&str>) -> Option<&'d Departure> {
        let is_invariant = place
            .and_then(Place::parse)
            .is_some_and(|it| Path::new(&it.file) == Path::new(INVARIANTS_FILE));
        self.of_assertion(thread)
            .or_else(|| self.of_index_outside_log(thread))
            .or_else(|| self.of_lasting_value(thread).filter(|_| is_invariant))
    }

    /// Returns an earlier departure whose unsafe value was still there when its server panicked.
    fn of_lasting_value(&self, thread: &str) -> Option<&'d Departure> {
        let server = match (thread.split_once('/'), &unfinished_steps(self.trace)[..]) {
            (Some((name, _)), _) => self.trace.header.server_called(name)?,
            // The test has called the server.
            (None, [only]) => only.server.server,
            (None, _) => return None,
        };
        let lasts = |it: &&Departure| {
            it.server == server
                && Harm::of(&it.fault).is_some_and(|harm| harm != Harm::Unsaved)
                && it.last_state.as_ref().is_some_and(|end| is_in_place(it, end))
        };
        origin(&self.departures.iter().filter(lasts).collect::<Vec<_>>())
    }

    /// An assertion is about the step in which it fails, or about the one that has just ended.
    fn of_assertion(&self, thread: &str) -> Option<&'d Departure> {
        let is_checked = |it: &Departure| it.is_cut_short || self.has_just_ended(it, thread);
        let last = self.departures.iter().rposition(is_checked)?;
        let chain = self.departures[..=last].iter();
        let chain =
            chain.filter(|it| it.last_state.is_some() && (it.is_unsafe() || it.is_cut_short));
        origin(&chain.collect::<Vec<_>>())
    }

    /// Whether this thread has made an unsafe step, after which its server has begun no other.
    fn has_just_ended(&self, departure: &Departure, thread: &str) -> bool {
        let Some((step, ..)) = &departure.step else { return false };
        let mut steps = self.trace.states.iter().filter_map(|record| match record {
            Record::Step(step) | Record::Unfinished(step) => Some(step),
            _ => None,
        });
        departure.is_unsafe()
            && step.thread == thread
            && steps.rfind(|last| last.server.server == departure.server) == Some(step)
    }

    /// A panic follows from a departure if that has left an index outside the log.
    fn of_index_outside_log(&self, thread: &str) -> Option<&'d Departure> {
        let server = self.trace.header.server_called(thread.split_once('/')?.0)?;
        let fits = |it: &&Departure| {
            let Some(end) = it.last_state.as_ref().filter(|_| it.server == server) else {
                return false;
            };
            let was_sound = it.step.as_ref().is_none_or(|(_, before, _)| !points_outside(before));
            let is_delay = matches!(it.fault.blame, Blame::Missing(_));
            !is_delay && was_sound && points_outside(&it.state) && points_outside(end)
        };
        origin(&self.departures.iter().filter(fits).collect::<Vec<_>>())
    }

    fn of_standstill(&self, id: CauseId) -> Option<&'d Departure> {
        let since = self.last_period().first()?.number;
        let repeated = |faults: &[&str], fits: fn(usize) -> bool| {
            faults.iter().find_map(|id| {
                let last = self.departures.iter().rfind(|it| it.fault.id == *id)?;
                (*last.shown.end() >= since && fits(self.last_leaders(last))).then_some(last)
            })
        };
        match id {
            CauseId::NoLeader | CauseId::TermsDiffer => {
                repeated(&UNREST, |leaders| leaders > 1).or_else(|| repeated(&NO_LEADER, |_| true))
            }
            CauseId::NoAgreement
            | CauseId::NotApplied
            | CauseId::CommandsMissing
            | CauseId::SteadyLeader
            | CauseId::TooManyAgreementRpcs
            | CauseId::TooManyIdleRpcs
            | CauseId::TimeLimit
            | CauseId::ClerkAnswered
            | CauseId::EveryCommandApplied
            | CauseId::NoAgreementOnMembers
            | CauseId::LastMemberCommits => repeated(&NO_LEADER, |leaders| leaders == 0)
                .or_else(|| self.of_stall(MIN_SECONDS_STUCK))
                .or_else(|| repeated(&UNREST, |leaders| leaders > 1)),
            _ => None,
        }
    }

    /// Returns a departure whose wrong value has stayed for this long, and until the end.
    fn of_stall(&self, seconds: f64) -> Option<&'d Departure> {
        let since = self.last_period().first()?.number;
        let lasts = |it: &&Departure| {
            let stays = |end| is_in_place(it, end) && it.state.term == end.term;
            let is_repeated = *it.shown.end() >= since;
            it.at + seconds <= self.end().as_secs_f64()
                && match it.fault.blame {
                    Blame::Request(..) => is_repeated,
                    Blame::Value(_) | Blame::Missing(Variable::Members) => {
                        it.last_state.as_ref().is_some_and(stays)
                    }
                    _ => is_repeated && it.last_state.as_ref().is_some_and(stays),
                }
        };
        STALL
            .iter()
            .find_map(|id| self.departures.iter().filter(|it| it.fault.id == *id).find(lasts))
    }

    /// Counts the terms in which a departure's group has followed a leader in the last period.
    fn last_leaders(&self, departure: &Departure) -> usize {
        let terms = self.last_period().iter().filter_map(|event| match &event.what {
            EventKind::Answered { call, by, fact: Some(Fact::Appended { term, .. }), .. } => {
                let is_followed = call.fact.as_ref()?.term() == *term;
                (is_followed && self.is_in_group_of(departure, by.server)).then_some(*term)
            }
            _ => None,
        });
        terms.collect::<SortedSet<u64>>().len()
    }

    fn is_in_group_of(&self, departure: &Departure, server: usize) -> bool {
        let mut groups = self.trace.header.all_groups().into_iter();
        groups.any(|(_, numbers)| numbers.contains(&server) && numbers.contains(&departure.server))
    }
}

/// Takes the last of these departures, and follows it back through the wrong values that it found.
fn origin<'d>(departures: &[&'d Departure]) -> Option<&'d Departure> {
    let leads_to = |earlier: &Departure, later: &Departure| {
        let found = later.step.as_ref().map_or(&later.state, |(_, before, _)| before);
        let stays = is_in_place(earlier, found) || is_in_place(earlier, &later.state);
        let is_same_step = earlier.step.is_some() && earlier.step == later.step;
        let is_other = earlier.fault.id != later.fault.id;
        earlier.server == later.server && (is_same_step || is_other && stays)
    };
    let newest_first = departures.iter().rev().copied();
    newest_first.reduce(|later, earlier| if leads_to(earlier, later) { earlier } else { later })
}

/// Whether the variable that a departure has left wrong has the same value in a later state.
fn is_in_place(departure: &Departure, later: &State) -> bool {
    let state = &departure.state;
    match departure.fault.blame.variable() {
        Some(Variable::Match(peer)) => state.match_of(peer) == later.match_of(peer),
        Some(Variable::Next(peer)) => state.next_of(peer) == later.next_of(peer),
        Some(Variable::Vote | Variable::Role) if state.term != later.term => false,
        Some(variable) => !state.changes(later).contains(&variable),
        None => false,
    }
}

/// Whether a departure has committed the entry at this index, or has left it in its server's log.
fn concerns_index(departure: &Departure, index: u64) -> bool {
    let state = &departure.state;
    let before = departure.step.as_ref().map(|(_, before, _)| before);
    if before.is_some_and(|before| index <= before.commit) {
        return false;
    }
    match departure.fault.blame.variable() {
        Some(Variable::Commit) => index <= state.commit,
        Some(Variable::Match(peer)) => Some(index) <= state.match_of(peer),
        _ => index <= state.log.last(),
    }
}

fn points_outside(state: &State) -> bool {
    let last = state.log.last();
    let is_valid = |(_, next): &(usize, u64)| (1..=last.saturating_add(1)).contains(next);
    state.commit.max(state.applied) > last
        || state.matched.iter().any(|(_, index)| *index > last)
        || !state.next.iter().all(is_valid)
}
