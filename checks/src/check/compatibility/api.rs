//! The step `api`: compares the API of this tree's libraries with the record of each release.
//!
//! The records come from rustdoc's JSON. That format is not stable, so the step uses the oldest
//! supported Rust, which does not change between releases.

mod accepted;
mod items;
mod planted;
mod promised;
mod record;
mod syntax;

use super::{RELEASES_FOLDER, crate_name, json_array, json_str, sorted_entries, unpack_releases};
use crate::check::CheckRun;
use crate::check::platforms::oldest_toolchain;
use crate::check::programs::{package_metadata, quoted, run};
use crate::problem::Problem;
use accepted::AcceptedDifferences;
use checks::tree::{about, read_text, write_file, write_script};
use course::root;
use items::ItemIndex;
use record::{ApiRecord, path_of, record_api};
use serde_json::Value;
use staff::work_tree::{remove, target_directory};
use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The packages of which no public crate names an item.
const INTERNAL_PACKAGES: [&str; 14] = [
    "checks",
    "explain",
    "handout",
    "lab",
    "plain-original",
    "plain-ours",
    "plain-rand-name",
    "raftlab",
    "restrictions",
    "staff",
    "step-rules",
    "trace-text",
    "upgrade",
    "viewer",
];

/// The name of a record, in a release's archive and in the target directory.
const RECORD_FILE: &str = "api.txt";

/// rustdoc's JSON of each crate, by the crate's name.
type RustdocCrates = BTreeMap<String, Value>;

pub fn check_api(check: &CheckRun) -> Result<(), Problem> {
    let Some(programs) = oldest_toolchain(check, "the API") else { return Ok(()) };
    let rustdoc = write_json_rustdoc_script(&programs)?;
    check.add_passed(planted::check_planted_changes(&rustdoc)?);
    let other_tree = env::var_os("API_OF").map(|folder| root().join(folder));
    let tree = other_tree.as_deref().unwrap_or(root());
    let mut packages = package_metadata(tree, "--no-deps")?;
    packages.retain(|package| !INTERNAL_PACKAGES.contains(&json_str(&package["name"])));
    let crates = generate_rustdoc_json(tree, &packages, &programs, &rustdoc)?;
    let items = ItemIndex::new(&crates);
    let present = |earlier: &ApiRecord| {
        let mut lines = record_api(&items, earlier);
        lines.extend(packages.iter().flat_map(feature_lines));
        lines
    };
    let file = target_directory().join(RECORD_FILE);
    let lines: String = present(&ApiRecord::new()).into_iter().map(|line| line + "\n").collect();
    write_file(&file, lines)?;
    println!("the record of this API is in {}", file.display());
    if other_tree.is_some() { Ok(()) } else { compare_with_releases(present) }
}

fn compare_with_releases(present: impl Fn(&ApiRecord) -> ApiRecord) -> Result<(), Problem> {
    let file = format!("{RELEASES_FOLDER}/accepted.txt");
    let mut accepted = AcceptedDifferences::parse(&read_text(&root().join(&file))?)
        .map_err(about(file.as_ref()))?;
    let mut findings = 0;
    for release in unpack_releases("api")? {
        let earlier: ApiRecord =
            read_text(&release.folder.join(RECORD_FILE))?.lines().map(Into::into).collect();
        let present = present(&earlier);
        let promised = promised::promised_lines(&earlier);
        let lost = promised.difference(&present);
        for line in lost.filter(|line| !accepted.mark_if_covered(&release.name, line)) {
            findings += 1;
            println!("lost: {} {line}", release.name);
            let added = present.difference(&earlier).filter(|new| path_of(new) == path_of(line));
            added.take(3).for_each(|new| println!("    added: {new}"));
        }
        println!("{}: {} lines compared", release.name, promised.len());
    }
    if findings > 0 {
        let advice = format!("restore them, or give a reason in {file} (docs/api.md)");
        return Err(Problem::Found(format!("the API has lost {findings} line(s): {advice}")));
    }
    let unused = accepted.unused().map(|line| format!("{file}: `{line}` is not lost: remove it"));
    Problem::of(&unused.collect::<Vec<_>>())
}

/// Returns a line for each feature of a package, and for each one that is on by default.
fn feature_lines(package: &Value) -> Vec<String> {
    let (name, features) = (crate_name(&package["name"]), &package["features"]);
    let all = features.as_object().into_iter().flat_map(|features| features.keys());
    let default = json_array(&features["default"]).iter().map(json_str);
    let all = all.map(|feature| format!("{name} feature {feature}"));
    all.chain(default.map(|feature| format!("{name} default feature {feature}"))).collect()
}

/// Writes a script that starts rustdoc with JSON as its output. If Cargo itself had
/// `RUSTC_BOOTSTRAP` in its environment, it could not reuse the build of the step `oldest-rust`.
fn write_json_rustdoc_script(programs: &Path) -> Result<PathBuf, String> {
    let script = target_directory().join("json-rustdoc");
    let rustdoc = quoted(&programs.join("rustdoc"));
    // Without private items, the JSON lacks the methods of a type that has no public path.
    let options =
        "-Zunstable-options --output-format=json --document-private-items --cap-lints=allow";
    let text = format!("#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec {rustdoc} {options} \"$@\"\n");
    write_script(&script, &text)?;
    Ok(script)
}

fn generate_rustdoc_json(
    tree: &Path,
    packages: &[Value],
    programs: &Path,
    rustdoc: &Path,
) -> Result<RustdocCrates, Problem> {
    // Cargo cannot tell two trees of the same version apart, so each needs its own build.
    let build =
        if tree == root() { target_directory() } else { tree.join("target") }.join("oldest");
    remove(&build.join("doc"))?;
    let mut cargo = Command::new(programs.join("cargo"));
    cargo.args(["doc", "--quiet", "--no-deps", "--lib"]).current_dir(tree);
    cargo.args(packages.iter().map(|package| format!("--package={}", json_str(&package["id"]))));
    cargo.env("RUSTC", programs.join("rustc")).env("RUSTDOC", rustdoc);
    run(cargo.env("CARGO_TARGET_DIR", &build).env_remove("RUSTDOCFLAGS"))?;
    Ok(read_crates(&build.join("doc"))?)
}

fn read_crates(folder: &Path) -> Result<RustdocCrates, String> {
    let read_crate = |file: &PathBuf| {
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        Ok((name, serde_json::from_str(&read_text(file)?).map_err(about(file))?))
    };
    sorted_entries(folder)?.iter().map(read_crate).collect()
}
