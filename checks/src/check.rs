//! `checks check`, `checks check-all` and `checks sweep`: the checks of this tree.
//!
//! CI runs `check` and a part of `check-all`, which together are the gate. The [`sweep`] works
//! through what neither checks. One table lists the [`steps`] of all three. The [`schedule`] runs
//! each step in its own process ([`step_process`]), and the run ends with a [`summary`].

mod answers;
mod book;
mod compatibility;
mod editions;
mod experiments;
mod failure_path;
mod first_session;
mod gradescope;
mod grading;
mod hunts;
mod layouts;
mod learner_loop;
mod learner_tree;
mod learners;
mod lints;
mod load;
mod new_tree;
mod originals;
mod own_threads;
mod packages;
mod platforms;
mod processes;
pub mod programs;
mod published_rafts;
mod quiet;
mod races;
mod real_files;
mod records;
mod reference;
mod rewrite;
mod samples;
mod schedule;
mod second_look;
mod seed_hashes;
mod stand_ins;
mod step_process;
pub mod steps;
mod stored_reports;
mod summary;
mod sweep;
mod systems;
mod test_programs;
mod tree_layouts;
mod trees;
mod upgrades;
mod valgrind;

use crate::cli::{Arguments, Command};
use course::{Course, Error, Result};
use serde::{Deserialize, Serialize};
use staff::folder_lock::FolderLock;
use staff::work_tree::target_directory;
use std::cell::RefCell;
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Instant;

/// A running step.
pub struct CheckRun<'c> {
    course: &'c Course,
    arguments: &'c Arguments,
    /// The case to check, such as the name of a bug. It is empty if the step has no cases.
    case: &'c str,
    outcome: RefCell<Outcome>,
}

/// What a step has found.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Outcome {
    /// The number of unit tests and runs of graded tests that have passed.
    passed: usize,
    /// The things that were not checked.
    not_checked: Vec<String>,
    /// Whether a missing tool is the reason for one of them.
    lacks_tool: bool,
    problem: Option<Error>,
}

/// `words` are the command line, which the process of each step gets too.
pub fn check(course: &Course, arguments: &Arguments, words: &[OsString]) -> Result<String> {
    if let Some(name) = &arguments.in_step {
        step_process::run(course, arguments, &steps::job_named(course, name)?);
    }
    let jobs = steps::select(course, arguments)?;
    let _lock = FolderLock::acquire(&logs_folder())?;
    let began = Instant::now();
    let finished = match arguments.command {
        Command::Sweep => sweep::run(jobs, words, arguments)?,
        _ => schedule::run(jobs, words, None, |_| Ok(()))?,
    };
    println!("\n{}", summary::table(&finished, began.elapsed()));
    summary::verdict(&finished, began.elapsed())
}

fn logs_folder() -> PathBuf {
    target_directory().join("checks")
}

impl CheckRun<'_> {
    fn add_passed(&self, passed: usize) {
        self.outcome.borrow_mut().passed += passed;
    }

    /// Records that something is not checked because a tool is missing. In CI, the step fails.
    fn skip(&self, what: &str, advice: &str) {
        self.leave_open(what, advice);
        self.outcome.borrow_mut().lacks_tool = true;
    }

    /// Records that something is not checked, and says what to do about it.
    fn leave_open(&self, what: &str, advice: &str) {
        println!("NOTICE: {what} is not checked: {advice}");
        self.outcome.borrow_mut().not_checked.push(what.to_owned());
    }
}
