//! The step `editions`: each other edition builds, its reference passes, and it can be handed out.
//! The kit itself is checked only in this tree, because the editions share it.

use super::CheckRun;
use super::programs::{cargo, run};
use crate::edition::{OWN_CRATES, make_tree, other_editions};
use crate::problem::Problem;
use course::{Make, root};
use std::path::Path;
use std::process::Command;

/// The commands of make that must succeed in each edition.
const COMMANDS: [&[&str]; 5] = [
    &["sim", "TEST=2 3 4 5 6", "SEEDS=3", "OPTIMIZED=1"],
    &["sim", "TEST=hunt-2 hunt-4 hunt-5", "SEEDS=200", "OPTIMIZED=1"],
    &["test", "TEST=2 one_partition_4b snapshot_rpc_4c paused_move_5a late_requests_5c"],
    &["check-course", "BARE=1"],
    &["zoo-check"],
];

pub fn check_editions(check: &CheckRun) -> Result<(), Problem> {
    for name in other_editions() {
        check_own_code(&name, &make_tree(&name)?)?;
        let handouts: &[&str] = match check.arguments.full {
            true => &["check-course"],
            false => &["check-course", "THROUGH=2B"],
        };
        for words in COMMANDS.into_iter().chain([handouts]) {
            let mut make = Command::new("make");
            Make::clear(&mut make);
            run(make.current_dir(root()).args(words).arg(format!("EDITION={name}")))?;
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
