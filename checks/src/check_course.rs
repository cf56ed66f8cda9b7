//! `checks check-course`: checks every tree that can be handed out.
//!
//! In one tree, nothing is filled in. Each of the others contains the solution up to a certain
//! part. The command makes all of them in the same directory ([`WorkTree`]), one after another, so
//! that Cargo rebuilds only what differs. Each tree must be formatted, contain no line of the
//! solution to a part that is still open (`handout::leak_check`), and compile without warnings.
//! Then the command runs the tests with make, as a student would. The tests of the last filled-in
//! lab must pass, and those of the next part must fail with a message that names an open task
//! ([`verdicts`]).
//!
//! In a guided tree, each task needs a step, and the filled-in steps must pass ([`steps`]).
//!
//! The command also checks the bare handout, and compiles all tests against the least that
//! satisfies `signatures.rs`.

mod steps;
mod verdicts;

use crate::cli::Arguments;
use crate::gate_sample;
use crate::places;
use checks::links::dead_links;
use checks::tree::root;
use course::{Course, Error, LabKind, Part, Result};
use handout::editions;
use handout::leak_check::SolutionLines;
use handout::through::{Style, Through};
use handout::tree::{files, read_crates, take_sources, tree, with_crates};
use staff::work_tree::WorkTree;
use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::time::Instant;
use verdicts::{Expected, judge};

/// The folder with crates that contain only what `signatures.rs` lists.
const CONTRACT: &str = "staff/contract";

/// Seeds for each test of Lab 2 or 5 that must pass.
const SEEDS_OF_LAB_2: u32 = 20;

/// Seeds for each test of Labs 3 and 4 that must pass. These tests take seven times as long.
const SEEDS_OF_LATER_LABS: u32 = 4;

/// Seeds for each test that must fail. It fails immediately with any seed, so one would be enough.
const SEEDS_TO_FAIL: u32 = 2;

/// Checks every tree, or only those that the arguments select.
pub fn check_course(course: &Course, arguments: &Arguments) -> Result<String> {
    let began = Instant::now();
    let mut trees = trees_to_check(course, arguments.through.as_deref(), arguments.bare)?;
    if arguments.sample && trees.len() > 1 {
        trees.retain(|tree| gate_sample::HANDOUTS.contains(&short_name(tree)));
    }
    if let [name] = &arguments.names[..] {
        trees.retain(|tree| short_name(tree) == name);
    }
    let work_tree = places::for_handout()?;
    for subject in &trees {
        let check = TreeCheck { course, arguments, work_tree: &work_tree, tree: subject };
        check.run().map_err(|problem| problem.at(&subject.to_string()))?;
    }
    let checked = match trees.as_slice() {
        [tree] => format!("the tree {tree}"),
        trees => format!("the handout and {} more tree(s)", trees.len() - 1),
    };
    Ok(format!("{checked}, {}", format_elapsed(began)))
}

/// Returns the word by which the steps select a tree.
fn short_name(tree: &Through) -> &str {
    match tree.filled().last() {
        Some(part) => part,
        None if tree.style == Style::Bare => "bare",
        None => "guided",
    }
}

/// Returns a word for each tree, by which the steps select it.
pub fn tree_names(course: &Course) -> Result<Vec<String>> {
    let trees = trees_to_check(course, None, false)?;
    Ok(trees.iter().map(|tree| short_name(tree).to_owned()).collect())
}

/// Returns the tree that `THROUGH` and `BARE` name. Without them, returns all trees, the bare and
/// the guided handout first.
fn trees_to_check(course: &Course, named: Option<&str>, is_bare: bool) -> Result<Vec<Through>> {
    let bare = Through::nothing(course).in_style(Style::Bare);
    let style = if is_bare { Style::Bare } else { Style::Guided };
    Ok(match named {
        Some(part) => vec![Through::part(course, part).map_err(Error::usage)?.in_style(style)],
        None if is_bare => vec![bare],
        None => [vec![bare], Through::all(course)].concat(),
    })
}

