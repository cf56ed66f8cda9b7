//! The step `editions`: each other edition builds, its reference passes, it can be handed out, and
//! it keeps what its releases promised. The kit itself is checked only in this tree.

mod stored;

use super::CheckRun;
use super::platforms::oldest_toolchain;
use super::programs::{cargo, run};
use crate::edition::{OWN_CRATES, make_tree, other_editions};
use crate::problem::Problem;
use crate::work_tree::remove;
use course::{Course, Make, root};
use std::path::Path;
use std::process::Command;

/// The commands of make that must succeed in each edition. They share one build.
const COMMANDS: [&[&str]; 2] =
    [&["sim", "TEST=hunt-2 hunt-4 hunt-5", "SEEDS=10", "OPTIMIZED=0"], &["zoo-check"]];

/// The cases of the sweep, each with its command.
const CASES: [(&str, &[&str]); 7] = [
    (
        "real-threads",
        &["test", "TEST=2 one_partition_4b paused_move_5a lost_claim_5c", "OPTIMIZED=0"],
    ),
    ("bugs", &["zoo", "NAMES=2 4B 5", "SEEDS=2"]),
    ("variations", &["zoo-correct", "NAMES=parallel-moves"]),
    ("handouts", &["check-course"]),
    ("hunts", &["sim", "TEST=hunt-2 hunt-4 hunt-5", "SEEDS=5000"]),
    ("seeds", &["sim", "TEST=2 4 5", "SEEDS=0..100"]),
    ("more-seeds", &["sim", "TEST=2 4 5", "SEEDS=100..200"]),
];

pub fn check_editions(check: &CheckRun) -> Result<(), Problem> {
    for name in other_editions() {
        let tree = make_tree(&name)?;
        check_own_code(&name, &tree)?;
        COMMANDS.iter().try_for_each(|words| run(&mut make(&name, words)))?;
        for style in ["BARE=0", "BARE=1"] {
            let folder = tree.join("target/tmp/handout");
            remove(&folder)?;
            run(&mut make(&name, &["handout", style, &format!("DIR={}", folder.display())]))?;
        }
        stored::compare_with_release(check, &name, &tree)?;
        let api = oldest_toolchain(check, &format!("the API of {name}")).map(|_| "api");
        let steps = ["run", "--quiet", "--package=staff", "--", "check", "old-programs"];
        run(cargo_in(&tree, &steps).args(api))?;
    }
    Ok(())
}

pub fn all_cases(_: &Course) -> Result<Vec<String>, Problem> {
    Ok(CASES.iter().map(|(case, _)| case.to_string()).collect())
}

pub fn check_case(check: &CheckRun) -> Result<(), Problem> {
    let (_, words) = CASES.iter().find(|(case, _)| *case == check.case).expect("a known case");
    other_editions().iter().try_for_each(|name| run(&mut make(name, words)))
}

fn make(edition: &str, words: &[&str]) -> Command {
    let mut make = Command::new("make");
    Make::clear(make.current_dir(root()).args(words).arg(format!("EDITION={edition}")));
    make
}

fn cargo_in(tree: &Path, words: &[&str]) -> Command {
    let mut cargo = cargo(words);
    let build = tree.join("target");
    cargo.current_dir(tree).env("CARGO_TARGET_DIR", &build).env("CARGO_BUILD_BUILD_DIR", build);
    cargo
}

/// Lints the packages that only this edition has, and runs the unit tests of its own files.
fn check_own_code(name: &str, tree: &Path) -> Result<(), Problem> {
    let own = OWN_CRATES.iter().filter(|(edition, _)| *edition == name).flat_map(|it| it.1);
    let libraries: Vec<String> = own.map(|name| format!("--package={name}")).collect();
    let tests: Vec<String> = libraries.iter().map(|package| format!("{package}-tests")).collect();
    let in_tree = |words: &[&str]| cargo_in(tree, words);
    run(in_tree(&["fmt", "--check"]).args(&libraries).args(&tests))?;
    let lints = ["--", "-D", "warnings"];
    run(in_tree(&["clippy", "--quiet", "--all-targets"])
        .args(&libraries)
        .args(&tests)
        .args(lints))?;
    run(in_tree(&["test", "--quiet", "--package=shardcfg"]).args(&libraries))?;
    run(&mut in_tree(&["test", "--quiet", "--package=course", "--lib", "edition::"]))?;
    run(&mut in_tree(&["test", "--quiet", "--package=explain", "--test=tables"]))
}
