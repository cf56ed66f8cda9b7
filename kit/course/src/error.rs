//! The error with which a command of any of the kit's programs ends.

use crate::Exit;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display};
use std::io;
use std::panic::{UnwindSafe, catch_unwind};
use std::path::Path;
use std::process::ExitCode;

pub type Result<T, E = Error> = std::result::Result<T, E>;

/// The reason why a command has failed, with the exit code for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Error {
    pub exit: Exit,
    pub message: String,
}

impl Error {
    /// What the command has examined is wrong.
    pub fn found(message: impl Display) -> Error {
        Error { exit: Exit::Failed, message: message.to_string() }
    }

    /// The user has asked for something that does not exist or is not possible.
    pub fn usage(message: impl Display) -> Error {
        Error { exit: Exit::Usage, message: message.to_string() }
    }

    /// The kit or the machine is at fault.
    pub fn kit_fault(message: impl Display) -> Error {
        Error { exit: Exit::KitFault, message: message.to_string() }
    }

    /// The user has stopped the command, as with Ctrl-C.
    pub fn stopped(message: impl Display) -> Error {
        Error { exit: Exit::Interrupted(labos::signal::SIGINT), message: message.to_string() }
    }

    /// Returns the findings of a check as an error, or `Ok` if there are none.
    pub fn of(found: &[String]) -> Result<()> {
        if found.is_empty() { Ok(()) } else { Err(Error::found(found.join("; "))) }
    }

    /// Puts the place where the error came up in front of its message.
    pub fn at(self, place: &str) -> Error {
        Error { message: format!("{place}: {self}"), ..self }
    }

    /// Adds text to the end of the message.
    pub fn and(self, more: &str) -> Error {
        Error { message: self.message + more, ..self }
    }
}

impl Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl std::error::Error for Error {}

/// A plain message blames neither the user nor a solution.
impl From<String> for Error {
    fn from(message: String) -> Error {
        Error { exit: Exit::KitFault, message }
    }
}

impl From<&str> for Error {
    fn from(message: &str) -> Error {
        Error::kit_fault(message)
    }
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Error {
        Error::kit_fault(error)
    }
}

/// Names the file that could not be read or written, as in `.map_err(about(&path))`.
pub fn about<E: Display>(path: &Path) -> impl Fn(E) -> Error {
    move |error| Error::kit_fault(format!("{}: {error}", path.display()))
}

/// Runs a command, and prints what it did, or why it failed. A panic is a fault of the kit.
pub fn run_command(command: impl FnOnce() -> Result<String> + UnwindSafe) -> ExitCode {
    let Ok(result) = catch_unwind(command) else { return Exit::KitFault.code().into() };
    match &result {
        Ok(done) => println!("{done}"),
        Err(error) if error.exit == Exit::Failed => println!("FAIL  {error}"),
        Err(error) => eprintln!("error: {error}"),
    }
    result.map_or_else(|error| error.exit, |_| Exit::Passed).code().into()
}
