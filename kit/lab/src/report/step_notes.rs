//! Tells the log and the picture which step is wrong, and guesses the line of each change.

use crate::report::findings::{name_callers, run_in};
use course::SortedMap;
use explain::{Observed, Solution};
use std::cell::RefCell;
use std::path::Path;
use std::rc::Rc;
use trace::Entries as _;
use trace::file::Trace;
use trace::states::{Record, State, Step, Variable};
use trace::{Event, FactKind};
use transitions::{Judgement, judge};
use viewer::StepNotes;
use viewer::diagnosis::Moment;

#[derive(Debug)]
struct Notes {
    wrong: Option<Step>,
    solution: Solution,
    /// The events in which the messages came that the steps handle, by their numbers.
    messages: SortedMap<u64, Event>,
    /// A search of the sources is slow, and most steps are like an earlier one.
    known: RefCell<SortedMap<Likeness, Option<String>>>,
}

/// Changes that agree in all of this come from the same line.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Likeness {
    places: Vec<String>,
    message: Option<FactKind>,
    variable: Variable,
    /// Everything that the step changes.
    changes: Vec<Variable>,
    role: u8,
    /// Whether the log gets shorter, a nextIndex falls, or the server has no vote afterwards.
    resets: [bool; 3],
}

/// Judges the states of a trace. Removes them if the view cannot be trusted. The run in the
/// trace's folder says which step is the wrong one.
pub(crate) fn of(trace: &mut Trace, folder: &Path, sources: &Path) -> Option<Rc<dyn StepNotes>> {
    let wrong = wrong_step(trace, folder);
    notes(trace, wrong, sources)
}

/// Like [`of`], but a step is wrong only if it is the diagnosed `cause`: after a race, correct code
/// makes wrong steps. If a film plays the failed run on, the notes are for that film.
pub(crate) fn for_picture(
    failed: &mut Trace,
    film: Option<&mut Trace>,
    cause: Option<Moment>,
    folder: &Path,
    sources: &Path,
) -> Option<Rc<dyn StepNotes>> {
    let is_blamed = cause.is_none_or(|cause| cause == Moment::WrongStep);
    let wrong = wrong_step(failed, folder).filter(|_| is_blamed);
    let Some(film) = film else { return notes(failed, wrong, sources) };
    if failed.states.is_empty() {
        film.states.clear();
    }
    notes(film, wrong, sources)
}

fn wrong_step(trace: &mut Trace, folder: &Path) -> Option<Step> {
    if trace.states.is_empty() {
        return None;
    }
    name_callers(trace, &trace::paths::read(folder));
    match judge(&trace.header, &trace.events, &trace.states) {
        Judgement::Departs { departures, until, .. } => {
            let run = run_in(folder)?;
            let (step, ..) =
                explain::cause_among(&departures, until, trace, &run)?.step.as_ref()?;
            Some(step.clone())
        }
        Judgement::BadView { .. } | Judgement::DoubtedView { .. } => {
            trace.states.clear();
            None
        }
        _ => None,
    }
}

fn notes(trace: &Trace, wrong: Option<Step>, sources: &Path) -> Option<Rc<dyn StepNotes>> {
    let view = trace.states.iter().find_map(|record| match record {
        Record::First { place, .. } => Some(place),
        _ => None,
    });
    let solution = Solution::read(sources, view?);
    let handled = trace.states.iter().filter_map(|record| match record {
        Record::Step(step) | Record::Unfinished(step) if step.state.is_some() => {
            let position = trace.events.binary_search_by_key(&step.handles?, |event| event.number);
            trace.events.get(position.ok()?)
        }
        _ => None,
    });
    let messages = handled.map(|event| (event.number, event.clone())).collect();
    Some(Rc::new(Notes { wrong, solution, messages, known: RefCell::default() }))
}

impl StepNotes for Notes {
    fn is_wrong(&self, step: &Step) -> bool {
        self.wrong.as_ref() == Some(step)
    }

    fn line_of(
        &self,
        step: &Step,
        [before, after]: [&State; 2],
        variable: Variable,
    ) -> Option<String> {
        let event = step.handles.and_then(|number| self.messages.get(&number));
        let search = || {
            let observed = Observed::new(step, before, after, event);
            match self.solution.line_of(observed, variable) {
                Some(line) => Some(format!("{} (guess)", line.place)),
                None => step.places.first().map(|place| format!("{place} (transition)")),
            }
        };
        if self.is_wrong(step) {
            return search();
        }
        let falls =
            |(peer, next): &(usize, u64)| before.next_of(*peer).is_some_and(|old| *next < old);
        let likeness = Likeness {
            places: step.places.clone(),
            message: event.and_then(|event| Some(event.what.call()?.fact.as_ref()?.kind())),
            variable: variable.for_any_peer(),
            changes: before.changes(after).into_iter().map(Variable::for_any_peer).collect(),
            role: after.role as u8,
            resets: [
                after.log.last() < before.log.last(),
                after.next.iter().any(falls),
                after.vote.is_none(),
            ],
        };
        self.known.borrow_mut().entry(likeness).or_insert_with(search).clone()
    }
}
