//! The archives in `checks/earlier`, one per release and edition (docs/api.md). Each contains the
//! release's solution. Those of promised releases also contain its tests, its API and its seeds.

use checks::tree::{about, files_below};
use course::{DEFAULT_EDITION, root};
use flate2::read::GzDecoder;
use handout::tree::Tree;
use staff::work_tree::remove;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

pub const RELEASES_FOLDER: &str = "checks/earlier";

/// This release precedes the promise of compatibility, so its solution needs `make upgrade`.
const UNPROMISED: &str = "2026.1";

pub struct Release {
    /// The name of the archive without its extension, such as `2026.5-edition-2026`.
    pub name: String,
    pub archive: PathBuf,
}

impl Release {
    /// Returns all releases, the oldest first.
    pub fn all() -> Result<Vec<Release>, String> {
        let folder = root().join(RELEASES_FOLDER);
        let mut releases = Vec::new();
        for file in files_below(&folder, |_| false, |_| false)? {
            if let Some(name) = file.to_string_lossy().strip_suffix(".tar.gz") {
                releases.push(Release { name: name.to_owned(), archive: folder.join(&file) });
            }
        }
        if releases.is_empty() {
            return Err(format!(
                "{RELEASES_FOLDER} contains no archive of a release; see docs/api.md"
            ));
        }
        releases.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(releases)
    }

    pub fn version(&self) -> &str {
        self.name.split_once("-edition-").map_or(&self.name, |(version, _)| version)
    }

    pub fn edition(&self) -> &str {
        self.name.split_once("-edition-").map_or(DEFAULT_EDITION, |(_, edition)| edition)
    }

    pub fn is_promised(&self) -> bool {
        self.name != UNPROMISED
    }

    pub fn files(&self) -> Result<Tree, String> {
        let read = || files_of_archive(GzDecoder::new(File::open(&self.archive)?));
        read().map_err(about(&self.archive))
    }
}

/// Replaces a folder with the contents of an archive.
pub fn unpack(archive: &Path, folder: &Path) -> Result<(), String> {
    remove(folder)?;
    let file = File::open(archive).map_err(about(archive))?;
    tar::Archive::new(GzDecoder::new(file)).unpack(folder).map_err(about(archive))
}

pub fn files_of_archive(archive: impl Read) -> io::Result<Tree> {
    let mut files = Tree::new();
    for entry in tar::Archive::new(archive).entries()? {
        let mut entry = entry?;
        if entry.header().entry_type().is_file() {
            let mut bytes = Vec::new();
            entry.read_to_end(&mut bytes)?;
            files.insert(entry.path()?.into_owned(), bytes);
        }
    }
    Ok(files)
}
