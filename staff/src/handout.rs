//! `staff handout DIR`: the tree that a student receives, built from the reference.
//!
//! [`tree`](mod@tree) chooses the files, and removes the solutions according to their [`marks`].
//! [`editions`], [`guide`] and [`table`] make its sources, pages and table those of one edition.
//! [`bare`] replaces the crates for students who design their own solution.
//! [`kit_tests`] removes the kit's own tests, and [`manifests`] adapts what Cargo reads.
//! [`leak_check`] looks for lines of a solution that are left. [`build`](mod@build) writes the
//! tree, after all files have been read without an error.

mod allow_list;
mod bare;
pub mod build;
pub mod editions;
mod guide;
mod kit_tests;
pub mod leak_check;
pub mod manifests;
mod marks;
mod table;
pub mod through;
pub mod tree;

use crate::cli::Arguments;
use crate::problem::Problem;
use build::build;
use course::Course;
use leak_check::SolutionLines;
use staff::tree::root;
use std::fs;
use std::io;
use std::path::{self, Path};
use through::{Style, Through};
use tree::tree;

pub fn handout(course: &Course, arguments: &Arguments) -> Result<String, Problem> {
    let through = match &arguments.through {
        None => Through::nothing(course),
        Some(part) => Through::part(course, part).map_err(Problem::Usage)?,
    };
    let through = if arguments.bare { through.in_style(Style::Bare) } else { through };
    let directory = &arguments.paths[0];
    refuse_if_taken(directory).map_err(Problem::Usage)?;
    let mut tree = tree(&root(), &through)?;
    // Lines of open solutions may come from a stray file, such as an editor's copy.
    if let Some(first) = SolutionLines::read(&through)?.leaks_in(&tree, through.open()).first() {
        let advice = "delete it, or cover it with a TASK or FROM mark";
        return Err(Problem::NotChecked(format!(
            "the handout would contain a line of a solution: {first}; {advice}"
        )));
    }
    restrictions::record_originals(&mut tree);
    build(directory, &tree, arguments.git)?;
    Ok(format!("{}: {through}, {} files", directory.display(), tree.len()))
}

/// Refuses a directory in which a tree cannot be made, and says why.
pub fn refuse_if_taken(directory: &Path) -> Result<(), String> {
    let name = directory.display();
    if directory.file_name().is_none() {
        return Err(format!("{name} does not end in a directory's name: name a new directory"));
    }
    if is_in_workspace(directory) {
        return Err(format!(
            "{name} is inside this tree, so it would be part of the next handout: name a directory \
             outside"
        ));
    }
    if directory.is_symlink() {
        return Err(format!("{name} is a link: name the directory itself"));
    }
    match fs::read_dir(directory) {
        Ok(entries) => match entries.count() {
            0 => Ok(()),
            _ => Err(format!(
                "{name} is not empty, and nothing was written: name a new or an empty directory"
            )),
        },
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(format!("cannot read {name}: {error}; name a new or an empty directory")),
    }
}

/// Whether a directory lies in the workspace, outside the build output. The directory need not
/// exist.
fn is_in_workspace(directory: &Path) -> bool {
    let absolute = path::absolute(directory).unwrap_or_else(|_| directory.to_owned());
    let there = absolute.ancestors().find_map(|ancestor| ancestor.canonicalize().ok());
    let workspace = root().canonicalize().unwrap_or_else(|_| root());
    there.is_some_and(|there| {
        there.starts_with(&workspace) && !there.starts_with(workspace.join("target"))
    })
}
