//! Refuses an upgrade that would make a tree older, or turn it into that of another course.

use crate::files::{TABLE, has_extension};
use crate::old_tree::parse;
use crate::plan::{Outcome, Plan};
use crate::{Handout, OldTree, Style, earlier};
use course::{DEFAULT_EDITION, Error, RELEASE, Result, Solutions, edition, root};
use labos::files::canonical;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// A refusal lists only this many losses.
const MAX_LOSSES_SHOWN: usize = 10;

/// The advice for a clone that is too old. Git needs options if the clone has local commits.
const PULL: &str = "pull a newer version (docs/setup.md#pull-a-newer-version)";

/// Refuses a folder that is not a student's tree of this edition, or that has a later version.
pub(crate) fn check_folder(directory: &Path) -> Result<()> {
    let refuse = |why: String| Err(Error::usage(format!("{} {why}", directory.display())));
    let read = |path| fs::read_to_string(directory.join(path));
    let (Ok(manifest), Ok(table)) = (read("Cargo.toml"), read(TABLE)) else {
        return refuse(format!(
            "is not a workspace of this course: set DIR to the top folder of your workspace, which \
             contains Cargo.toml and {TABLE}"
        ));
    };
    if is_clone(directory) {
        return refuse(format!("is a clone of the project, which you update with Git: {PULL}"));
    }
    if canonical(directory).is_ok_and(|directory| directory == root()) {
        let advice = "run it in the newer handout or clone, and set DIR to your workspace";
        return refuse(format!("is the folder in which you ran the command: {advice}"));
    }
    // The tables of 2026.5 and before do not name their edition.
    let unnamed = if table.contains("\"kvsrv1-tests\"") { "2026" } else { DEFAULT_EDITION };
    let table = parse(table.as_bytes()).unwrap_or_default();
    let theirs = table["edition"]["name"].as_str().unwrap_or(unnamed);
    if theirs != edition().name() {
        let means = if is_clone(root()) { "with EDITION=" } else { "from a handout of " };
        return refuse(format!("uses the course's edition {theirs}: upgrade it {means}{theirs}"));
    }
    let version = version_in(&manifest);
    if release_of(&version) > release_of(RELEASE) {
        let ours = match is_clone(root()) {
            true => &format!("clone: {PULL}"),
            false => "handout: run the command in your course's latest handout",
        };
        return refuse(format!("has version {version}, which is newer than this {ours}"));
    }
    Ok(())
}

fn is_clone(folder: &Path) -> bool {
    folder.join("staff/Cargo.toml").exists()
}

pub(crate) fn version_in(manifest: &str) -> String {
    let manifest = parse(manifest.as_bytes()).unwrap_or_default();
    manifest["workspace"]["package"]["version"].as_str().unwrap_or_default().to_owned()
}

pub(crate) fn release_of(version: &str) -> Vec<u32> {
    version.split('.').take(2).flat_map(str::parse).collect()
}

/// Refuses a handout that would add or remove the solutions, or the steps of the guide.
pub(crate) fn check_kind(old: &OldTree, new: &Handout) -> Result<()> {
    let kind = |has_solutions, style| match (has_solutions, style) {
        (true, Some(Style::Bare)) => "a bare workspace with solutions",
        (true, _) => "a guided workspace with solutions",
        (false, Some(Style::Bare)) => "a bare handout",
        (false, _) => "a guided handout",
    };
    let theirs = kind(old.has_solutions(), Some(old.style()));
    let ours = kind(new.files.contains_key(Path::new(Solutions::FILE)), new.record.style);
    if theirs == ours {
        return Ok(());
    }
    let name = old.root.display();
    Err(Error::usage(format!(
        "{name} is {theirs}, but you ran the command in {ours}.\n\
         Run it in a newer version of {theirs}, or in a clone of the project.\n\
         docs/start-here.md#how-to-work explains \"guided\" and \"bare\"."
    )))
}

/// Refuses an earlier commit of the tree's own version.
pub(crate) fn check_age(plan: &mut Plan, is_forced: bool) -> Result<()> {
    let is_same_release = plan.old.release() == release_of(RELEASE);
    // A tree that records no origin is older than this program.
    if !is_same_release || plan.changes.is_empty() || plan.old.record.origin.is_none() {
        return Ok(());
    }
    let remark = match (plan.old.record.commit_time, plan.new.record.commit_time) {
        (Some(theirs), Some(ours)) if theirs <= ours => return Ok(()),
        (Some(_), Some(_)) if is_forced => "This was a downgrade: you now have an earlier commit.",
        (Some(_), Some(_)) => {
            let name = plan.old.root.display();
            let advice = if plan.new.is_from_clone { PULL } else { "use a newer handout" };
            return Err(Error::usage(format!(
                "{name} comes from a later commit of version {RELEASE} than the folder in which \
                 you ran the command: {advice}, or add FORCE=1 to downgrade"
            )));
        }
        _ => {
            "This may have been a downgrade: your workspace already had this version number, and \
             the upgrade cannot tell which files are newer."
        }
    };
    plan.remarks.push(remark.into());
    Ok(())
}

