//! `staff exercise --bug 17 DIR`: makes a tree with a planted bug for a student to find.
//!
//! Except for the bug, it is the tree of a student who has finished the bug's lab. Nothing in it
//! reveals the bug. It contains no patch, no code that counts firings, and no comments from the
//! patch except doc comments. All files have the same modification time. The reference's own
//! assertions are disabled, because they would reveal the bug immediately.

use crate::work_tree::target_directory;
use crate::zoo::firing;
use crate::zoo::patch::{Kind, Patch, Zoo};
use crate::zoo::plant::{self, Planter};
use course::{Course, Error, HIDING_FILE, Result, student_crates};
use handout::files::root;
use handout::through::{Style, Through};
use handout::tree::{self, Tree};
use handout::{build, refuse_if_taken};
use std::collections::BTreeSet;
use std::path::PathBuf;

#[derive(Debug)]
pub struct Arguments {
    /// The number of the bug.
    pub bug: u32,
    /// The directory for the tree, which must be empty or not exist yet.
    pub directory: PathBuf,
}

pub fn exercise(course: &Course, arguments: &Arguments) -> Result<String> {
    let zoo = Zoo::read(course)?;
    let bug = find(&zoo, arguments.bug).map_err(Error::usage)?;
    let directory = &arguments.directory;
    refuse_if_taken(directory).map_err(Error::usage)?;
    let planter = Planter::new(course, &target_directory())?;
    let mut tree = exercise_tree(course, &planter, &zoo, bug, tree::files(&root())?)?;
    compiles(&planter, &tree)?;
    add_task(&mut tree, bug);
    build::build(directory, &tree, true)?;
    let (place, lab, level) = (directory.display(), &bug.lab, bug.level);
    Ok(format!("{place}: a student's tree with a bug in Lab {lab}, of level {level}"))
}

/// States the task in the README, and keeps the diagnosis from solving it.
fn add_task(tree: &mut Tree, bug: &Patch) {
    let Patch { lab, level, .. } = bug;
    let task = format!(
        "# Find the bug\n\n\
         This workspace contains a solution of Lab {lab} with one bug, of level {level}. Find it, \
         explain it, and fix it.\n\
         Begin with `make sim-{lab}`, and follow \
         [Debugging by seed](docs/debugging-by-seed.md#find-the-bug).\n\n\
         A diagnosis here shows the violated invariant, but does not look for its cause.\n\
         If you are stuck, delete the file `{HIDING_FILE}`, and run `make replay`.\n"
    );
    tree.insert("README.md".into(), task.into_bytes());
    tree.insert(HIDING_FILE.into(), b"Delete this file to see the cause of a failure.\n".to_vec());
}

/// Returns the bug with this number. The error lists the numbers that exist. A bug that no test
/// finds is not an exercise.
fn find(zoo: &Zoo, number: u32) -> Result<&Patch> {
    let found = || zoo.of(Kind::Bug).filter(|bug| bug.survives.is_none());
    Ok(found().find(|bug| bug.number == number).ok_or_else(|| {
        let numbers: BTreeSet<u32> = found().map(|bug| bug.number).collect();
        let is_there = zoo.of(Kind::Bug).any(|bug| bug.number == number);
        let what = if is_there { "no test finds bug" } else { "there is no bug" };
        format!("{what} {number}: choose one of {}", ranges(&numbers))
    })?)
}

/// Formats numbers as ranges: `1 to 3, 7, 9 to 12`.
fn ranges(numbers: &BTreeSet<u32>) -> String {
    let numbers: Vec<u32> = numbers.iter().copied().collect();
    let ranges = numbers.chunk_by(|one, next| one + 1 == *next).map(|range| match range {
        [only] => only.to_string(),
        _ => format!("{} to {}", range[0], range[range.len() - 1]),
    });
    ranges.collect::<Vec<_>>().join(", ")
}

/// Makes a student's tree from these files of the workspace, with the bug's lab filled in and the
/// bug planted.
fn exercise_tree(
    course: &Course,
    planter: &Planter,
    zoo: &Zoo,
    bug: &Patch,
    mut files: Tree,
) -> Result<Tree> {
    let base = bug.bases.first().and_then(Option::as_deref);
    let mut sources = planter.sources(&zoo.stack(bug, base))?;
    for (path, text) in &mut sources {
        let old = files.get(path).map_or_else(String::new, |text| text_of(text));
        *text = without_hints(&firing::without_calls(&text_of(text)), &old).into_bytes();
    }
    files.extend(sources);
    let last = course.parts_named(&bug.lab).pop();
    let last = last.expect("the bug's header was checked, so its part exists");
    let through = Through::part(course, &last.name)?.in_style(Style::Exercise);
    let mut tree = tree::handed_out(&root(), files, &through)?;
    plant::switch_assertions_off(&mut tree);
    Ok(tree)
}

fn text_of(text: &[u8]) -> String {
    String::from_utf8_lossy(text).into_owned()
}

/// Removes the comments that `before` does not contain, because they may reveal the bug. Doc
/// comments stay, because an item without one would stand out.
fn without_hints(text: &str, before: &str) -> String {
    let old: BTreeSet<&str> = before.lines().map(str::trim).collect();
    let is_comment = |line: &str| line.starts_with("//") && !line.starts_with("///");
    let is_hint = |line: &str| is_comment(line) && !old.contains(line);
    text.split_inclusive('\n').filter(|line| !is_hint(line.trim())).collect()
}

/// Checks that the tree compiles without the statements that count firings.
fn compiles(planter: &Planter, tree: &Tree) -> Result<()> {
    let packages: Vec<&str> = student_crates().iter().flat_map(|it| ["--package", it]).collect();
    let compiled = planter.make(tree)?.check_no_warnings(&packages);
    compiled
        .map_err(|said| format!("the exercise does not compile without warnings:\n{said}").into())
}

#[cfg(test)]
mod tests;
