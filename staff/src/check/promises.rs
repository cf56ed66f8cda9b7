//! The steps that check that programs for earlier releases still work (docs/api.md).
//!
//! Each release has an archive in `staff/earlier`, with its solution, its scenario files and the
//! record of its API. The steps therefore need no Git history.

mod api;
mod old_programs;

pub use api::api;
pub use old_programs::old_programs;

use crate::work_tree::{remove, target_directory};
use course::root;
use flate2::read::GzDecoder;
use serde_json::Value;
use staff::tree::{about, files_below};
use std::fs::File;
use std::path::{Path, PathBuf};

const FOLDER: &str = "staff/earlier";

struct Release {
    name: String,
    /// The folder with the contents of the archive.
    files: PathBuf,
}

/// Unpacks the archives of all releases.
fn releases() -> Result<Vec<Release>, String> {
    let mut releases = Vec::new();
    for archive in entries(&root().join(FOLDER))? {
        let name = archive.file_name().unwrap_or_default().to_string_lossy();
        let Some(name) = name.strip_suffix(".tar.gz") else { continue };
        let files = target_directory().join("releases").join(name);
        remove(&files)?;
        let archive_file = File::open(&archive).map_err(about(&archive))?;
        tar::Archive::new(GzDecoder::new(archive_file)).unpack(&files).map_err(about(&archive))?;
        releases.push(Release { name: name.to_owned(), files });
    }
    if releases.is_empty() {
        return Err(format!("{FOLDER} contains no archive of a release; see docs/api.md"));
    }
    Ok(releases)
}

/// Returns the sorted paths in a folder, or none if the folder does not exist.
fn entries(folder: &Path) -> Result<Vec<PathBuf>, String> {
    if !folder.exists() {
        return Ok(Vec::new());
    }
    let mut names = files_below(folder, |_| false, |_| false)?;
    names.sort();
    Ok(names.iter().map(|name| folder.join(name)).collect())
}

fn crate_name(package: &Value) -> String {
    text(package).replace('-', "_")
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
