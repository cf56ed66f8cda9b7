//! `make learn`, run as a program on the real workspace.

#![forbid(unsafe_code)]

mod bench;

use bench::Bench;
use course::Solutions;
use std::os::unix::fs::symlink;
use std::path::Path;

#[test]
fn a_learners_tree_is_under_git_and_hides_its_solutions() {
    let bench = Bench::with_tree("learn", &[]);
    assert!(bench.at(".git/HEAD").exists());
    let files = bench.files();
    let solutions = Solutions::decode(&files[Path::new(Solutions::FILE)]).expect("a whole file");
    let line = "self.election_deadline = now + timeout;";
    assert!(solutions.answers[0].pieces.iter().any(|piece| piece.code.contains(line)));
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
