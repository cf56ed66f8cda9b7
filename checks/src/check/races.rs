//! The check `races`, which measures `make test` on the concurrency bugs in `checks/zoo/races`.
//!
//! The check never prints what a bug is, so that the bugs that are held out stay unknown.

mod bug;
mod marks;

use super::CheckRun;
use super::learner_tree::{LearnerTree, edition_named};
use crate::tested_part::TestedPart;
use bug::{Bug, Designs};
use checks::tree::write_file;
use course::{Course, Edition, Error, Part, Result, about};
use marks::{claims_race, marked_lines};
use staff::work_tree::{remove, target_directory};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Instant;
use std::{fmt, fs};

const COLUMNS: usize = 80;
const ROWS: usize = 24;
const SETTINGS: [&str; 5] =
    ["COLUMNS=80", "LINES=24", "NO_COLOR=1", "RUST_BACKTRACE=0", "LC_ALL=C"];

/// Whether the workspace has an optimized build when `make test` starts.
#[derive(Clone, Copy, PartialEq)]
enum Build {
    Unoptimized,
    Optimized,
}

#[derive(Clone, Copy, PartialEq)]
enum Finder {
    GradedTests,
    SecondLook,
}

/// The result of `make test` on one bug.
#[derive(Clone, Copy)]
struct Row {
    finder: Option<Finder>,
    marks_guilty_line: bool,
    claims_race: bool,
    seconds: u64,
}

/// Returns a case for each bug, and for each letter with which the names begin.
pub fn all_cases(_: &Course) -> Result<Vec<String>> {
    let names = bug::all_names()?;
    let letters = names.iter().map(|name| name.chars().take(1).collect());
    let mut cases: BTreeSet<String> = letters.collect();
    cases.extend(names);
    Ok(cases.into_iter().collect())
}

/// Checks that each patch applies and that its guilty lines exist, without compiling anything.
pub fn check_patches(tree: &LearnerTree, edition: &Edition) -> Result<()> {
    let designs = Designs::new(&tree.sources, edition)?;
    Bug::read_all("", &designs, edition).map(drop)
}

pub fn measure(check: &CheckRun) -> Result<()> {
    let edition = edition_named("2023")?;
    let mut tree = LearnerTree::new(edition, "")?;
    let designs = Designs::new(&tree.sources, edition)?;
    let bugs = Bug::read_all(check.case, &designs, edition)?;
    let optimized = tree.work_tree.build.join("optimized");
    let hidden = tree.work_tree.build.with_file_name("hidden-optimized-build");

    move_if_present(&optimized, &hidden)?;
    let mut without_build = Vec::new();
    for bug in bugs.iter().filter(|bug| !TestedPart::is_optimized(bug.part)) {
        without_build.push(test(&mut tree, edition, bug, Build::Unoptimized)?);
        // The diagnosis of an endless exchange starts the optimized build.
        remove(&optimized)?;
    }
    move_if_present(&hidden, &optimized)?;

    tree.sources = designs.with_one_lock;
    build_optimized(&tree, bugs.iter().map(|bug| bug.part))?;
    let mut with_build = Vec::new();
    for bug in &bugs {
        let row = test(&mut tree, edition, bug, Build::Optimized)?;
        with_build.push(row);
        // The tests of a service create the optimized build, so its one run counts for both.
        if TestedPart::is_optimized(bug.part) {
            without_build.push(row);
        }
    }
    println!("without the optimized build: {}", summary(&without_build));
    println!("with the optimized build: {}", summary(&with_build));
    Ok(())
}

fn move_if_present(from: &Path, to: &Path) -> Result<()> {
    if !from.exists() {
        return Ok(());
    }
    remove(to)?;
    fs::rename(from, to).map_err(about(from))
}

/// Lets the runner compile the optimized build of these parts, for a correct solution.
fn build_optimized<'p>(tree: &LearnerTree, parts: impl Iterator<Item = &'p Part>) -> Result<()> {
    tree.save()?;
    let hunts: BTreeSet<String> = parts.map(|part| format!("hunt-{}", part.name)).collect();
    for hunt in hunts {
        let (has_passed, output) = tree.work_tree.run_make(&[&hunt, "N=1", "OPTIMIZED=1"])?;
        if !has_passed {
            return Err(Error::found(format!("`make {hunt}` fails without a bug:\n{output}")));
        }
    }
    Ok(())
}

