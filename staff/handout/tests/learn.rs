//! `make learn` and `make upgrade`, run as a program on the real workspace.

#![forbid(unsafe_code)]

use course::{Make, Solutions};
use handout::files::{files_below, read_text, write_file};
use handout::tree::{self, Tree};
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

struct Bench(TempDir);

impl Bench {
    fn with_tree(target: &str, settings: &[(&str, &str)]) -> Bench {
        let bench = Bench(tempfile::tempdir().expect("writable"));
        bench.make(target, settings).expect("the tree can be made");
        bench
    }

    fn at(&self, path: &str) -> PathBuf {
        self.0.path().join("my raft").join(path)
    }

    /// Returns the output, or the errors. Git has no identity, and no build is copied.
    fn make(&self, target: &str, settings: &[(&str, &str)]) -> Result<String, String> {
        let mut program = Command::new(env!("CARGO_BIN_EXE_handout"));
        Make::clear(program.args(["make", target, "DIR"]).env_remove("CARGO_PKG_NAME"));
        program.env("GIT_CONFIG_GLOBAL", "/dev/null").env("CARGO_TARGET_DIR", self.0.path());
        program.env("DIR", self.at("")).envs(settings.iter().copied());
        let output = program.output().expect("the program starts");
        let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
        if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
    }

    fn files(&self) -> Tree {
        let paths = files_below(&self.at(""), Path::is_dir, |_| false).expect("readable");
        tree::read(&self.at(""), paths).expect("readable")
    }

    fn text(&self, path: &str) -> String {
        read_text(&self.at(path)).expect("readable")
    }

    fn write(&self, path: &str, text: &str) {
        write_file(&self.at(path), text).expect("writable");
    }

    #[track_caller]
    fn refuses(&self, target: &str, settings: &[(&str, &str)], why: &str) {
        let before = self.files();
        let said = self.make(target, settings).expect_err("it is refused");
        assert!(said.contains(why), "{said}");
        assert!(self.files() == before, "a file has changed");
    }
}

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

#[test]
fn an_upgrade_loses_nothing_even_if_it_is_interrupted() {
    let bench = Bench::with_tree("handout", &[("BARE", "1")]);
    let fresh = bench.files();
    // An earlier version has one more package, and another text in a file.
    let mut earlier = fresh.clone();
    for path in ["tests/gone-tests/src/lib.rs", "labgob/src/lib.rs"] {
        bench.write(path, "earlier");
        earlier.insert(path.into(), b"earlier".into());
    }
    restrictions::record_originals(&mut earlier);
    let record = "tests/originals.txt";
    let earlier_record = String::from_utf8_lossy(&earlier[Path::new(record)]);
    bench.write(record, &earlier_record);
    let kept = ["raft/src/lib.rs", "scenarios/a.txt", "target/lab/progress.json", "docs/mine.md"];
    let replaced = ["Makefile", "tests/raft-tests/src/lib.rs"];
    kept.iter().chain(&replaced).for_each(|path| bench.write(path, "mine"));

    let said = bench.make("upgrade", &[]).expect("the tree fits");
    assert!(said.contains("you had changed Makefile") && !said.contains("labgob"), "{said}");
    // This is the state if the upgrade stops before its last files.
    bench.write(record, &earlier_record);
    bench.write(replaced[1], "mine");
    bench.make("upgrade", &[]).expect("it can run again");

    for path in replaced {
        assert_eq!(bench.text(&format!(".before-upgrade/1/{path}")), "mine");
    }
    let mut expected = fresh;
    expected.extend(kept.map(|path| (path.into(), b"mine".into())));
    let mut files = bench.files();
    for tree in [&mut expected, &mut files] {
        tree.retain(|path, _| {
            !path.starts_with(".before-upgrade") && !path.ends_with("Cargo.lock")
        });
    }
    assert_eq!(files.keys().find(|path| files.get(*path) != expected.get(*path)), None);
    assert_eq!(files.len(), expected.len());
    assert!(!bench.at("tests/gone-tests").exists() && !bench.at(Solutions::FILE).exists());

    bench.write("labgob/src/lib.rs", "mine");
    fs::rename(bench.at("labgob"), bench.at("elsewhere")).expect("writable");
    symlink("elsewhere", bench.at("labgob")).expect("writable");
    bench.refuses("upgrade", &[], "labgob is a link");
}
