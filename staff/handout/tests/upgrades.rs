//! `make upgrade` in a clone. The package `upgrade` tests the rules on small trees.

#![forbid(unsafe_code)]

mod bench;

use bench::Bench;
use handout::files::read_text;
use handout::tree::Tree;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use upgrade::Record;

fn text(bench: &Bench, path: &str) -> String {
    read_text(&bench.at(path)).expect("readable")
}

/// Makes the tree look as if it had been handed out with this file.
fn hand_out(bench: &Bench, path: &str, text: &str) {
    bench.write(path, text);
    let mut record = Record::read(&bench.at(""));
    record.hashes.insert(path.into(), sources::hash(text.as_bytes()));
    bench.write(Record::FILE, &record.to_text());
}

fn first_difference(mut one: Tree, mut other: Tree) -> Option<PathBuf> {
    for tree in [&mut one, &mut other] {
        tree.retain(|path, _| {
            !path.starts_with(".before-upgrade") && path != Path::new(Record::FILE)
        });
    }
    one.keys().chain(other.keys()).find(|path| one.get(*path) != other.get(*path)).cloned()
}

#[test]
fn a_tree_that_was_not_begun_becomes_a_fresh_one_of_its_kind() {
    let bench = Bench::with_tree("handout", &[("BARE", "1"), ("THROUGH", "2B")]);
    let fresh = bench.files();
    for path in ["tests/gone-tests/src/lib.rs", "labgob/src/lib.rs", "raft/src/steps.rs"] {
        hand_out(&bench, path, "// earlier");
    }
    for path in ["raft/src/lib.rs", "rsm/src/lib.rs"] {
        hand_out(&bench, path, &(text(&bench, path) + "// earlier"));
    }
    let said = bench.make("upgrade", &[]).expect("the tree fits");
    for name in ["raft", "rsm"] {
        assert!(said.contains(&format!("{name}: replaced with the newer skeleton")), "{said}");
    }
    assert_eq!(first_difference(bench.files(), fresh), None);
}

#[test]
fn a_handout_of_another_course_is_upgraded_only_by_force() {
    let bench = Bench::with_tree("handout", &[]);
    let fresh = bench.files();
    hand_out(&bench, "docs/our-rules.md", "ours");
    let record = Record { origin: Some("elsewhere".into()), ..Record::read(&bench.at("")) };
    bench.write(Record::FILE, &record.to_text());
    bench.refuses("upgrade", &[], "docs/our-rules.md: the newer version removes");
    bench.make("upgrade", &[("FORCE", "1")]).expect("it is forced");
    assert_eq!(text(&bench, ".before-upgrade/1/docs/our-rules.md"), "ours");
    assert_eq!(first_difference(bench.files(), fresh), None);
}

#[test]
fn an_older_tree_gets_the_optional_part_open_and_outside_plain_cargo_test() {
    for setting in [("BARE", "1"), ("THROUGH", "2B")] {
        let bench = Bench::with_tree("handout", &[setting]);
        let fresh = bench.files();
        fs::remove_dir_all(bench.at("mr")).expect("writable");
        fs::remove_file(bench.at("docs/1a-mapreduce.md")).expect("writable");
        let table = text(&bench, "tests/course.toml");
        let rows: Vec<&str> =
            table.split("[[part]]").filter(|row| !row.contains("mr-tests")).collect();
        hand_out(&bench, "tests/course.toml", &rows.join("[[part]]"));
        let record = Record { style: None, ..Record::read(&bench.at("")) };
        bench.write(Record::FILE, &record.to_text());
        let said = bench.make("upgrade", &[]).expect("the tree fits");
        assert!(said.contains("mr: added this crate"), "{said}");
        assert_eq!(first_difference(bench.files(), fresh), None);
        let manifest = text(&bench, "Cargo.toml");
        let default = manifest.lines().find(|line| line.starts_with("default-members"));
        assert!(default.is_some_and(|line| line.contains("in-order") && !line.contains("mr")));
    }
}

fn git(folder: &Path, arguments: &[&str]) -> String {
    let mut git = Command::new("git");
    git.args(["-c", "user.name=ada", "-c", "user.email=ada@example.org"]).args(arguments);
    let output = git.env("GIT_CONFIG_GLOBAL", "/dev/null").current_dir(folder).output();
    let output = output.expect("Git starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn a_release_is_a_commit_of_the_first_handout_that_a_student_can_pull() {
    const TYPES: &str = "raft/src/types.rs";
    let with_git = [("GIT", "1")];
    let bench = Bench::with_tree("handout", &with_git);
    let fixed = text(&bench, TYPES);
    hand_out(&bench, TYPES, &(fixed.clone() + "// A mistake.\n"));
    bench.write("RULES.md", "ours");
    bench.refuses("handout", &with_git, "?? RULES.md");
    git(&bench.at(""), &["add", "--all"]);
    git(&bench.at(""), &["commit", "--message", "Add our rules"]);
    git(&bench.at(""), &["clone", ".", "../student"]);
    bench.write("../student/raft/src/timing.rs", "// mine");
    git(&bench.at("../student"), &["commit", "--all", "--message", "Begin 2A"]);

    bench.refuses("handout", &[], "is not empty");
    hand_out(&bench, "labgob/src/lib.rs", "// earlier");
    bench.write("labgob/src/lib.rs", "// ours");
    git(&bench.at(""), &["commit", "--all", "--message", "Change the kit"]);
    bench.refuses("handout", &with_git, "labgob/src/lib.rs: you had changed it");
    let said = bench.make("handout", &[("GIT", "1"), ("FORCE", "1")]).expect("it is forced");
    assert!(said.contains("is a new commit in") && said.contains("no solutions"), "{said}");
    assert_eq!(git(&bench.at(""), &["status", "--porcelain"]), "");
    git(&bench.at("../student"), &["pull", "--no-rebase", "--no-edit"]);
    assert_eq!(text(&bench, &format!("../student/{TYPES}")), fixed);
    assert_eq!(text(&bench, "../student/RULES.md"), "ours");
}
