//! The steps `wine-tests` and `wine-learner`. Cargo and the compiler are those for Windows too, so
//! paths have backslashes and a drive letter. The folders have blanks and Chinese characters, and
//! the sources have CRLF.

use super::terminal::{CTRL_C, Terminal};
use super::{Runner, files_of, with_faults};
use super::{check_faults, check_hashes, command_in, copy_of_kit, install, script};
use crate::check::CheckRun;
use crate::check::programs::{self, empty_folder, expect, quoted, run};
use checks::tools::answer;
use checks::tree::write_file;
use course::{Error, Result, root};
use handout::tree::Tree;
use sources::Originals;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const CLONE: &str = "实验 kit";

/// Commands after a failure, each with whether it succeeds, and with words that it prints.
const AFTER_A_PANIC: [(&str, bool, &str); 14] = [
    ("test TEST=re_election_2a", false, "cargo lab replay RECORD=target/lab/records/"),
    ("replay", false, "this is the same run"),
    ("sim-2A SEED=3", false, "cargo lab hint TEST="),
    ("log", true, "3 servers are up"),
    ("picture", true, "seed-3/picture.html"),
    (r"picture FILE=target\lab\re_election_2a\seed-3", true, "seed-3/picture.html"),
    ("events FILE=target/lab/latest/events.jsonl", false, "records a failure: panicked at"),
    (r"replay RECORD=target\lab\latest\choices.txt", false, "behaved identically"),
    ("hunt-2A N=5 OPTIMIZED=0", false, "cargo lab keep NAME="),
    ("keep NAME=nul", false, "for a device"),
    ("keep NAME=found", true, "scenarios/found.txt"),
    ("test-2A MODE=process", false, "WSL2"),
    ("cluster", false, "WSL2"),
    ("grade DIRS=class", false, "WSL2"),
];

/// Keeps Wine's own services running. If a command started them, they would hold its output open.
struct Wine;

impl Wine {
    fn start(check: &CheckRun) -> Result<Option<Wine>> {
        if !install(check, "windows")? {
            return Ok(None);
        }
        run(&mut programs::cargo(&["fetch", "--quiet"]))?;
        // An earlier check may have been killed.
        drop(Wine);
        for words in ["wineserver -p", "wine wineboot"] {
            run(in_wine(root(), words).stdout(Stdio::null()).stderr(Stdio::null()))?;
        }
        Ok(Some(Wine))
    }
}

impl Drop for Wine {
    fn drop(&mut self) {
        let _ = in_wine(root(), "wineserver -k").status();
    }
}

fn in_wine(tree: &Path, words: &str) -> Command {
    let mut command = command_in(tree, script("in-wine.sh"));
    command.args(words.split(' '));
    command
}

fn lab_in(tree: &Path, words: &str) -> Command {
    in_wine(tree, &format!("wine cargo lab {words}"))
}

fn with_crlf(source: &str) -> String {
    source.replace('\n', "\r\n")
}

pub fn run_tests(check: &CheckRun) -> Result<()> {
    let Some(_wine) = Wine::start(check)? else { return Ok(()) };
    let tree = copy_of_kit(CLONE, |path, source| with_crlf(&with_faults(path, source)))?;
    let lab = |words: &str| lab_in(&tree, words);
    run(&mut in_wine(&tree, "wine cargo test --quiet --package=labos --lib"))?;
    check_real_threads(&lab, &tree)?;
    check_faults(&lab)?;
    check_ctrl_c(&tree)?;
    for (words, succeeds, printed) in AFTER_A_PANIC {
        expect(lab(words).env("FAULT", "panic"), succeeds, printed)?;
    }
    for edition in handout::editions::all()? {
        let tests = edition.course.tests().filter(|(part, _)| !part.is_beyond());
        let names: Vec<&str> = tests.map(|(_, test)| test.name.as_str()).collect();
        check.add_passed(check_hashes(&lab, &tree, edition, &names)?);
    }
    run(lab("test OPTIMIZED=0").arg("TEST=one_partition_3a join_leave_4b grow_and_shrink_5a"))?;
    run(&mut lab("hunt 2D 3B 4B 5A --runs=8 --optimized=0"))
}

