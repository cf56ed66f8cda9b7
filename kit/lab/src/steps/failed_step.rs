//! Finds the earliest step whose unit test fails, for commands that have run graded tests.

use super::{test_prefix, with_tasks};
use crate::run::artifacts::Artifacts;
use crate::run::interrupt::Interrupt;
use crate::run::unit_tests::{UnitFailure, UnitTests};
use crate::select::parts_of;
use crate::tasks::open;
use course::{Part, edition, root};
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct FailedStep {
    pub part: String,
    pub number: usize,
    /// The functions, types or files with the step's tasks.
    pub places: Vec<String>,
    pub failure: UnitFailure,
}

/// The result of the step tests of one crate.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct TestedSteps {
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
    let Ok(tests) = UnitTests::build_silently(package, interrupt, artifacts) else { return tested };
    let open = open(root());
    let counts = |failure: &UnitFailure| {
        failure.applies() && !open.iter().any(|task| failure.has_reached(task))
    };
    for part in parts {
        let (steps, _) = with_tasks(part, &open);
        for step in steps.into_iter().filter(|step| step.tasks.is_empty()) {
            let results = tests.run(&test_prefix(edition().name_in_files(part), step.row.number));
            // A test that was stopped looks like one that has failed.
            if interrupt.signal().is_some() {
                return tested;
            }
            tested.passed += results.iter().filter(|result| result.is_none()).count();
            if let Some(failure) = results.into_iter().flatten().find(counts) {
                tested.failed = Some(FailedStep {
                    part: part.name.clone(),
                    number: step.row.number,
                    places: step.row.tasks,
                    failure,
                });
                return tested;
            }
        }
    }
    tested
}
