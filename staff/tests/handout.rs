//! `staff handout`, run as a program on the real workspace: the tree it makes, and its errors.

#![forbid(unsafe_code)]

use std::fs;
use std::path::Path;
use std::process::{Command, Output};
use tempfile::TempDir;

/// A directory for one test.
struct Bench(TempDir);

impl Bench {
    fn new() -> Bench {
        Bench(tempfile::tempdir().expect("writable"))
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn staff(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().expect("cannot run staff")
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut staff = Command::new(env!("CARGO_BIN_EXE_staff"));
        staff.arg("handout").args(arguments).current_dir(self.path());
        staff
    }

    fn names(&self) -> Vec<String> {
        let entries = fs::read_dir(self.path()).expect("readable").flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    /// Asserts that nothing was made, and returns the error message.
    #[track_caller]
    fn refuses(&self, output: &Output, code: i32, left: &[&str]) -> String {
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert_eq!(output.status.code(), Some(code), "{said}");
        assert_eq!(self.names(), left, "{said}");
        said
    }
}

fn git(directory: &Path, arguments: &[&str]) -> String {
    let mut git = Command::new("git");
    // If a hook runs the tests, these variables name this tree's repository.
    git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    let output = git.args(arguments).current_dir(directory).output().expect("cannot run git");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("git's output is not UTF-8")
}

#[test]
fn a_tree_is_made_and_is_a_repository_if_asked_for() {
    let bench = Bench::new();
    // A hook of Git that runs the program sets this variable. It names another repository.
    let made = bench.command(&["my-raft", "--git"]).env("GIT_DIR", "/dev/null/x").output();
    let made = made.expect("cannot run staff");
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let said = String::from_utf8_lossy(&made.stdout);
    assert!(said.starts_with("my-raft: nothing filled in, "), "{said}");
    let tree = bench.path().join("my-raft");
    assert_eq!(git(&tree, &["log", "--format=%s"]), "The labs, as handed out\n");
    assert_eq!(git(&tree, &["status", "--short"]), "");
    let election = fs::read_to_string(tree.join("raft/src/election.rs")).expect("readable");
    assert!(election.contains("\"2A: "), "{election}");
    let help = Command::new("make").arg("help").current_dir(&tree).output().expect("make runs");
    let help = String::from_utf8_lossy(&help.stdout);
    assert!(help.contains("make next") && !help.contains("make handout"), "{help}");
    assert!(!tree.join("kit/lab/tests").exists(), "the stored files of earlier releases stay here");
    assert!(!tree.join("checks").exists(), "the checks contain solutions");
    assert!(fs::read_to_string(tree.join(".ignore")).expect("readable").contains("\n/kit/\n"));
    assert_eq!(git(&tree, &["ls-files", "kit/lab/Cargo.toml"]), "kit/lab/Cargo.toml\n");
    assert_eq!(bench.names(), ["my-raft"]);
}

#[test]
fn an_empty_directory_will_do_and_a_part_is_filled_in() {
    let bench = Bench::new();
    fs::create_dir(bench.path().join("my-raft")).expect("writable");
    let made = bench.staff(&["my-raft", "--through", "2a"]);
    let said = String::from_utf8_lossy(&made.stdout);
    assert!(said.starts_with("my-raft: filled in through 2A, "), "{said}");
    let election = bench.path().join("my-raft/raft/src/election.rs");
    assert!(!fs::read_to_string(election).expect("readable").contains("todo!"));
}

#[test]
fn what_cannot_be_done_is_told_and_changes_nothing() {
    let bench = Bench::new();
    let at = |path: &str| bench.path().join(path);
    for folder in ["empty", "taken"] {
        fs::create_dir(at(folder)).expect("writable");
    }
    for file in ["file", "taken/work.rs"] {
        fs::write(at(file), "mine").expect("writable");
    }
    std::os::unix::fs::symlink("empty", at("link")).expect("writable");
    let inside = course::root().join("raft/my-raft");
    let inside = inside.to_str().expect("the path of this tree is text");
    let parts = "there is no part \"2E\"; the parts are 2A, 2B, 2C, 2D, 3R, 3A, 3B, 4A, 4B, 5A, 1A";
    for (arguments, expected) in [
        (&[][..], "make handout DIR=../my-raft"),
        (&["my-raft", "--through", "2E"], parts),
        (&["my-raft", "again"], "unexpected argument \"again\""),
        (&["my-raft/.."], "name a new directory"),
        (&[inside], "is inside this tree"),
        (&["taken"], "taken is not empty, and nothing was written"),
        (&["file"], "cannot read file: "),
        (&["link"], "link is a link"),
    ] {
        let names = ["empty", "file", "link", "taken"];
        let said = bench.refuses(&bench.staff(arguments), 64, &names);
        assert!(said.contains(expected), "{said}");
    }
    assert_eq!(fs::read_to_string(at("taken/work.rs")).expect("readable"), "mine");
    assert!(!Path::new(inside).exists());
}

#[test]
fn nothing_half_made_is_left_behind() {
    let bench = Bench::new();
    let made = bench.command(&["my-raft"]).env("CARGO", "/no/such/cargo").output();
    let said = bench.refuses(&made.expect("cannot run staff"), 4, &[]);
    assert!(said.contains("/no/such/cargo cannot be started"), "{said}");
}
