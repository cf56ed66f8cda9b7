//! The step `upgrade`: an earlier release makes a handout, a student changes it, and this tree
//! upgrades it. The releases come from Git's history.

use super::CheckRun;
use super::programs::{empty_folder, expect, run};
use crate::problem::Problem;
use crate::work_tree::{WorkTree, target_directory};
use course::{Make, root};
use handout::tree;
use staff::tree::{files_below, read_text, write_file};
use std::path::Path;
use std::process::Command;

/// Commits, each with an edition.
const RELEASES: [(&str, &str); 5] = [
    ("786efc8", "2023"),
    ("b2e19dd", "2023"),
    ("b2e19dd", "2026"),
    ("e1ff83c", "2023"),
    ("e1ff83c", "2026"),
];

/// The files that the student changes, each with the folder in which the change must be afterwards.
const CHANGED: [(&str, &str); 4] = [
    ("raft/src/lib.rs", ""),
    ("notes.md", ""),
    ("docs/raft.md", ".before-upgrade/1"),
    ("labrpc/src/lib.rs", ".before-upgrade/1"),
];
const CHANGE: &str = "// The student's own line.\n";

pub fn upgrade_handouts(_: &CheckRun) -> Result<(), Problem> {
    let release = empty_folder("tmp/upgrade/release")?;
    run(Command::new("git").args(["clone", "--quiet"]).arg(root()).arg(&release))?;
    for (commit, edition) in RELEASES {
        run(Command::new("git").args(["checkout", "--quiet", commit]).current_dir(&release))?;
        upgrade_handout(&release, edition).map_err(|problem| problem.at(commit))?;
    }
    Ok(())
}

fn upgrade_handout(release: &Path, edition: &str) -> Result<(), Problem> {
    let handout = empty_folder("tmp/upgrade/handout")?;
    let make = |tree: &Path, words: &[&str]| {
        let mut make = Command::new("make");
        Make::clear(make.current_dir(tree).args(words).arg(format!("EDITION={edition}")));
        make.arg(format!("DIR={}", handout.display()));
        make
    };
    run(make(release, &["handout", "THROUGH=2A"]).env_remove("CARGO_TARGET_DIR"))?;
    for file in CHANGED.map(|(path, _)| handout.join(path)) {
        write_file(&file, read_text(&file).unwrap_or_default() + CHANGE)?;
    }
    expect(&mut make(root(), &["upgrade"]), true, "you had changed labrpc/src/lib.rs")?;
    expect(&mut make(root(), &["upgrade"]), true, "is up to date")?;
    for (path, place) in CHANGED {
        if !read_text(&handout.join(place).join(path))?.ends_with(CHANGE) {
            return Err(Problem::Found(format!("the change of {path} is lost")));
        }
    }
    let work_tree = WorkTree::in_folder(&target_directory().join("course"))?;
    work_tree.replace(&tree::read(&handout, files_below(&handout, Path::is_dir, |_| false)?)?)?;
    expect(work_tree.command("make").args(["sim-2A", "SEEDS=1"]), true, "PASS")?;
    expect(work_tree.command("make").arg("finish-2B"), false, "next  2B, step 1 of")?;
    expect(work_tree.command("make").arg("solution"), false, "contains no solutions").map(drop)
}