fn check_real_threads(lab: Runner, tree: &Path) -> Result<()> {
    run(lab("test KEEP=1 SEED=0").arg("TEST=2A 2B"))?;
    let mut on_linux = programs::lab(&["replay", "--record"]);
    on_linux.arg(tree.join("target/lab/rejoin_2b/run-1-seed-0/record.bin"));
    expect(&mut on_linux, true, "this is the same run").map(drop)
}

fn lab_in_terminal(tree: &Path, words: &str) -> Result<Terminal> {
    Terminal::start(tree, &format!("{} wine cargo lab {words}", quoted(&script("in-wine.sh"))))
}

fn check_ctrl_c(tree: &Path) -> Result<()> {
    let mut terminal = lab_in_terminal(tree, "test-2B")?;
    terminal.wait_for("Passed --")?;
    terminal.press(CTRL_C)?;
    terminal.wait_for("STOPPED")?;
    terminal.wait_for_end()?;
    check_no_process_is_left()
}

fn check_no_process_is_left() -> Result<()> {
    let listed = answer(&mut in_wine(root(), "wine wmic process get name"));
    let listed = listed.unwrap_or_default().replace('\0', "");
    let is_left = ["lab.exe", "part_", "cargo", "rustc"].iter().any(|it| listed.contains(it));
    if is_left || !listed.contains("wmic") {
        return Err(Error::found(format!("after Ctrl-C, the processes are:\n{listed}")));
    }
    Ok(())
}

/// Makes a tree, solves its first part under the watch, and finishes it.
pub fn follow_learner(check: &CheckRun) -> Result<()> {
    let Some(_wine) = Wine::start(check)? else { return Ok(()) };
    let clone = copy_of_kit(CLONE, |_, source| with_crlf(&source))?;
    make_tree(&clone, "handout EDITION=2026")?;
    let tree = make_tree(&clone, "learn GIT=0")?;
    expect(lab_in(&clone, "upgrade").arg(as_setting(&tree)), true, "up to date")?;
    let mut watch = lab_in_terminal(&tree, "watch")?;
    watch.wait_for("raft/src/")?;
    watch.wait_for("quit")?;
    // This would fail if it had to replace the running program.
    run(&mut in_wine(&tree, "wine cargo build --quiet"))?;
    watch.press("a")?;
    watch.wait_for("----")?;
    for (path, text) in made_on_linux("handout THROUGH=2A")? {
        if path.starts_with("raft/src") {
            write_file(&tree.join(path), with_crlf(&String::from_utf8_lossy(&text)))?;
        }
    }
    watch.wait_for("Press")?;
    watch.press("f")?;
    watch.wait_for("[1/")?;
    watch.press(CTRL_C)?;
    watch.wait_for("quit")?;
    watch.press(CTRL_C)?;
    watch.wait_for_end()?;
    check_no_process_is_left()?;
    expect(
        &mut in_wine(&tree, "wine cargo test -p raft-tests --test part_2a"),
        true,
        "many_elections_2a ... ok",
    )?;
    run(&mut lab_in(&tree, "finish-2A"))
}

/// Makes a tree under Wine. It must have the same files as on Linux.
fn make_tree(clone: &Path, words: &str) -> Result<PathBuf> {
    let tree = empty_folder("systems/my 筏")?;
    run(lab_in(clone, words).arg(as_setting(&tree)))?;
    let ours = without_facts_of_clone(files_of(&tree)?);
    let theirs = without_facts_of_clone(made_on_linux(words)?);
    match ours.keys().chain(theirs.keys()).find(|path| ours.get(*path) != theirs.get(*path)) {
        Some(path) => Err(Error::found(format!("{words}: {} differs", path.display()))),
        None => Ok(tree),
    }
}

/// The two trees come from different clones, which the comments in their records identify.
fn without_facts_of_clone(mut files: Tree) -> Tree {
    if let Some(record) = files.get_mut(Path::new(Originals::FILE)) {
        let lines = record.split_inclusive(|byte| *byte == b'\n');
        *record = lines.filter(|line| !line.starts_with(b"#")).collect::<Vec<_>>().concat();
    }
    files
}

fn as_setting(tree: &Path) -> String {
    format!("DIR=Z:{}", tree.display()).replace('/', "\\")
}

fn made_on_linux(words: &str) -> Result<Tree> {
    let tree = empty_folder("systems/made-on-linux")?;
    run(programs::lab(&[]).args(words.split(' ')).arg(format!("DIR={}", tree.display())))?;
    files_of(&tree)
}
