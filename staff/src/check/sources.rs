//! The steps that only read the sources: formatting, lints and documentation.

use super::Check;
use super::programs::{cargo, needs, run};
use crate::problem::Problem;

pub fn format(_: &Check) -> Result<(), Problem> {
    needs("rustfmt", "fmt")?;
    run(&mut cargo(&["fmt", "--all", "--check"]))
}

pub fn clippy(_: &Check) -> Result<(), Problem> {
    // `--all-targets` leaves out the test programs that `cargo test` leaves out.
    lint(&["--workspace", "--all-targets", "--test=*", "--features=staff/simulators"])
}

pub fn lint(what: &[&str]) -> Result<(), Problem> {
    needs("clippy", "clippy")?;
    run(cargo(&["clippy", "--quiet"]).args(what).args(["--", "-D", "warnings"]))
}

pub fn rustdoc(_: &Check) -> Result<(), Problem> {
    run(cargo(&["doc", "--quiet", "--no-deps", "--workspace"]).env("RUSTDOCFLAGS", "-D warnings"))
}
