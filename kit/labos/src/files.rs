//! Files and their paths.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::Command;

/// Moves a folder of results out of Cargo's target directory, where earlier releases kept it. It
/// does nothing if there is no such folder, and never merges two folders.
pub fn rescue_folder(old: &Path, new: &Path) -> io::Result<()> {
    let names = format!("{} to {}", old.display(), new.display());
    let moved = match (new.exists(), old.exists()) {
        (_, false) => return Ok(()),
        (true, true) => Err(io::Error::other("both exist, so rename or remove one of them")),
        (false, true) => move_folder(old, new),
    };
    let moved = moved.or_else(|error| match error.kind() {
        // Another command has been faster.
        ErrorKind::NotFound if new.exists() => Ok(()),
        ErrorKind::CrossesDevices if Command::new("mv").args([old, new]).status()?.success() => {
            Ok(())
        }
        _ => Err(error),
    });
    moved.map_err(|error| io::Error::other(format!("cannot move {names}: {error}")))?;
    eprintln!("NOTICE: moved {names}, where `cargo clean` leaves it alone.");
    Ok(())
}

#[cfg(test)]
pub(crate) mod tests;
