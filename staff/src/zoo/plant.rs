//! Makes a tree with patches applied. `git apply` applies them to a copy of the students' crates.

use super::firing;
use super::patch::{Kind, Patch};
use crate::work_tree::WorkTree;
use course::{Course, Result, student_crates};
use handout::build;
use handout::files::root;
use handout::through::Through;
use handout::tree::{self, Tree, is_marked_source};
use std::path::{Path, PathBuf};
use std::process::Command;

pub struct Planter {
    /// A handout with everything filled in, except the sources of the students' crates.
    reference: Tree,
    /// The sources of the students' crates. They still have their marks, which patches have in
    /// their context.
    sources: Tree,
    /// Where patches are applied.
    patched: WorkTree,
    target: PathBuf,
}

impl Planter {
    /// Reads the reference. The trees are made in a target directory.
    pub fn new(course: &Course, target: &Path) -> Result<Planter> {
        let mut reference = tree::tree(&root(), &Through::nothing(course).everything())?;
        reference.retain(|path, _| !is_marked_source(path));
        let mut sources = tree::files(&root())?;
        sources.retain(|path, _| is_marked_source(path));
        let patched = WorkTree::in_folder(&target.join("course/patched"))?;
        Ok(Planter { reference, sources, patched, target: target.to_owned() })
    }

    /// Returns the sources of the students' crates with these patches, applied one after the other.
    pub fn sources(&self, patches: &[&Patch]) -> Result<Tree> {
        self.patched.replace(&self.sources)?;
        patches.iter().try_for_each(|patch| self.apply(patch))?;
        let mut sources = self.patched.read()?;
        empty_reference_tests(&mut sources);
        Ok(sources)
    }

    fn apply(&self, patch: &Patch) -> Result<()> {
        if let Some(folder) = patch.solution() {
            let crates = tree::read_crates(&folder)?;
            return self.patched.replace(&tree::with_crates(&self.patched.read()?, &crates));
        }
        let mut git = Command::new("git");
        git.args(["apply", "--whitespace=nowarn"]).arg(&patch.file).current_dir(&self.patched.tree);
        // The paths are relative to this directory, not to a repository that contains it.
        git.env("GIT_CEILING_DIRECTORIES", self.target.join("course"));
        let output = build::output(&mut git)?;
        if output.status.success() {
            return Ok(());
        }
        let said = String::from_utf8_lossy(&output.stderr);
        Err(format!("{} does not apply:\n{}", patch.file.display(), said.trim_end()).into())
    }

    pub fn tree(&self, patches: &[&Patch]) -> Result<Tree> {
        let mut tree = self.with_patches(patches)?;
        if patches.last().is_some_and(|patch| patch.kind == Kind::Bug) {
            switch_assertions_off(&mut tree);
        }
        if !patches.is_empty() {
            shorten_builds(&mut tree);
        }
        Ok(tree)
    }

    /// Returns a tree in which the solution's own assertions run, as in a guided workspace.
    pub fn tree_with_assertions(&self, patches: &[&Patch]) -> Result<Tree> {
        let mut tree = self.with_patches(patches)?;
        shorten_builds(&mut tree);
        Ok(tree)
    }

    fn with_patches(&self, patches: &[&Patch]) -> Result<Tree> {
        let mut tree = self.reference.clone();
        let mut sources = self.sources(patches)?;
        firing::add_counter(&mut sources);
        tree.extend(sources);
        Ok(tree)
    }

    pub fn make(&self, tree: &Tree) -> Result<WorkTree> {
        let work_tree = WorkTree::in_folder(&self.target.join("course"))?;
        work_tree.make(tree)?;
        Ok(work_tree)
    }

    /// Makes a tree whose sources keep the line numbers that they have in `tree`.
    pub fn make_unformatted(&self, tree: &Tree) -> Result<WorkTree> {
        let work_tree = WorkTree::in_folder(&self.target.join("course"))?;
        work_tree.replace(tree)?;
        Ok(work_tree)
    }
}

/// Empties the reference's own unit tests, which are not handed out. They need crates that a
/// handout lacks, and would keep the step tests from compiling.
fn empty_reference_tests(sources: &mut Tree) {
    for (path, text) in sources {
        if path.ends_with("tests.rs") || path.ends_with("testing.rs") {
            *text = b"//! These tests are not handed out.\n".to_vec();
        }
    }
}

/// Switches off the assertions of the students' crates. The reference's own assertions would catch
/// a planted bug before any test.
pub(crate) fn switch_assertions_off(tree: &mut Tree) {
    let manifest = tree.get_mut(Path::new("Cargo.toml")).expect("the tree has no Cargo.toml");
    let mut text = String::from_utf8_lossy(manifest).into_owned();
    for &name in student_crates() {
        // This is the crate's row in the dev profile, from which the others inherit.
        let row = format!("\n{name} = {{ incremental = true");
        if !text.contains(&row) {
            text += &format!("\n[profile.dev.package.{name}]\ndebug-assertions = false\n");
        }
        text = text.replace(&row, &format!("{row}, debug-assertions = false"));
    }
    *manifest = text.into_bytes();
}

/// Optimizes less in the crates that are compiled again for each patch. That takes seconds instead
/// of half a minute, and a seed takes only a little longer, because most of its time is the kit's.
pub fn shorten_builds(tree: &mut Tree) {
    let manifest = tree.get_mut(Path::new("Cargo.toml")).expect("the tree has no Cargo.toml");
    let mut text = String::from_utf8_lossy(manifest).into_owned();
    for &name in student_crates() {
        // This is the row of the crate's tests in the optimized profile.
        let row = format!("\n{name}-tests = {{ codegen-units = 1 }}");
        let rows = format!("\n{name}-tests = {{ opt-level = 0 }}\n{name} = {{ opt-level = 1 }}");
        text = text.replace(&row, &rows);
    }
    // This crate is compiled only once, and judges every run of a correct variation.
    text = text.replace("\ntransitions = { opt-level = 0 }", "\ntransitions = { opt-level = 2 }");
    *manifest = text.into_bytes();
}

#[cfg(test)]
mod tests;
