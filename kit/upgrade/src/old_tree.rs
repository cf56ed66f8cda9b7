//! The tree that is upgraded, and what is known about its files as they were handed out.

use crate::files::{MANIFEST, ORIGINALS, Scratch, TABLE, is_step_test_of, read_tree};
use crate::record::{Hashes, hashes_of};
use crate::{Record, Style, Tree, earlier, fit, git};
use course::{GIVEN_PARTS_FILE, Part, Result, Solutions, edition, student_crates};
use serde_json::Value;
use std::path::{Path, PathBuf};

pub struct OldTree {
    pub(crate) root: PathBuf,
    pub(crate) files: Tree,
    /// The hashes of `files`.
    pub(crate) hashes: Hashes,
    pub(crate) record: Record,
    /// The files of the commit with which the tree was handed out. It may be empty.
    pub(crate) first_commit: Hashes,
    pub(crate) table: Value,
}

impl OldTree {
    pub(crate) fn read(root: &Path) -> Result<OldTree> {
        let files = read_tree(root)?;
        Ok(OldTree {
            root: root.to_owned(),
            hashes: hashes_of(&files),
            record: Record::read(root),
            first_commit: hashes_of(&git::first_commit(root).unwrap_or_default()),
            table: files.get(Path::new(TABLE)).and_then(|text| parse(text)).unwrap_or_default(),
            files,
        })
    }

    /// Returns the text of a file, which is empty if the file is missing.
    pub(crate) fn text(&self, path: impl AsRef<Path>) -> String {
        let text = self.files.get(path.as_ref());
        text.map(|text| String::from_utf8_lossy(text).into_owned()).unwrap_or_default()
    }

    /// Whether the tree was made with answers. A clone of its repository lacks their file.
    pub fn has_solutions(&self) -> bool {
        let file = Path::new(Solutions::FILE);
        self.files.contains_key(file) || self.original(file).is_some()
    }

    /// Returns the last part that is known to have been filled in.
    pub fn last_given_part(&self) -> Option<&'static Part> {
        let given = self.text(GIVEN_PARTS_FILE);
        let mut parts = parts().filter(|part| given.lines().any(|name| name == part.name));
        if let Some(part) = parts.next_back() {
            return Some(part);
        }
        // Early trees have no list. If such a tree is bare, only a given part makes a crate guided.
        if self.record.style.is_some() || self.style() != Style::Bare {
            return None;
        }
        first_part_of(usual_crates().iter().rfind(|name| !self.is_bare(name))?)
    }

    pub fn style(&self) -> Style {
        if let Some(style) = self.record.style {
            return style;
        }
        let crates = usual_crates();
        if crates.last().is_some_and(|name| self.is_bare(name)) {
            return Style::Bare;
        }
        // An exercise has no first commit and no step tests.
        let is_step_test = |path: &PathBuf| crates.iter().any(|name| is_step_test_of(name, path));
        let is_skeleton = |name: &&str| {
            let digest = earlier::digest(name, &self.hashes);
            digest.is_some_and(|digest| earlier::is_known(Path::new(name), &digest))
        };
        let is_guided = !self.first_commit.is_empty()
            || self.files.keys().any(is_step_test)
            || crates.iter().all(is_skeleton);
        if is_guided { Style::Guided } else { Style::Exercise }
    }

    /// Whether a crate was handed out without the reference's design.
    pub(crate) fn is_bare(&self, name: &str) -> bool {
        let Some(part) = first_part_of(name) else { return false };
        let mut rows = self.table["part"].as_array().into_iter().flatten();
        let row = rows.find(|row| row["name"] == *part.name);
        if let Some(steps) = row.and_then(|row| row["step"].as_array()) {
            return steps.is_empty();
        }
        // The tables of 2026.6 and before have no steps, so only the page tells.
        let start = format!("docs/{}-", part.name.to_lowercase());
        let page = self.files.keys().find(|path| path.to_string_lossy().starts_with(&start));
        let page = page.map(|page| self.text(page)).unwrap_or_default();
        page.contains("<!-- hints -->") && !page.contains("<!-- steps -->")
    }

    /// Returns the hash of a file as it was last handed out.
    pub(crate) fn original(&self, path: &Path) -> Option<&String> {
        self.record.hashes.get(path).or_else(|| self.first_commit.get(path))
    }

    /// Whether a file is as it was handed out. `None` if nothing tells.
    pub(crate) fn is_untouched(&self, path: &Path) -> Option<bool> {
        let hash = self.hashes.get(path)?;
        if earlier::is_known(path, hash) {
            return Some(true);
        }
        Some(self.original(path)? == hash)
    }

    /// Returns a file as it was last handed out, if the tree or Git has that text.
    pub(crate) fn original_text(&self, path: &Path) -> Option<Vec<u8>> {
        let hash = self.original(path)?;
        let present = self.files.get(path).filter(|_| self.hashes.get(path) == Some(hash));
        let kept = present.or_else(|| self.files.get(&Path::new(ORIGINALS).join(hash)));
        kept.cloned().or_else(|| git::version_with_hash(&self.root, path, hash))
    }

    /// Merges the owner's changes of a file into a newer text, line by line.
    pub(crate) fn merge(&self, scratch: &Scratch, path: &Path, new: &[u8]) -> Option<Vec<u8>> {
        git::merge(scratch, &self.files[path], &self.original_text(path)?, new)
    }

    /// Returns the year and the number of the tree's release.
    pub(crate) fn release(&self) -> Vec<u32> {
        fit::release_of(&fit::version_in(&self.text(MANIFEST)))
    }

    /// Calls `work` with an empty folder, which is removed afterwards.
    pub fn with_scratch<T>(&self, work: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
        work(Scratch::beside(&self.root)?.path())
    }
}

/// Returns the parts with tasks, in their order.
pub(crate) fn parts() -> impl DoubleEndedIterator<Item = &'static Part> {
    edition().course.parts.iter().filter(|part| !part.is_beyond())
}

/// Returns the crates that show the style of an early tree, which lacks the optional ones.
fn usual_crates() -> Vec<&'static str> {
    let is_usual = |name: &&str| !edition().course.is_optional_crate(name);
    student_crates().iter().copied().filter(is_usual).collect()
}

fn first_part_of(name: &str) -> Option<&'static Part> {
    parts().find(|part| part.student_crate() == name)
}

pub(crate) fn parse(toml: &[u8]) -> Option<Value> {
    toml::from_str(str::from_utf8(toml).ok()?).ok()
}
