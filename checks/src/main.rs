//! `checks`, the commands for the kit's maintainers. `check`, `check-all` and `sweep` check this
//! tree, and `check-course` every tree that can be handed out. `zoo` runs the graded tests on
//! correct variations of the reference and on bugs planted in it, and `selftest` on a selection of
//! these. `reached` records which situations the reference reaches in the tests.
//!
//! No handout contains this package, and no other package depends on it. `make help-all` lists the
//! targets that call it, and docs/CONTRIBUTING.md explains them.

#![forbid(unsafe_code)]

mod archives;
mod bench;
mod check;
mod check_course;
mod cli;
mod copied_build;
mod gate_sample;
mod places;
mod reached;
#[cfg(test)]
#[path = "../../staff/src/sample.rs"]
mod sample;
mod tested_part;
mod zoo;

use cli::Command;
use course::{Course, Error, Result};
use handout::capture;
use std::ffi::OsString;
use std::process::ExitCode;

fn main() -> ExitCode {
    course::run_command(run_command_line)
}

/// Returns what the command did. If a check found no problem, this begins with PASS.
fn run_command_line() -> Result<String> {
    labos::usage::lift_default_limits();
    let words: Vec<OsString> = std::env::args_os().skip(1).collect();
    if words.first().is_some_and(|word| word == "make") {
        course::restart_if_outdated().map_err(|error| error.to_string())?;
    }
    let course = Course::try_load()?;
    let arguments = cli::parse(&words, &|name| std::env::var_os(name))?;
    let concerns_whole_tree = matches!(
        arguments.command,
        Command::Bench | Command::Check | Command::CheckAll | Command::Selftest | Command::Sweep
    );
    if concerns_whole_tree && !course::edition().is_main() {
        let advice = "leave EDITION out; `make check-all` checks all editions";
        return Err(Error::usage(format!("this command concerns the whole kit: {advice}")));
    }
    let passed = match arguments.command {
        Command::Help => return Ok(cli::HELP.to_owned()),
        Command::ListChecks => return Ok(check::steps::list()),
        Command::Bench => return bench::bench(&arguments),
        Command::Check | Command::CheckAll | Command::Sweep => {
            check::check(&course, &arguments, &words)?
        }
        Command::CheckCourse => check_course::check_course(&course, &arguments)?,
        Command::Reached => reached::record_reached(&course, arguments.seeds)?,
        _ => zoo::zoo(&course, &arguments)?,
    };
    Ok(format!("PASS  {passed}"))
}
