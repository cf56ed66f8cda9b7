//! The step that a hint or an answer is about.

use super::{Position, end_if_interrupted};
use crate::learner::own_code::code_of;
use crate::learner::progress::{CurrentStep, Progress, Sighting};
use crate::learner::steps::{Verdict, judge, test_prefix, with_tasks};
use crate::learner::tasks::open;
use crate::run::interrupt::Interrupt;
use crate::run::kept_runs;
use crate::run::unit_tests::{UnitFailure, UnitTests};
use course::{Course, Part, Result, edition, root};
use std::env;

/// The watch sets this variable for the program behind a key. A key means the step that the watch
/// has shown last, so it never waits for a compiler.
pub(crate) const KEY_OF_WATCH: &str = "LAB_KEY_OF_WATCH";

/// Returns `None` after the last step. This compiles only outside the watch, and only if the code
/// or a test's result has changed since the step was last found.
pub(crate) fn current_step(course: &Course, part: &Part) -> Result<Option<CurrentStep>> {
    let progress = Progress::kept();
    let is_key = env::var_os(KEY_OF_WATCH).is_some();
    match progress.sighting_of(part).cloned() {
        Some(seen) if seen.code == Some(code_of(part)) => return Ok(seen.step),
        Some(seen) if is_key => {
            return Ok(seen.step.map(|step| CurrentStep { failure: None, ..step }));
        }
        _ => {}
    }
    let by_tasks = Position::stored(course, part, &progress, &open(root())).steps.current();
    let last_known = progress.step_in(part);
    if is_key || (last_known.is_none() && by_tasks == Some(1)) {
        let step = |number| CurrentStep { part: part.name.clone(), number, ..Default::default() };
        return Ok(last_known.unwrap_or(by_tasks).map(step));
    }
    Ok(Position::find(course, part)?.current_step())
}

/// Returns the first unit test that fails in a step, which need not be the current one. This
/// compiles only if the step has no open tasks, and its verdict on this code is not known.
pub(crate) fn failure_in_step(part: &Part, number: usize) -> Result<Option<UnitFailure>> {
    let progress = Progress::kept();
    if let Some(seen) = progress.sighting_of(part).filter(|it| it.code == Some(code_of(part))) {
        let Some(current) = &seen.step else { return Ok(None) };
        if current.part == part.name && number <= current.number {
            return Ok(current.failure.clone().filter(|_| number == current.number));
        }
    }
    let open = open(root());
    let (steps, _) = with_tasks(part, &open);
    if !steps[number - 1].tasks.is_empty() {
        return Ok(None);
    }
    let interrupt = Interrupt::watch()?;
    let mut verdicts = judge(&steps[number - 1..number], None, |_| {
        // Code that does not compile still gets the hints of the step.
        let Ok(tests) = UnitTests::build(part.student_crate(), &interrupt) else {
            return Vec::new();
        };
        let mut results = tests.run(&test_prefix(edition().name_in_files(part), number));
        let is_at_task = |failure: &UnitFailure| open.iter().any(|task| failure.has_reached(task));
        results.retain(|result| !result.as_ref().is_some_and(is_at_task));
        results
    });
    end_if_interrupted(&interrupt)?;
    match verdicts.pop() {
        Some(Verdict::Fails(failure)) => Ok(Some(failure)),
        _ => Ok(None),
    }
}

impl Position<'_> {
    /// Stores the step for hints and answers. `code` identifies the code in which it was found.
    pub(crate) fn remember(&self, code: String) -> Result<()> {
        let sighting = Sighting { code: Some(code), step: self.current_step() };
        Progress::set_sighting(&kept_runs::folder()?, self.part, sighting);
        Ok(())
    }

    fn current_step(&self) -> Option<CurrentStep> {
        let failure = match self.steps.verdicts.last() {
            Some(Verdict::Fails(failure)) => Some(failure.clone()),
            _ => None,
        };
        Some(CurrentStep {
            part: self.steps.part.name.clone(),
            number: self.step()?.row.number,
            failure,
            graded_test: self.graded_test().map(String::from),
        })
    }
}
