//! The trees in which steps act as users do: a clone, and a learner's tree.

use super::programs::{empty_folder, run};
use checks::tree::files_below;
use course::{Make, Result, root};
use handout::tree::{self, Tree};
use staff::work_tree::remove;
use std::path::Path;
use std::process::{self, Command};

/// Reads a tree without its build and its history.
pub fn files_of(tree: &Path) -> Result<Tree> {
    let is_left_out = |path: &Path| path.ends_with("target") || path.ends_with(".git");
    tree::read(tree, files_below(tree, Path::is_dir, is_left_out)?)
}

/// Returns the files that `make learn` writes.
pub fn learners_files(edition: &str, through: &str) -> Result<Tree> {
    learners_files_with(&[&format!("EDITION={edition}"), &format!("THROUGH={through}")])
}

/// Returns the files that `make learn` writes with these settings.
pub fn learners_files_with(settings: &[&str]) -> Result<Tree> {
    // Steps run side by side, each in its own process.
    let folder = empty_folder(&format!("tmp/learner-{}", process::id()))?;
    let mut make = Command::new("make");
    Make::clear(make.current_dir(root()).arg("learn").arg(format!("DIR={}", folder.display())));
    run(make.args(settings))?;
    let files = files_of(&folder)?;
    remove(&folder)?;
    Ok(files)
}

/// Replaces the first occurrence of a text in a file of a tree.
pub fn edit(files: &mut Tree, path: &str, old: &str, new: &str) -> Result<()> {
    let bytes = files.get_mut(Path::new(path)).ok_or_else(|| format!("{path} is missing"))?;
    let text = String::from_utf8_lossy(bytes);
    if !text.contains(old) {
        return Err(format!("{path} does not contain {old:?}").into());
    }
    *bytes = text.replacen(old, new, 1).into_bytes();
    Ok(())
}
