//! Files on Linux and macOS.

use crate::succeeded;
use std::ffi::CString;
use std::fs::{self, File, Metadata, Permissions};
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The file that forgets what is written to it.
pub const NULL_DEVICE: &str = "/dev/null";

const EXECUTE: u32 = 0o111;

/// The absolute path without links, in a form that other programs understand.
pub fn canonical(path: &Path) -> io::Result<PathBuf> {
    path.canonicalize()
}

/// The same path with slashes, which every system accepts. The kit prints and compares this form.
pub fn with_slashes(path: &Path) -> PathBuf {
    path.to_owned()
}

/// A whole path as the name of one file.
pub fn as_name(path: &Path) -> String {
    path.to_string_lossy().replace(['/', '\\'], "-")
}

/// Whether a name, with any extension, may stand for a device in every folder.
pub fn is_device_name(_: &str) -> bool {
    false
}

/// Makes a link to a folder, whose path is relative to the link. Only [`through_link`] follows it
/// on every system.
pub fn link_folder(folder: &Path, link: &Path) -> io::Result<()> {
    symlink(folder, link)
}

/// A path of the folder behind a link.
pub fn through_link(link: &Path) -> PathBuf {
    link.to_owned()
}

/// Gives a program a second name, under which it can run while Cargo builds the first one again.
pub fn link_program(program: &Path, link: &Path) -> io::Result<()> {
    // Some file systems have no links.
    fs::hard_link(program, link).or_else(|_| fs::copy(program, link).map(drop))
}

/// Whether a file is known to have a hard link.
pub fn has_other_names(file: &Metadata) -> bool {
    file.nlink() > 1
}

/// Renames a file, and replaces any that has the new name.
pub fn move_file(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)
}

/// Removes a folder with all its files.
pub fn remove_folder(folder: &Path) -> io::Result<()> {
    fs::remove_dir_all(folder)
}

/// Renames a folder. The new name must be free, or that of an empty folder.
pub fn move_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)
}

/// Checks that this user may write an existing file. The reader of a pipe does not notice.
pub fn check_writable(file: &Path) -> io::Result<()> {
    let file = CString::new(file.as_os_str().as_bytes())?;
    // SAFETY: the name ends with a zero.
    succeeded(unsafe { libc::access(file.as_ptr(), libc::W_OK) })
}

pub fn is_executable(file: &Path) -> bool {
    file.metadata().is_ok_and(|file| file.mode() & EXECUTE != 0)
}

pub fn make_executable(file: &Path) -> io::Result<()> {
    fs::set_permissions(file, Permissions::from_mode(file.metadata()?.mode() | EXECUTE))
}

/// Sets the time of a file or a folder.
pub fn set_modified(path: &Path, time: SystemTime) -> io::Result<()> {
    File::open(path)?.set_modified(time)
}

/// When a file was last written, renamed or given another time. A copy does not keep this time.
pub fn changed(file: &Metadata) -> SystemTime {
    UNIX_EPOCH + Duration::new(file.ctime().max(0) as u64, file.ctime_nsec() as u32)
}

/// A number that changes if another folder takes this one's name.
pub fn identity(folder: &Path) -> io::Result<u64> {
    Ok(folder.metadata()?.ino())
}

pub fn write_all_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    file.write_all_at(bytes, offset)
}

/// Waits until the names of a folder's files are on the disk.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder)?.sync_all()
}

/// How many bytes this user can still write to the disk of a folder.
pub fn free_bytes(folder: &Path) -> io::Result<u64> {
    let folder = CString::new(folder.as_os_str().as_bytes())?;
    // SAFETY: the name ends with a zero, and all zeros are a valid `statvfs`.
    let disk = unsafe {
        let mut disk: libc::statvfs = std::mem::zeroed();
        succeeded(libc::statvfs(folder.as_ptr(), &raw mut disk)).map(|()| disk)
    }?;
    Ok((u128::from(disk.f_bavail) * u128::from(disk.f_frsize)).try_into().unwrap_or(u64::MAX))
}
