//! A tree that the program has made.

use course::{Make, Result};
use handout::files::{files_below, write_file};
use handout::tree::{self, Tree};
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

pub struct Bench(TempDir);

impl Bench {
    pub fn empty() -> Bench {
        Bench(tempfile::tempdir().expect("writable"))
    }

    pub fn with_tree(target: &str, settings: &[(&str, &str)]) -> Bench {
        let bench = Bench::empty();
        bench.make(target, settings).expect("the tree can be made");
        bench
    }

    pub fn at(&self, path: &str) -> PathBuf {
        self.0.path().join("my raft").join(path)
    }

    /// Returns the output, or the errors. Git has no identity, and no build is copied.
    pub fn make(&self, target: &str, settings: &[(&str, &str)]) -> Result<String> {
        let mut program = Command::new(env!("CARGO_BIN_EXE_handout"));
        Make::clear(program.args(["make", target, "DIR"]).env_remove("CARGO_PKG_NAME"));
        program.args(settings.iter().map(|(name, _)| name));
        program.env("GIT_CONFIG_GLOBAL", "/dev/null").env("CARGO_TARGET_DIR", self.0.path());
        program.env("DIR", self.at("")).envs(settings.iter().copied());
        let output = program.output().expect("the program starts");
        let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
        if output.status.success() {
            Ok(text(&output.stdout))
        } else {
            Err(text(&output.stderr).into())
        }
    }

    /// Leaves out Git's index, which even `git status` may rewrite, depending on the files' times.
    /// Git's maintenance in the background also creates and removes a lock at any moment.
    pub fn files(&self) -> Tree {
        let is_unstable = |path: &Path| {
            path.ends_with(".git/index") || path.ends_with(".git/objects/maintenance.lock")
        };
        let paths = files_below(&self.at(""), Path::is_dir, is_unstable).expect("readable");
        tree::read(&self.at(""), paths).expect("readable")
    }

    pub fn write(&self, path: &str, text: &str) {
        write_file(&self.at(path), text).expect("writable");
    }

    #[track_caller]
    pub fn refuses(&self, target: &str, settings: &[(&str, &str)], why: &str) {
        let before = self.files();
        let said = self.make(target, settings).expect_err("it is refused");
        assert!(said.message.contains(why), "{said}");
        let after = self.files();
        let mut paths = before.keys().chain(after.keys());
        let changed = paths.find(|path| before.get(*path) != after.get(*path));
        assert_eq!(changed, None, "a file has changed");
    }
}
