//! The steps in which the guide builds a part in the guided handout, and the verdict on each.
//!
//! The course's table has the steps. An open task belongs to the first step that names its place,
//! and the unit test `steps::part_2a::step_3_...` belongs to step 3 of 2A.

use crate::run::unit_tests::UnitFailure;
use crate::tasks::Task;
use course::{Part, StepRow};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    pub row: StepRow,
    /// Its open tasks.
    pub tasks: Vec<Task>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// This many unit tests pass.
    Passes(usize),
    /// The step has no unit tests, and no open tasks either.
    Untested,
    /// No unit test fails, but one needs a task of the later step with this number.
    WaitsFor(usize),
    /// The step has open tasks, so its unit tests have not run.
    Open,
    Fails(UnitFailure),
}

/// Returns the steps of a part with their open tasks, and the part's tasks that no step names.
pub fn with_tasks(part: &Part, open: &[Task]) -> (Vec<Step>, Vec<Task>) {
    let step = |row| Step { row, tasks: Vec::new() };
    let mut steps: Vec<Step> = part.steps().into_iter().map(step).collect();
    let mut others = Vec::new();
    for task in open.iter().filter(|task| task.part == part.name) {
        let naming = |name: &String| steps.iter().position(|it| it.row.has_place(name));
        match task.names.iter().find_map(naming) {
            Some(at) => steps[at].tasks.push(task.clone()),
            None => others.push(task.clone()),
        }
    }
    (steps, others)
}

/// Returns the step that a graded test judges, if there is one.
pub fn judged_by(part: &Part, test: &str) -> Option<StepRow> {
    part.steps().into_iter().find(|step| step.tests.iter().any(|name| name == test))
}

/// Returns the beginning of the names of a step's unit tests.
pub fn test_prefix(part: &str, step: usize) -> String {
    format!("steps::part_{}::step_{step}_", part.to_lowercase())
}

/// Judges the steps in order, up to the first that is open or fails. `run` runs the unit tests of a
/// step, and returns the failure of each, or `None` if it passes.
pub fn judge(
    steps: &[Step],
    mut run: impl FnMut(&Step) -> Vec<Option<UnitFailure>>,
) -> Vec<Verdict> {
    let mut verdicts = Vec::new();
    for step in steps {
        let verdict =
            if step.tasks.is_empty() { verdict_on(steps, run(step)) } else { Verdict::Open };
        let is_last = verdict.needs_work();
        verdicts.push(verdict);
        if is_last {
            break;
        }
    }
    verdicts
}

impl Verdict {
    pub fn needs_work(&self) -> bool {
        matches!(self, Verdict::Open | Verdict::Fails(_))
    }
}

/// Refuses the number of a step that a part does not have.
pub fn check_number(part: &Part, number: usize) -> Result<(), String> {
    let name = &part.name;
    match part.steps().len() {
        0 => Err(format!("{name} has no steps in this tree: leave STEP out")),
        count if (1..=count).contains(&number) => Ok(()),
        count => Err(format!("{name} has no step {number}; its steps are 1 to {count}")),
    }
}

impl UnitFailure {
    /// A test gives up with these words if it meets a legal design that it cannot judge.
    fn applies(&self) -> bool {
        !self.output.contains("does not apply to this design")
    }

    /// Whether the test has stopped at this open task.
    pub fn has_reached(&self, task: &Task) -> bool {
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
            None => return Verdict::Fails(failure),
        }
    }
    verdict
}

#[cfg(test)]
mod tests {
    use super::*;
    use course::Course;

    fn task(names: &[&str], what: &str) -> Task {
        let names = names.iter().map(|name| (*name).to_owned()).collect();
        Task { part: "2A".into(), what: what.into(), names, ..Task::default() }
    }

    fn steps_of_2a(open: &[Task]) -> (Vec<Step>, Vec<Task>) {
        with_tasks(&Course::load().parts[0], open)
    }

    #[test]
    fn a_task_belongs_to_the_first_step_with_its_most_specific_name() {
        let open = [
            task(&["State::accept_leader", "accept_leader", "timing.rs"], "follow"),
            task(&["State::mine", "mine", "timing.rs"], "choose"),
            task(&["tick", "lib.rs"], "only the end of a name"),
        ];
        let (steps, others) = steps_of_2a(&open);
        let heartbeats = [task(&["State::next_message", "next_message"], "step 2 begins it")];
        assert_eq!(steps_of_2a(&heartbeats).0[7].tasks, heartbeats);
        assert_eq!((&steps[8].tasks[..], &steps[0].tasks[..]), (&open[..1], &open[1..2]));
        assert_eq!(others, open[2..]);
    }

    #[test]
    fn the_steps_are_judged_up_to_the_first_that_needs_work() {
        let open = [task(&["Raft::wake"], "wake them")];
        let (steps, _) = steps_of_2a(&open);
        let failure = |output: &str| UnitFailure { test: "it".into(), output: output.into() };
        let verdicts = |third: &str| {
            judge(&steps, |step| match step.row.number {
                1 => vec![None, None],
                3 => vec![None, Some(failure(third))],
                _ => Vec::new(),
            })
        };
        let [passes, untested] = [Verdict::Passes(2), Verdict::Untested];
        let waiting = [passes.clone(), untested.clone(), Verdict::WaitsFor(4), Verdict::Open];
        assert_eq!(verdicts("not yet implemented: 2A: wake\n   them"), waiting);
        assert_eq!(
            verdicts("wrong term"),
            [passes, untested, Verdict::Fails(failure("wrong term"))]
        );
    }
}