fn format_elapsed(since: Instant) -> String {
    format!("{:.1} s", since.elapsed().as_secs_f64())
}

struct TreeCheck<'c> {
    course: &'c Course,
    arguments: &'c Arguments,
    work_tree: &'c WorkTree,
    tree: &'c Through,
}

impl TreeCheck<'_> {
    fn run(&self) -> Result<()> {
        let through = self.tree;
        self.run_step("can be made", || self.work_tree.make(&tree(&root(), through)?))?;
        self.run_step("is formatted", || self.work_tree.check_formatting())?;
        self.run_step("contains no line of a solution", || {
            let solutions = SolutionLines::read(through)?;
            Error::of(&solutions.leaks_in(&self.work_tree.read()?, through.open()))
        })?;
        self.run_step("compiles without warnings", || {
            self.work_tree.check_no_warnings(&["--workspace", "--all-targets"])
        })?;
        if through.filled().is_empty() {
            // Some pages of the guide are not handed out, and no other page may link to them.
            self.run_step("has no dead links", || Error::of(&dead_links(&self.work_tree.tree)))?;
        }
        self.test_parts(&self.parts_that_must_pass(), Expected::Passes)?;
        // This compiles every test program.
        if !self.arguments.sample || short_name(self.tree) == gate_sample::WITH_PLAIN_CARGO {
            self.run_step("works with plain Cargo", || self.check_plain_cargo())?;
        }
        if through.style == Style::Guided {
            let check = || steps::check(self.work_tree, self.course, through);
            self.run_step("has a step for each task, and passes those that are done", check)?;
        }
        self.test_parts(&self.parts_that_must_fail()?, Expected::FailsByName)?;
        if through.style == Style::Bare {
            self.run_step("needs no more than signatures.rs lists", || self.check_contract())?;
        }
        Ok(())
    }

    fn check_contract(&self) -> Result<()> {
        let least = read_crates(&root().join(CONTRACT))?;
        self.work_tree.make(&with_crates(&tree(&root(), self.tree)?, &least))?;
        self.work_tree.check_no_warnings(&["--workspace", "--all-targets"])
    }

    /// Checks that `cargo run` shows the next step, and that `cargo test NAME` runs a graded test.
    fn check_plain_cargo(&self) -> Result<()> {
        let (has_passed, said) = self.work_tree.cargo(&["run"])?;
        if !has_passed || !said.contains("\nnext  ") {
            return Err(Error::found(format!("cargo run does not show the next step:\n{said}")));
        }
        if said.contains("warning") {
            return Err(Error::found(format!("cargo run prints a warning:\n{said}")));
        }
        let first = self.course.first_part();
        let name = &first.tests[0].name;
        let (has_passed, said) = self.work_tree.cargo(&["test", name])?;
        let must_pass = self.tree.filled().contains(&first.name);
        let line = format!("test {name} ... {}", if must_pass { "ok" } else { "FAILED" });
        if has_passed != must_pass || !said.contains(&line) {
            return Err(Error::found(format!("cargo test does not print {line:?}:\n{said}")));
        }
        // Cargo stops at the first program that fails, so that must not belong to a later part.
        // With more parts filled in, their tests would take minutes.
        if self.tree.filled().len() <= 2 && !self.work_tree.cargo(&["test"])?.1.contains(&line) {
            return Err(Error::found(format!("plain cargo test does not reach {name}")));
        }
        Ok(())
    }

    fn run_step(&self, what: &str, check: impl FnOnce() -> Result<()>) -> Result<()> {
        let began = Instant::now();
        check().map_err(|problem| problem.at(&format!("the check {what:?} failed")))?;
        println!("{}: {what}, {}", self.tree, format_elapsed(began));
        Ok(())
    }

    /// Returns the filled-in parts of the last lab, and those that test the same crates. The other
    /// labs are not tested again, because their crates are the same as in the trees that end with
    /// those labs.
    fn parts_that_must_pass(&self) -> Vec<String> {
        let filled = self.tree.filled();
        let is_filled = |part: &&Part| filled.iter().any(|it| it == part.in_course());
        let filled = self.course.parts.iter().filter(is_filled);
        let last = filled.clone().map(Part::lab).max();
        let of_last = filled.clone().filter(|part| Some(part.lab()) == last);
        let packages: BTreeSet<&str> = of_last.map(|part| part.package.as_str()).collect();
        let is_tested = |part: &&Part| packages.contains(part.package.as_str());
        filled.filter(is_tested).map(|part| part.name.clone()).collect()
    }

    /// Returns the next part, or every part if nothing is filled in. A hunt's scenario need not
    /// reach an open task, and a part that only extends earlier code has none.
    fn parts_that_must_fail(&self) -> Result<Vec<String>> {
        if self.tree.filled().is_empty() {
            let tested = self.course.parts.iter().filter(|part| !part.is_hunt());
            return Ok(tested.map(|part| part.name.clone()).collect());
        }
        let sources = take_sources(&mut editions::with_names(files(&root())?)?);
        let has_task = |part: &&String| {
            let marker = format!("// TASK {part}:");
            sources.values().any(|text| text.contains(&marker))
        };
        Ok(self.tree.open().first().filter(has_task).cloned().into_iter().collect())
    }

    /// Runs the tests of these parts in simulation, and in a full check also on real threads.
    fn test_parts(&self, parts: &[String], expected: Expected) -> Result<()> {
        let Some(first) = parts.first() else { return Ok(()) };
        let names = parts.join(" ");
        let (what, seeds, with_seeds) = match expected {
            Expected::Passes => {
                let is_cheap = LabKind::of(first) == Some(LabKind::Raft);
                let usual = if is_cheap { SEEDS_OF_LAB_2 } else { SEEDS_OF_LATER_LABS };
                let usual = if self.arguments.sample { gate_sample::SEEDS } else { usual };
                let seeds = self.arguments.seeds.map_or(usual, NonZeroU32::get);
                (format!("passes {names}"), seeds, format!(" with {seeds} seeds"))
            }
            Expected::FailsByName => (
                format!("fails {names} with messages that name tasks"),
                SEEDS_TO_FAIL,
                String::new(),
            ),
        };
        let seeds = format!("SEEDS={seeds}");
        let simulate = || self.run_make_and_judge(&["sim", &seeds], parts, expected);
        self.run_step(&format!("{what}{with_seeds}"), simulate)?;
        if self.arguments.full {
            let what = format!("{what} on real threads");
            // The hunts are only simulated.
            let mut parts = parts.to_vec();
            parts.retain(|name| !self.course.parts_named(name).iter().any(|it| it.is_hunt()));
            self.run_step(&what, || self.run_make_and_judge(&["test"], &parts, expected))?;
        }
        Ok(())
    }

    fn run_make_and_judge(
        &self,
        make: &[&str],
        parts: &[String],
        expected: Expected,
    ) -> Result<()> {
        let mut make = make.to_vec();
        // A test that ends at an open task gains nothing from the optimizer.
        if self.arguments.sample || expected == Expected::FailsByName {
            make.push("OPTIMIZED=0");
        }
        // Reports on hundreds of seeds would take most of the time, and only the causes are judged.
        if expected == Expected::FailsByName && make[0] == "sim" {
            make.push("REPORTS=0");
        }
        let mut names = parts.to_vec();
        if self.arguments.sample && expected == Expected::Passes {
            names = gate_sample::short_tests(self.course, parts);
        }
        let (results, _) = self.work_tree.run_make_tests(&make, &names, &[])?;
        let open = self.tree.open();
        let tests = self.course.tests();
        let mut tests =
            tests.filter(|(part, test)| names.contains(&part.name) || names.contains(&test.name));
        let judged = tests.try_for_each(|(part, test)| judge(&results, part, test, expected, open));
        judged.map_err(Error::found)
    }
}
