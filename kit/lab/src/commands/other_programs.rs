//! Starts the checker of recorded histories, or MapReduce on real files. They are separate
//! programs, so that the runner compiles without them.

mod job;

pub(crate) use job::mapreduce;

use crate::run::artifacts::Artifacts;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use course::{Error, Exit, Result};
use std::ffi::OsString;
use std::io;
use std::process::{Command, ExitStatus};

/// A program of the kit. It is deleted with `artifacts`.
pub(crate) struct Program {
    pub command: Command,
    pub artifacts: Artifacts,
}

impl Program {
    /// Builds a program of a package if necessary.
    pub(crate) fn build(package: &str, name: &str) -> Result<Program> {
        Program::build_selected(&["--package", package], name)
    }

    pub(crate) fn build_selected(selection: &[&str], name: &str) -> Result<Program> {
        let interrupt = Interrupt::unwatched();
        let cargo = Cargo::new(&interrupt);
        let artifacts = cargo.open_artifacts()?;
        let executable = cargo.build_program(selection, name, &artifacts)?;
        Ok(Program { command: Command::new(executable.file), artifacts })
    }

    pub(crate) fn cannot_start(&self, error: &io::Error) -> Error {
        let program = self.command.get_program().display();
        Error::kit_fault(format!("cannot start {program}: {error}"))
    }
}

/// Runs `linear` with these arguments, and returns its exit code.
pub(crate) fn linear(arguments: &[OsString]) -> Result<Exit> {
    let mut linear = Program::build("linear", "linear")?;
    let status = linear.command.args(arguments).status();
    status.map(exit_of).map_err(|error| linear.cannot_start(&error))
}

fn exit_of(status: ExitStatus) -> Exit {
    let ends = [Exit::Passed, Exit::Failed, Exit::Undecided, Exit::Usage];
    match (status.code(), labos::signal::that_ended(status)) {
        (_, Some(signal)) => Exit::Interrupted(signal),
        (code, None) => {
            let known = ends.into_iter().find(|exit| Some(i32::from(exit.code())) == code);
            known.unwrap_or(Exit::KitFault)
        }
    }
}
