//! The result of the second look at a part. It is stored beside the build, for `lab next` and the
//! watch. If the file is lost or unreadable, the next pass of the graded tests looks again.

use crate::learner::own_code::{code_of, code_version};
use crate::learner::steps::TestedSteps;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::reproduce::seed_settings;
use course::{Part, edition, root};
use serde::{Deserialize, Serialize};
use std::fs;
use std::path::PathBuf;

/// The folders with the tests, and with the code that runs them.
const FOLDERS_OF_TESTS: [&str; 3] = ["tests", "editions", "kit"];

/// A look that has run all its checks, or has ended at a finding.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Look {
    pub inputs: String,
    /// Whether only the checks that need no compiler have run.
    pub is_of_reference: bool,
    /// Whether its stages are the longer ones of the optimized build.
    pub is_long: bool,
    pub steps: TestedSteps,
    /// How many scenarios have passed, and how many runs of tests beyond the course.
    pub scenarios: usize,
    pub runs_beyond: usize,
    /// At most one run for each test and each kind of doubt.
    pub without_result: Vec<UnclearRun>,
    pub finding: Option<Finding>,
}

/// A failure that shows that the solution is wrong.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Finding {
    pub test: String,
    /// The seed of the run and the id of its cause. A step test has neither.
    pub seed: Option<u64>,
    pub cause: Option<String>,
    /// The headline of the diagnosis.
    pub what: String,
    /// The command that repeats the failure.
    pub again: String,
}

/// A run that counts neither as passed nor as failed.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct UnclearRun {
    pub test: String,
    pub seed: u64,
    pub why: Doubt,
    pub again: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Doubt {
    /// The test could not bring about the case that it checks.
    NothingMeasured,
    Undecided,
    /// The run has reached a limit that depends on the machine or the build. The test's other seeds
    /// are left out, so the look has no verdict.
    TooSlow,
    /// A statistical check has failed with this seed, but not with the next one.
    Chance,
    /// The scenario fails only with a single server, which the course never asks for.
    LoneServer,
}

/// Identifies the code, the tests and the settings on which a look depends.
pub(crate) fn inputs_of(part: &Part) -> String {
    let hash = |folder| code_version::hash(&root().join(folder)).unwrap_or_default();
    format!("{} {}{}", code_of(part), FOLDERS_OF_TESTS.map(hash).join(" "), seed_settings())
}

impl Look {
    /// Returns the look at the present code, if there has been one.
    pub(crate) fn current(part: &Part) -> Option<Look> {
        Look::read(part).filter(|look| look.inputs == inputs_of(part))
    }

    /// Like [`Look::current`], but faster if the last look has found nothing.
    pub(crate) fn current_finding(part: &Part) -> Option<Finding> {
        let look = Look::read(part)?;
        look.finding.filter(|_| look.inputs == inputs_of(part))
    }

    pub(crate) fn has_passed(&self) -> bool {
        self.finding.is_none()
    }

    /// Returns the last look, which may be at older code.
    pub(crate) fn read(part: &Part) -> Option<Look> {
        serde_json::from_slice(&fs::read(file(part)?).ok()?).ok()
    }

    pub(crate) fn write(&self, part: &Part) {
        let text = serde_json::to_vec(self).expect("a look has only texts and numbers");
        let _ = file(part).map(|file| fs::write(file, text));
    }
}

fn file(part: &Part) -> Option<PathBuf> {
    let target = Cargo::new(&Interrupt::default()).target_directory().ok()?;
    Some(edition().look_in(&target, part))
}
