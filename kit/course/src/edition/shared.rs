//! The files that an edition shares with the main one, as that edition reads them.

use super::{DEFAULT_EDITION, Edition};
use crate::{Part, Result, root};
use std::fs;
use std::path::{Path, PathBuf};

/// Whether this is the first line of a scenario of the default edition, in any version.
fn is_scenario_header(line: &str) -> bool {
    let version = line.trim_end().strip_prefix("raftlab scenario ");
    version.is_some_and(|version| version.parse::<u32>().is_ok())
}

/// The folders with the kit's scenarios, and with the user's.
const SCENARIO_FOLDERS: [&str; 2] = ["docs/scenarios", "scenarios"];

const COVERAGE_FILE: &str = "tests/reached.toml";

impl Edition {
    /// Finds the page of a part in `docs` or `docs/zh`. Its name begins with that of the part.
    pub fn page_of(&self, part: &Part, folder: &str) -> Option<PathBuf> {
        let folder = if self.shares(part) { folder.into() } else { self.own(folder) };
        let beginning = format!("{}-", self.name_in_files(part).to_lowercase());
        for entry in fs::read_dir(root().join(&folder)).ok()?.flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with(&beginning) && name.ends_with(".md") {
                return Some(labos::files::with_slashes(&folder.join(name)));
            }
        }
        None
    }

    /// Reads a page of the tree. A handout's pages and an edition's own need no rendering.
    pub fn read_page(&self, path: &Path) -> Result<String> {
        let text = root::read(path)?;
        if self.name() != DEFAULT_EDITION && path.starts_with(&self.folder) {
            return Ok(text);
        }
        Ok(self.render(&path.to_string_lossy(), &text)?.text)
    }

    /// Converts the contents of a scenario file if it is one of the main edition's in this tree.
    pub fn adopt_scenario(&self, file: &Path, bytes: Vec<u8>) -> Vec<u8> {
        let is_shared = |folder: &&str| file.starts_with(root().join(folder));
        if self.is_main() || !SCENARIO_FOLDERS.iter().any(is_shared) {
            return bytes;
        }
        let text = String::from_utf8_lossy(&bytes);
        if !text.lines().any(is_scenario_header) {
            return bytes;
        }
        let mut adopted = String::new();
        for line in text.lines() {
            // The parser accepts `Part: 2a` too.
            let plain = line.to_uppercase().replace([' ', ':', '-', '_'], "");
            let part = plain.trim().trim_start_matches("PART");
            if is_scenario_header(line) {
                adopted += &format!("{}{}", line.trim_end(), self.suffix());
            } else if plain.trim().starts_with("PART") && part.starts_with(char::is_numeric) {
                adopted += &format!("part {}", self.names.translate(part));
            } else {
                adopted += &self.names.translate(line);
            }
            adopted.push('\n');
        }
        adopted.into_bytes()
    }

    /// The file that `make reached` writes.
    pub fn coverage_file(&self) -> PathBuf {
        self.own(COVERAGE_FILE)
    }

    /// Reads that file. If there is none, the shared tests have the main edition's rows.
    pub fn read_coverage(&self) -> Result<String> {
        if self.is_main() || root().join(self.coverage_file()).exists() {
            return root::read(self.coverage_file());
        }
        let mut kept = String::new();
        for rows in root::read(COVERAGE_FILE)?.split_inclusive("\n\n") {
            kept += &self.names.counterpart(rows).unwrap_or_default();
        }
        Ok(kept)
    }
}
