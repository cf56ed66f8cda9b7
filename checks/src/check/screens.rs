//! The step `screens`: writes the last screen of a failure for each bug in `checks/zoo/screens`.
//!
//! Each edition has one tree, in which a patch plants bugs behind switches in a learner's solution.
//! The step never prints what a bug is, so that the screens can be scored blind.

use super::CheckRun;
use super::learner_tree::{LearnerTree, edition_named};
use super::learners::{is_shared, patched, solution};
use super::programs::{cannot_start, empty_folder};
use crate::problem::Problem;
use checks::reports::excerpt::has_label;
use checks::tree::{about, read_text, root, write_file};
use handout::solutions::Sources;
use handout::tree::Tree;
use restrictions::Originals;
use serde::Deserialize;
use staff::work_tree::{WorkTree, remove, target_directory};
use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;
use std::process::Stdio;

const FOLDER: &str = "checks/zoo/screens";
const COLUMNS: usize = 80;
const ROWS: usize = 30;

const SETTINGS: [&str; 4] = ["OPTIMIZED=0", "JOBS=1", "NO_COLOR=1", "RUST_BACKTRACE=0"];

/// A row of `bugs.toml`, without the answer.
#[derive(Deserialize)]
struct Bug {
    edition: String,
    test: String,
    seed: u64,
    view: bool,
}

pub fn write_all(check: &CheckRun) -> Result<(), Problem> {
    let bugs = read_bugs()?;
    let folder = empty_folder("screens")?;
    let mut problems = Vec::new();
    for (edition, files) in planted_trees()? {
        let place = target_directory().join(format!("course/screens-{edition}"));
        let tree = WorkTree::in_folder(&place)?;
        tree.replace(&files)?;
        for (name, bug) in bugs.iter().filter(|(_, bug)| bug.edition == edition) {
            println!("{name}: make sim TEST={} SEED={}", bug.test, bug.seed);
            match write_screen(&tree, name, bug, &folder) {
                Ok(()) => check.add_passed(1),
                Err(problem) => problems.push(format!("{name}: {problem}")),
            }
        }
    }
    Problem::of(&problems)
}

fn read_bugs() -> Result<BTreeMap<String, Bug>, String> {
    let file = root().join(FOLDER).join("bugs.toml");
    toml::from_str(&read_text(&file)?).map_err(|error| format!("{}: {error}", file.display()))
}

/// Returns each edition's name and tree. Fails if a patch does not apply.
pub fn planted_trees() -> Result<[(&'static str, Tree); 2], Problem> {
    let edition = edition_named("2023")?;
    let tree = LearnerTree::new(edition, "")?;
    let first = solution(&tree.sources, "first", edition)?;
    // The learners solved the shared crates only in 2023.
    let mut shared = solution(&tree.sources, "second", edition)?;
    shared.retain(|path, _| is_shared(path));
    let of_2023 = plant(tree, &first, "first-2023.patch")?;

    let edition = edition_named("2026")?;
    let tree = LearnerTree::new(edition, "")?;
    let mut second = solution(&tree.sources, "second", edition)?;
    second.extend(shared);
    Ok([("2023", of_2023), ("2026", plant(tree, &second, "second-2026.patch")?)])
}

fn plant(mut tree: LearnerTree, solution: &Sources, patch: &str) -> Result<Tree, Problem> {
    let file = format!("{FOLDER}/{patch}");
    let diff = read_text(&root().join(&file))?;
    tree.sources = patched(solution, &diff).map_err(|problem| problem.at(&file))?;
    let mut files = tree.files();
    add_switches(&mut files);
    Ok(files)
}

/// The switches read the environment. In a student's crate, that would put a warning on each
/// screen, so they become a part of `labgob`, which then counts as handed out that way.
fn add_switches(files: &mut Tree) {
    let library = Path::new("labgob/src/lib.rs");
    let switch = include_str!("../../zoo/screens/switch.rs");
    files.insert(library.with_file_name("switch.rs"), switch.into());
    files.entry(library.into()).or_default().extend(b"pub mod switch;\n");
    let record = files.entry(Originals::FILE.into()).or_default();
    let mut originals = Originals::parse(&String::from_utf8_lossy(record));
    originals.hashes.retain(|(path, _)| path != library);
    *record = originals.to_text().into_bytes();
}

fn write_screen(tree: &WorkTree, name: &str, bug: &Bug, folder: &Path) -> Result<(), String> {
    let whole = folder.join(format!("{name}.log"));
    // This run also compiles the test, so the compiler's lines stay off the screen.
    if !simulate(tree, bug, "", &whole)? {
        return Err(format!("the test fails without the bug; see {}", whole.display()));
    }
    let has_passed = simulate(tree, bug, name, &whole)?;
    let output = read_text(&whole)?.replace(&*tree.build.to_string_lossy(), "target");
    if has_passed || !output.lines().any(|line| has_label(line, "FAIL")) {
        return Err(format!("the test does not fail; choose another seed in {FOLDER}/bugs.toml"));
    }
    write_file(&folder.join(format!("{name}.txt")), last_screen(&output, ROWS))
}

/// Returns whether the bug's test passes with this switch. Both outputs go to `file`, in order.
fn simulate(tree: &WorkTree, bug: &Bug, switch: &str, file: &Path) -> Result<bool, String> {
    // The runner's advice depends on the earlier runs that it remembers.
    remove(&tree.build.join("lab"))?;
    let output = File::create(file).map_err(about(file))?;
    let errors = output.try_clone().map_err(about(file))?;
    let view = if bug.view { "" } else { ",no-view" };
    let mut make = tree.command("make");
    make.arg("sim").arg(format!("TEST={}", bug.test)).arg(format!("SEED={}", bug.seed));
    make.args(SETTINGS).arg(format!("COLUMNS={COLUMNS}")).arg(format!("LINES={ROWS}"));
    make.env("LC_ALL", "C").env("ZOO_SWITCHES", format!("{switch}{view}"));
    make.stdin(Stdio::null()).stdout(output).stderr(errors);
    Ok(make.status().map_err(cannot_start(&make))?.success())
}

/// Returns what a terminal shows in the end: long lines wrap, and the prompt takes the last row.
pub fn last_screen(output: &str, height: usize) -> String {
    let mut rows = Vec::new();
    for line in output.lines().chain(["$"]) {
        let characters: Vec<char> = line.chars().collect();
        if characters.is_empty() {
            rows.push(String::new());
        }
        rows.extend(characters.chunks(COLUMNS).map(String::from_iter));
    }
    rows[rows.len().saturating_sub(height)..].join("\n") + "\n"
}

#[test]
fn wrapped_lines_and_the_prompt_push_rows_off_the_screen() {
    let full = "–".repeat(COLUMNS);
    let empty = "\n".repeat(ROWS - 3);
    let screen = last_screen(&format!("gone\n{full}rest\n{empty}"), ROWS);
    assert_eq!(screen, format!("{full}\nrest\n{empty}$\n"));
}
