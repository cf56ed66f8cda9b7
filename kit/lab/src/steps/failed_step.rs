//! Finds the earliest step whose unit test fails, for commands that have run graded tests.

use super::{test_prefix, with_tasks};
use crate::run::artifacts::Artifacts;
use crate::run::interrupt::Interrupt;
use crate::run::unit_tests::{FailedStep, UnitFailure, UnitTests};
use crate::select::parts_of;
use crate::tasks::{Task, open};
use course::{Part, edition, root};
use serde::{Deserialize, Serialize};

/// The result of the step tests of one crate.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct TestedSteps {
    pub are_not_built: bool,
    pub passed: usize,
    pub failed: Option<FailedStep>,
}

/// Runs the step tests of a crate up to those of `last`, until one fails. It leaves out the steps
/// with open tasks, the tests that reach such a task, and those that do not apply to this design.
/// If the tests do not compile, none of them applies.
pub fn test_steps(
    package: &str,
    last: &Part,
    interrupt: &Interrupt,
    artifacts: &Artifacts,
) -> TestedSteps {
    let mut tested = TestedSteps::default();
    let earlier = parts_of(&edition().course).take_while(|part| part.name != last.name);
    let mut parts: Vec<&Part> = earlier.chain([last]).collect();
    parts.retain(|part| part.student_crate() == package && !part.steps().is_empty());
    if parts.is_empty() {
        return tested;
    }
    let Ok(tests) = UnitTests::build_silently(package, interrupt, artifacts) else {
        return TestedSteps { are_not_built: true, ..tested };
    };
    let open = open(root());
    for part in parts {
        match &mut tested.failed {
            None => tested.failed = first_failure(part, &tests, &open, &mut tested.passed),
            // The earlier failure may be an old one, which has nothing to do with this part.
            Some(earliest) if part.name == last.name => {
                earliest.later =
                    first_failure(part, &tests, &open, &mut tested.passed).map(Box::new);
            }
            Some(_) => {}
        }
    }
    // A test that was stopped looks like one that has failed.
    if interrupt.signal().is_some() { TestedSteps::default() } else { tested }
}

fn first_failure(
    part: &Part,
    tests: &UnitTests,
    open: &[Task],
    passed: &mut usize,
) -> Option<FailedStep> {
    let counts = |failure: &UnitFailure| {
        failure.applies() && !open.iter().any(|task| failure.has_reached(task))
    };
    let (steps, _) = with_tasks(part, open);
    steps.iter().filter(|step| step.tasks.is_empty()).find_map(|step| {
        let results = tests.run(&test_prefix(edition().name_in_files(part), step.row.number));
        *passed += results.iter().filter(|result| result.is_none()).count();
        let failure = results.into_iter().flatten().find(counts)?;
        Some(FailedStep { part: part.name.clone(), number: step.row.number, failure, later: None })
    })
}
