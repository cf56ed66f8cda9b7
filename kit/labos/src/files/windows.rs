//! Files on Windows.

use crate::succeeded;
use std::fs::{self, File, Metadata};
use std::io::{self, Seek, SeekFrom, Write};
use std::os::windows::ffi::OsStrExt;
use std::os::windows::fs::OpenOptionsExt;
use std::os::windows::io::AsRawHandle;
use std::path::{Path, PathBuf};
use std::ptr::null_mut;
use std::thread::sleep;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use windows_sys::Win32::Foundation::{
    ERROR_ACCESS_DENIED, ERROR_DIR_NOT_EMPTY, ERROR_SHARING_VIOLATION,
};
use windows_sys::Win32::Storage::FileSystem::{
    BY_HANDLE_FILE_INFORMATION, FILE_FLAG_BACKUP_SEMANTICS, FILE_READ_ATTRIBUTES,
    FILE_WRITE_ATTRIBUTES, GetDiskFreeSpaceExW, GetFileInformationByHandle,
};

pub const NULL_DEVICE: &str = "NUL";

/// std's function would return `\\?\C:\labs`.
pub fn canonical(path: &Path) -> io::Result<PathBuf> {
    dunce::canonicalize(path)
}

pub fn with_slashes(path: &Path) -> PathBuf {
    match path.to_str() {
        // The system takes a path with this prefix literally.
        Some(text) if !text.starts_with(r"\\?\") => text.replace('\\', "/").into(),
        _ => path.to_owned(),
    }
}

pub fn as_name(path: &Path) -> String {
    path.to_string_lossy().replace(['/', '\\', ':', '?'], "-")
}

pub fn is_device_name(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    match name.strip_suffix(|last: char| last.is_ascii_digit()) {
        Some(kind) => ["com", "lpt"].contains(&kind),
        None => ["aux", "con", "nul", "prn"].contains(&name.as_str()),
    }
}

/// The link is a file that contains the path, because a real one needs a privilege.
pub fn link_folder(folder: &Path, link: &Path) -> io::Result<()> {
    fs::write(link, folder.to_string_lossy().as_bytes())
}

pub fn through_link(link: &Path) -> PathBuf {
    fs::read_to_string(link).map_or_else(|_| link.to_owned(), |folder| link.with_file_name(folder))
}

/// Copies the program, because a running one cannot be written under any of its names.
pub fn link_program(program: &Path, link: &Path) -> io::Result<()> {
    // Backtraces take their lines from this file, if there is one.
    let _ = fs::copy(program.with_extension("pdb"), link.with_extension("pdb"));
    fs::copy(program, link).map(drop)
}

pub fn has_other_names(_: &Metadata) -> bool {
    false
}

/// Waits up to two seconds for a program that has one of the files open, such as a virus scanner.
pub fn move_file(from: &Path, to: &Path) -> io::Result<()> {
    for _ in 0..100 {
        match fs::rename(from, to) {
            Err(error) if is_in_use(&error) => sleep(Duration::from_millis(20)),
            moved => return moved,
        }
    }
    fs::rename(from, to)
}

/// What another program has open stays, and so does the current folder of a shell.
pub fn remove_folder(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if is_in_use(&error) => Ok(()),
        removed => removed,
    }
}

fn is_in_use(error: &io::Error) -> bool {
    let codes = [ERROR_ACCESS_DENIED, ERROR_SHARING_VIOLATION, ERROR_DIR_NOT_EMPTY];
    error.raw_os_error().is_some_and(|code| codes.contains(&(code as u32)))
}

/// A folder cannot be renamed while a file in it is open, as in a virus scanner. It is then copied.
pub fn move_folder(from: &Path, to: &Path) -> io::Result<()> {
    if to.exists() {
        fs::remove_dir(to).map_err(|error| io::Error::new(io::ErrorKind::AlreadyExists, error))?;
    }
    if fs::rename(from, to).is_err() {
        copy_folder(from, to)?;
        let _ = fs::remove_dir_all(from);
    }
    Ok(())
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    let entries = fs::read_dir(from)?;
    fs::create_dir(to)?;
    for entry in entries {
        let entry = entry?;
        let copy = to.join(entry.file_name());
        match entry.file_type()?.is_dir() {
            true => copy_folder(&entry.path(), &copy)?,
            false => _ = fs::copy(entry.path(), copy)?,
        }
    }
    Ok(())
}

pub fn check_writable(file: &Path) -> io::Result<()> {
    File::options().write(true).open(file).map(drop)
}

pub fn is_executable(_: &Path) -> bool {
    false
}

pub fn make_executable(_: &Path) -> io::Result<()> {
    Ok(())
}

pub fn set_modified(path: &Path, time: SystemTime) -> io::Result<()> {
    open_file_or_folder(path, FILE_WRITE_ATTRIBUTES)?.set_modified(time)
}

fn open_file_or_folder(path: &Path, access: u32) -> io::Result<File> {
    File::options().access_mode(access).custom_flags(FILE_FLAG_BACKUP_SEMANTICS).open(path)
}

/// Renaming does not count.
pub fn changed(file: &Metadata) -> SystemTime {
    file.created().ok().max(file.modified().ok()).unwrap_or(UNIX_EPOCH)
}

pub fn identity(folder: &Path) -> io::Result<u64> {
    let folder = open_file_or_folder(folder, FILE_READ_ATTRIBUTES)?;
    let mut facts = BY_HANDLE_FILE_INFORMATION::default();
    // SAFETY: the handle is open, and the result has a valid place.
    succeeded(unsafe { GetFileInformationByHandle(folder.as_raw_handle(), &mut facts) })?;
    Ok(u64::from(facts.nFileIndexHigh) << 32 | u64::from(facts.nFileIndexLow))
}

pub fn write_all_at(mut file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    file.seek(SeekFrom::Start(offset))?;
    file.write_all(bytes)
}

/// Windows has no documented way to do this.
pub fn sync_folder(_: &Path) -> io::Result<()> {
    Ok(())
}

pub fn free_bytes(folder: &Path) -> io::Result<u64> {
    let name: Vec<u16> = folder.as_os_str().encode_wide().chain([0]).collect();
    let mut free = 0;
    // SAFETY: the name ends with a zero, and the last two results are optional.
    succeeded(unsafe { GetDiskFreeSpaceExW(name.as_ptr(), &mut free, null_mut(), null_mut()) })?;
    Ok(free)
}
