//! Locks on Linux and macOS.

use super::Access;
use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;
use std::fs::File;
use std::io;
use std::path::Path;

/// Opens the file whose lock stands for a folder.
pub fn open_folder(folder: &Path) -> io::Result<File> {
    File::open(folder)
}

/// Locks a file that the caller has not locked yet. Returns `false` if another lock is in the way.
/// Some file systems have no locks, and return an error.
pub fn try_lock(file: &File, access: Access) -> io::Result<bool> {
    let operation = match access {
        Access::Exclusive => FlockOperation::NonBlockingLockExclusive,
        Access::Shared => FlockOperation::NonBlockingLockShared,
    };
    match flock(file, operation) {
        Ok(()) => Ok(true),
        Err(Errno::WOULDBLOCK) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Releases a lock immediately, even if a process that is being started has inherited the file.
pub fn unlock(file: &File) {
    let _ = flock(file, FlockOperation::Unlock);
}
