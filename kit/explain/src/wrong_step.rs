//! The step that has led to a failure, as a finding: what is wrong, which message the step handled,
//! what it changed, and where to look. `transitions` finds the steps that depart from figure 2.

use crate::solution::{Observed, Solution, message_of};
use crate::{Evidence, Finding, Kind, Moment, Place, Sentence, sentence};
use course::{CauseId, CauseKind, Run, sorted};
use std::path::Path;
use trace::file::Trace;
use trace::states::{Record, Step, Variable, ViewProblem};
use trace::{Event, EventKind, Role};
use transitions::{Departure, Judgement};
use words::Words;

mod echo;
mod harm;
mod restart;
mod senders;
#[cfg(test)]
pub(crate) mod tests;
mod tie;
mod words;

pub use tie::cause_among;

/// The number of changes, and of lines to look at, that fit on a small screen.
const ROWS: usize = 3;

pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    let Some(trace) = evidence.trace.filter(|trace| !trace.states.is_empty()) else {
        return Vec::new();
    };
    let cause = evidence.run.failure_cause();
    if cause.kind == CauseKind::OpenTask {
        return Vec::new();
    }
    let mut findings = Vec::new();
    match transitions::judge(&trace.header, &trace.events, &trace.states) {
        Judgement::Departs { view, departures, until } => {
            let solution = Solution::read(evidence.sources, &view);
            findings = of_departures(&departures, until, trace, evidence.run, &solution);
        }
        // Calling all steps right adds nothing to a panic, and would contradict a broken rule.
        Judgement::Follows { .. } if cause.kind != CauseKind::Check => {}
        _ if crate::is_of_service(&cause, &trace.events) => {}
        judgement => findings.extend(note_on_view(judgement, trace)),
    }
    senders::add(&mut findings, trace, evidence.run);
    if cause.is_panic() && findings.iter().all(|finding| finding.kind != Kind::Wrong) {
        let failed_at = evidence.run.failed_at.as_ref();
        findings
            .extend(failed_at.and_then(|at| panic_in_step(&at.thread, trace, evidence.sources)));
    }
    findings
}

/// Returns the first step of a run that is unsafe, even if it has done no harm.
pub fn unsafe_step(trace: &Trace, sources: &Path) -> Option<Finding> {
    let judgement = transitions::judge(&trace.header, &trace.events, &trace.states);
    let Judgement::Departs { view, departures, .. } = judgement else { return None };
    let departure = departures.iter().find(|departure| departure.is_unsafe())?;
    Some(wrong_step(departure, trace, &Solution::read(sources, &view)))
}

/// Returns the wrong step, and a note on one other departure.
fn of_departures(
    departures: &[Departure],
    until: Option<f64>,
    trace: &Trace,
    run: &Run,
    solution: &Solution,
) -> Vec<Finding> {
    let cause = CauseId::from_id(&run.failure_cause().id);
    let wrong = cause_among(departures, until, trace, run);
    let mut findings = Vec::new();
    if let Some(wrong) = wrong {
        let mut finding = wrong_step(wrong, trace, solution);
        if echo::repeats(cause, wrong) {
            finding.seen = echo::instead(wrong, &trace.header);
            finding.restates_failure = true;
        }
        findings.push(finding);
    }
    let is_news = |other: &&Departure| {
        let is_shown = wrong.is_some_and(|wrong| wrong.fault.id == other.fault.id);
        !is_shown && !echo::repeats(cause, other)
    };
    let note = |departure, introduce: fn(Sentence) -> Sentence| {
        let Finding { seen, details, .. } = wrong_step(departure, trace, solution);
        Finding { details, ..Finding::new(Kind::Note, "other-departure", introduce(seen)) }
    };
    let losses = restart::losses(departures, trace, run);
    if let Some(loss) = losses.into_iter().rfind(is_news) {
        findings.push(note(loss, |step| sentence!("earlier-loss", step)));
    } else if let Some(first) = departures.first().filter(is_news) {
        // Only the first departure is certain not to follow from another one.
        findings.push(match wrong.is_some_and(|wrong| is_same_moment(wrong, first)) {
            true => note(first, |step| sentence!("same-moment", step)),
            false => note(first, |step| sentence!("other-departure", step)),
        });
    }
    findings
}

