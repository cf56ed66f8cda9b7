//! Makes the tree that a student or a learner receives from the reference, and upgrades it.
//!
//! [`tree`](mod@tree) chooses the files, and removes the solutions according to their `marks`.
//! [`editions`], `guide` and `table` make its sources, pages and table those of one edition.
//! `bare` replaces the crates for students who design their own solution.
//! `kit_tests` removes the kit's own tests, and [`manifests`] adapts what Cargo reads.
//! [`leak_check`] looks for lines of a solution that are left, and [`solutions`] adds the answers
//! that a learner can ask for. [`build`](mod@build) writes the tree, after all files have been read
//! without an error.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod allow_list;
mod asides;
mod bare;
pub mod build;
pub mod capture;
pub mod editions;
pub mod files;
mod git;
mod guide;
mod in_order;
mod kit_tests;
pub mod leak_check;
pub mod learn;
pub mod manifests;
mod marks;
pub mod paste;
#[cfg(test)]
mod sample;
pub mod solutions;
mod table;
pub mod through;
pub mod tree;
pub mod upgrade;

pub use ::upgrade::Vendor;

use course::{Call, Course, Error, MAKE, Result, Solutions, settings};
use files::root;
use labos::files::canonical;
use leak_check::SolutionLines;
use std::fs;
use std::io;
use std::path::{self, Path, PathBuf};
use through::{Style, Through};
use tree::Tree;

/// Which tree to make, and where.
#[derive(Debug)]
pub struct Order {
    pub directory: PathBuf,
    /// The last part whose solution is filled in.
    pub through: Option<String>,
    pub is_bare: bool,
    pub has_git: bool,
    /// Whether `make solution` works in the tree.
    pub has_solutions: bool,
    /// Whether an upgrade or a release may undo changes of the tree.
    pub is_forced: bool,
}

impl Order {
    /// Reads a call of `learn`, `handout` or `upgrade`.
    pub fn of(call: &Call) -> Result<Order> {
        let command = call.command.name;
        let directory = call.get(settings::DIR).or(call.get(settings::UPGRADED_DIR));
        let missing = format!("no directory given: {MAKE} {command} DIR=../my-raft");
        let is_for_learner = command == "learn";
        Ok(Order {
            directory: directory.ok_or(missing)?,
            through: call.get(settings::THROUGH),
            is_bare: call.is_on(settings::BARE),
            has_git: call.get(settings::GIT).unwrap_or(is_for_learner),
            has_solutions: is_for_learner,
            is_forced: call.is_on(settings::FORCE),
        })
    }
}

/// Makes a tree, and returns a line that describes it.
pub fn make(course: &Course, order: &Order) -> Result<String> {
    let through = match &order.through {
        None => Through::nothing(course),
        Some(part) => Through::part(course, part).map_err(Error::usage)?,
    };
    let through = if order.is_bare { through.in_style(Style::Bare) } else { through };
    let directory = &order.directory;
    if order.has_git && !order.has_solutions && git::is_handed_out(directory) {
        return upgrade::add_release(course, order);
    }
    refuse_if_taken(directory).map_err(Error::usage)?;
    let mut tree = checked_tree(course, &through, order.has_solutions)?;
    upgrade::add_record(&mut tree, &through);
    build::build(directory, &tree, order.has_git)?;
    Ok(format!("{}: {through}, {} files", directory.display(), tree.len()))
}

/// Returns the files of a tree that either has the solutions on request, or reveals none.
fn checked_tree(course: &Course, through: &Through, has_solutions: bool) -> Result<Tree> {
    let mut through = through.clone();
    through.is_for_self_study = has_solutions;
    let mut tree = tree::tree(&root(), &through)?;
    if has_solutions {
        tree.insert(Solutions::FILE.into(), solutions::of(course)?.encode());
        return Ok(tree);
    }
    git::check_clone(&root())?;
    // Lines of open solutions may come from a stray file, such as an editor's copy.
    if let Some(first) = SolutionLines::read(&through)?.leaks_in(&tree, through.open()).first() {
        let advice = "delete it, or cover it with a TASK or FROM mark";
        return Err(
            format!("the handout would contain a line of a solution: {first}; {advice}").into()
        );
    }
    Ok(tree)
}

/// Refuses a directory in which a tree cannot be made, and says why.
pub fn refuse_if_taken(directory: &Path) -> Result<()> {
    let name = directory.display();
    if directory.file_name().is_none() {
        return Err(
            format!("{name} does not end in a directory's name: name a new directory").into()
        );
    }
    if is_in_workspace(directory) {
        return Err(format!(
            "{name} is inside this tree, so it would be part of the next handout: name a directory \
             outside"
        )
        .into());
    }
    if directory.is_symlink() {
        return Err(format!("{name} is a link: name the directory itself").into());
    }
    match fs::read_dir(directory) {
        Ok(entries) => match entries.flatten().filter(|it| !build::can_stay(it)).count() {
            0 => Ok(()),
            _ => Err(format!(
                "{name} is not empty, and nothing was written: name a new or an empty directory"
            )
            .into()),
        },
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => {
            Err(format!("cannot read {name}: {error}; name a new or an empty directory").into())
        }
    }
}

/// Whether a directory lies in the workspace, outside the build output. The directory need not
/// exist.
fn is_in_workspace(directory: &Path) -> bool {
    let absolute = path::absolute(directory).unwrap_or_else(|_| directory.to_owned());
    let there = absolute.ancestors().find_map(|ancestor| canonical(ancestor).ok());
    let workspace = root();
    there.is_some_and(|there| {
        there.starts_with(&workspace) && !there.starts_with(workspace.join("target"))
    })
}
