//! The shared folder on a real disk. No name leads out of it.

use mr::Folder;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

pub struct Disk(pub PathBuf);

impl Disk {
    fn path(&self, name: &str) -> io::Result<PathBuf> {
        mr_tests::check_name(name)?;
        Ok(self.0.join(name))
    }

    /// Adds the name to the error of an operation.
    fn with<T>(&self, name: &str, operation: impl FnOnce(&Path) -> io::Result<T>) -> io::Result<T> {
        let result = operation(&self.path(name)?);
        result.map_err(|error| io::Error::new(error.kind(), format!("{name}: {error}")))
    }
}

impl Folder for Disk {
    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.with(name, |path| fs::read(path))
    }

    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        self.with(name, |path| fs::write(path, bytes))
    }

    fn append(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        self.with(name, |path| {
            File::options().create(true).append(true).open(path)?.write_all(bytes)
        })
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.with(from, |path| fs::rename(path, self.path(to)?))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.with(name, |path| fs::remove_file(path))
    }

    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in fs::read_dir(&self.0)? {
            names.push(entry?.file_name().to_string_lossy().into_owned());
        }
        names.sort();
        Ok(names)
    }
}
