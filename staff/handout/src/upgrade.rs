//! `make upgrade DIR=...` in a clone: makes a handout of the tree's kind, from which the package
//! `upgrade` takes its files. `make handout GIT=1` does the same to an earlier handout. Also writes
//! the record that a later upgrade reads.

use crate::files::{root, write_file};
use crate::through::{self, Through};
use crate::tree::{Tree, in_student_crate, notices_of_left_out};
use crate::{Order, build, git};
use course::{Course, Error, GIVEN_PARTS_FILE, MAKE, Result, about};
use std::fs;
use std::path::Path;
use upgrade::{Handout, OldTree, Record, Style};

pub fn upgrade(course: &Course, directory: &Path, is_forced: bool) -> Result<String> {
    upgrade::upgrade(directory, is_forced, |old| handout_for(course, old, None))
}

/// Upgrades the staff's own handout, and commits that, so that a class can pull it.
pub(crate) fn add_release(course: &Course, order: &Order) -> Result<String> {
    let directory = &order.directory;
    let name = directory.display();
    let uncommitted = git::uncommitted(directory)?;
    if !uncommitted.is_empty() {
        return Err(Error::usage(format!(
            "{name} has uncommitted changes, which a release would publish, so nothing was \
             changed. Remove these changes or commit them (docs/setup.md#commit-your-work), and \
             run the command again:\n{uncommitted}"
        )));
    }
    notices_of_left_out(&root())?.iter().for_each(|notice| eprintln!("{notice}"));
    let release = |old: &OldTree| {
        if old.has_solutions() {
            return Err(Error::usage(format!(
                "{name} contains the solutions, so it is a learner's workspace and not a handout: \
                 update it with {MAKE} upgrade instead"
            )));
        }
        if order.is_bare && old.style() != Style::Bare {
            return Err(Error::usage(format!(
                "{name} is not a bare handout, and a release cannot make it one: leave out BARE"
            )));
        }
        let mut handout = handout_for(course, old, order.through.as_deref())?;
        handout.is_release = true;
        Ok(handout)
    };
    let report = upgrade::upgrade(directory, order.is_forced, release);
    let report = report?;
    if git::uncommitted(directory)?.is_empty() {
        return Ok(report);
    }
    git::commit_release(directory, &format!("Release {}", course::version()))?;
    let given = fs::read_to_string(directory.join(GIVEN_PARTS_FILE)).unwrap_or_default();
    let solutions = match given.lines().collect::<Vec<_>>().join(", ") {
        parts if parts.is_empty() => String::from("no solutions"),
        parts => format!("the solutions of {parts}"),
    };
    Ok(format!(
        "{report}\nThe release is a new commit in {name}, and contains {solutions}. Push that \
         commit, so that your students can pull it (docs/for-staff.md#fix-the-handout)."
    ))
}

/// Returns a handout of the tree's own kind. `ordered` is the last part to fill in, if that
/// changes.
fn handout_for(course: &Course, old: &OldTree, ordered: Option<&str>) -> Result<Handout> {
    let mut through = match ordered.or(old.last_given_part().map(|part| &*part.name)) {
        Some(part) => Through::part(course, part)?,
        None => Through::nothing(course),
    };
    if old.style() == Style::Bare {
        through = through.in_style(through::Style::Bare);
    }
    let mut tree = crate::checked_tree(course, &through, old.has_solutions())?;
    add_record(&mut tree, &through);
    old.with_scratch(|folder| {
        build::write(folder, &tree)?;
        build::format(folder)?;
        refresh_record(folder)?;
        let mut handout = Handout::read(folder)?;
        handout.is_from_clone = true;
        Ok(handout)
    })
}

/// Adds the files that say how a tree was made.
pub(crate) fn add_record(tree: &mut Tree, through: &Through) {
    let style = match through.style {
        through::Style::Guided => Style::Guided,
        through::Style::Bare => Style::Bare,
        through::Style::Exercise => Style::Exercise,
    };
    let record = Record::of_clone(&root(), style, tree);
    tree.insert(Record::FILE.into(), record.to_text().into());
    if !through.filled().is_empty() {
        tree.insert(GIVEN_PARTS_FILE.into(), (through.filled().join("\n") + "\n").into());
    }
}

/// Records the files that rustfmt and Cargo may have changed, if the tree has a record.
pub(crate) fn refresh_record(directory: &Path) -> Result<()> {
    let mut record = Record::read(directory);
    if record.hashes.is_empty() {
        return Ok(());
    }
    for (path, hash) in &mut record.hashes {
        if in_student_crate(path) || path == Path::new("Cargo.lock") {
            let file = directory.join(path);
            *hash = sources::hash(&fs::read(&file).map_err(about(&file))?);
        }
    }
    write_file(&directory.join(Record::FILE), record.to_text())
}
