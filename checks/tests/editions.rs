//! The handouts of all editions have the same kit, and nothing of another edition.

#![forbid(unsafe_code)]

use checks::links::dead_links;
use checks::tree::{Source, assert_tidy, sources_in};
use course::{Edition, Make, root};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;

#[test]
fn each_handout_is_its_edition_on_the_same_kit() {
    let editions = Edition::all(root()).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let mut kit: BTreeMap<PathBuf, BTreeSet<String>> = BTreeMap::new();
    for edition in &editions {
        for is_bare in [false, true] {
            let tree = folder.path().join(format!("{}-{is_bare}", edition.name()));
            let mut make = Command::new("make");
            Make::clear(make.arg("handout").current_dir(root()));
            make.env("DIR", &tree).env("EDITION", edition.name()).env("BARE", is_bare.to_string());
            assert!(make.status().unwrap().success());
            assert_tidy(dead_links(&tree));
            check_table(edition, &tree, is_bare);
            let sources = sources_in(&tree);
            check_packages(edition, &editions, &sources);
            check_lints(edition, &sources);
            check_order_of_book(edition, &tree);
            assert_tidy(sources.iter().flat_map(|it| wrong_commands(edition, it)).collect());
            for source in sources.into_iter().filter(|source| source.path.starts_with("kit")) {
                kit.entry(source.path).or_default().insert(source.text);
            }
        }
    }
    kit.retain(|_, versions| versions.len() > 1);
    assert_eq!(Vec::from_iter(kit.keys()), [Path::new("kit/real-cluster/Cargo.toml")]);
}

/// The handout has one table, in which only programs and functions have other names. A bare one
/// has no steps.
fn check_table(edition: &Edition, tree: &Path, is_bare: bool) {
    let [written] = &Edition::all(tree).unwrap()[..] else { panic!("several editions") };
    assert_eq!(format!("{:?}", written.outline), format!("{:?}", edition.outline));
    let mut expected = edition.course.clone();
    for part in expected.parts.iter_mut().filter(|part| edition.shares(part)) {
        part.binary = edition.names.translate(&part.binary);
        part.tests.iter_mut().for_each(|test| test.function = test.name.clone());
    }
    if is_bare {
        expected.parts.iter_mut().flat_map(|part| &mut part.step_rows).for_each(Vec::clear);
    }
    assert_eq!(format!("{:?}", written.course), format!("{expected:?}"));
}

/// The book lists each part once, in the order of the course. A part on request comes later.
/// The introduction to Raft directly precedes leader election.
fn check_order_of_book(edition: &Edition, tree: &Path) {
    let summary = std::fs::read_to_string(tree.join("docs/SUMMARY.md")).unwrap();
    let parts = edition.course.parts.iter().filter(|part| !part.is_beyond());
    let (optional, usual): (Vec<_>, Vec<_>) = parts.partition(|part| part.on_request);
    for folder in ["", "zh/"] {
        let place = |part: &&course::Part| {
            let link = format!("]({folder}{}-", part.name.to_lowercase());
            assert_eq!(summary.matches(&link).count(), 1, "{link} in\n{summary}");
            summary.find(&link)
        };
        assert!(usual.iter().map(place).is_sorted(), "{summary}");
        let mut from_raft =
            summary.lines().skip_while(|it| !it.contains(&format!("({folder}raft.md")));
        assert!(from_raft.nth(1).unwrap().ends_with("-leader-election.md)"), "{summary}");
        let reading = summary.find(&format!("]({folder}debugging-by-seed.md)"));
        assert!(optional.iter().all(|part| place(part) > reading), "{summary}");
    }
}

fn check_packages(edition: &Edition, editions: &[Edition], sources: &[Source]) {
    let own = edition.outline.package_folders();
    for folder in editions.iter().flat_map(|other| other.outline.package_folders()) {
        let is_there = sources.iter().any(|source| source.path.starts_with(&folder));
        assert_eq!(is_there, own.contains(&folder), "{folder} in {}", edition.name());
    }
    let graded = sources.iter().filter(|source| source.path.starts_with("tests"));
    let graded: usize = graded.map(|source| source.text.matches("#[test]\n").count()).sum();
    assert_eq!(graded, edition.course.tests().count());
}

/// A student gets warnings only about the student's own crates.
fn check_lints(edition: &Edition, sources: &[Source]) {
    for source in sources.iter().filter(|source| source.path.ends_with("Cargo.toml")) {
        let manifest: serde_json::Value = toml::from_str(&source.text).unwrap();
        let Some(name) = manifest["package"]["name"].as_str() else { continue };
        let is_students = edition.outline.crate_names().any(|own| own == name);
        assert_eq!(manifest["lints"]["rust"]["warnings"] == "allow", !is_students, "{name}");
    }
}

/// Finds the commands in pages and help that select nothing.
fn wrong_commands(edition: &Edition, source: &Source) -> Vec<String> {
    let text = match source.path.to_string_lossy() {
        path if path.ends_with("cli/pages.txt") => {
            edition.render(&path, &source.text).unwrap().text
        }
        path if path.starts_with("docs") || path == "README.md" => source.text.clone(),
        _ => return Vec::new(),
    };
    let selects = |name: &str| !edition.course.parts_named(name).is_empty();
    let is_wrong = |word: &&str| match word.split_once(['-', '=']) {
        Some(("TEST", test)) => test.contains('_') && edition.course.test(test).is_none(),
        Some((_, part)) if !part.starts_with(char::is_numeric) => false,
        Some(("beyond" | "hunt", _)) => !selects(word),
        Some(("finish" | "sim" | "tasks" | "test" | "watch", part)) => !selects(part),
        _ => false,
    };
    let words = text.split(|next: char| !next.is_ascii_alphanumeric() && !"-_=".contains(next));
    words
        .filter(is_wrong)
        .map(|word| source.finding(1, format!("{word} selects nothing")))
        .collect()
}
