//! `make learn`, run as a program on the real workspace.

#![forbid(unsafe_code)]

mod bench;

use bench::Bench;
use course::Solutions;
use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::Path;
use std::process::Command;

fn git(folder: &Path, arguments: &[&str]) -> String {
    let output = Command::new("git").args(arguments).current_dir(folder).output();
    String::from_utf8_lossy(&output.expect("Git starts").stdout).into_owned()
}

#[test]
fn a_learners_tree_is_under_git_and_hides_its_solutions() {
    let bench = Bench::with_tree("learn", &[]);
    assert!(bench.at(".git/HEAD").exists());
    assert_eq!(git(&bench.at(""), &["ls-files", Solutions::FILE, "Makefile"]), "Makefile\n");
    assert_eq!(git(&bench.at(""), &["status", "--porcelain"]), "");
    let files = bench.files();
    let solutions = Solutions::decode(&files[Path::new(Solutions::FILE)]).expect("a whole file");
    let line = "self.election_deadline = now + timeout;";
    let mut pieces = solutions.answers.iter().flat_map(|answer| &answer.pieces);
    assert!(pieces.any(|piece| piece.code.contains(line)));
    assert!(!files.values().any(|text| String::from_utf8_lossy(text).contains(line)));
    bench.refuses("learn", &[], "is not empty");
    bench.refuses("upgrade", &[("EDITION", "2026")], "upgrade it with EDITION=2023");
    bench.write("Cargo.toml", "[workspace.package]\nversion = '2999.1.0'\n");
    bench.refuses("upgrade", &[], "newer than this clone");
}

#[test]
fn a_learner_needs_no_git() {
    let programs = tempfile::tempdir().expect("writable");
    symlink("/usr/bin/false", programs.path().join("git")).expect("writable");
    let path = format!("{}:{}", programs.path().display(), std::env::var("PATH").expect("a path"));
    let bench = Bench::with_tree("learn", &[("PATH", &path)]);
    assert!(bench.at(Solutions::FILE).exists() && !bench.at(".git").exists());
}

#[test]
fn an_empty_repository_is_filled_in_place() {
    let bench = Bench::empty();
    fs::create_dir(bench.at("")).expect("writable");
    git(&bench.at(""), &["init"]);
    let folder = || fs::metadata(bench.at("")).expect("it exists").ino();
    let before = folder();
    let interrupted = bench.at(".tree.unfinished-2000000000");
    fs::create_dir(&interrupted).expect("writable");
    bench.make("learn", &[]).expect("the tree can be made");
    assert!(!interrupted.exists());
    assert_eq!(folder(), before, "a shell in the folder would be left behind");
    assert_eq!(git(&bench.at(""), &["log", "--format=%s"]), "The labs, as handed out\n");

    fs::remove_file(bench.at(Solutions::FILE)).expect("it exists");
    let report = bench.make("upgrade", &[]).expect("the tree can be upgraded");
    assert!(bench.at(Solutions::FILE).exists() && !report.contains("git rm"), "{report}");

    // An older tree does not ignore the file.
    fs::remove_file(bench.at(Solutions::FILE)).expect("it exists");
    fs::write(bench.at(".gitignore"), "/target\n").expect("writable");
    bench.write(".ignore", "/notes\n");
    let report = bench.make("upgrade", &[]).expect("the tree can be upgraded");
    assert!(report.contains("git rm --cached --force --ignore-unmatch .solutions"), "{report}");
    assert_eq!(fs::read_to_string(bench.at(".ignore")).expect("it stays"), "/notes\n");
}

#[test]
fn no_repository_is_started_inside_another() {
    let bench = Bench::empty();
    git(bench.at("").parent().expect("the bench is a folder"), &["init"]);
    bench.make("learn", &[]).expect("the tree can be made");
    assert!(bench.at("Makefile").exists() && !bench.at(".git").exists());
}
