//! `make upgrade DIR=...`: brings the files of a newer handout to an earlier tree. A clone makes
//! such a handout first.
//!
//! An upgrade reads the [`OldTree`] and the [`Handout`], and `fit` refuses a pair that does not
//! belong together. `kit_files`, `crates`, `given_code`, `step_tests` and `own_packages` then
//! decide what becomes of each file, and write that into a `plan`. They ask a [`Record`], `git` and
//! `earlier` what the owner has changed, and ask a `trial` in a copy of the tree what compiles.
//! Only the `journal` changes the tree, in such a way that the next run can finish an interrupted
//! one.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod crates;
mod differences;
mod earlier;
mod files;
mod fit;
mod git;
mod given_code;
mod handout;
mod journal;
mod kit_files;
mod manifest;
mod manifest_merge;
mod old_tree;
mod own_packages;
mod plan;
mod record;
mod step_tests;
mod trial;
mod vendor;

pub use files::{in_student_crate, write_file};
pub use handout::Handout;
pub use old_tree::OldTree;
pub use own_packages::inherited_dependencies;
pub use record::{Record, Style};
pub use vendor::Vendor;

use course::{Error, Result};
use files::LOCK_FILE;
use plan::{Change, Changes, Plan};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use trial::Trial;

/// Files, by their paths in a tree.
pub type Tree = BTreeMap<PathBuf, Vec<u8>>;

/// Upgrades the tree in `directory`, and returns the report. `handout` returns the files for that
/// tree. `is_forced` accepts an older commit, and the loss of a course's own pages and points.
pub fn upgrade(
    directory: &Path,
    is_forced: bool,
    handout: impl FnOnce(&OldTree) -> Result<Handout>,
) -> Result<String> {
    let unchanged = |error: Error| error.and("\nNothing was changed.");
    fit::check_folder(directory).map_err(unchanged)?;
    if let Some(report) = journal::finish(directory)? {
        return Ok(format!("An earlier upgrade was interrupted, and is now complete.\n{report}"));
    }
    let old = OldTree::read(directory).map_err(unchanged)?;
    let new = handout(&old).map_err(unchanged)?;
    let plan = plan_upgrade(&old, &new, is_forced).map_err(unchanged)?;
    differences::write(directory, &plan.differences).map_err(unchanged)?;
    if plan.changes.is_empty() {
        return Ok(plan.report());
    }
    journal::begin(&plan).map_err(unchanged)?;
    Ok(journal::finish(directory)?.unwrap_or_default())
}

fn plan_upgrade<'t>(old: &'t OldTree, new: &'t Handout, is_forced: bool) -> Result<Plan<'t>> {
    fit::check_kind(old, new)?;
    let mut plan = Plan::new(old, new);
    kit_files::plan(&mut plan)?;
    own_packages::remove_former_members(&mut plan);
    own_packages::keep_inherited_dependencies(&mut plan);
    fit::check_age(&mut plan, is_forced)?;
    fit::check_origin(&mut plan, is_forced)?;
    plan.refuse_links()?;
    let mut trial = Trial::new(old)?;
    crates::plan(&mut plan, &mut trial)?;
    own_packages::restore(&mut plan, &mut trial)?;
    plan.keep_originals_of_merged_files();
    let lock = trial.load(&plan, &Changes::new())?;
    if plan.changes.is_empty() {
        plan.record_as_old(Path::new(LOCK_FILE));
    } else {
        let is_copied = old.is_untouched(Path::new(LOCK_FILE)) != Some(true);
        plan.set(Path::new(LOCK_FILE), Change { text: Some(lock), is_copied });
    }
    fit::check_release(&plan, is_forced)?;
    plan.add_record();
    plan.refuse_links()?;
    Ok(plan)
}