/// Runs `make test` on a bug, saves the last screen, and prints the row.
fn test(tree: &mut LearnerTree, edition: &Edition, bug: &Bug, build: Build) -> Result<Row> {
    tree.sources = bug.sources.clone();
    tree.save()?;
    tree.forget_progress()?;
    let mut settings = SETTINGS.to_vec();
    if build == Build::Optimized && !TestedPart::is_optimized(bug.part) {
        // The runner must choose the build of the second look by itself.
        settings.push("OPTIMIZED=");
    }
    let began = Instant::now();
    let tested = TestedPart::run(&tree.work_tree, edition, bug.part, &settings);
    let tested = tested.map_err(|problem| problem.at(&bug.name))?;
    let seconds = began.elapsed().as_secs();

    let reports = tested.reports.replace(&*tree.work_tree.build.to_string_lossy(), "target");
    // After a failure, make adds a row with its own error.
    let last_row = if tested.has_passed { "" } else { "make: *** Error 1\n" };
    let screen = last_screen(&(reports + last_row));
    write_file(&screen_file(bug, build), &screen)?;

    let row = Row {
        finder: finder_of(&tested),
        marks_guilty_line: marked_lines(&screen).iter().any(|line| bug.is_guilty(line)),
        claims_race: claims_race(&screen),
        seconds,
    };
    println!("{}  {}  {:11}  {row}", bug.name, bug.part.name, build.name());
    Ok(row)
}

fn screen_file(bug: &Bug, build: Build) -> PathBuf {
    target_directory().join(format!("races/{}-{}.txt", bug.name, build.name()))
}

fn finder_of(tested: &TestedPart) -> Option<Finder> {
    if !tested.has_passed_graded_tests() {
        return Some(Finder::GradedTests);
    }
    (!tested.has_passed).then_some(Finder::SecondLook)
}

fn summary(rows: &[Row]) -> String {
    let count = |is_counted: fn(&Row) -> bool| rows.iter().filter(|row| is_counted(row)).count();
    format!(
        "{} of {} found ({} by the graded tests); {} with a guilty line on the screen; {} with a \
         race that marks only other lines",
        count(|row| row.finder.is_some()),
        rows.len(),
        count(|row| row.finder == Some(Finder::GradedTests)),
        count(|row| row.marks_guilty_line),
        count(Row::blames_other_lines),
    )
}

impl Build {
    fn name(self) -> &'static str {
        match self {
            Build::Unoptimized => "unoptimized",
            Build::Optimized => "optimized",
        }
    }
}

impl Row {
    fn blames_other_lines(&self) -> bool {
        self.claims_race && !self.marks_guilty_line
    }
}

impl fmt::Display for Row {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let found = match self.finder {
            Some(Finder::GradedTests) => "found by the graded tests",
            Some(Finder::SecondLook) => "found by the second look",
            None => "missed",
        };
        let screen = match (self.claims_race, self.marks_guilty_line) {
            (true, true) => "race at a guilty line",
            (true, false) => "race at other lines only",
            (false, true) => "guilty line",
            (false, false) => "no guilty line",
        };
        write!(formatter, "{found:25}  {screen:24}  {:3} s", self.seconds)
    }
}

/// Returns what a terminal shows in the end: long lines wrap, and the prompt takes the last row.
fn last_screen(output: &str) -> String {
    let mut rows = Vec::new();
    for line in output.lines().chain(["$"]) {
        let characters: Vec<char> = line.chars().collect();
        if characters.is_empty() {
            rows.push(String::new());
        }
        rows.extend(characters.chunks(COLUMNS).map(String::from_iter));
    }
    rows[rows.len().saturating_sub(ROWS)..].join("\n") + "\n"
}

#[test]
fn wrapped_lines_and_the_prompt_push_rows_off_the_screen() {
    let full = "–".repeat(COLUMNS);
    let empty = "\n".repeat(ROWS - 3);
    let screen = last_screen(&format!("gone\n{full}rest\n{empty}"));
    assert_eq!(screen, format!("{full}\nrest\n{empty}$\n"));
}
