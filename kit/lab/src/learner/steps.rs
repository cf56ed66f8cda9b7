//! The steps in which the guide builds a part in the guided handout, and the verdict on each.
//!
//! The course's table has the steps. An open task belongs to the first step that names its place,
//! and the unit test `steps::part_2a::step_3_...` belongs to step 3 of 2A. A step's row may also
//! name graded tests, whose last results count after its unit tests have passed.

mod failed_step;

pub(crate) use failed_step::{TestedSteps, test_steps};

use crate::learner::progress::{Last, Progress};
use crate::learner::tasks::Task;
use crate::run::unit_tests::{DOES_NOT_APPLY, UnitFailure};
use course::{Cause, Error, Part, Result, StepRow};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Step {
    pub row: StepRow,
    /// Its open tasks.
    pub tasks: Vec<Task>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// This many tests pass.
    Passes(usize),
    /// The step has no open tasks, and no tests that apply, as in an older tree.
    Untested,
    /// No test fails, but one needs a task of the later step with this number.
    WaitsFor(usize),
    /// The step has open tasks, so its unit tests have not run.
    Open,
    /// Only comments are left of the step's tasks. This is the first unit test that fails, if any.
    Commented(Option<UnitFailure>),
    Fails(UnitFailure),
    /// No unit test fails, but this one was stopped before its result.
    Stopped(UnitFailure),
    /// No unit test fails, but this graded test has failed or has not run.
    NeedsGraded(String),
}

/// Returns the steps of a part with their open tasks, and the part's tasks that no step names.
pub(crate) fn with_tasks(part: &Part, open: &[Task]) -> (Vec<Step>, Vec<Task>) {
    let rows = part.steps();
    let step = |row: &StepRow| Step { row: row.clone(), tasks: Vec::new() };
    let mut steps: Vec<Step> = rows.iter().map(step).collect();
    let mut others = Vec::new();
    for task in open.iter().filter(|task| task.part == part.name) {
        match StepRow::of_task(&rows, &task.names) {
            Some(row) => steps[row.number - 1].tasks.push(task.clone()),
            None => others.push(task.clone()),
        }
    }
    (steps, others)
}

/// Returns the step that a graded test judges, if there is one.
pub(crate) fn judged_by(part: &Part, test: &str) -> Option<StepRow> {
    part.steps().into_iter().find(|step| step.tests.iter().any(|name| name == test))
}

/// Returns the beginning of the names of a step's unit tests.
pub(crate) fn test_prefix(part: &str, step: usize) -> String {
    format!("steps::part_{}::step_{step}_", part.to_lowercase())
}

/// Judges the steps in order, up to the first that needs work. `run` runs the unit tests of a step,
/// and returns the failure of each, or `None` if it passes. Without `graded`, the graded tests of
/// the steps do not count.
pub(crate) fn judge(
    steps: &[Step],
    graded: Option<&Progress>,
    mut run: impl FnMut(&Step) -> Vec<Option<UnitFailure>>,
) -> Vec<Verdict> {
    let mut verdicts = Vec::new();
    for step in steps {
        let tested = step.can_be_tested().then(|| verdict_on(steps, run(step)));
        let mut verdict = match tested {
            Some(verdict) if step.tasks.is_empty() => verdict,
            Some(Verdict::Passes(_)) => Verdict::Commented(None),
            Some(Verdict::Fails(failure)) => Verdict::Commented(Some(failure)),
            _ => Verdict::Open,
        };
        if let Some(progress) = graded {
            let add = |verdict, test| with_graded_test(verdict, test, progress, steps);
            verdict = step.row.tests.iter().map(String::as_str).fold(verdict, add);
        }
        let is_last = verdict.needs_work();
        verdicts.push(verdict);
        if is_last {
            break;
        }
    }
    verdicts
}

impl Step {
    /// Whether all its open tasks are comments, which a learner may forget to delete.
    pub(crate) fn can_be_tested(&self) -> bool {
        self.tasks.iter().all(|task| task.is_comment)
    }
}

impl Verdict {
    pub(crate) fn needs_work(&self) -> bool {
        !matches!(self, Verdict::Passes(_) | Verdict::Untested | Verdict::WaitsFor(_))
    }
}

/// Refuses the number of a step that a part does not have.
pub(crate) fn check_number(part: &Part, number: usize) -> Result<()> {
    let name = &part.name;
    match part.steps().len() {
        0 => Err(Error::usage(format!("{name} has no steps in this workspace: leave STEP out"))),
        count if (1..=count).contains(&number) => Ok(()),
        count => {
            Err(Error::usage(format!("{name} has no step {number}; its steps are 1 to {count}")))
        }
    }
}

impl UnitFailure {
    fn applies(&self) -> bool {
        !self.output.contains(DOES_NOT_APPLY)
    }

    /// Whether the test has stopped at this open task.
    pub(crate) fn has_reached(&self, task: &Task) -> bool {
        let words: Vec<&str> = self.output.split_whitespace().collect();
        !task.is_comment && words.join(" ").contains(&format!("{}: {}", task.part, task.what))
    }
}

/// Judges a step without open tasks. Any open task that a test reaches belongs to a later step.
fn verdict_on(steps: &[Step], mut results: Vec<Option<UnitFailure>>) -> Verdict {
    results.retain(|result| result.as_ref().is_none_or(UnitFailure::applies));
    let mut verdict =
        if results.is_empty() { Verdict::Untested } else { Verdict::Passes(results.len()) };
    for failure in results.into_iter().flatten() {
        let is_reached = |task: &Task| failure.has_reached(task);
        match steps.iter().find(|it| it.tasks.iter().any(is_reached)) {
            Some(later) => verdict = Verdict::WaitsFor(later.row.number),
            None if failure.stop.is_some() => return Verdict::Stopped(failure),
            None => return Verdict::Fails(failure),
        }
    }
    verdict
}

/// Adds the last result of a graded test to a verdict.
fn with_graded_test(verdict: Verdict, test: &str, progress: &Progress, steps: &[Step]) -> Verdict {
    let passed = match verdict {
        Verdict::Passes(passed) => passed,
        Verdict::Untested => 0,
        _ => return verdict,
    };
    if progress.of(test) == Some(&Last::Passed) {
        return Verdict::Passes(passed + 1);
    }
    // A learner's own design may need a later step sooner than the answers do.
    let failure = progress.failure_of(test).unwrap_or_default();
    let is_reached = |task: &Task| is_reached(task, &failure);
    match steps.iter().find(|step| step.tasks.iter().any(is_reached)) {
        Some(later) => Verdict::WaitsFor(later.row.number),
        None => Verdict::NeedsGraded(test.to_owned()),
    }
}

/// Whether a graded test has failed at this open task.
pub(crate) fn is_reached(task: &Task, failure: &Cause) -> bool {
    failure.value("part").zip(failure.value("task")) == Some((&task.part, &task.what))
}

#[cfg(test)]
mod tests;
