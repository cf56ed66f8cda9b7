//! The steps that check that programs for earlier releases still work (docs/api.md).
//!
//! Each release has an archive in `checks/earlier`, with its solution, its scenario files and the
//! record of its API. The steps therefore need no Git history.

mod api;
mod old_programs;
mod stored_runs;

pub use api::check_api;
pub use old_programs::{check_old_programs, check_programs_in_handout, compile_in_handout};
pub use stored_runs::{WITH_CLIENTS, replay_on_moved_sources, replay_stored_runs};

use crate::releases::{RELEASES_FOLDER, Release, unpack};
use checks::tree::files_below;
use course::root;
use serde_json::Value;
use staff::work_tree::target_directory;
use std::path::{Path, PathBuf};

const LAST_RELEASE: &str = "2026.9";

struct UnpackedRelease {
    name: String,
    edition: String,
    /// The folder with the contents of the archive.
    folder: PathBuf,
}

/// Unpacks the archives of the promised releases. Steps run side by side, so each has its own copy.
fn unpack_releases(step: &str) -> Result<Vec<UnpackedRelease>, String> {
    let mut releases = Vec::new();
    for release in Release::all()?.into_iter().filter(Release::is_promised) {
        let folder = target_directory().join("releases").join(step).join(&release.name);
        unpack(&release.archive, &folder)?;
        let edition = release.edition().to_owned();
        releases.push(UnpackedRelease { name: release.name, edition, folder });
    }
    Ok(releases)
}

/// Reads a file in the archive of an edition's last release.
pub fn read_from_last_release(edition: &str, name: &str) -> Result<String, String> {
    let is_meant =
        |release: &Release| release.version() == LAST_RELEASE && release.edition() == edition;
    let release = Release::all()?.into_iter().find(is_meant);
    let release = release
        .ok_or(format!("{RELEASES_FOLDER} lacks {LAST_RELEASE} of the edition {edition}"))?;
    let bytes = release.files()?.remove(Path::new(name));
    let bytes = bytes.ok_or(format!("{}: {name} is missing", release.archive.display()))?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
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
    assert!(read_from_last_release(course::DEFAULT_EDITION, "missing.txt").is_err());
    assert!(read_from_last_release("missing", "api.txt").is_err());
}
