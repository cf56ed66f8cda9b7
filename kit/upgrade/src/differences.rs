//! The kit's changes that an upgrade could not make. Each has a file, which the owner deletes after
//! making the change by hand.

use crate::files::write_file;
use crate::journal::{COPIES, clean_up};
use crate::plan::{Outcome, Plan};
use crate::trial::Trial;
use crate::{Tree, git};
use course::{Result, about};
use labos::files::remove_folder;
use sources::Originals;
use std::fs;
use std::path::{Path, PathBuf};

pub(crate) const FOLDER: &str = ".before-upgrade/differences";

/// Lists the files that the last upgrade has left, with their hashes. Git has neither, so a file
/// that is missing in another clone does not count as deleted.
const LIST: &str = ".before-upgrade/differences.txt";

pub(crate) const ADVICE: &str = "The files in .before-upgrade/differences show the changes that \
    could not be made.\nMake the ones that you want by hand. Then delete each of those files, so \
    that later upgrades stop reporting it.";

/// Notes that a file stays old, and leaves its difference, unless the owner has dealt with that.
pub(crate) fn name(plan: &mut Plan, trial: &Trial, path: &Path, why: &str) {
    let (place, text) = difference(plan, trial, path);
    let root = &plan.old.root;
    let list = Originals::parse(&fs::read_to_string(root.join(LIST)).unwrap_or_default());
    let was_left = list.hashes.contains(&(place.clone(), sources::hash(&text)));
    let name = path.display();
    if was_left && !root.join(FOLDER).join(&place).exists() {
        plan.record_as_new(path);
        plan.keep_original(path);
        let why = format!("you have deleted its file in {FOLDER}");
        plan.note(Outcome::Kept, format!("{name}: your version stays, because {why}"));
        return;
    }
    let advice = format!("see {FOLDER}/{}", place.display());
    plan.could_not_update(name, &format!("{why}; {advice}"));
    plan.differences.insert(place, text);
    if !plan.remarks.iter().any(|remark| remark == ADVICE) {
        plan.remarks.push(ADVICE.into());
    }
}

/// Returns the name and the text of a file with the kit's change, or else with its newer text.
pub(crate) fn difference(plan: &Plan, trial: &Trial, path: &Path) -> (PathBuf, Vec<u8>) {
    let named = |ending: &str| PathBuf::from(format!("{}{ending}", path.display()));
    let Some(new) = plan.new.files.get(path) else {
        return (named(".removed"), b"The newer version has removed this file.\n".into());
    };
    let base = plan.old.original_text(path);
    match base.and_then(|base| git::difference(trial.scratch(), path, &base, new)) {
        Some(difference) => (named(".diff"), difference),
        None => (named(""), new.clone()),
    }
}

/// Replaces the differences of the last upgrade.
pub(crate) fn write(root: &Path, differences: &Tree) -> Result<()> {
    let folder = root.join(FOLDER);
    let _ = fs::remove_file(root.join(LIST));
    if folder.exists() {
        remove_folder(&folder).map_err(about(&folder))?;
    }
    clean_up(root);
    if differences.is_empty() {
        return Ok(());
    }
    write_file(&root.join(COPIES).join(".gitignore"), b"*\n")?;
    differences.iter().try_for_each(|(path, text)| write_file(&folder.join(path), text))?;
    write_file(&root.join(LIST), Originals::of(differences).to_text().as_bytes())
}
