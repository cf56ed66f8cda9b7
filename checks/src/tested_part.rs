//! Runs `make test` for one part in a work tree, and reads its verdict.

use checks::tree::read_text;
use course::{Edition, Error, Part, Result};
use serde_json::Value;
use staff::work_tree::{WorkTree, combined_output};
use std::{fmt, fs, slice};

pub struct TestedPart {
    pub has_passed: bool,
    /// The second look in the command's JSON, or `Null` if a graded test has failed.
    look: Value,
    /// What the runner remembers of that look, including how many runs it has made.
    pub stored_look: String,
    pub output: String,
    /// The standard output alone, without the lines of the compiler and of make.
    pub reports: String,
}

impl TestedPart {
    /// Simulates the graded tests, in the build that they use on real threads. Unless the settings
    /// name seeds, it takes seed 0. A command that neither passes nor fails is a problem.
    pub fn run(
        work_tree: &WorkTree,
        edition: &Edition,
        part: &Part,
        settings: &[&str],
    ) -> Result<TestedPart> {
        // An earlier look at the same code must not count.
        let stored_look = edition.look_in(&work_tree.build, part);
        let _ = fs::remove_file(&stored_look);
        let build = if TestedPart::is_optimized(part) { "OPTIMIZED=1" } else { "OPTIMIZED=0" };
        let arguments = [&["test", "MODE=sim", "SEEDS=1", "FIRST=1", build], settings].concat();
        let (results, output) =
            work_tree.make_tests_output(&arguments, slice::from_ref(&part.name), &[])?;
        let reports = String::from_utf8_lossy(&output.stdout).into_owned();
        let has_passed = output.status.success();
        let output = combined_output(&output);
        let (ended, word) = if has_passed { ("passed", "PASS") } else { ("failed", "FAIL") };
        let last_line = reports.lines().last().unwrap_or_default();
        // `FIRST=1` stops the other tests.
        let is_verdict = last_line.starts_with(word) || !has_passed && last_line.contains("failed");
        if results.ended != ended || !is_verdict {
            return Err(Error::found(format!("the command does not end with {word}:\n{output}")));
        }
        let json = read_text(&work_tree.results_file())?;
        let json: Value = serde_json::from_str(&json).map_err(|error| error.to_string())?;
        let look = json["second_look"][0].clone();
        if has_passed && look.is_null() {
            return Err(Error::found(format!("the command takes no second look:\n{output}")));
        }
        let stored_look = fs::read_to_string(stored_look).unwrap_or_default();
        Ok(TestedPart { has_passed, look, stored_look, output, reports })
    }

    /// Whether the part's graded tests use the optimized build on real threads.
    pub fn is_optimized(part: &Part) -> bool {
        !["mr", "raft", "kvsrv1"].contains(&part.student_crate())
    }

    pub fn has_passed_graded_tests(&self) -> bool {
        !self.look.is_null()
    }

    /// Returns the command that replays the failed simulation of the second look.
    pub fn replay(&self) -> Option<&str> {
        let finding = &self.look["finding"];
        finding["again"].as_str().filter(|_| !finding["seed"].is_null())
    }
}

impl fmt::Display for TestedPart {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.look["finding"]["again"].as_str() {
            Some(again) => write!(formatter, "the second look fails: {again}")?,
            None if self.has_passed => write!(formatter, "passes")?,
            None => write!(formatter, "a graded test fails")?,
        }
        let unclear = self.look["without_result"].as_array().into_iter().flatten();
        unclear
            .into_iter()
            .try_for_each(|run| write!(formatter, "; {} {}", run["why"], run["test"]))
    }
}
