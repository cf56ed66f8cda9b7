//! `lab linear` and `lab cluster`: start the checker of recorded histories, and a real cluster.
//! They are separate programs, so that the runner compiles without them.

use crate::exit::{CommandError, Exit};
use crate::run::cargo::cannot_start;
use std::ffi::OsString;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Command, ExitStatus};

/// Builds `linear` if necessary, runs it with these arguments, and returns its exit code.
pub fn linear(arguments: &[OsString]) -> Result<Exit, CommandError> {
    let mut command = optimized_cargo("run", "linear");
    command.arg("--").args(arguments);
    command.status().map(exit_of).map_err(|error| cannot_start(&command, &error))
}

/// Builds the programs of a cluster, and replaces this process with the one that starts the others.
pub fn cluster(arguments: &[OsString]) -> Result<Exit, CommandError> {
    let mut build = optimized_cargo("build", "raftlab");
    if !build.status().map_err(|error| cannot_start(&build, &error))?.success() {
        return Ok(Exit::NotBuilt);
    }
    let mut run = optimized_cargo("run", "raftlab");
    let error = run.args(["--bin", "raftlab-cluster", "--"]).args(arguments).exec();
    Err(cannot_start(&run, &error))
}

fn optimized_cargo(action: &str, package: &str) -> Command {
    let mut cargo = course::cargo();
    cargo.args([action, "--quiet", "--profile", "optimized", "--package", package]);
    cargo
}

fn exit_of(status: ExitStatus) -> Exit {
    let ends = [Exit::Passed, Exit::Failed, Exit::Undecided, Exit::Usage];
    match (status.code(), status.signal()) {
        (_, Some(signal)) => Exit::Interrupted(signal),
        (code, None) => {
            let known = ends.into_iter().find(|exit| Some(i32::from(exit.code())) == code);
            known.unwrap_or(Exit::KitFault)
        }
    }
}
