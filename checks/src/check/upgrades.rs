//! The step `upgrade`: an earlier release makes a handout, a student changes it, and this tree
//! upgrades it. The releases come from Git's history.

use super::CheckRun;
use super::programs::{empty_folder, expect, run};
use crate::places;
use checks::tree::{files_below, read_text, write_file};
use course::{Course, Error, Make, Result, root};
use handout::tree::{self, Tree};
use staff::work_tree::target_directory;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Commits, each with an edition.
const RELEASES: [(&str, &str); 13] = [
    ("786efc8", "2023"),
    ("b2e19dd", "2023"),
    ("b2e19dd", "2026"),
    ("e1ff83c", "2023"),
    ("e1ff83c", "2026"),
    ("eb60174", "2023"),
    ("eb60174", "2026"),
    ("39d43d2", "2023"),
    ("39d43d2", "2026"),
    ("eeaa706", "2023"),
    ("eeaa706", "2026"),
    ("46cd361", "2023"),
    ("46cd361", "2026"),
];

/// The files that the student changes, each with the folder that has the change if the kit has
/// replaced the file.
const CHANGED: [(&str, &str); 4] = [
    ("raft/src/lib.rs", ""),
    ("notes.md", ""),
    ("kit/course/src/lib.rs", ".before-upgrade/1"),
    ("tests/course.toml", ".before-upgrade/1"),
];

pub fn all_releases(_: &Course) -> Result<Vec<String>> {
    Ok(RELEASES.iter().map(|(commit, edition)| format!("{commit}-{edition}")).collect())
}

pub fn upgrade_handouts(check: &CheckRun) -> Result<()> {
    let release = empty_folder("tmp/upgrade/release")?;
    run(Command::new("git").args(["clone", "--quiet"]).arg(root()).arg(&release))?;
    let (commit, edition) = check.case.split_once('-').expect("a case of `all_releases`");
    run(Command::new("git").args(["checkout", "--quiet", commit]).current_dir(&release))?;
    upgrade_from_clone(&release, edition)?;
    upgrade_from_handout(&release, edition)
}

/// Returns a command for make in one tree, about another one.
fn make(place: &Path, words: &[&str], edition: &str, directory: &Path) -> Command {
    let mut make = Command::new("make");
    Make::clear(make.current_dir(place).args(words).arg(format!("EDITION={edition}")));
    make.arg(format!("DIR={}", directory.display()));
    if place != root() {
        make.env_remove("CARGO_TARGET_DIR");
    }
    make
}

fn hand_out(place: &Path, name: &str, edition: &str, words: &[&str]) -> Result<PathBuf> {
    let handout = empty_folder(&format!("tmp/upgrade/{name}"))?;
    run(make(place, &["handout"], edition, &handout).args(words))?;
    // A course makes all its handouts in one clone, which a handout knows by the hash of its path.
    let origin = |clone: &Path| sources::hash(clone.to_string_lossy().as_bytes());
    let record = handout.join(sources::Originals::FILE);
    if let Ok(text) = read_text(&record) {
        write_file(&record, text.replace(&origin(place), &origin(root())))?;
    }
    Ok(handout)
}

fn own_line(path: &str) -> String {
    let comment = if path.ends_with(".rs") { "//" } else { "#" };
    format!("{comment} The student's own line.\n")
}

fn edit(tree: &Path, path: &str) -> Result<()> {
    let file = tree.join(path);
    write_file(&file, read_text(&file).unwrap_or_default() + &own_line(path))
}

fn read(folder: &Path) -> Result<Tree> {
    tree::read(folder, files_below(folder, Path::is_dir, |_| false)?)
}

/// A student has begun Raft in a handout with a given part, and has changed files of the kit.
fn upgrade_from_clone(release: &Path, edition: &str) -> Result<()> {
    let handout = hand_out(release, "handout", edition, &["THROUGH=2A"])?;
    let source = |tree: &Path| read_text(&tree.join("kit/course/src/lib.rs"));
    let expected = match source(release)? == source(root())? {
        true => "kit/course/src/lib.rs: only you have changed it",
        false => "kit/course/src/lib.rs: you had changed it",
    };
    for (path, _) in CHANGED {
        edit(&handout, path)?;
    }
    let upgrade = || make(root(), &["upgrade"], edition, &handout);
    let report = expect(&mut upgrade(), true, expected)?;
    if expect(&mut upgrade(), true, "version")?.contains("is now at") {
        return Err(Error::found("a second upgrade has changed the tree"));
    }
    for (path, place) in CHANGED {
        let is_kept = report.contains(&format!("{path}: only you have changed it"));
        let place = if is_kept { "" } else { place };
        if !read_text(&handout.join(place).join(path))?.contains(&own_line(path)) {
            return Err(Error::found(format!("the change of {path} is lost")));
        }
    }
    let work_tree = places::for_handout()?;
    work_tree.replace(&read(&handout)?)?;
    expect(work_tree.command("make").args(["sim-2A", "SEEDS=1"]), true, "PASS")?;
    expect(work_tree.command("make").arg("finish-2B"), false, "next  2B, step 1 of")?;
    expect(work_tree.command("make").arg("solution"), false, "contains no solutions").map(drop)
}

/// A class has handouts without Git, in which nothing was begun. The newer handout must recognize
/// each skeleton, and replace it with its own.
fn upgrade_from_handout(release: &Path, edition: &str) -> Result<()> {
    for style in ["BARE=0", "BARE=1"] {
        let older = hand_out(release, "older", edition, &[style])?;
        let newer = hand_out(root(), "newer", edition, &[style])?;
        let mut expected = read(&newer)?;
        // This file belongs to the tree's owner, so an upgrade leaves it as it is.
        expected.extend(read(&older)?.remove_entry(Path::new(".gitignore")));
        let mut upgrade = make(&newer, &["upgrade"], edition, &older);
        upgrade.env("CARGO_TARGET_DIR", target_directory().join("tmp/upgrade/build"));
        let said = expect(&mut upgrade, true, "is now at version")?;
        if said.contains("stays old") {
            return Err(Error::found(format!("with {style}, something stays old:\n{said}")));
        }
        let found = read(&older)?;
        let is_alike = |path: &PathBuf| {
            let hash = |tree: &Tree| tree.get(path).map(|text| sources::hash(text));
            hash(&found) == hash(&expected)
        };
        if let Some(path) = expected.keys().find(|path| !is_alike(path)) {
            let path = path.display();
            return Err(Error::found(format!("with {style}, {path} is not the newer one")));
        }
    }
    Ok(())
}
