//! The CPU time of commands that have nothing to build, and the time until they catch a bug.

use crate::places;
use course::{Course, Result};
use staff::work_tree::WorkTree;
use staff::zoo::patch::{Kind, Zoo};
use std::process::Stdio;
use wait4::Wait4;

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

pub(super) fn measure(course: &Course) -> Result<()> {
    let zoo = Zoo::read(course)?;
    let planter = places::planter(course)?;
    let mut logarithms = 0.0;
    for name in BUGS {
        let bug = zoo.find(Kind::Bug, name).ok_or_else(|| format!("the zoo lacks {name}"))?;
        let tree = planter.make(&planter.tree(&zoo.stack(bug, None))?)?;
        logarithms += cpu_seconds(&tree, SEARCH)?.ln();
    }
    row(&format!("{SEARCH}, geometric mean"), (logarithms / BUGS.len() as f64).exp());
    let tree = planter.make(&planter.tree(&[])?)?;
    for command in ["list", "next", "test TEST=basic_agree_2b MODE=sim SEED=0"] {
        row(command, cpu_seconds(&tree, command)?);
    }
    Ok(())
}

fn row(command: &str, seconds: f64) {
    println!("make {command:<47} {seconds:>10.2} CPU s");
}

/// Runs make twice, and measures the second time, because the first one builds.
fn cpu_seconds(tree: &WorkTree, arguments: &str) -> Result<f64> {
    let mut make = tree.command("make");
    make.args(arguments.split(' ')).stdout(Stdio::null()).stderr(Stdio::null());
    make.status()?;
    let used = make.spawn()?.wait4()?.rusage;
    Ok((used.utime + used.stime).as_secs_f64())
}