/// Whether a report shows the same server and the same time for both.
fn is_same_moment(one: &Departure, other: &Departure) -> bool {
    one.server == other.server && words::time(one.at) == words::time(other.at)
}

/// Returns the steps in the middle of which the run has ended.
fn unfinished_steps(trace: &Trace) -> Vec<&Step> {
    let steps = trace.states.iter().rev().map_while(|record| match record {
        Record::Unfinished(step) => Some(Some(step)),
        Record::End { is_early: false, .. } => Some(None),
        _ => None,
    });
    steps.flatten().collect()
}

/// If a server's thread has panicked in the middle of a step, returns the state before that step,
/// and what the step had changed by then.
fn panic_in_step(thread: &str, trace: &Trace, sources: &Path) -> Option<Finding> {
    let records = &trace.states;
    let name_of = |step: &Step| trace.header.server_name(step.server.server);
    let has_panicked = |step: &&Step| {
        step.state.is_some()
            || thread.split_once('/').is_some_and(|(name, _)| name == name_of(step))
    };
    let step = unfinished_steps(trace).into_iter().find(has_panicked)?;
    let state = records.iter().rev().find_map(|record| match record {
        Record::Step(earlier) if earlier.server == step.server => earlier.state.as_ref(),
        Record::First { server, state, .. } if *server == step.server => Some(state),
        _ => None,
    })?;
    let mut groups = trace.header.all_groups().into_iter().map(|(_, numbers)| numbers);
    let group = groups.find(|numbers| numbers.contains(&step.server.server))?;
    let words = Words::new(&trace.header, group.start);
    let seen = sentence!("panic-in-step", server = name_of(step), state = words.state(state));
    let mut finding = Finding::new(Kind::Clue, "panic-in-step", seen);
    let event = trace.events.iter().find(|event| Some(event.number) == step.handles);
    if let Some(message) = event.and_then(|event| words.message(event)) {
        finding.add_detail(sentence!("label-handling"), message, None);
    }
    let view = records.iter().find_map(|record| match record {
        Record::First { place, .. } => Some(place),
        _ => None,
    });
    if let Some((after, view)) = step.state.as_ref().zip(view) {
        let observed = Observed::new(step, state, after, event);
        add_changes(&mut finding, observed, None, &words, &Solution::read(sources, view));
        if finding.details.iter().any(|detail| detail.place.is_some()) {
            finding.add_detail(sentence!("label-changed"), sentence!("lines-guessed"), None);
        }
    }
    Some(finding)
}

fn note_on_view(judgement: Judgement, trace: &Trace) -> Option<Finding> {
    let note = |id, seen, place: &str| Finding {
        place: Place::parse(place),
        ..Finding::new(Kind::Note, id, seen)
    };
    Some(match judgement {
        Judgement::DoubtedView { place, variable, departure } => {
            let words = Words::new(&trace.header, departure.first_of_group);
            let advice = words::advice_on_view(variable);
            let seen = words.departure(&departure);
            note(
                "view-doubted",
                sentence!("view-doubted", place = place.as_str(), advice, seen),
                &place,
            )
        }
        Judgement::BadView { place, problem } => note(
            "view-unusable",
            sentence!("view-unusable", place = place.as_str(), why = why_unusable(problem)),
            &place,
        ),
        // A solution that has sent nothing yet has other things to do first.
        Judgement::NoView if trace.events.iter().any(is_rafts_request) => {
            note("view-missing", sentence!("view-missing"), "")
        }
        Judgement::Follows { until: None } => note("steps-follow", sentence!("steps-follow"), ""),
        Judgement::Follows { until: Some(until) } => {
            note("steps-follow", sentence!("steps-follow-until", until = words::time(until)), "")
        }
        Judgement::NoView | Judgement::MissingFacts | Judgement::Departs { .. } => return None,
    })
}

