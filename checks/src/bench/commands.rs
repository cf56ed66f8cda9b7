//! How long students wait: for a first build, for a command that has nothing to build, and until a
//! bug is caught. The commands run in a clean clone of the last commit.

use crate::check::programs::{empty_folder, run};
use checks::tree::root;
use course::{Make, Result, about};
use staff::zoo::firing::COUNTER_SOURCE;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;
use std::{fs, io};
use wait4::{ResUse, Wait4};

/// Classic mistakes from all four parts of Raft.
const BUGS: [&str; 12] = [
    "votes-twice",
    "stale-vote-counted",
    "elected-by-a-minority",
    "truncates-always",
    "votes-by-length",
    "old-terms-counted",
    "vote-not-saved",
    "term-not-saved",
    "entries-not-saved",
    "old-snapshot-installed",
    "snapshot-not-saved",
    "snapshot-index-off-by-one",
];

const SEARCH: &str = "sim-2 FIRST=1 REPORTS=0";

/// Its time includes the shrinking and the report.
const HUNT: &str = "hunt-2D SEED=0 OPTIMIZED=1";

const SMALL_AND_LARGE: [&str; 8] = [
    "list",
    "next",
    "test TEST=basic_agree_2b MODE=sim SEED=0",
    "sim-2 SEEDS=20",
    "test-3A MODE=sim SEED=0 ADVICE=0",
    "test-3A MODE=sim SEED=0 ADVICE=0 OPTIMIZED=0",
    "replay TEST=reliable_churn_2c SEED=0",
    "picture TEST=reliable_churn_2c SEED=0",
];

/// How make's errors must end. A command that breaks down would otherwise seem to be fast.
const PASSES: Option<&str> = None;
const FAILS: Option<&str> = Some("Error 1");

pub(super) fn measure() -> Result<()> {
    println!("{:<64}{:>8}{:>8}", "", "wall s", "CPU s");
    let folder = empty_folder("bench-of-commands")?;
    let [tree, buggy] = ["clone", "buggy"].map(|name| folder.join(name));
    for clone in [&tree, &buggy] {
        run(Command::new("git").args(["clone", "--quiet"]).arg(root()).arg(clone))?;
    }
    row("the first verdict", seconds(&tree, "test-2A", PASSES)?);
    plant(&buggy, BUGS[0])?;
    row("the first diagnosis", seconds(&buggy, "test-2A", FAILS)?);
    row("a new workspace", seconds(&tree, "learn DIR=../workspace", PASSES)?);
    let workspace = folder.join("workspace");
    row("its first step", seconds(&workspace, "next", PASSES)?);
    let optimized = "sim-2A OPTIMIZED=1 SEEDS=1 REPORTS=0";
    row("its optimized build", seconds(&workspace, optimized, FAILS)?);
    for command in SMALL_AND_LARGE {
        row(&format!("make {command}"), seconds_when_built(&tree, command, PASSES)?);
    }
    for (command, bugs) in [(SEARCH, &BUGS[..]), (HUNT, &BUGS[BUGS.len() - 3..])] {
        let mut means = [1.0; 2];
        for bug in bugs {
            plant(&tree, bug)?;
            let times = seconds_when_built(&tree, command, FAILS)?;
            means = [0, 1].map(|it| means[it] * times[it].powf(1.0 / bugs.len() as f64));
        }
        row(&format!("make {command}, geometric mean"), means);
    }
    Ok(())
}

/// Replaces the bug that a clone has.
fn plant(tree: &Path, bug: &str) -> Result<()> {
    let patch = format!("staff/zoo/bugs/{bug}.patch");
    for words in [["checkout", "raft"], ["apply", &patch]] {
        run(Command::new("git").current_dir(tree).args(words))?;
    }
    let library = tree.join("raft/src/lib.rs");
    let text = fs::read_to_string(&library).map_err(about(&library))?;
    let text = format!("{text}mod planted {{\n{COUNTER_SOURCE}}}\n");
    fs::write(&library, text).map_err(about(&library))
}

fn row(what: &str, [wall, cpu]: [f64; 2]) {
    println!("{what:<64}{wall:>8.2}{cpu:>8.2}");
}

fn seconds_when_built(tree: &Path, arguments: &str, ending: Option<&str>) -> Result<[f64; 2]> {
    seconds(tree, arguments, ending)?;
    seconds(tree, arguments, ending)
}

/// Returns the wall time and the CPU time of make.
fn seconds(tree: &Path, arguments: &str, ending: Option<&str>) -> Result<[f64; 2]> {
    let mut make = Command::new("make");
    Make::clear(&mut make);
    make.current_dir(tree).args(arguments.split(' ')).env("LC_ALL", "C");
    for name in ["CARGO_TARGET_DIR", "DISPLAY", "WAYLAND_DISPLAY"] {
        make.env_remove(name);
    }
    let began = Instant::now();
    let mut make = make.stdout(Stdio::null()).stderr(Stdio::piped()).spawn()?;
    let errors = io::read_to_string(make.stderr.take().expect("it is piped"))?;
    let ResUse { status, rusage } = make.wait4()?;
    if !ending.map_or(status.success(), |ending| errors.trim_end().ends_with(ending)) {
        return Err(format!("`make {arguments}` has an unexpected result:\n{errors}").into());
    }
    Ok([began.elapsed(), rusage.utime + rusage.stime].map(|time| time.as_secs_f64()))
}
