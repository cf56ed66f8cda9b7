//! The steps that check ARM, macOS and Windows from Linux x86-64. `checks/systems` has their
//! scripts, and `target/systems` gets their tools and builds.

pub mod arm;
pub mod macos;
pub mod terminal;
pub mod wine;

use super::programs::{expect, run};
use super::trees::files_of;
use super::{CheckRun, seed_hashes};
use checks::tools::answer;
use checks::tree::read_text;
use course::{Edition, Error, Make, Result, about, root};
use handout::build;
use staff::results::Results;
use staff::work_tree::target_directory;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

const ARM: &str = "aarch64-unknown-linux-gnu";
const MACOS: &str = "aarch64-apple-darwin";
const WINDOWS: &str = "x86_64-pc-windows-msvc";

/// All that a student's commands build.
const OF_STUDENTS: &str = "--package=lab --package=handout --package=*-tests --lib --bins";

/// The file of the reference that gets the faults of `faults.txt`, and the line that they follow.
const FILE_WITH_FAULTS: &str = "raft/src/election.rs";
const BEFORE_FAULTS: &str = "fn ask_for_votes(&self, request: &RequestVote) {";

/// Each fault, with the words that must name it in simulation and on real threads.
const FAULTS: [(&str, [&str; 2]); 4] = [
    ("panic", ["panicked at raft/src/election.rs:"; 2]),
    ("deadlock", ["`commit_fault` takes a lock that its thread already holds"; 2]),
    ("loop", ["without reaching a scheduling point", "an endless loop?"]),
    ("overflow", ["/ticker has overflowed its stack"; 2]),
];

/// Returns the runner of another system, with make's words.
type Runner<'r> = &'r dyn Fn(&str) -> Command;

pub fn lint_other_targets(check: &CheckRun) -> Result<()> {
    if !install_targets(check)? {
        return Ok(());
    }
    let mut clippy = cross_cargo(root(), &format!("clippy --quiet {OF_STUDENTS}"));
    clippy.args([ARM, MACOS, WINDOWS].map(|target| format!("--target={target}")));
    run(clippy.arg("--target-dir").arg(tools().join("lint")).args(["--", "-D", "warnings"]))
}

fn tools() -> PathBuf {
    target_directory().join("systems")
}

fn script(name: &str) -> PathBuf {
    root().join("checks/systems").join(name)
}

/// Returns whether the tools with this name are there.
fn install(check: &CheckRun, name: &str) -> Result<bool> {
    let folder = tools();
    fs::create_dir_all(&folder).map_err(about(&folder))?;
    let is_there = run(Command::new(script("install.sh")).arg(name).current_dir(folder)).is_ok();
    if !is_there {
        check.skip(&format!("what needs the tools `{name}`"), "see checks/systems/install.sh");
    }
    Ok(is_there)
}

fn install_targets(check: &CheckRun) -> Result<bool> {
    let has_micromamba = answer(Command::new("micromamba").arg("--version")).is_some();
    let mut rustup = Command::new("rustup");
    rustup.args(["target", "add", ARM, MACOS, WINDOWS]);
    Ok(!has_micromamba && answer(&mut rustup).is_some() || install(check, "rust")?)
}

/// Returns a command that works in a tree, with the Rust that has the other targets.
fn command_in(tree: &Path, program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    Make::clear(command.current_dir(tree).env("TOOLS", tools()).env("COLUMNS", "400"));
    for name in ["CARGO", "CARGO_MANIFEST_DIR", "CARGO_TARGET_DIR", "LD_LIBRARY_PATH"] {
        command.env_remove(name);
    }
    let mut path = tools().join("rust/bin:").into_os_string();
    path.push(env::var_os("PATH").unwrap_or_default());
    command.env("PATH", path);
    command
}

fn cross_cargo(tree: &Path, words: &str) -> Command {
    let mut cargo = command_in(tree, "cargo");
    cargo.args(words.split(' '));
    cargo
}

/// Copies this tree, with a change to its Rust sources. The copy keeps its earlier build.
fn copy_of_kit(name: &str, change: impl Fn(&Path, String) -> String) -> Result<PathBuf> {
    let mut files = files_of(root())?;
    for (path, bytes) in &mut files {
        if path.extension().is_some_and(|it| it == "rs") {
            *bytes = change(path, String::from_utf8_lossy(bytes).into_owned()).into_bytes();
        }
    }
    let copy = tools().join(name);
    for (path, bytes) in files_of(&copy).unwrap_or_default() {
        if files.get(&path) == Some(&bytes) {
            files.remove(&path);
        } else {
            fs::remove_file(copy.join(&path)).map_err(about(&path))?;
        }
    }
    build::write(&copy, &files)?;
    Ok(copy)
}

fn with_faults(path: &Path, source: String) -> String {
    if path != Path::new(FILE_WITH_FAULTS) {
        return source;
    }
    let call = format!("{BEFORE_FAULTS}\n        commit_fault(self);");
    source.replace(BEFORE_FAULTS, &call) + include_str!("../../systems/faults.txt")
}

fn check_faults(lab: Runner) -> Result<()> {
    for (fault, names) in FAULTS {
        for (mode, name) in ["sim", "os"].into_iter().zip(names) {
            let mut test = lab(&format!("test TEST=initial_election_2a SEED=0 MODE={mode}"));
            expect(test.env("FAULT", fault), false, name)?;
        }
    }
    Ok(())
}

/// Simulates seed 0 of these tests. Each must have the hash that Linux x86-64 has recorded.
fn check_hashes(lab: Runner, tree: &Path, edition: &Edition, tests: &[&str]) -> Result<usize> {
    let mut test = lab(&format!("test SEEDS=1 OPTIMIZED=0 JSON=seeds.json{}", edition.setting()));
    run(test.env("TEST", tests.join(" ")))?;
    let results = Results::read(read_text(&tree.join("seeds.json"))?.as_bytes())?;
    if let Some(test) = tests.iter().find(|test| results.runs(test).is_empty()) {
        return Err(Error::found(format!("{test} has not run")));
    }
    seed_hashes::compare(&results, edition.name())?;
    println!("{} tests of {} have the recorded hashes", tests.len(), edition.name());
    Ok(tests.len())
}
