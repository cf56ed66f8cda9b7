//! The steps that only read the sources: formatting, lints and documentation.

use super::CheckRun;
use super::programs::{cargo, require_component, run};
use crate::problem::Problem;

pub fn check_formatting(_: &CheckRun) -> Result<(), Problem> {
    require_component("rustfmt", "fmt")?;
    run(&mut cargo(&["fmt", "--all", "--check"]))
}

pub fn lint_workspace(_: &CheckRun) -> Result<(), Problem> {
    lint(&["--workspace", "--all-targets", "--features=checks/simulators"])?;
    // `--all-targets` leaves out the test programs that `cargo test` leaves out.
    lint(&["--workspace", "--test=*", "--features=checks/simulators"])
}

fn lint(what: &[&str]) -> Result<(), Problem> {
    require_component("clippy", "clippy")?;
    run(cargo(&["clippy", "--quiet"]).args(what).args([
        "--",
        "-Dwarnings",
        "-Ddeprecated_in_future",
    ]))
}

pub fn check_rustdoc(_: &CheckRun) -> Result<(), Problem> {
    run(cargo(&["doc", "--quiet", "--no-deps", "--workspace"]).env("RUSTDOCFLAGS", "-D warnings"))
}
