//! Tells the log and the picture which step is wrong, and on which line each change is made.

use rules::steps::{Judgement, judge};
use std::rc::Rc;
use trace::file::AnnotatedTrace;
use trace::states::{State, Step, Variable};
use viewer::StepNotes;

#[derive(Debug)]
struct Notes {
    wrong: Option<Step>,
}

/// Judges the states of a trace. Removes them if the view cannot be trusted.
pub fn of(trace: &mut AnnotatedTrace) -> Option<Rc<dyn StepNotes>> {
    if trace.states.is_empty() {
        return None;
    }
    let wrong = match judge(&trace.header, &trace.events, &trace.states) {
        Judgement::Departs { departure, .. } => departure.step.map(|(step, ..)| step),
        Judgement::BadView { .. } | Judgement::DoubtedView { .. } => {
            trace.states.clear();
            return None;
        }
        _ => None,
    };
    Some(Rc::new(Notes { wrong }))
}

impl StepNotes for Notes {
    fn is_wrong(&self, step: &Step) -> bool {
        self.wrong.as_ref() == Some(step)
    }

    fn line_of(&self, step: &Step, _states: [&State; 2], _variable: Variable) -> Option<String> {
        step.places.first().cloned()
    }
}
