//! `staff check` and `staff check-all`: the checks of this tree, as a table of steps.
//!
//! The steps run one after the other, and the first failure ends the check. No step runs beside
//! another, because a compiler would disturb the tests on real threads.

mod grading;
mod memory;
mod originals;
mod packages;
mod platforms;
pub mod programs;
mod promises;
mod reference;
mod seed_hashes;
mod sources;
mod stand_ins;
mod test_programs;

use crate::check_course::check_course;
use crate::cli::{Arguments, Command};
use crate::problem::Problem;
use crate::work_tree::target_directory;
use crate::zoo::zoo;
use course::Course;
use std::cell::{Cell, RefCell};
use std::time::Instant;

/// The name of a step, the command that runs it, and the step itself.
type Step = (&'static str, Option<Command>, fn(&Check) -> Result<(), Problem>);

const CHECK: Option<Command> = Some(Command::Check);
const CHECK_ALL: Option<Command> = Some(Command::CheckAll);

/// All steps. Within a command, those that are quick and fail most often come first.
const STEPS: [Step; 30] = [
    ("unit-tests", CHECK, test_programs::all),
    ("simulated", CHECK, reference::each_test_once),
    ("short-real-threads", CHECK, reference::short_on_real_threads),
    ("format", CHECK_ALL, sources::format),
    ("patches", CHECK_ALL, |check| check.zoo(Command::ZooCheck, None)),
    ("clippy", CHECK_ALL, sources::clippy),
    ("rustdoc", CHECK_ALL, sources::rustdoc),
    ("other-targets", CHECK_ALL, platforms::other_targets),
    ("no-data-limit", CHECK_ALL, platforms::without_data_limit),
    ("oldest-rust", CHECK_ALL, platforms::oldest_rust),
    ("book", CHECK_ALL, |_| programs::run(&mut programs::lab(&["book"]))),
    ("browser", CHECK_ALL, test_programs::in_browser),
    ("editor", CHECK_ALL, test_programs::in_editor),
    ("stand-ins", CHECK_ALL, stand_ins::items),
    ("originals", CHECK_ALL, originals::their_tests),
    ("valgrind", CHECK_ALL, memory::under_valgrind),
    ("seeds", CHECK_ALL, reference::many_seeds),
    ("chaos", CHECK_ALL, reference::chaos),
    ("processes", CHECK_ALL, reference::between_processes),
    ("real-threads", CHECK_ALL, reference::on_real_threads),
    ("handouts", CHECK_ALL, |check| check.handouts()),
    ("grading", CHECK_ALL, grading::small_class),
    ("old-programs", CHECK_ALL, promises::old_programs),
    ("api", CHECK_ALL, promises::api),
    ("selftest", CHECK_ALL, |check| check.zoo(Command::Selftest, None)),
    ("variations", CHECK_ALL, |check| check.zoo(Command::ZooCorrect, Some(10))),
    ("bugs", CHECK_ALL, |check| check.zoo(Command::ZooBugs, None)),
    ("packages", CHECK_ALL, packages::packages),
    ("example", CHECK_ALL, packages::example),
    ("quick-tests", None, test_programs::quick),
];

/// A running check, with its totals.
pub struct Check<'c> {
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
    let check = Check { course, arguments, passed: Cell::new(0), skipped: RefCell::default() };
    let began = Instant::now();
    for (done, (name, of, step)) in steps.iter().enumerate() {
        println!("\n[{}/{}] {name}, after {} s", done + 1, steps.len(), began.elapsed().as_secs());
        step(&check).map_err(|problem| {
            let command = if *of == CHECK_ALL { "check-all" } else { "check" };
            let totals = check.totals((done, steps.len()), began);
            course::full_disk_message(&target_directory())
                .map_or(problem, Problem::from)
                .at(name)
                .and(&format!("; `make {command} STEPS={name}` repeats this step; {totals}"))
        })?;
    }
    println!();
    Ok(check.totals((steps.len(), steps.len()), began))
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

impl Check<'_> {
    fn totals(&self, (steps, of): (usize, usize), began: Instant) -> String {
        let (tests, seconds) = (self.passed.get(), began.elapsed().as_secs());
        let skipped = self.skipped.borrow().join(", ");
        let skipped =
            if skipped.is_empty() { skipped } else { format!("; not checked: {skipped}") };
        format!("{tests} tests passed, {steps} of {of} steps done, in {seconds} s{skipped}")
    }

    fn count(&self, passed: usize) {
        self.passed.set(self.passed.get() + passed);
    }

    /// Records that something is not checked, and says what to do about it.
    fn skip(&self, what: &str, advice: &str) {
        println!("NOTICE: {what} is not checked: {advice}");
        self.skipped.borrow_mut().push(what.to_owned());
    }

    /// Returns the arguments with which a command checks a sample, or everything in a full check.
    fn sampled(&self, command: Command) -> Arguments {
        let full = self.arguments.full;
        Arguments { command, full, sample: !full, ..Arguments::default() }
    }

    fn handouts(&self) -> Result<(), Problem> {
        println!("{}", check_course(self.course, &self.sampled(Command::CheckCourse))?);
        Ok(())
    }

    fn zoo(&self, command: Command, seeds: Option<u32>) -> Result<(), Problem> {
        let seeds = seeds.and_then(|seeds| seeds.try_into().ok());
        println!("{}", zoo(self.course, &Arguments { seeds, ..self.sampled(command) })?);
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
