//! The steps that check that programs for earlier releases still work (docs/api.md).
//!
//! Each release has an archive in `staff/earlier`, with its solution, its scenario files and the
//! record of its API. The steps therefore need no Git history.

mod api;
mod old_programs;
mod stored_runs;

pub use api::check_api;
pub use old_programs::{check_old_programs, check_programs_in_handout, compile_in_handout};
pub use stored_runs::{WITH_CLIENTS, replay_on_moved_sources, replay_stored_runs};

use crate::work_tree::{remove, target_directory};
use course::{DEFAULT_EDITION, root};
use flate2::read::GzDecoder;
use serde_json::Value;
use staff::tree::{about, files_below};
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

const RELEASES_FOLDER: &str = "staff/earlier";

const LAST_RELEASE: &str = "2026.7";

struct Release {
    name: String,
    /// The folder with the contents of the archive.
    folder: PathBuf,
}

impl Release {
    fn edition(&self) -> &str {
        self.name.split_once("-edition-").map_or(DEFAULT_EDITION, |(_, edition)| edition)
    }
}

/// Unpacks the archives of all releases. Steps run side by side, so each has its own copy.
fn unpack_releases(step: &str) -> Result<Vec<Release>, String> {
    let mut releases = Vec::new();
    for archive in sorted_entries(&root().join(RELEASES_FOLDER))? {
        let name = archive.file_name().unwrap_or_default().to_string_lossy();
        let Some(name) = name.strip_suffix(".tar.gz") else { continue };
        let folder = target_directory().join("releases").join(step).join(name);
        unpack(&archive, &folder)?;
        releases.push(Release { name: name.to_owned(), folder });
    }
    if releases.is_empty() {
        return Err(format!("{RELEASES_FOLDER} contains no archive of a release; see docs/api.md"));
    }
    Ok(releases)
}

/// Reads a file in the archive of an edition's last release.
pub fn read_from_last_release(edition: &str, name: &str) -> Result<String, String> {
    let archive = root().join(RELEASES_FOLDER).join(match edition {
        DEFAULT_EDITION => format!("{LAST_RELEASE}.tar.gz"),
        _ => format!("{LAST_RELEASE}-edition-{edition}.tar.gz"),
    });
    let read = || {
        for entry in tar::Archive::new(GzDecoder::new(File::open(&archive)?)).entries()? {
            let entry = entry?;
            if entry.path()? == Path::new(name) {
                return io::read_to_string(entry);
            }
        }
        Err(io::Error::other(format!("{name} is missing")))
    };
    read().map_err(about(&archive))
}

/// Returns the lines of a list of exceptions. Each paragraph must begin with a comment.
pub fn lines_with_reasons(text: &str) -> Result<Vec<&str>, String> {
    let mut lines = Vec::new();
    let mut has_reason = false;
    for line in text.lines().map(str::trim) {
        match line.chars().next() {
            None => has_reason = false,
            Some('#') => has_reason = true,
            Some(_) if has_reason => lines.push(line),
            Some(_) => return Err(format!("`{line}` has no reason: add a comment above it")),
        }
    }
    Ok(lines)
}

/// Replaces a folder with the contents of an archive.
fn unpack(archive: &Path, folder: &Path) -> Result<(), String> {
    remove(folder)?;
    let file = File::open(archive).map_err(about(archive))?;
    tar::Archive::new(GzDecoder::new(file)).unpack(folder).map_err(about(archive))
}

/// Unpacks the files that a release has stored, and returns their folder.
pub fn unpack_stored(name: &str, step: &str) -> Result<PathBuf, String> {
    let folder = target_directory().join("releases").join(step).join(name);
    unpack(&root().join(format!("kit/lab/tests/stored/{name}.tar.gz")), &folder)?;
    Ok(folder.join(name))
}

/// Returns the sorted paths in a folder.
fn sorted_entries(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let mut names = files_below(folder, |_| false, |_| false)?;
    names.sort();
    Ok(names.iter().map(|name| folder.join(name)).collect())
}

fn crate_name(package: &Value) -> String {
    json_str(package).replace('-', "_")
}

fn json_str(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn json_array(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[test]
fn a_missing_input_is_an_error() {
    assert!(sorted_entries(&root().join("missing")).is_err());
    assert!(read_from_last_release(DEFAULT_EDITION, "missing.txt").is_err());
    assert!(read_from_last_release("missing", "api.txt").is_err());
}
