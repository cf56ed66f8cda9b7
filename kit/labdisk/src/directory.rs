//! The file system operations that the journal needs, and their implementation for the OS. The
//! tests have another implementation, which fails on request and loses unsynced data.

use crate::error::{IoFailure, OpenError};
use labos::files::{sync_folder, write_all_at};
use labos::lock::{Access, try_lock, unlock};
use std::fmt::Debug;
use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

pub(crate) trait Directory: Debug {
    type File: File;

    /// Returns all bytes of a file, or `None` if it does not exist.
    fn read(&self, name: &str) -> io::Result<Option<Vec<u8>>>;
    /// Opens an existing file for writing.
    fn open(&self, name: &str) -> io::Result<Self::File>;
    /// Creates an empty file, or truncates an existing one.
    fn create(&self, name: &str) -> io::Result<Self::File>;
    /// Renames a file. Replaces any file that has the name `to`.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;
    /// Removes a file if it exists.
    fn remove(&self, name: &str) -> io::Result<()>;
    /// Waits until the names of the files are on the disk.
    fn sync(&self) -> io::Result<()>;
    /// Waits until the name of this directory is on the disk.
    fn sync_own_name(&self) -> io::Result<()>;
    /// The path for error messages.
    fn path(&self) -> &Path;
}

pub(crate) trait File: Debug {
    fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()>;
    /// Waits until the file's bytes are on the disk.
    fn sync(&self) -> io::Result<()>;
}

/// A locked directory of the operating system. Until it is dropped or the process ends, no other
/// process and no other [`Persister`](crate::Persister) of this process can open it.
#[derive(Debug)]
pub(crate) struct OsDirectory {
    path: PathBuf,
    lock: fs::File,
}

impl Drop for OsDirectory {
    /// Closing the file does not release the lock immediately: a process that another thread is
    /// starting inherits the open file for a moment.
    fn drop(&mut self) {
        unlock(&self.lock);
    }
}

impl OsDirectory {
    /// Creates the directory if necessary, and locks it.
    pub(crate) fn create(path: &Path) -> Result<OsDirectory, OpenError> {
        for made in make(path).map_err(IoFailure::of("create", path))? {
            sync_name(made).map_err(IoFailure::of("sync", &made.join("..")))?;
        }
        OsDirectory::lock(path)
    }

    pub(crate) fn lock(path: &Path) -> Result<OsDirectory, OpenError> {
        if path.exists() && !path.is_dir() {
            return Err(OpenError::NotADirectory(path.to_owned()));
        }
        let file = path.join("lock");
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let mut lock = options.open(&file).map_err(IoFailure::of("open", &file))?;
        if !try_lock(&lock, Access::Exclusive).map_err(IoFailure::of("lock", &file))? {
            return Err(OpenError::InUse {
                directory: path.to_owned(),
                process: fs::read_to_string(&file).ok().and_then(|it| it.trim().parse().ok()),
            });
        }
        // Write down the process ID, for the error message of a process that finds the directory
        // locked. The lock works without it, so ignore errors such as a full disk.
        let _ = lock.set_len(0).and_then(|()| writeln!(lock, "{}", std::process::id()));
        Ok(OsDirectory { path: path.to_owned(), lock })
    }
}

impl Directory for OsDirectory {
    type File = fs::File;

    fn read(&self, name: &str) -> io::Result<Option<Vec<u8>>> {
        match fs::read(self.path.join(name)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            read => read.map(Some),
        }
    }

    fn open(&self, name: &str) -> io::Result<fs::File> {
        OpenOptions::new().write(true).open(self.path.join(name))
    }

    fn create(&self, name: &str) -> io::Result<fs::File> {
        fs::File::create(self.path.join(name))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.path.join(from), self.path.join(to))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        match fs::remove_file(self.path.join(name)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            removed => removed,
        }
    }

    fn sync(&self) -> io::Result<()> {
        sync_folder(&self.path)
    }

    fn sync_own_name(&self) -> io::Result<()> {
        sync_name(&self.path)
    }

    fn path(&self) -> &Path {
        &self.path
    }
}

/// Creates a directory and its missing parents. Returns those that it created, the innermost first.
fn make(path: &Path) -> io::Result<Vec<&Path>> {
    let is_missing = |path: &&Path| !path.as_os_str().is_empty() && !path.exists();
    let missing: Vec<&Path> = path.ancestors().take_while(is_missing).collect();
    if !missing.is_empty() {
        fs::create_dir_all(path)?;
    }
    Ok(missing)
}

/// Waits until the name of a directory is on the disk. The parent directory contains the name.
fn sync_name(path: &Path) -> io::Result<()> {
    // If this user may not read the parent directory, this user did not create the directory
    // either.
    fs::File::open(path.join("..")).map_or(Ok(()), |above| above.sync_all())
}

impl File for fs::File {
    fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        write_all_at(self, bytes, offset)
    }

    fn sync(&self) -> io::Result<()> {
        self.sync_data()
    }
}

/// After a power failure, a directory whose name was not synced is gone, with everything in it.
#[test]
fn every_new_directory_is_known() {
    let folder = tempfile::tempdir().expect("cannot create a temporary directory");
    let [data, cluster, server] = ["data", "data/cluster", "data/cluster/server-0"];
    let [data, cluster, server] = [data, cluster, server].map(|name| folder.path().join(name));
    assert_eq!(make(&server).expect("cannot create the directories"), [&server, &cluster, &data]);
    assert!(server.is_dir());
    assert_eq!(make(&server).expect("cannot find the directory"), [&server; 0]);
}

/// A copy of the descriptor simulates a process that is being started.
#[test]
fn a_directory_is_free_once_it_is_dropped() {
    let folder = tempfile::tempdir().expect("cannot create a temporary directory");
    let directory = OsDirectory::lock(folder.path()).expect("the directory is locked");
    let inherited = directory.lock.try_clone().expect("cannot copy the descriptor");
    drop(directory);
    OsDirectory::lock(folder.path()).expect("the directory is still locked");
    drop(inherited);
}
