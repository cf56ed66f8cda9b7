//! The file to which results are written as JSON.

use crate::run::artifacts::cannot_write;
use course::{Error, Result};
use labos::files::{check_writable, has_other_names, move_file};
use serde::Serialize;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process;

/// The file named by `--json`. An ordinary file appears only when it is complete. A link, a pipe or
/// a device stays what it is, and the document is written through it.
#[derive(Debug)]
pub(crate) struct JsonFile {
    path: PathBuf,
    /// The file that replaces an ordinary file.
    temporary_path: Option<PathBuf>,
}

/// Checks that the results can be written, if a file is named. This is called before any test runs.
pub(crate) fn open_json(path: Option<&Path>) -> Result<Option<JsonFile>> {
    let Some(path) = path else { return Ok(None) };
    let problem = |error| format!("cannot write the results to {}: {error}", path.display());
    JsonFile::create(path).map(Some).map_err(problem).map_err(Error::usage)
}

impl JsonFile {
    /// Checks that `path` can be written.
    pub(crate) fn create(path: &Path) -> io::Result<JsonFile> {
        match fs::metadata(path) {
            Ok(file) if file.is_dir() => return Err(io::ErrorKind::IsADirectory.into()),
            Ok(file) if file.permissions().readonly() => {
                return Err(io::Error::other("the file is read-only"));
            }
            Ok(_) => check_writable(path)?,
            Err(_) if path.is_symlink() => drop(File::create(path)?),
            Err(_) => {}
        }
        let present = fs::symlink_metadata(path).ok();
        if present.as_ref().is_some_and(|file| !file.is_file() || has_other_names(file)) {
            return Ok(JsonFile { path: path.to_owned(), temporary_path: None });
        }
        let name = path.file_name().ok_or(io::ErrorKind::InvalidFilename)?.to_string_lossy();
        let temporary_path = path.with_file_name(format!(".{name}.unfinished-{}", process::id()));
        let temporary = File::create(&temporary_path)?;
        if let Some(present) = present {
            // Some file systems have no permissions.
            let _ = temporary.set_permissions(present.permissions());
        }
        Ok(JsonFile { path: path.to_owned(), temporary_path: Some(temporary_path) })
    }

    pub(crate) fn write(self, document: &impl Serialize) -> io::Result<()> {
        let mut json = serde_json::to_vec_pretty(document)?;
        json.push(b'\n');
        self.write_bytes(&json).map_err(|error| cannot_write(&self.path, &error))
    }

    fn write_bytes(&self, json: &[u8]) -> io::Result<()> {
        match &self.temporary_path {
            Some(temporary_path) => {
                fs::write(temporary_path, json)?;
                move_file(temporary_path, &self.path)
            }
            // The shell may have sent these streams to a file, which must not be truncated.
            None if self.path == Path::new("/dev/stdout") => io::stdout().write_all(json),
            None if self.path == Path::new("/dev/stderr") => io::stderr().write_all(json),
            None => fs::write(&self.path, json),
        }
    }
}

impl Drop for JsonFile {
    fn drop(&mut self) {
        if let Some(temporary_path) = &self.temporary_path {
            // The file is already gone if the document was written.
            let _ = fs::remove_file(temporary_path);
        }
    }
}
