//! The program behind `make grade`, `make appeal` and `make exercise`. With flags, it also makes
//! handouts.

#![forbid(unsafe_code)]

use course::{CargoArtifact, Course, Result};
use staff::cli::{self, Command};
use staff::{exercise, grade};
use std::env;
use std::ffi::OsString;
use std::process::{self, ExitCode, Stdio};

fn main() -> ExitCode {
    course::run_command(run_command_line)
}

/// Returns what the command did.
fn run_command_line() -> Result<String> {
    labos::usage::lift_default_limits();
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    if words.first().is_some_and(|word| word == "make") {
        course::restart_if_outdated().map_err(|error| error.to_string())?;
    }
    let course = Course::try_load()?;
    match cli::parse(&words, &|name| env::var_os(name))? {
        Command::Help => Ok(cli::HELP.to_owned()),
        Command::Handout(order) => handout::make(&course, &order),
        Command::Exercise(arguments) => exercise::exercise(&course, &arguments),
        Command::Grade(arguments) => grade::grade(&course, &arguments),
        Command::Appeal(arguments) => grade::appeal::appeal(&course, &arguments),
        Command::OfChecks => Err(hand_over_to_checks(&words).into()),
    }
}

/// Builds `checks`, and replaces this process with it. Returns only if that fails.
fn hand_over_to_checks(words: &[OsString]) -> String {
    // Cargo needs the tree's configuration, and the words need the current directory.
    let mut build = course::cargo();
    build.args(["build", "--package=checks", "--message-format=json-render-diagnostics"]);
    let output = match build.current_dir(course::root()).stderr(Stdio::inherit()).output() {
        Ok(output) => output,
        Err(error) => return format!("cargo cannot be started: {error}"),
    };
    let mut built = CargoArtifact::all_in(&output.stdout);
    built.retain(|artifact| artifact.name == "checks");
    let Some(program) = built.into_iter().find_map(|artifact| artifact.program) else {
        return String::from("the package checks does not compile (see above)");
    };
    let error = labos::process::replace_with(process::Command::new(&program).args(words));
    format!("{} cannot be started: {error}", program.display())
}
