//! The steps that only read the sources: formatting, lints and documentation.

use super::CheckRun;
use super::programs::{cargo, require_component, run};
use course::Result;

pub fn check_formatting(_: &CheckRun) -> Result<()> {
    require_component("rustfmt", "fmt")?;
    run(&mut cargo(&["fmt", "--all", "--check"]))
}

pub fn lint_workspace(_: &CheckRun) -> Result<()> {
    lint(&["--workspace", "--all-targets", "--features=checks/simulators"])?;
    // `--all-targets` leaves out the test programs that `cargo test` leaves out.
    lint(&["--workspace", "--test=*", "--features=checks/simulators"])
}

fn lint(what: &[&str]) -> Result<()> {
    require_component("clippy", "clippy")?;
    run(cargo(&["clippy", "--quiet"]).args(what).args([
        "--",
        "-Dwarnings",
        "-Ddeprecated_in_future",
    ]))
}

pub fn check_rustdoc(_: &CheckRun) -> Result<()> {
    run(cargo(&["doc", "--quiet", "--no-deps", "--workspace"]).env("RUSTDOCFLAGS", "-D warnings"))
}
