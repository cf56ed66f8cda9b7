//! What differs in files of version 1. A file has that version if it means the same there.

use crate::{Client, Feature, Part, Scenario, Step};

/// In version 1, this step kills a controller if the part has such deaths.
const KILL: Step = Step::Query { client: Client(2) };

/// Returns what a step in a file of version 1 means, or `None` if that version lacks it.
pub(super) fn meaning(step: &Step, part: Part) -> Option<Step> {
    match step {
        &KILL if part.has(Feature::Deaths) => Some(Step::KillController {}),
        Step::KillController {}
        | Step::Repeat { .. }
        | Step::CoarseClock {}
        | Step::Letters {}
        | Step::PauseInGaps { .. } => None,
        _ => Some(step.clone()),
    }
}

impl Scenario {
    /// The lowest version of the language in which the words of all steps have their meaning.
    pub fn version(&self) -> u32 {
        let is_alike = |step: &Step| meaning(step, self.part).as_ref() == Some(step);
        if self.steps.iter().all(is_alike) { 1 } else { 2 }
    }
}
