//! The errors of a disk, with advice on what to do.

use std::error::Error;
use std::fmt;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

/// The reason why a data directory cannot be used. Nothing in it was changed or lost.
#[derive(Debug)]
pub enum OpenError {
    /// The path exists and is not a directory.
    NotADirectory(PathBuf),
    /// Another process has the directory open, or another [`Persister`](crate::Persister) of this
    /// process has.
    InUse {
        /// The data directory.
        directory: PathBuf,
        /// The process ID, if that process has written it down yet.
        process: Option<u32>,
    },
    /// The disk belongs to another server.
    OtherOwner {
        /// The data directory.
        directory: PathBuf,
        /// The owner of the disk.
        owner: String,
        /// The owner that the caller named.
        wanted: String,
    },
    /// A later version of the kit wrote the file.
    LaterFormat {
        /// The file.
        file: PathBuf,
        /// The version of the file's format.
        format: u32,
    },
    /// The file is damaged.
    Damaged {
        /// The file.
        file: PathBuf,
        /// The offset in bytes at which the first damaged sector begins.
        offset: u64,
        /// The kind of damage.
        what: &'static str,
    },
    /// An operation of the OS failed.
    Failed(IoFailure),
}

/// An operation of the OS that failed.
#[derive(Debug)]
pub struct IoFailure {
    /// The operation that failed, as a verb.
    pub action: &'static str,
    /// The file or directory that the operation concerned.
    pub path: PathBuf,
    /// The error that the OS returned.
    pub error: io::Error,
}

/// The exit code of a process that failed to save: `EX_IOERR` of `sysexits.h`.
pub const CANNOT_SAVE: i32 = 74;

impl IoFailure {
    pub(crate) fn of(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> IoFailure {
        let path = path.to_owned();
        move |error| IoFailure { action, path, error }
    }

    /// Ends the process immediately, with all its threads, so that no message can mention unsaved
    /// data. It does not retry, because after a failed sync the content of the disk is unknown.
    pub(crate) fn end_process(&self) -> ! {
        let _ = writeln!(
            io::stderr(),
            "A server could not save its state and has stopped: {self}. Its earlier saves are \
             intact."
        );
        labos::process::exit_immediately(CANNOT_SAVE)
    }

    fn what_to_do(&self) -> &'static str {
        match self.error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge => {
                "make room, and start the server again"
            }
            ErrorKind::ReadOnlyFilesystem | ErrorKind::PermissionDenied => {
                "give this user write access, or choose another data directory"
            }
            ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::IsADirectory => {
                "choose another data directory"
            }
            _ => "check the disk (`dmesg` may say more) before you start the server again",
        }
    }
}

impl fmt::Display for IoFailure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let IoFailure { action, path, error } = self;
        write!(formatter, "cannot {action} `{}`: {error}; {}", path.display(), self.what_to_do())
    }
}

impl fmt::Display for OpenError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            OpenError::NotADirectory(path) => write!(
                formatter,
                "`{}` is not a directory: choose another data directory",
                path.display()
            ),
            OpenError::InUse { directory, process } => {
                write!(formatter, "the data directory `{}` is in use by ", directory.display())?;
                match process {
                    Some(process) => write!(formatter, "process {process}")?,
                    None => write!(formatter, "another process")?,
                }
                write!(formatter, ": stop that process first, or choose another directory")
            }
            OpenError::OtherOwner { directory, owner, wanted } => write!(
                formatter,
                "the data directory `{}` belongs to {owner}, not to {wanted}: each server needs \
                 its own directory",
                directory.display()
            ),
            OpenError::LaterFormat { file, format } => write!(
                formatter,
                "`{}` has format {format}, but this version reads formats up to {}: use the \
                 version that wrote it",
                file.display(),
                crate::sector::FORMAT
            ),
            OpenError::Damaged { file, offset, what } => write!(
                formatter,
                "`{}` is damaged at byte {offset}: {what}. Nothing was changed. Restore a copy \
                 made after this server last stopped. Do not start it with an older copy \
                 or an empty directory: the server would forget votes and entries that the others \
                 rely on",
                file.display()
            ),
            OpenError::Failed(failure) => failure.fmt(formatter),
        }
    }
}

impl Error for OpenError {}
impl Error for IoFailure {}

impl From<IoFailure> for OpenError {
    fn from(failure: IoFailure) -> OpenError {
        OpenError::Failed(failure)
    }
}
