//! Runs `make test` for one part in a work tree, and reads what its second look has found.

use crate::problem::Problem;
use course::{Edition, Part};
use serde_json::Value;
use staff::work_tree::{WorkTree, combined_output};
use std::{fmt, fs, slice};

pub struct TestedPart {
    pub has_passed: bool,
    /// The runner's file about its second look, or `Null` after a failure.
    look: Value,
    pub output: String,
    /// The standard output alone, without the lines of the compiler and of make.
    pub reports: String,
}

impl TestedPart {
    /// Simulates seed 0 of the graded tests, in the build that they use on real threads.
    pub fn run(
        work_tree: &WorkTree,
        edition: &Edition,
        part: &Part,
        settings: &[&str],
    ) -> Result<TestedPart, Problem> {
        // The look at an earlier tree must not count.
        TestedPart::forget_look(work_tree, edition, part);
        let tested = TestedPart::run_again(work_tree, edition, part, settings)?;
        // Other checks may have kept the machine busy.
        if tested.is_spared() || tested.is_reported() {
            return Ok(tested);
        }
        TestedPart::run_again(work_tree, edition, part, settings)
    }

    pub fn forget_look(work_tree: &WorkTree, edition: &Edition, part: &Part) {
        let _ = fs::remove_file(edition.look_in(&work_tree.build, part));
    }

    /// Runs the command once. It continues the last look, if that is incomplete.
    pub fn run_again(
        work_tree: &WorkTree,
        edition: &Edition,
        part: &Part,
        settings: &[&str],
    ) -> Result<TestedPart, Problem> {
        let file = edition.look_in(&work_tree.build, part);
        let build = if TestedPart::is_optimized(part) { "OPTIMIZED=1" } else { "OPTIMIZED=0" };
        let arguments = [&["test", "MODE=sim", "SEED=0", "FIRST=1", build], settings].concat();
        let (results, output) =
            work_tree.make_tests_output(&arguments, slice::from_ref(&part.name), &[])?;
        let reports = String::from_utf8_lossy(&output.stdout).into_owned();
        let output = combined_output(&output);
        let has_passed = results.ended == "passed";
        let look = fs::read(&file).ok().and_then(|text| serde_json::from_slice(&text).ok());
        if look.is_none() && results.ended != "failed" {
            return Err(Problem::Found(format!("neither a failure nor a second look:\n{output}")));
        }
        Ok(TestedPart { has_passed, look: look.unwrap_or_default(), output, reports })
    }

    /// Whether the part's graded tests use the optimized build on real threads.
    pub fn is_optimized(part: &Part) -> bool {
        !["mr", "raft", "kvsrv1"].contains(&part.student_crate())
    }

    /// Whether every check of the second look has had a clear result.
    pub fn is_look_complete(&self) -> bool {
        self.look["is_complete"] == true
    }

    /// Whether the graded tests and the whole second look have passed.
    pub fn is_spared(&self) -> bool {
        !self.is_reported() && self.is_look_complete()
    }

    pub fn has_failed_step(&self) -> bool {
        !self.look["steps"]["failed"].is_null()
    }

    /// Returns the command that replays the failed simulation of the second look.
    pub fn replay(&self) -> Option<&str> {
        self.look["failed_run"]["again"].as_str()
    }

    pub fn is_reported(&self) -> bool {
        !self.has_passed || self.has_failed_step() || self.replay().is_some()
    }
}

impl fmt::Display for TestedPart {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.has_passed {
            return write!(formatter, "a graded test fails");
        }
        let step = self.look["steps"]["failed"]["failure"]["test"].as_str();
        let findings: Vec<&str> = step.into_iter().chain(self.replay()).collect();
        if !findings.is_empty() {
            write!(formatter, "advice on {}", findings.join(" and "))
        } else if !self.is_look_complete() {
            write!(formatter, "nothing, but the look is incomplete")
        } else {
            write!(formatter, "nothing")
        }
    }
}
