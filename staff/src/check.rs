//! `staff check` and `staff check-all`: the checks of this tree, as a table of steps.
//!
//! The steps run one after the other, and the first failure ends the check. No step runs beside
//! another, because a compiler would disturb the tests on real threads.

mod compatibility;
mod editions;
mod grading;
mod hunts;
mod originals;
mod packages;
mod platforms;
pub mod programs;
mod records;
mod reference;
mod seed_hashes;
mod sources;
mod stand_ins;
mod stored_reports;
mod test_programs;
mod valgrind;

use crate::check_course::check_course;
use crate::cli::{Arguments, Command};
use crate::problem::Problem;
use crate::work_tree::target_directory;
use crate::zoo::zoo;
use course::Course;
use std::cell::{Cell, RefCell};
use std::time::Instant;

/// The name of a step, the command that runs it, and the step itself.
type Step = (&'static str, Option<Command>, fn(&CheckRun) -> Result<(), Problem>);

const IN_CHECK: Option<Command> = Some(Command::Check);
const IN_CHECK_ALL: Option<Command> = Some(Command::CheckAll);

/// All steps. Within a command, those that are quick and fail most often come first.
const STEPS: [Step; 36] = [
    ("unit-tests", IN_CHECK, test_programs::run_unit_tests),
    ("simulated", IN_CHECK, reference::simulate_each_test_once),
    ("short-real-threads", IN_CHECK, reference::test_short_on_real_threads),
    ("format", IN_CHECK_ALL, sources::check_formatting),
    ("patches", IN_CHECK_ALL, |check| check.run_zoo(Command::ZooCheck, None)),
    ("clippy", IN_CHECK_ALL, sources::lint_workspace),
    ("rustdoc", IN_CHECK_ALL, sources::check_rustdoc),
    ("other-targets", IN_CHECK_ALL, platforms::lint_other_targets),
    ("no-data-limit", IN_CHECK_ALL, platforms::test_without_data_limit),
    ("oldest-rust", IN_CHECK_ALL, platforms::test_with_oldest_rust),
    ("book", IN_CHECK_ALL, |_| programs::run(&mut programs::lab(&["book"]))),
    ("browser", IN_CHECK_ALL, test_programs::run_browser_tests),
    ("editor", IN_CHECK_ALL, test_programs::run_editor_tests),
    ("stand-ins", IN_CHECK_ALL, stand_ins::compare_with_originals),
    ("originals", IN_CHECK_ALL, originals::run_upstream_tests),
    ("valgrind", IN_CHECK_ALL, valgrind::under_valgrind),
    ("seeds", IN_CHECK_ALL, reference::simulate_many_seeds),
    ("hunts", IN_CHECK_ALL, hunts::hunt_on_reference),
    ("chaos", IN_CHECK_ALL, reference::run_chaos),
    ("processes", IN_CHECK_ALL, reference::test_in_processes),
    ("real-threads", IN_CHECK_ALL, reference::test_on_real_threads),
    ("records", IN_CHECK_ALL, records::record_and_replay),
    ("handouts", IN_CHECK_ALL, |check| check.check_handouts()),
    ("editions", IN_CHECK_ALL, editions::check_editions),
    ("keep", IN_CHECK_ALL, hunts::hunt_and_keep_in_handout),
    ("grading", IN_CHECK_ALL, grading::grade_sample_class),
    ("old-programs", IN_CHECK_ALL, compatibility::check_old_programs),
    ("api", IN_CHECK_ALL, compatibility::check_api),
    ("selftest", IN_CHECK_ALL, |check| check.run_zoo(Command::Selftest, None)),
    ("variations", IN_CHECK_ALL, |check| check.run_zoo(Command::ZooCorrect, Some(10))),
    ("bugs", IN_CHECK_ALL, |check| check.run_zoo(Command::ZooBugs, None)),
    ("stored-reports", IN_CHECK_ALL, stored_reports::compare),
    ("packages", IN_CHECK_ALL, packages::check_packages),
    ("example", IN_CHECK_ALL, packages::check_example),
    ("quick-tests", None, test_programs::run_quick_tests),
    ("rewrite-reports", None, stored_reports::rewrite),
];

/// A running check, with its totals.
pub struct CheckRun<'c> {
    course: &'c Course,
    arguments: &'c Arguments,
    /// The number of unit tests and runs of graded tests that have passed.
    passed: Cell<usize>,
    /// The things that this machine cannot check.
    skipped: RefCell<Vec<String>>,
}

