//! Samples for the unit tests: a small course, and folders. The tests of `checks` use them too.

use course::Course;
use handout::files::write_file;
use serde_json::json;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The parts 2A, 2B and 3A, with one test each.
pub(crate) fn course() -> Course {
    let part = |name: &str, test: &str| {
        json!({ "name": name, "title": format!("part {name}"), "key": name, "package": "tests",
            "binary": format!("part_{}", name.to_lowercase()), "tests_per_core": 1,
            "heading": "Test ({part}): {title}", "figures": format!("figures of {}", &name[..1]),
            "test": [{ "name": test, "title": format!("the {test}"), "points": 100,
                "seconds": 3, "scheduling_points": 100_000 }] })
    };
    let parts = [part("2A", "initial_2a"), part("2B", "agree_2b"), part("3A", "clients_3a")];
    Course { parts: serde_json::from_value(json!(parts)).expect("the parts are valid") }
}

/// A folder for a single test, which is removed when this is dropped.
pub(crate) struct Folder(TempDir);

impl Folder {
    /// Creates a folder with these files. The text of each file is its path.
    pub(crate) fn with(files: &[&str]) -> Folder {
        let folder = tempfile::Builder::new().prefix("raftlab-").tempdir().expect("writable");
        let folder = Folder(folder);
        files.iter().for_each(|file| folder.write(file, file));
        folder
    }

    pub(crate) fn write(&self, path: impl AsRef<Path>, text: impl AsRef<[u8]>) {
        write_file(&self.at(path), text).expect("writable");
    }

    pub(crate) fn at(&self, path: impl AsRef<Path>) -> PathBuf {
        self.0.path().join(path)
    }
}
