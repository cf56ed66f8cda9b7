//! Finds the earliest step whose unit test fails, for commands that have run graded tests.

use super::{test_prefix, with_tasks};
use crate::learner::tasks::{Task, open};
use crate::run::artifacts::Artifacts;
use crate::run::interrupt::Interrupt;
use crate::run::select::parts_of;
use crate::run::unit_tests::{FailedStep, UnitFailure, UnitTests};
use course::{Exit, Part, Result, edition, root};
use serde::{Deserialize, Serialize};

/// The result of the step tests of one crate.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct TestedSteps {
    pub are_not_built: bool,
    pub passed: usize,
    pub failed: Option<FailedStep>,
    /// The first failed test among those that ask for more than a correct solution must do.
    pub failed_strict: Option<FailedStep>,
    /// A test that was stopped before its result. The later tests have not run.
    pub stopped: Option<FailedStep>,
    /// The steps whose tests have not run because of an open task, each with its part.
    pub skipped: Vec<(String, usize)>,
}

/// Runs the step tests of a crate up to those of `last`, until one fails. It leaves out the steps
/// with an open task that is more than a comment, the tests that reach such a task, and those that
/// do not apply to this design. If the tests do not compile, none of them applies.
pub(crate) fn test_steps(
    package: &str,
    last: &Part,
    interrupt: &Interrupt,
    artifacts: &Artifacts,
) -> Result<TestedSteps> {
    let mut tested = TestedSteps::default();
    let earlier = parts_of(&edition().course).take_while(|part| part.name != last.name);
    let mut parts: Vec<&Part> = earlier.chain([last]).collect();
    parts.retain(|part| part.student_crate() == package && !part.steps().is_empty());
    if parts.is_empty() {
        return Ok(tested);
    }
    let tests = match UnitTests::build_silently(package, interrupt, artifacts) {
        Err(error) if error.exit == Exit::NotBuilt => {
            return Ok(TestedSteps { are_not_built: true, ..tested });
        }
        built => built?,
    };
    let open = open(root());
    for part in parts {
        // An earlier part's failure may be an old one, which has nothing to do with the last part.
        if tested.failed.is_some() && part.name != last.name {
            continue;
        }
        let Some(step) = tested.first_problem(part, &tests, &open) else { continue };
        if step.failure.stop.is_some() {
            tested.stopped = Some(step);
            break;
        }
        match &mut tested.failed {
            None => tested.failed = Some(step),
            Some(earliest) => earliest.later = Some(Box::new(step)),
        }
    }
    Ok(tested)
}

impl TestedSteps {
    /// Returns the step that may explain a failed run.
    pub(crate) fn any_failed(&self) -> Option<&FailedStep> {
        self.failed.as_ref().or(self.failed_strict.as_ref())
    }

    /// Tests the steps of a part, up to the first test that fails or is stopped.
    fn first_problem(
        &mut self,
        part: &Part,
        tests: &UnitTests,
        open: &[Task],
    ) -> Option<FailedStep> {
        let counts = |failure: &UnitFailure| {
            failure.applies() && !open.iter().any(|task| failure.has_reached(task))
        };
        for step in with_tasks(part, open).0 {
            let number = step.row.number;
            if !step.can_be_tested() {
                self.skipped.push((part.name.clone(), number));
                continue;
            }
            let results = tests.run(&test_prefix(edition().name_in_files(part), number));
            self.passed += results.iter().filter(|result| result.is_none()).count();
            for failure in results.into_iter().flatten().filter(counts) {
                let is_strict = failure.stop.is_none() && step.row.is_strict(&failure.test);
                let failed = FailedStep { part: part.name.clone(), number, failure, later: None };
                if !is_strict {
                    return Some(failed);
                }
                self.failed_strict.get_or_insert(failed);
            }
        }
        None
    }
}