pub fn check(course: &Course, arguments: &Arguments) -> Result<String, Problem> {
    let mut steps = steps_named(&arguments.names)?;
    if steps.is_empty() {
        steps.extend(STEPS.iter().filter(|(_, of, _)| *of == Some(arguments.command)));
        if arguments.full && arguments.command == Command::Check {
            steps.extend(steps_named(&[String::from("handouts")])?);
        }
    }
    let check = CheckRun { course, arguments, passed: Cell::new(0), skipped: RefCell::default() };
    let began = Instant::now();
    for (done, (name, of, step)) in steps.iter().enumerate() {
        println!("\n[{}/{}] {name}, after {} s", done + 1, steps.len(), began.elapsed().as_secs());
        step(&check).map_err(|problem| {
            let command = if *of == IN_CHECK_ALL { "check-all" } else { "check" };
            let totals = check.format_totals((done, steps.len()), began);
            course::full_disk_message(&target_directory())
                .map_or(problem, Problem::from)
                .at(name)
                .and(&format!("; `make {command} STEPS={name}` repeats this step; {totals}"))
        })?;
    }
    println!();
    Ok(check.format_totals((steps.len(), steps.len()), began))
}

/// Returns the steps with these names. The error lists all steps.
pub fn steps_named(names: &[String]) -> Result<Vec<&'static Step>, Problem> {
    let step = |name: &String| {
        STEPS.iter().find(|(known, ..)| known == name).ok_or_else(|| {
            let all = STEPS.map(|(name, ..)| name).join(", ");
            Problem::Usage(format!("unknown step {name}; the steps are {all}"))
        })
    };
    names.iter().map(step).collect()
}

impl CheckRun<'_> {
    fn format_totals(&self, (steps, of): (usize, usize), began: Instant) -> String {
        let (tests, seconds) = (self.passed.get(), began.elapsed().as_secs());
        let skipped = self.skipped.borrow().join(", ");
        let skipped =
            if skipped.is_empty() { skipped } else { format!("; not checked: {skipped}") };
        format!("{tests} tests passed, {steps} of {of} steps done, in {seconds} s{skipped}")
    }

    fn add_passed(&self, passed: usize) {
        self.passed.set(self.passed.get() + passed);
    }

    /// Records that something is not checked, and says what to do about it.
    fn skip(&self, what: &str, advice: &str) {
        println!("NOTICE: {what} is not checked: {advice}");
        self.skipped.borrow_mut().push(what.to_owned());
    }

    /// Returns the arguments with which a command checks a sample, or everything in a full check.
    fn sample_arguments(&self, command: Command) -> Arguments {
        let full = self.arguments.full;
        Arguments { command, full, sample: !full, ..Arguments::default() }
    }

    fn check_handouts(&self) -> Result<(), Problem> {
        println!("{}", check_course(self.course, &self.sample_arguments(Command::CheckCourse))?);
        Ok(())
    }

    fn run_zoo(&self, command: Command, seeds: Option<u32>) -> Result<(), Problem> {
        let seeds = seeds.and_then(|seeds| seeds.try_into().ok());
        println!("{}", zoo(self.course, &Arguments { seeds, ..self.sample_arguments(command) })?);
        Ok(())
    }
}

#[test]
fn the_page_for_contributors_names_each_step() {
    let page = std::fs::read_to_string(course::root().join("CONTRIBUTING.md")).expect("readable");
    for (name, ..) in STEPS {
        assert!(page.contains(&format!("`{name}`")), "CONTRIBUTING.md lacks the step {name}");
    }
}
