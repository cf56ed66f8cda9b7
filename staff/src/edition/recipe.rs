//! Combines the files of an edition with those of this tree.
//!
//! `edition.toml` gives the new names, and lists the files that are left out. The files in `edits`
//! replace passages of the others. All remaining files of the edition go to the same path in its
//! tree, unchanged. Only its table of the course may say `same_as = "2A"` to include one of ours.

use super::names::{Names, Renamer};
use crate::handout::tree::{Tree, read};
use serde::Deserialize;
use staff::tree::{about, files_below, read_text};
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};

pub const FILE: &str = "edition.toml";
const EDITS_FOLDER: &str = "edits";
const TABLE: &str = "tests/course.toml";
const PART_HEADER: &str = "[[part]]\n";

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Recipe {
    names: Names,
    /// Files and folders of this tree.
    left_out: Vec<PathBuf>,
    /// A patch of the zoo is left out if one of its lines begins like this.
    left_out_patches: Vec<String>,
    /// Folders that know nothing of the course, so that nothing in them is renamed.
    unchanged: Vec<PathBuf>,
    #[serde(skip)]
    edits: BTreeMap<PathBuf, Vec<Edit>>,
    #[serde(skip)]
    own_files: Tree,
}

/// Replaces a passage of one of our files. `find` and `until` have our names, and `put` has the
/// edition's.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Edit {
    /// The passage, or its beginning. It must occur exactly once.
    find: String,
    /// The first text after the passage. If it is empty, the passage ends with the file.
    until: Option<String>,
    put: String,
}

impl Recipe {
    pub fn read(folder: &Path) -> Result<Recipe, String> {
        let file = folder.join(FILE);
        let mut recipe: Recipe = toml::from_str(&read_text(&file)?).map_err(about(&file))?;
        for (path, text) in read(folder, files_below(folder, Path::is_dir, is_scratch)?)? {
            if path.starts_with(EDITS_FOLDER) {
                let edits: BTreeMap<PathBuf, Vec<Edit>> =
                    toml::from_slice(&text).map_err(about(&folder.join(&path)))?;
                for (file, edits) in edits {
                    recipe.edits.entry(file).or_default().extend(edits);
                }
            } else if path != Path::new(FILE) {
                recipe.own_files.insert(path, text);
            }
        }
        Ok(recipe)
    }

    /// Returns the tree of the edition.
    pub fn apply(&self, workspace: &Path) -> Result<Tree, String> {
        let is_left_out = |path: &Path| {
            is_scratch(path)
                || workspace.join(path).join("CACHEDIR.TAG").exists()
                || self.left_out.iter().any(|left_out| path == left_out)
        };
        let ours = read(workspace, files_below(workspace, Path::is_dir, is_left_out)?)?;
        if let Some(missing) = self.edits.keys().find(|path| !ours.contains_key(*path)) {
            return Err(format!("an edition edits {}, which it does not have", missing.display()));
        }
        let renamer = Renamer::new(&self.names);
        let mut tree = Tree::new();
        for (path, bytes) in ours.iter().filter(|(path, text)| !self.is_other_patch(path, text)) {
            let is_renamed = !self.unchanged.iter().any(|folder| path.starts_with(folder));
            match str::from_utf8(bytes).ok().filter(|_| is_renamed) {
                Some(text) => {
                    let edits = self.edits.get(path).map_or(&[][..], Vec::as_slice);
                    let text = edited(text, edits, &renamer).map_err(about(path))?;
                    tree.insert(renamer.rename(&path.to_string_lossy()).into(), text.into())
                }
                None => tree.insert(path.clone(), bytes.clone()),
            };
        }
        tree.extend(self.own_files.clone());
        let tables = [&ours, &self.own_files].map(|files| files.get(Path::new(TABLE)));
        if let [Some(ours), Some(own)] = tables {
            let [ours, own] = [ours, own].map(|table| String::from_utf8_lossy(table));
            tree.insert(TABLE.into(), with_our_parts(&own, &ours, &renamer)?.into());
        }
        Ok(tree)
    }

    fn is_other_patch(&self, path: &Path, text: &[u8]) -> bool {
        let is_named = |line: &str| self.left_out_patches.iter().any(|it| line.starts_with(it));
        path.extension().is_some_and(|extension| extension == "patch")
            && String::from_utf8_lossy(text).lines().any(is_named)
    }
}

/// Whether a path belongs to Git, a build or an editor.
fn is_scratch(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_needed = [".cargo", ".gitattributes", ".gitignore"].contains(&&*name);
    name == "target" || name.starts_with('.') && !is_needed
}

/// Returns a text with the edits, and with new names everywhere else.
fn edited(text: &str, edits: &[Edit], renamer: &Renamer) -> Result<String, String> {
    let mut passages = Vec::new();
    for edit in edits {
        let problem = |why| format!("an edition's edit of {:?} does not fit: {why}", edit.find);
        passages.push((edit.passage_in(text).map_err(problem)?, edit));
    }
    passages.sort_by_key(|(passage, _)| passage.start);
    let mut result = String::new();
    let mut copied = 0;
    for (passage, edit) in passages {
        let overlap = || format!("an edition's edit of {:?} overlaps another", edit.find);
        result += &renamer.rename(text.get(copied..passage.start).ok_or_else(overlap)?);
        result += &edit.put;
        copied = passage.end;
    }
    Ok(result + &renamer.rename(&text[copied..]))
}

impl Edit {
    fn passage_in(&self, text: &str) -> Result<Range<usize>, &'static str> {
        let start = text.find(&self.find).ok_or("that text is missing")?;
        let after = start + self.find.len();
        if text[after..].contains(&self.find) {
            return Err("that text occurs twice");
        }
        let end = match self.until.as_deref() {
            None => after,
            Some("") => text.len(),
            Some(until) => after + text[after..].find(until).ok_or("its `until` is missing")?,
        };
        Ok(start..end)
    }
}

/// Replaces each line `same_as = "2A"` with that part of our table, under its new names.
fn with_our_parts(table: &str, ours: &str, renamer: &Renamer) -> Result<String, String> {
    let mut result = String::new();
    for line in table.split_inclusive('\n') {
        let Some(name) = line.strip_prefix("same_as = ") else {
            result += line;
            continue;
        };
        let first_line = format!("name = {name}");
        let part = ours.split(PART_HEADER).find(|part| part.starts_with(&first_line));
        let part = part.ok_or_else(|| format!("{TABLE} has no part {}", name.trim()))?;
        result += &renamer.rename(part.trim_end());
        result += "\n";
    }
    Ok(result)
}
