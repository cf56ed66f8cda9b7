//! The step `api`: compares the API of this tree's libraries with the record of each release.
//!
//! The records come from rustdoc's JSON. That format is not stable, so the step uses the oldest
//! supported Rust, which does not change between releases.

mod accepted;
mod items;
mod planted;
mod record;
mod syntax;

use super::{FOLDER, crate_name, entries, list, releases, text};
use crate::check::Check;
use crate::check::platforms::oldest_programs;
use crate::check::programs::{package_metadata, run};
use crate::problem::Problem;
use crate::work_tree::{remove, target_directory};
use accepted::Accepted;
use course::root;
use items::Items;
use record::{Record, path_of, record};
use serde_json::Value;
use staff::tree::{about, read_text, write_file, write_script};
use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The packages whose libraries only serve their own programs and tests.
const LEFT_OUT: [&str; 5] = ["lab", "plain-original", "plain-ours", "raftlab", "staff"];

/// The name of a record, in a release's archive and in the target directory.
const RECORD: &str = "api.txt";

/// rustdoc's JSON of each crate, by the crate's name.
type Crates = BTreeMap<String, Value>;

pub fn api(check: &Check) -> Result<(), Problem> {
    let Some(programs) = oldest_programs(check, "the API") else { return Ok(()) };
    let rustdoc = json_rustdoc(&programs)?;
    check.count(planted::check(&rustdoc)?);
    let other_tree = env::var_os("API_OF").map(|folder| root().join(folder));
    let tree = other_tree.as_deref().unwrap_or(root());
    let mut packages = package_metadata(tree, "--no-deps")?;
    packages.retain(|package| !LEFT_OUT.contains(&text(&package["name"])));
    let crates = document(tree, &packages, &programs, &rustdoc)?;
    let items = Items::new(&crates);
    let present = |earlier: &Record| {
        let mut lines = record(&items, earlier);
        lines.extend(packages.iter().flat_map(features));
        lines
    };
    let file = target_directory().join(RECORD);
    let lines: String = present(&Record::new()).into_iter().map(|line| line + "\n").collect();
    write_file(&file, lines)?;
    println!("the record of this API is in {}", file.display());
    if other_tree.is_some() { Ok(()) } else { compare(present) }
}

fn compare(present: impl Fn(&Record) -> Record) -> Result<(), Problem> {
    let file = format!("{FOLDER}/accepted.txt");
    let mut accepted =
        Accepted::parse(&read_text(&root().join(&file))?).map_err(about(file.as_ref()))?;
    let mut findings = 0;
    for release in releases()? {
        let earlier: Record =
            read_text(&release.files.join(RECORD))?.lines().map(Into::into).collect();
        let present = present(&earlier);
        let lost = earlier.difference(&present);
        for line in lost.filter(|line| !accepted.covers(&release.name, line)) {
            findings += 1;
            println!("lost: {} {line}", release.name);
            let added = present.difference(&earlier).filter(|new| path_of(new) == path_of(line));
            added.take(3).for_each(|new| println!("    added: {new}"));
        }
        println!("{}: {} lines compared", release.name, earlier.len());
    }
    if findings > 0 {
        let advice = format!("restore them, or give a reason in {file} (docs/api.md)");
        return Err(Problem::Found(format!("the API has lost {findings} line(s): {advice}")));
    }
    let unused = accepted.unused().map(|line| format!("{file}: `{line}` is not lost: remove it"));
    Problem::of(&unused.collect::<Vec<_>>())
}

/// Returns a line for each feature of a package, and for each one that is on by default.
fn features(package: &Value) -> Vec<String> {
    let (name, features) = (crate_name(&package["name"]), &package["features"]);
    let all = features.as_object().into_iter().flat_map(|features| features.keys());
    let default = list(&features["default"]).iter().map(text);
    let all = all.map(|feature| format!("{name} feature {feature}"));
    all.chain(default.map(|feature| format!("{name} default feature {feature}"))).collect()
}

/// Writes a script that starts rustdoc with JSON as its output. If Cargo itself had
/// `RUSTC_BOOTSTRAP` in its environment, it could not reuse the build of the step `oldest-rust`.
fn json_rustdoc(programs: &Path) -> Result<PathBuf, String> {
    let script = target_directory().join("json-rustdoc");
    let rustdoc = programs.join("rustdoc").display().to_string().replace('\'', r"'\''");
    // Without private items, the JSON lacks the methods of a type that has no public path.
    let options =
        "-Zunstable-options --output-format=json --document-private-items --cap-lints=allow";
    let text = format!("#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec '{rustdoc}' {options} \"$@\"\n");
    write_script(&script, &text)?;
    Ok(script)
}

fn document(
    tree: &Path,
    packages: &[Value],
    programs: &Path,
    rustdoc: &Path,
) -> Result<Crates, Problem> {
    // Cargo cannot tell two trees of the same version apart, so each needs its own build.
    let build =
        if tree == root() { target_directory() } else { tree.join("target") }.join("oldest");
    remove(&build.join("doc"))?;
    let mut cargo = Command::new(programs.join("cargo"));
    cargo.args(["doc", "--quiet", "--no-deps", "--lib"]).current_dir(tree);
    cargo.args(packages.iter().map(|package| format!("--package={}", text(&package["id"]))));
    cargo.env("RUSTC", programs.join("rustc")).env("RUSTDOC", rustdoc);
    run(cargo.env("CARGO_TARGET_DIR", &build).env_remove("RUSTDOCFLAGS"))?;
    Ok(read_crates(&build.join("doc"))?)
}

fn read_crates(folder: &Path) -> Result<Crates, String> {
    let read_crate = |file: &PathBuf| {
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        Ok((name, serde_json::from_str(&read_text(file)?).map_err(about(file))?))
    };
    entries(folder)?.iter().map(read_crate).collect()
}
