//! Locks on Windows. Nobody else can read locked bytes, so the lock is on a byte that no file has.

use super::Access;
use crate::succeeded;
use std::fs::File;
use std::io;
use std::os::windows::io::AsRawHandle;
use std::path::Path;
use windows_sys::Win32::Foundation::ERROR_LOCK_VIOLATION;
use windows_sys::Win32::Storage::FileSystem::{
    LOCKFILE_EXCLUSIVE_LOCK, LOCKFILE_FAIL_IMMEDIATELY, LockFileEx, UnlockFile,
};
use windows_sys::Win32::System::IO::OVERLAPPED;

/// The upper half of the position of the locked byte.
const FAR_AWAY: u32 = 1 << 30;

/// A folder itself cannot be locked.
pub fn open_folder(folder: &Path) -> io::Result<File> {
    File::options().write(true).create(true).truncate(false).open(folder.join(".lab-lock"))
}

pub fn try_lock(file: &File, access: Access) -> io::Result<bool> {
    let flags = match access {
        Access::Exclusive => LOCKFILE_FAIL_IMMEDIATELY | LOCKFILE_EXCLUSIVE_LOCK,
        Access::Shared => LOCKFILE_FAIL_IMMEDIATELY,
    };
    let mut position = OVERLAPPED::default();
    position.Anonymous.Anonymous.OffsetHigh = FAR_AWAY;
    // SAFETY: the handle is open. The call does not wait, so it does not keep the position.
    match succeeded(unsafe { LockFileEx(file.as_raw_handle(), flags, 0, 1, 0, &mut position) }) {
        Ok(()) => Ok(true),
        Err(error) if error.raw_os_error() == Some(ERROR_LOCK_VIOLATION as i32) => Ok(false),
        Err(error) => Err(error),
    }
}

pub fn unlock(file: &File) {
    // SAFETY: the handle is open.
    unsafe { UnlockFile(file.as_raw_handle(), 0, FAR_AWAY, 1, 0) };
}