fn is_rafts_request(event: &Event) -> bool {
    matches!(&event.what, EventKind::Sent { call, .. } if call.fact.is_some())
}

fn why_unusable(problem: ViewProblem) -> Sentence {
    match problem {
        ViewProblem::Panics { message, place } => {
            let message: String =
                message.lines().next().unwrap_or_default().chars().take(100).collect();
            sentence!("view-panics", place, message)
        }
        ViewProblem::Acts { place } => sentence!("view-acts", place),
        ViewProblem::Blocked => sentence!("view-blocked"),
        ViewProblem::Unguarded => sentence!("view-unguarded"),
        ViewProblem::SeveralOwners => sentence!("view-several-owners"),
        ViewProblem::Slow { milliseconds } => {
            sentence!("view-slow", milliseconds = milliseconds as u64)
        }
        ViewProblem::ChangesRun => sentence!("view-changes-run"),
    }
}

fn wrong_step(departure: &Departure, trace: &Trace, solution: &Solution) -> Finding {
    let words = Words::new(&trace.header, departure.first_of_group);
    let mut finding = Finding::new(Kind::Wrong, "wrong-step", words.departure(departure));
    let nanoseconds = (departure.at * 1e9).round() as u64;
    finding.step = Some(Moment { server: departure.server, nanoseconds });
    let event = departure
        .handles
        .and_then(|number| trace.events.iter().find(|event| event.number == number));
    let message = event.and_then(message_of).map(|(kind, _)| kind);
    let observed = departure
        .step
        .as_ref()
        .map(|(step, before, after)| Observed::new(step, before, after, event));
    let place = observed.and_then(|observed| solution.beginning_of(observed));
    let thread =
        observed.map(|observed| sentence!("no-message", thread = observed.step.thread.as_str()));
    if let Some(text) = event.and_then(|event| words.message(event)).or(thread) {
        finding.add_detail(sentence!("label-handling"), text, place);
    }
    if let Some(observed) = observed {
        add_changes(&mut finding, observed, departure.fault.blame.variable(), &words, solution);
    }
    let suspects = solution.suspects(departure.fault.blame, observed, message, ROWS);
    let has_guessed_change = finding.details.iter().skip(1).any(|it| it.place.is_some());
    if !suspects.is_empty() {
        finding.add_detail(sentence!("label-look-at"), sentence!("lines-guessed"), None);
    } else if has_guessed_change {
        finding.add_detail(sentence!("label-changed"), sentence!("lines-guessed"), None);
    }
    for line in suspects {
        let text = sentence!("look-at", function = line.function, code = line.text);
        finding.add_detail(sentence!("label-look-at"), text, Some(line.place));
    }
    finding
}

/// Adds a row for each of a step's first changes, beginning with the blamed variable.
fn add_changes(
    finding: &mut Finding,
    observed: Observed,
    blamed: Option<Variable>,
    words: &Words,
    solution: &Solution,
) {
    let mut changes = observed.before.changes(observed.after);
    // Each election gives all peers their first indexes.
    let is_elected = observed.before.role != Role::Leader;
    let is_routine = |variable: &Variable| {
        is_elected && matches!(variable, Variable::Match(_) | Variable::Next(_))
    };
    changes.retain(|variable| Some(*variable) == blamed || !is_routine(variable));
    sorted::sort_by_key(&mut changes, |variable| Some(*variable) != blamed);
    for variable in changes.into_iter().take(ROWS) {
        let change = words.change(variable, observed.before, observed.after);
        let line = solution.line_of(observed, variable);
        finding.add_detail(sentence!("label-changed"), change, line.map(|line| line.place));
    }
}
