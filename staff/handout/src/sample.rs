//! Samples for the unit tests: a small course, and folders.

use crate::files::write_file;
use crate::through::Through;
use course::Course;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The parts 2A, 2B and 3A.
pub(crate) fn course() -> Course {
    let mut course = Course::load();
    course.parts.retain(|part| ["2A", "2B", "3A"].contains(&part.name.as_str()));
    course
}

/// Returns the sample course with nothing filled in.
pub(crate) fn nothing() -> Through {
    Through::nothing(&course())
}

/// Returns the sample course, filled in up to a part.
pub(crate) fn through(part: &str) -> Through {
    Through::part(&course(), part).expect("the part is in the sample course")
}

/// A folder for a single test, which is removed when this is dropped.
pub(crate) struct Folder(TempDir);

impl Folder {
    pub(crate) fn new() -> Folder {
        Folder(tempfile::tempdir().expect("writable"))
    }

    pub(crate) fn write(&self, path: impl AsRef<Path>, text: impl AsRef<[u8]>) {
        write_file(&self.at(path), text).expect("writable");
    }

    pub(crate) fn at(&self, path: impl AsRef<Path>) -> PathBuf {
        self.0.path().join(path)
    }
}
