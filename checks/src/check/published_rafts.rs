//! The check `published-rafts`, which tests Raft libraries that we did not write. The tests must
//! accept raft-rs, and must name the known bug of raftbare.
//!
//! The adapter in `checks/published-rafts` replaces the crate `raft` in a copy of this tree.

use super::CheckRun;
use super::programs::{require_component, run};
use super::trees::{edit, files_of};
use crate::places;
use course::{CauseId, Error, Result, root};
use handout::tree::Tree;
use staff::results::{Results, has_passed};
use staff::work_tree::WorkTree;
use std::path::Path;

const ADAPTER: &str = "checks/published-rafts";
const SEEDS: u32 = 20;

/// Together, these hunts play 1,000 scenarios.
const HUNTS: &str = "hunt-2A hunt-2B hunt-2C hunt-2D";
const SCENARIOS_PER_HUNT: u32 = 250;

/// raftbare compares only the last index before it votes. In this test, an old leader comes back
/// with a long log of an earlier term.
const TEST_OF_BUG: &str = "rejoin_2b";
const BROKEN_INVARIANT: CauseId = CauseId::VoteUpToDate;

/// With the tests' profile, the build scripts of raft-rs are compiled only once.
const CLIPPY: &str = "clippy --quiet --no-deps --profile=optimized -- -Dwarnings";

pub fn check_library(check: &CheckRun) -> Result<()> {
    match check.case {
        "raft-rs" => accept_raft_rs(check, &linted_tree()?),
        "raftbare" => name_bug_of_raftbare(check, &linted_tree()?),
        _ => Err(Error::usage("missing case; name raft-rs or raftbare")),
    }
}

fn accept_raft_rs(check: &CheckRun, work_tree: &WorkTree) -> Result<()> {
    for (tests, seeds) in [("2", SEEDS), (HUNTS, SCENARIOS_PER_HUNT)] {
        let results = simulate(check, work_tree, tests, seeds)?;
        if results.ended != "passed" {
            return Err(Error::found(format!("raft-rs does not pass {tests} (see above)")));
        }
        check.add_passed(results.all().count());
    }
    Ok(())
}

fn name_bug_of_raftbare(check: &CheckRun, work_tree: &WorkTree) -> Result<()> {
    let results = simulate(check, work_tree, TEST_OF_BUG, SEEDS)?;
    let failures = results.runs(TEST_OF_BUG).iter().filter(|run| !has_passed(run));
    let causes: Vec<_> = failures.map(|run| run.failure_cause()).collect();
    if !causes.is_empty() && causes.iter().all(|cause| cause.is(BROKEN_INVARIANT)) {
        return Ok(());
    }
    let ids: Vec<_> = causes.iter().map(|cause| &cause.id).collect();
    Err(Error::found(format!(
        "raftbare must fail {TEST_OF_BUG}, and only by \"{}\", but its failures are {ids:?}",
        BROKEN_INVARIANT.claim()
    )))
}

/// The optimized build is worth compiling, because it runs raft-rs about ten times as fast.
fn simulate(check: &CheckRun, work_tree: &WorkTree, tests: &str, seeds: u32) -> Result<Results> {
    let seeds = format!("SEEDS={seeds}");
    let arguments = ["sim", &seeds, "RULES=required", "OPTIMIZED=1", "EDITION=2023"];
    let library = [("PUBLISHED_RAFT", check.case.into())];
    let (results, output) = work_tree.run_make_tests(&arguments, &[tests.to_owned()], &library)?;
    println!("{output}");
    Ok(results)
}

/// The checks `format` and `clippy` do not see the adapter, because it is outside the workspace.
fn linted_tree() -> Result<WorkTree> {
    require_component("rustfmt", "fmt")?;
    require_component("clippy", "clippy")?;
    let work_tree = places::for_clone()?;
    work_tree.replace(&files_with_adapter()?)?;
    for arguments in ["fmt --check", CLIPPY] {
        let mut cargo = work_tree.command(course::cargo().get_program());
        // `--package raft` would be ambiguous, because raft-rs has the same name.
        run(cargo.current_dir(work_tree.tree.join("raft")).args(arguments.split(' ')))?;
    }
    Ok(work_tree)
}

fn files_with_adapter() -> Result<Tree> {
    let mut files = files_of(root())?;
    files.retain(|path, _| !path.starts_with("raft"));
    for (path, text) in files_of(&root().join(ADAPTER))? {
        files.insert(Path::new("raft").join(path), text);
    }
    // This name also matches raft-rs, which the optimized build would otherwise not optimize.
    edit(&mut files, "Cargo.toml", "\nraft = { incr", "\nraft = { opt-level = 1, incr")?;
    Ok(files)
}
