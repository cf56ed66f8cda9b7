//! A small tree, and a newer handout for it.

use course::{Error, Exit, RELEASE, Result};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;
use upgrade::{Handout, Record, Style, Tree};

pub const RAFT: &str = "raft/src/lib.rs";
pub const RSM: &str = "rsm/src/lib.rs";
pub const STEPS: &str = "raft/src/steps.rs";
pub const PART_2A: &str = "raft/src/steps/part_2a.rs";
pub const PART_2B: &str = "raft/src/steps/part_2b.rs";
pub const PAGE: &str = "docs/raft.md";
pub const TABLE: &str = "tests/course.toml";

const FILES: [(&str, &str); 11] = [
    (PAGE, "one\ntwo\nthree\nfour\nfive\n"),
    (TABLE, "[[part]]\nname = '2A'\n[[part.test]]\nname = 'first_2a'\npoints = 40\n"),
    ("Makefile", "all:\n"),
    ("kit/source.rs", "// one\n// two\n// three\n"),
    ("raft/Cargo.toml", "[package]\nname = 'raft'\nedition = '2024'\n"),
    (RAFT, "pub fn term() -> u8 { todo!(\"2A: count\") }\n#[cfg(test)]\nmod steps;\n"),
    (STEPS, "mod part_2a;\nmod part_2b;\n"),
    (PART_2A, "// one\n// two\n// three\n"),
    (PART_2B, "// one\n"),
    (
        "rsm/Cargo.toml",
        "[package]\nname = 'rsm'\nedition = '2024'\n[dependencies]\nraft.workspace = true\n",
    ),
    (RSM, "pub fn submit() { todo!(\"3R: submit\") }\n"),
];

pub struct Folder(pub PathBuf);

impl Folder {
    fn new(root: PathBuf) -> Folder {
        let folder = Folder(root);
        for (path, text) in FILES {
            folder.write(path, text);
        }
        let manifest = format!(
            "[workspace]\nresolver = '3'\nmembers = ['raft', 'rsm']\n\
             default-members = ['raft', 'tests/*']\n\n\
             [workspace.package]\nversion = '{RELEASE}.0'\n\n\
             [workspace.dependencies]\nraft = {{ path = 'raft' }}\n"
        );
        folder.write("Cargo.toml", &manifest);
        folder
    }

    pub fn has(&self, path: &str) -> bool {
        self.0.join(path).exists()
    }

    pub fn text(&self, path: &str) -> String {
        fs::read_to_string(self.0.join(path)).expect(path)
    }

    pub fn write(&self, path: &str, text: &str) {
        let file = self.0.join(path);
        fs::create_dir_all(file.with_file_name("")).expect("writable");
        fs::write(file, text).expect("writable");
    }

    pub fn append(&self, path: &str, text: &str) {
        self.write(path, &(self.text(path) + text));
    }

    #[track_caller]
    pub fn replace(&self, path: &str, from: &str, to: &str) {
        assert!(self.text(path).contains(from), "{path} lacks {from}");
        self.write(path, &self.text(path).replace(from, to));
    }

    pub fn remove(&self, path: &str) {
        fs::remove_file(self.0.join(path)).expect("writable");
    }

    pub fn files(&self) -> Tree {
        let mut files = Tree::new();
        let mut folders = vec![self.0.clone()];
        while let Some(folder) = folders.pop() {
            for entry in fs::read_dir(folder).expect("readable") {
                let file = entry.expect("readable").path();
                if file.is_file() {
                    let path = file.strip_prefix(&self.0).expect("it is inside").to_owned();
                    files.insert(path, fs::read(file).expect("readable"));
                } else if !file.ends_with(".git") {
                    folders.push(file);
                }
            }
        }
        files
    }

    /// Records the present files as the originals.
    pub fn record(&self, change: impl FnOnce(&mut Record)) {
        let mut files = self.files();
        files.remove(Path::new(Record::FILE));
        files.remove(Path::new(course::GIVEN_PARTS_FILE));
        let hashes = Record::of_clone(&self.0, Style::Guided, &files).hashes;
        let origin = Some("ours".into());
        let mut record =
            Record { style: Some(Style::Guided), origin, commit_time: Some(7), hashes };
        change(&mut record);
        self.write(Record::FILE, &record.to_text());
    }

    /// Writes a record as 2026.6 did.
    pub fn record_without_crates(&self) {
        self.record(|record| {
            record.hashes.retain(|path, _| !path.starts_with("raft") && !path.starts_with("rsm"));
            *record = Record { hashes: record.hashes.clone(), ..Record::default() };
        });
    }

    pub fn commit_as_handed_out(&self) {
        self.git("raftlab@localhost", &["init"]);
        self.git("raftlab@localhost", &["add", "--all"]);
        self.git("raftlab@localhost", &["commit", "--message", "The labs, as handed out"]);
    }

    pub fn git(&self, email: &str, arguments: &[&str]) {
        let mut git = Command::new("git");
        git.env_clear().env("PATH", std::env::var_os("PATH").expect("a path"));
        git.args(["-c", "user.name=someone", "-c", &format!("user.email={email}")]);
        let output = git.args(arguments).current_dir(&self.0).output().expect("Git is installed");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
}

pub struct Bench {
    pub tree: Folder,
    pub handout: Folder,
    pub parent: TempDir,
}

impl Bench {
    /// Both folders have the same files and records, and no Git.
    pub fn new() -> Bench {
        let parent = tempfile::tempdir().expect("writable");
        let tree = Folder::new(parent.path().join("my raft"));
        let handout = Folder::new(parent.path().join("newer"));
        tree.record(|_| {});
        Bench { tree, handout, parent }
    }

    /// Takes the handout's present files for its originals, and upgrades the tree.
    pub fn try_upgrade(&self, is_forced: bool) -> Result<String> {
        self.handout.record(|_| {});
        upgrade::upgrade(&self.tree.0, is_forced, |_| Handout::read(&self.handout.0))
    }

    /// Returns the report, which must contain these texts.
    #[track_caller]
    pub fn upgrade(&self, expected: &[&str]) -> String {
        let report = self.try_upgrade(false).expect("the tree can be upgraded");
        for text in expected {
            assert!(report.contains(text), "the report lacks {text:?}:\n{report}");
        }
        self.assert_no_scratch();
        report
    }

    #[track_caller]
    pub fn refuses(&self, expected: &[&str]) {
        let before = self.tree.files();
        let result = self.try_upgrade(false);
        let Err(Error { exit: Exit::Usage, message: why }) = result else {
            panic!("it is not refused: {result:?}")
        };
        for text in expected {
            assert!(why.contains(text), "the refusal lacks {text:?}:\n{why}");
        }
        assert!(self.tree.files() == before, "a file has changed");
        self.assert_no_scratch();
    }

    #[track_caller]
    pub fn assert_upgraded(&self, path: &str) {
        assert_eq!(self.tree.text(path), self.handout.text(path), "{path}");
    }

    fn assert_no_scratch(&self) {
        assert!(!self.parent.path().join(".my raft.upgrade").exists());
        assert!(!self.tree.has(".before-upgrade/unfinished"));
    }
}
