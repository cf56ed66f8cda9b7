//! Starts the runner with scripts (`tests/fake`) in place of cargo and the test binaries.

use crate::fixed_tests::with_fixed_tests;
use course::{RELEASE, TestRequest};
use serde_json::Value;
use signal_hook::consts::SIGINT;
use signal_hook::flag::register_conditional_default;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::{Arc, LazyLock, Once};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The earlier releases whose archives in `tests/stored` contain the same kinds of files.
pub const COMMITS: [&str; 2] = ["69c7067", "3bc8241"];

/// The course and the guide, with empty crates. The runner reads the students' crates in
/// each command, which takes most of its time if they contain the reference.
static SMALL_TREE: LazyLock<PathBuf> =
    LazyLock::new(|| small_tree(Bench::new("small-tree").directory));

/// A bench uses the tree in this folder, if it has one.
pub const OWN_TREE: &str = "tree";

pub fn small_tree(tree: PathBuf) -> PathBuf {
    for folder in ["kit/course", "staff", "tests"] {
        fs::create_dir_all(tree.join(folder)).expect("writable");
    }
    for path in ["docs", "editions", "tests/reached.toml"] {
        symlink(course::root().join(path), tree.join(path)).expect("writable");
    }
    let table = fs::read_to_string(course::root().join("tests/course.toml")).expect("readable");
    fs::write(tree.join("tests/course.toml"), with_fixed_tests(&table)).expect("writable");
    for name in course::student_crates() {
        for folder in [format!("{name}/src"), format!("tests/{name}-tests")] {
            fs::create_dir_all(tree.join(folder)).expect("writable");
        }
        fs::write(tree.join(name).join("src/lib.rs"), "").expect("writable");
    }
    tree
}

/// A separate target directory for the runner and the fakes.
pub struct Bench {
    pub directory: PathBuf,
    /// Whether the runner works in this tree instead of the [`SMALL_TREE`].
    pub has_reference: bool,
}

impl Bench {
    pub fn new(name: &str) -> Bench {
        let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&directory);
        fs::create_dir_all(&directory).expect("Cargo's directory for tests is writable");
        Bench { directory, has_reference: false }
    }

    /// Returns the command for the runner, with these arguments and these settings for the fakes.
    pub fn lab(&self, arguments: &[&str], settings: &[(&str, &str)]) -> Command {
        self.program(env!("CARGO_BIN_EXE_lab"), arguments, settings)
    }

    /// Returns the command for a program that starts the runner.
    pub fn program(&self, program: &str, arguments: &[&str], settings: &[(&str, &str)]) -> Command {
        stop_ignoring_signals();
        let mut command = Command::new(program);
        command.args(arguments).current_dir(&self.directory);
        command.env("CARGO", course::root().join("kit/lab/tests/fake/cargo"));
        command.env("FAKE_TARGET", &self.directory).env("FAKE_KIT", RELEASE);
        let own_tree = Some(self.file(OWN_TREE)).filter(|tree| tree.join("kit").exists());
        let shared_tree = if self.has_reference { course::root() } else { &SMALL_TREE };
        command.env("CARGO_MANIFEST_DIR", own_tree.as_deref().unwrap_or(shared_tree));
        // `cargo test` sets this variable too, but the runner must not build itself again.
        command.env_remove("CARGO_PKG_NAME");
        // Wide enough for every line. Other tests check how lines are wrapped.
        command.env("COLUMNS", "500").env_remove("LINES");
        command.env("LC_ALL", "C");
        TestRequest::default().apply_to(&mut command);
        command.envs(settings.iter().copied());
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    pub fn run(&self, arguments: &[&str], settings: &[(&str, &str)]) -> Ran {
        let output = self.lab(arguments, settings).output().expect("the runner starts");
        Ran::from(output)
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.directory.join(name)
    }

    /// Unpacks a file or folder of an earlier release, such as `69c7067/kept-run`.
    pub fn stored(&self, path: &str) -> PathBuf {
        let (commit, _) = path.split_once('/').expect("the path begins with a commit");
        let archive = course::root().join(format!("kit/lab/tests/stored/{commit}.tar.gz"));
        let mut tar = Command::new("tar");
        tar.arg("-xzf").arg(archive).arg(path).current_dir(&self.directory);
        assert!(tar.status().expect("tar runs").success(), "{path} is not stored");
        self.file(path)
    }

    pub fn json(&self, name: &str) -> Value {
        let text = fs::read_to_string(self.file(name)).expect("the results were written");
        serde_json::from_str(&text).expect("the results are JSON")
    }
}

/// A shell's background job ignores SIGINT. A child inherits that, but not a handler.
fn stop_ignoring_signals() {
    static HANDLED: Once = Once::new();
    HANDLED.call_once(|| {
        register_conditional_default(SIGINT, Arc::new(true.into())).expect("SIGINT can be handled");
    });
}

/// Returns the names in a folder, except the files that store progress.
pub fn names_in(directory: &Path) -> Vec<String> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let names = entries.map(|entry| entry.file_name().to_string_lossy().into_owned());
    let mut names: Vec<String> = names.filter(|name| !name.starts_with("progress")).collect();
    names.sort();
    names
}

/// The exit code and the output of the runner.
#[derive(Default)]
pub struct Ran {
    pub code: Option<i32>,
    pub stdout: String,
    pub stderr: String,
}

impl From<Output> for Ran {
    fn from(output: Output) -> Ran {
        Ran {
            code: output.status.code(),
            stdout: String::from_utf8(output.stdout).expect("the runner prints text"),
            stderr: String::from_utf8(output.stderr).expect("the runner prints text"),
        }
    }
}

impl Ran {
    #[track_caller]
    pub fn says(&self, words: &str) -> &Ran {
        assert!(self.stdout.contains(words), "{words:?} is not in\n{}{}", self.stdout, self.stderr);
        self
    }

    #[track_caller]
    pub fn exits(&self, code: i32) -> &Ran {
        assert_eq!(self.code, Some(code), "\n{}{}", self.stdout, self.stderr);
        self
    }
}

/// Waits until something is true, but for at most 10 seconds. Returns whether it is.
pub fn await_that(is_true: impl Fn() -> bool) -> bool {
    let began = Instant::now();
    while !is_true() && began.elapsed() < Duration::from_secs(10) {
        sleep(Duration::from_millis(10));
    }
    is_true()
}

/// Waits for a file that a fake writes, and reads it.
pub fn await_file(path: &Path) -> String {
    let read = || fs::read_to_string(path).unwrap_or_default();
    assert!(await_that(|| read().ends_with('\n')), "{} did not appear", path.display());
    read().trim().to_owned()
}

/// Waits until a process has ended. It may still have to be reaped.
pub fn await_gone(id: &str) {
    let is_gone = || {
        // A minimal Linux has no `ps`, and macOS has no /proc.
        if cfg!(target_os = "linux") {
            let state = fs::read_to_string(format!("/proc/{id}/stat")).unwrap_or_default();
            return state.is_empty() || state.contains(") Z ");
        }
        let output = Command::new("ps").args(["-o", "stat=", "-p", id]).output().expect("ps runs");
        let state = String::from_utf8_lossy(&output.stdout).trim().to_owned();
        state.is_empty() || state.starts_with('Z')
    };
    assert!(await_that(is_gone), "process {id} is still running");
}

pub fn signal(child: &Child, name: &str) {
    let status = Command::new("sh").args(["-c", &format!("kill {name} {}", child.id())]).status();
    assert!(status.expect("kill runs").success());
}
