//! `make upgrade DIR=...` in a clone: makes a handout of the tree's kind, from which the package
//! `upgrade` takes its files. Also writes the record that a later upgrade reads.

use crate::build;
use crate::files::{about, root, write_file};
use crate::problem::Problem;
use crate::through::{self, Through};
use crate::tree::{Tree, in_student_crate};
use course::{Course, GIVEN_PARTS_FILE};
use std::fs;
use std::path::Path;
use upgrade::{Error, Handout, OldTree, Record, Style};

pub fn upgrade(course: &Course, directory: &Path, is_forced: bool) -> Result<String, Problem> {
    let report = upgrade::upgrade(directory, is_forced, |old| handout_for(course, old));
    report.map_err(|error| match error {
        Error::Refused(why) => Problem::Usage(why),
        Error::Failed(why) => Problem::NotChecked(why),
    })
}

fn handout_for(course: &Course, old: &OldTree) -> Result<Handout, Error> {
    let mut through = match old.last_given_part() {
        Some(part) => Through::part(course, &part.name)?,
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
pub(crate) fn refresh_record(directory: &Path) -> Result<(), String> {
    let mut record = Record::read(directory);
    if record.hashes.is_empty() {
        return Ok(());
    }
    for (path, hash) in &mut record.hashes {
        if in_student_crate(path) || path == Path::new("Cargo.lock") {
            let file = directory.join(path);
            *hash = restrictions::hash(&fs::read(&file).map_err(about(&file))?);
        }
    }
    write_file(&directory.join(Record::FILE), record.to_text())
}
