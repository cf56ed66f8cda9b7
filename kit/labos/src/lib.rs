//! What the kit needs from the operating system, beyond std: the same functions on Linux, macOS and
//! Windows.
//!
//! Most modules have a `unix.rs`, which documents each function, and a `windows.rs`, which says
//! only what is different there. They call the C library directly, because a safe wrapper such as
//! rustix would add a twentieth to a student's first build.

#![cfg_attr(clippy, warn(unreachable_pub))]

pub mod files;
pub mod lock;
pub mod process;
pub mod shell;
pub mod signal;
mod supervisor;
pub mod terminal;
pub mod usage;

pub use supervisor::{KillReason, ProcessExit, Supervisor};

/// Refuses something that does not work on Windows, in one sentence.
pub fn require_unix(what: &str) -> Result<(), String> {
    match cfg!(unix) {
        true => Ok(()),
        false => Err(format!("{what} does not work on Windows itself: use WSL2")),
    }
}

/// Converts the result of a function of Unix that returns -1 for an error.
#[cfg(unix)]
fn succeeded(result: libc::c_int) -> std::io::Result<()> {
    if result == -1 { Err(std::io::Error::last_os_error()) } else { Ok(()) }
}

/// Converts the result of a function of Windows that returns 0 for an error.
#[cfg(windows)]
fn succeeded(result: i32) -> std::io::Result<()> {
    if result == 0 { Err(std::io::Error::last_os_error()) } else { Ok(()) }
}

// Cargo compiles this crate again if another tree has built it (.cargo/config.toml).
const _: Option<&str> = option_env!("RAFTLAB_TREE");
