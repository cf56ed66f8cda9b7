//! `make TARGET EDITION=2026`: runs a target in another edition of the course.
//!
//! An edition is a folder in `editions`. It has its own table, crates, tests and pages, and a
//! [`recipe`] that says how to combine them with the files of this tree, which get the edition's
//! [`names`]. The result is a complete tree with one course, which is [`written`] into the target
//! directory. Its own `lab` or `staff` then runs the target, so they know of no other edition.

mod names;
mod recipe;
mod written;

use crate::problem::Problem;
use crate::work_tree::target_directory;
use course::EDITION;
use recipe::Recipe;
use staff::tree::root;
use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// The edition of files that name none.
pub const DEFAULT_EDITION: &str = "2023";

/// Each edition, with the students' crates that no other one has.
pub const OWN_CRATES: [(&str, &[&str]); 2] = [
    (DEFAULT_EDITION, &["kvraft", "shardctrler", "shardkv"]),
    ("2026", &["kvsrv1", "kvraft1", "shardkv1"]),
];

const FOLDER: &str = "editions";

/// The targets that concern this tree as a whole, or programs that only its own edition has.
const TARGETS_OF_THIS_TREE: &str = "bench chaos check check-all check-handouts check-reference \
    check-seeds check-sources check-zoo cluster example packages quick reports selftest sweep \
    unit-tests";

/// Starts a program in the edition that `EDITION` names. The words are the program's name, `make`,
/// the target and the names of its settings. Returns only if that fails.
pub fn forward(words: &[OsString]) -> Problem {
    let [program, _, target, ..] = words else {
        return Problem::Usage(String::from("use make, as in make test-3A EDITION=2026"));
    };
    let name = env::var("EDITION").unwrap_or_default();
    let mut cargo = match cargo_run_in(name.trim(), &target.to_string_lossy()) {
        Ok(cargo) => cargo,
        Err(problem) => return problem,
    };
    let error = cargo.arg("--package").arg(program).arg("--").args(&words[1..]).exec();
    format!("cargo cannot be started: {error}").into()
}

/// Returns `cargo run` for the tree of an edition. The current directory stays, so that the paths
/// in the settings keep their meaning.
fn cargo_run_in(name: &str, target: &str) -> Result<Command, Problem> {
    let mut cargo = course::cargo();
    cargo.arg("run");
    if name.is_empty() || name == EDITION {
        cargo.arg("--quiet");
        return Ok(cargo);
    }
    check_name(name).map_err(Problem::Usage)?;
    if TARGETS_OF_THIS_TREE.split(' ').any(|other| other == target) {
        let advice = "`make check-all STEPS=editions` checks the others";
        let problem = format!("make {target} works only in the edition {EDITION}; {advice}");
        return Err(Problem::Usage(problem));
    }
    let tree = make_tree(name)?;
    let shown = tree.strip_prefix(root()).unwrap_or(&tree).display();
    eprintln!("NOTICE: this runs in {shown}; add EDITION={name} to the commands that it names");
    let build = tree.join("target");
    cargo.args(build.exists().then_some("--quiet"));
    cargo.arg("--manifest-path").arg(tree.join("Cargo.toml"));
    // Cargo reads the configuration of the current directory. The value must be the one that it
    // has within the tree, or every crate would be compiled again (.cargo/config.toml).
    let within_tree = serde_json::Value::from(tree.join(".").to_string_lossy());
    cargo.arg(format!("--config=env.RAFTLAB_TREE.value={within_tree}"));
    cargo.env("CARGO_TARGET_DIR", &build).env("CARGO_BUILD_BUILD_DIR", &build);
    Ok(cargo)
}

/// Returns the names of the editions in the folder.
pub fn other_editions() -> Vec<String> {
    let folders = fs::read_dir(root().join(FOLDER)).into_iter().flatten().flatten();
    let folders = folders.filter(|folder| folder.path().join(recipe::FILE).exists());
    let mut names: Vec<String> =
        folders.map(|folder| folder.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

fn check_name(name: &str) -> Result<(), String> {
    let others = other_editions();
    if others.iter().any(|other| other == name) {
        return Ok(());
    }
    let all = [vec![format!("{EDITION} (the default)")], others].concat().join(", ");
    Err(format!("there is no edition {name:?}; the editions are {all}"))
}

/// Brings the tree of an edition up to date, and returns its folder.
pub fn make_tree(name: &str) -> Result<PathBuf, String> {
    let source = Path::new(FOLDER).join(name);
    let files = Recipe::read(&root().join(&source))?.apply(&root())?;
    let tree = target_directory().join(&source);
    for changed in written::update(&tree, &files)? {
        eprintln!(
            "NOTICE: {} has been changed there; move the change to {}, or delete the file",
            tree.join(&changed).display(),
            source.display()
        );
    }
    Ok(tree)
}

#[cfg(test)]
mod tests;
