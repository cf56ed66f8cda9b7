//! The steps that only read the sources: formatting, lints and documentation.

use super::Check;
use super::programs::{cargo, needs, run};
use crate::problem::Problem;
use staff::tools::answer;
use std::process::Command;

/// The other targets for which labrt must compile.
const OTHER_TARGETS: [&str; 2] = ["aarch64-apple-darwin", "x86_64-pc-windows-msvc"];

pub fn format(_: &Check) -> Result<(), Problem> {
    needs("rustfmt", "fmt")?;
    run(&mut cargo(&["fmt", "--all", "--check"]))
}

pub fn clippy(_: &Check) -> Result<(), Problem> {
    // `--all-targets` leaves out the test programs that `cargo test` leaves out.
    lint(&["--workspace", "--all-targets", "--test=*", "--features=staff/simulators"])
}

fn lint(what: &[&str]) -> Result<(), Problem> {
    needs("clippy", "clippy")?;
    run(cargo(&["clippy", "--quiet"]).args(what).args(["--", "-D", "warnings"]))
}

pub fn rustdoc(_: &Check) -> Result<(), Problem> {
    run(cargo(&["doc", "--quiet", "--no-deps", "--workspace"]).env("RUSTDOCFLAGS", "-D warnings"))
}

pub fn other_targets(check: &Check) -> Result<(), Problem> {
    for target in OTHER_TARGETS {
        match answer(Command::new("rustup").args(["target", "add", target])) {
            Some(_) => lint(&["--package", "labrt", "--target", target])?,
            None => check.skip(target, "rustup cannot add this target here"),
        }
    }
    Ok(())
}
