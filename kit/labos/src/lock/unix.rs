//! Locks on Linux and macOS.

use super::Access;
use crate::succeeded;
use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::Path;

/// Opens the file whose lock stands for a folder.
pub fn open_folder(folder: &Path) -> io::Result<File> {
    File::open(folder)
}

/// Locks a file that the caller has not locked yet. Returns `false` if another lock is in the way.
/// Some file systems have no locks, and return an error.
pub fn try_lock(file: &File, access: Access) -> io::Result<bool> {
    let operation = match access {
        Access::Exclusive => libc::LOCK_EX,
        Access::Shared => libc::LOCK_SH,
    };
    match flock(file, operation | libc::LOCK_NB) {
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(false),
        locked => locked.map(|()| true),
    }
}

/// Releases a lock immediately, even if a process that is being started has inherited the file.
pub fn unlock(file: &File) {
    let _ = flock(file, libc::LOCK_UN);
}

fn flock(file: &File, operation: libc::c_int) -> io::Result<()> {
    // SAFETY: the file is open, and the call accesses no memory of ours.
    succeeded(unsafe { libc::flock(file.as_raw_fd(), operation) })
}
