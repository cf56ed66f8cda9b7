//! The step `editions`: each other edition builds, its reference passes, and it can be handed out.
//! The kit itself is checked only in this tree, because the editions share it.

use super::CheckRun;
use super::programs::{cargo, run};
use crate::edition::{OWN_CRATES, make_tree, other_editions};
use crate::problem::Problem;
use crate::turns;
use course::{Make, root};
use std::path::Path;
use std::process::Command;

/// The commands of make that must succeed in each edition. They share one build.
const COMMANDS: [&[&str]; 4] = [
    &["sim", "TEST=2 3 4 5 6", "SEEDS=1", "OPTIMIZED=0"],
    &["sim", "TEST=hunt-2 hunt-4 hunt-5", "SEEDS=10", "OPTIMIZED=0"],
    &["test", "TEST=2 one_partition_4b paused_move_5a lost_claim_5c", "OPTIMIZED=0"],
    &["zoo-check"],
];

/// Each of these needs another build, so they take turns.
const SAMPLED_COMMANDS: [&[&str]; 5] = [
    &["check-course", "BARE=1"],
    &["check-course", "THROUGH=2A"],
    &["check-course", "THROUGH=5B", "SEEDS=1"],
    &["zoo", "NAMES=2 5C", "SEEDS=2"],
    &["zoo-correct", "NAMES=parallel-moves", "SEEDS=1"],
];

/// What a full check runs instead of a sample.
const FULL_COMMANDS: [&[&str]; 5] = [
    &["sim", "TEST=2 4 5", "SEEDS=200"],
    &["sim", "TEST=hunt-2 hunt-4 hunt-5", "SEEDS=5000"],
    &["check-course"],
    &["zoo", "NAMES=2 4B 5", "SEEDS=2"],
    &["zoo-correct", "NAMES=parallel-moves"],
];

pub fn check_editions(check: &CheckRun) -> Result<(), Problem> {
    let further = match check.arguments.full {
        true => FULL_COMMANDS.to_vec(),
        false => turns::sample(SAMPLED_COMMANDS.to_vec(), 1, |words| words.join(" ")),
    };
    for name in other_editions() {
        check_own_code(&name, &make_tree(&name)?)?;
        for words in COMMANDS.iter().chain(&further) {
            let mut make = Command::new("make");
            Make::clear(&mut make);
            run(make.current_dir(root()).args(*words).arg(format!("EDITION={name}")))?;
        }
    }
    Ok(())
}

/// Lints the packages that only this edition has, and runs the unit tests of its own files.
fn check_own_code(name: &str, tree: &Path) -> Result<(), Problem> {
    let own = OWN_CRATES.iter().filter(|(edition, _)| *edition == name).flat_map(|it| it.1);
    let libraries: Vec<String> = own.map(|name| format!("--package={name}")).collect();
    let tests: Vec<String> = libraries.iter().map(|package| format!("{package}-tests")).collect();
    let in_tree = |words: &[&str]| {
        let mut cargo = cargo(words);
        let build = tree.join("target");
        cargo.current_dir(tree).env("CARGO_TARGET_DIR", &build).env("CARGO_BUILD_BUILD_DIR", build);
        cargo
    };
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
