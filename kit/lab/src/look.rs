//! What is known about the second look at a part. It is stored beside the build after the graded
//! tests have passed, so that a later pass can continue it. If the file is lost or
//! unreadable, the next pass looks again.

use crate::language::say;
use crate::report::diagnosis::Diagnosis;
use crate::report::failed_step;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::ranges::Ranges;
use crate::run::reproduce::seed_settings;
use crate::run::unit_tests::FailedStep;
use crate::sources::{code_of, code_version};
use crate::steps::TestedSteps;
use crate::text::printable;
use course::{Part, edition, root};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

/// A stage takes a few seconds, unless the code is slow or the machine is busy. The first command
/// stops it after this time, and the next one plays the remaining seeds however long they take.
pub const MAX_TIME_OF_STAGE: Duration = Duration::from_secs(15);

/// The folders with the tests, and with the code that runs them.
const FOLDERS_OF_TESTS: [&str; 3] = ["tests", "editions", "kit"];

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Look {
    inputs: String,
    /// Whether only the checks that need no compiler have run.
    pub is_of_reference: bool,
    /// Whether its stages are the longer ones of the optimized build.
    #[serde(default)]
    pub is_long: bool,
    pub steps: TestedSteps,
    /// The seeds with which each test has passed, or has failed only by chance.
    pub passed: BTreeMap<String, Ranges>,
    pub failed_run: Option<FailedRun>,
    /// Why the simulations were stopped last.
    pub stop: Option<Stop>,
    /// Whether no check was stopped or skipped. A finding ends the look, and counts as its result.
    pub is_complete: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct FailedRun {
    pub diagnosis: Diagnosis,
    /// The command that replays it.
    pub again: String,
    /// The folder of its files.
    pub files: Option<PathBuf>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Stop {
    /// The time was up, and the machine was busy.
    BusyMachine,
    /// The time was up on a machine that is slow, or with code that is.
    Time,
    /// A run of this test has neither passed nor clearly failed, for example at a limit.
    Unclear(String),
    /// The user has turned the look off.
    TurnedOff,
    /// A simulation could not run, for this reason.
    Fault(String),
}

/// Identifies the code, the tests and the settings on which a look depends.
pub fn inputs_of(part: &Part) -> String {
    let hash = |folder| code_version::hash(&root().join(folder)).unwrap_or_default();
    format!("{} {}{}", code_of(part), FOLDERS_OF_TESTS.map(hash).join(" "), seed_settings())
}

impl Look {
    /// Returns `None` unless the part's graded tests have passed on the present code.
    pub fn current(part: &Part) -> Option<Look> {
        Look::read(part).filter(|look| look.inputs == inputs_of(part))
    }

    /// Returns the failed simulation that the look at the present code has found.
    pub fn current_finding(part: &Part) -> Option<FailedRun> {
        let look = Look::read(part).filter(|look| look.failed_run.is_some())?;
        look.failed_run.filter(|_| look.inputs == inputs_of(part))
    }

    /// Returns the earlier look with these inputs, or else one that has not begun.
    pub fn with_inputs(part: &Part, inputs: &str) -> Look {
        let earlier = Look::read(part).filter(|look| look.inputs == inputs);
        earlier.unwrap_or_else(|| Look { inputs: inputs.to_owned(), ..Look::default() })
    }

    /// Stands for the look that the watch leaves out with `ADVICE=0`. It is never stored.
    pub fn turned_off() -> Look {
        Look { stop: Some(Stop::TurnedOff), ..Look::default() }
    }

    /// Whether another look would show nothing new, so that a finish is the next thing to do.
    pub fn leaves_only_finish(&self) -> bool {
        let is_final = matches!(self.stop, Some(Stop::TurnedOff | Stop::Unclear(_)));
        self.has_passed() || is_final && !self.has_findings()
    }

    pub fn has_findings(&self) -> bool {
        self.steps.failed.is_some() || self.failed_run.is_some()
    }

    pub fn has_passed(&self) -> bool {
        self.is_complete && !self.has_findings()
    }

    /// Whether a test still needs some of its first `seeds`.
    pub fn lacks_seeds(&self, test: &str, seeds: u32) -> bool {
        let has_all = |passed: &Ranges| passed.gaps_within(0..seeds.into()).is_empty();
        !self.passed.get(test).is_some_and(has_all)
    }

    fn read(part: &Part) -> Option<Look> {
        serde_json::from_slice(&fs::read(file(part)?).ok()?).ok()
    }

    pub fn write(&self, part: &Part) {
        let text = serde_json::to_vec(self).expect("a look has only texts and numbers");
        let _ = file(part).map(|file| fs::write(file, text));
    }
}

fn file(part: &Part) -> Option<PathBuf> {
    let target = Cargo::new(&Interrupt::default()).target_directory().ok()?;
    Some(edition().look_in(&target, part))
}

/// Says that a look without findings is incomplete, and why if that is known.
pub fn why_incomplete(part: &Part, look: &Look) -> String {
    let name = &part.name;
    let seconds = MAX_TIME_OF_STAGE.as_secs();
    let reason = match (&look.steps.stopped, &look.stop) {
        (Some(FailedStep { part, number, failure, .. }), _) => {
            failed_step::stopped(part, *number, failure)
        }
        (None, Some(Stop::BusyMachine)) => say!("the machine was busy", "机器繁忙"),
        (None, Some(Stop::Time)) => {
            say!("it was stopped after {seconds} s", "它在 {seconds} 秒后被停止")
        }
        (None, Some(Stop::Fault(what))) => printable(what).into_owned(),
        (None, Some(Stop::Unclear(test))) => {
            say!("a run of {test} had no clear result", "{test} 有一次运行没有明确的结果")
        }
        (None, Some(Stop::TurnedOff)) => say!("ADVICE=0 turns it off", "ADVICE=0 关闭了它"),
        (None, None) => say!("it was skipped", "它被跳过了"),
    };
    say!("the second look at {name} is incomplete: {reason}", "{name} 的复查没有做完：{reason}")
}

impl Stop {
    pub fn is_by_clock(&self) -> bool {
        matches!(self, Stop::BusyMachine | Stop::Time)
    }
}