/// Names the pages and points that the tree loses, and refuses if they may be a course's own.
pub(crate) fn check_origin(plan: &mut Plan, is_forced: bool) -> Result<()> {
    let origin = &plan.old.record.origin;
    // A tree with solutions does not belong to a class.
    let is_foreign = !plan.old.has_solutions() && *origin != plan.new.record.origin;
    // A course may make its handouts in several clones, but a student's clone is not one of them.
    let counts_changed_pages = is_foreign && origin.is_some() && plan.new.is_from_clone;
    let losses = [changed_points(plan), lost_pages(plan, counts_changed_pages, |_| false)].concat();
    let mut own_losses = lost_pages(plan, counts_changed_pages, earlier::is_merged_page);
    if !earlier::had_points(&points_in(&plan.old.table)) {
        own_losses.splice(..0, changed_points(plan));
    }
    if is_foreign && !own_losses.is_empty() && !is_forced {
        return Err(refusal_of_losses(plan.old, &own_losses));
    }
    if is_foreign || !losses.is_empty() {
        plan.changes.values_mut().for_each(|change| change.is_copied = true);
    }
    if is_foreign && !plan.changes.is_empty() {
        let remark = "Your workspace may come from another course, so the upgrade saved a copy \
                      of every file that it replaced.";
        plan.remarks.push(remark.into());
    }
    if is_foreign && origin.is_none() && plan.new.is_from_clone {
        name_replaced_pages(plan);
    }
    for loss in losses {
        plan.note(Outcome::Changed, loss);
    }
    Ok(())
}

/// Refuses a release that would undo changes which the staff have made in their handout.
pub(crate) fn check_release(plan: &Plan, is_forced: bool) -> Result<()> {
    let losses: Vec<&str> = plan.notes_of(Outcome::Replaced).collect();
    if !plan.new.is_release || is_forced || losses.is_empty() {
        return Ok(());
    }
    Err(Error::usage(format!(
        "the release would overwrite changes that you made directly in {}:\n  {}\n\
         Make the same changes in this clone, and then run the command again with FORCE=1.",
        plan.old.root.display(),
        losses.join("\n  ")
    )))
}

/// A tree without an origin does not show whether a page is the kit's or the course's.
fn name_replaced_pages(plan: &mut Plan) {
    let is_replaced = |path: &&PathBuf| is_page(path) && plan.old.files.contains_key(*path);
    let pages = plan.changes.keys().filter(is_replaced);
    let names: Vec<String> = pages.map(|path| path.display().to_string()).collect();
    if !names.is_empty() {
        let names = names.join(", ");
        let note = format!("these pages, including any changes that your course made: {names}");
        plan.note(Outcome::Replaced, note);
    }
}

fn is_page(path: &Path) -> bool {
    path.starts_with("docs") && has_extension(path, "md")
}

fn refusal_of_losses(old: &OldTree, losses: &[String]) -> Error {
    let name = old.root.display();
    let comes = if old.record.origin.is_some() { "comes" } else { "may come" };
    let mut shown = losses[..losses.len().min(MAX_LOSSES_SHOWN)].join("\n  ");
    if losses.len() > MAX_LOSSES_SHOWN {
        shown += &format!("\n  and {} more", losses.len() - MAX_LOSSES_SHOWN);
    }
    Error::usage(format!(
        "{name} {comes} from another course, and the upgrade would change that course's pages or \
         points:\n  {shown}\n\
         Run the command in a newer handout from that course.\n\
         To upgrade anyway, add FORCE=1. The upgrade then saves a copy of every file that it \
         replaces."
    ))
}

fn lost_pages(plan: &Plan, counts_changed_pages: bool, may_go: fn(&Path) -> bool) -> Vec<String> {
    let mut lost = Vec::new();
    let mut changed = Vec::new();
    for (path, change) in &plan.changes {
        if !is_page(path) || !plan.old.files.contains_key(path) {
            continue;
        }
        if change.text.is_none() && !may_go(path) {
            lost.push(format!("{}: the newer version removes this page", path.display()));
        } else if change.text.is_some() && counts_changed_pages {
            changed.push(format!("{}: the newer version has a different text", path.display()));
        }
    }
    [lost, changed].concat()
}

fn changed_points(plan: &Plan) -> Vec<String> {
    let table = plan.file(Path::new(TABLE)).and_then(parse).unwrap_or_default();
    let after = points_in(&table);
    let mut changes = Vec::new();
    for (test, before) in points_in(&plan.old.table) {
        let after = after.get(test).copied().unwrap_or(0);
        if after != before {
            changes.push(format!("{test}: this test is worth {after} points instead of {before}"));
        }
    }
    changes
}

fn points_in(table: &Value) -> BTreeMap<&str, u64> {
    let parts = table["part"].as_array().into_iter().flatten();
    let tests = parts.flat_map(|part| part["test"].as_array().into_iter().flatten());
    tests.filter_map(|test| Some((test["name"].as_str()?, test["points"].as_u64()?))).collect()
}
